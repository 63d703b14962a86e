import { storageKey, storagePrefix } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { TypedResource } from "../../../api/kinds/resources.js";
import { quote } from "../../../api/machinery/field.js";
import { nameIsPathSegment } from "../../../api/machinery/names.js";
import { decodeEntry } from "../objects.js";
import type { ReadServices } from "../types.js";

/**
 * Returns a stored object, which is shared and must not be modified. Undefined if it is missing or its kind is not
 * served.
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

/** Lists a resource's objects in key order, optionally in one namespace. */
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
 * Returns an error message if a name is not a valid URL path segment. Upstream's admission plugins report this error
 * because they fetch an object that is not in their cache through client-go, which rejects such names. Source:
 * client-go rest.Request.Name.
 */
export function lookupNameError(name: string): string | undefined {
  if (name === "") return "resource name may not be empty";
  const errors = nameIsPathSegment(name, false);
  return errors.length > 0 ? `invalid resource name ${quote(name)}: [${errors.join(" ")}]` : undefined;
}
