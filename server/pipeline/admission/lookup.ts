import { storageKey, storagePrefix } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { TypedResource } from "../../../api/kinds/resources.js";
import { quote } from "../../../api/machinery/field.js";
import { nameIsPathSegment } from "../../../api/machinery/names.js";
import type { KeyValue, Store } from "../../../storage/store.js";
import { decodeEntry } from "../../objects/entries.js";
import type { DecisionServices, ReadServices } from "../contracts/types.js";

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

/** Lists the entries at a revision. If its history is compacted, lists today's version of those that existed then. */
export function entriesAt(store: Store, prefix: string, at = store.revision): readonly KeyValue[] {
  if (at >= store.compacted && at < store.revision) return store.list(prefix, { at }).entries;
  return store.list(prefix).entries.filter(({ created }) => created <= at);
}

/** Returns the version that an existing object had at a revision. Undefined if it was created later. */
export function lookupObjectAt<T extends ApiObject>(
  { kinds, store, history }: DecisionServices,
  resource: TypedResource<T>,
  { name = "", namespace = "" }: ApiObject["metadata"],
  at: number,
): T | undefined {
  const kind = kinds.require(resource);
  const key = storageKey(kind, namespace, name);
  const latest = store.get(key);
  if (!latest || latest.created > at) return undefined;
  const entry = latest.revision <= at ? latest : entriesAt(history, key, at).find((found) => found.key === key);
  return entry && (decodeEntry(entry, kind) as T);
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
