import { storageKey, storagePrefix } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { TypedResource } from "../../../api/kinds/resources.js";
import { quote } from "../../../api/machinery/field.js";
import { nameIsPathSegment } from "../../../api/machinery/names.js";
import { decodeEntry } from "../objects.js";
import type { ReadServices } from "../types.js";

/**
 * Another object, as a plugin sees it: shared, never written into. Undefined when it is not there (or its kind is not
 * served).
 */
export function lookupObject<T extends ApiObject>(
  services: ReadServices,
  { group, version, resource }: TypedResource<T>,
  name: string,
  namespace = "",
): T | undefined {
  const kind = services.kinds.find(group, version, resource);
  const entry = kind && services.store.get(storageKey(kind, namespace, name));
  return entry && (decodeEntry(entry, kind) as T);
}

/** All objects of a resource, in key order; of one namespace if given. */
export function lookupObjects<T extends ApiObject>(
  services: ReadServices,
  { group, version, resource }: TypedResource<T>,
  namespace = "",
): T[] {
  const kind = services.kinds.find(group, version, resource);
  if (!kind) return [];
  return services.store
    .list(storagePrefix(kind) + (namespace ? `${namespace}/` : ""))
    .entries.map((entry) => decodeEntry(entry, kind) as T);
}

/**
 * Why an object that is not in the cache cannot be requested either: upstream's plugins then ask the API server, and
 * its client refuses names that are no path segment. Source: client-go rest.Request.Name.
 */
export function lookupNameError(name: string): string | undefined {
  if (name === "") return "resource name may not be empty";
  const errors = nameIsPathSegment(name, false);
  return errors.length > 0 ? `invalid resource name ${quote(name)}: [${errors.join(" ")}]` : undefined;
}
