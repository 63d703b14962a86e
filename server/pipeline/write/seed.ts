import type { ApiObject, ManagedFieldsEntry } from "../../../api/kinds/object.js";
import type { ObjectMeta } from "../../../api/kinds/schema/api/meta.v1.js";
import { encodeAtRevision } from "../../objects/entries.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import type { Services } from "../contracts/types.js";

/**
 * Stores a bootstrap object unless it exists, bypassing defaulting, admission and validation. Concurrent calls share
 * one commit, which keeps startup fast.
 */
export function seedObject<T extends ApiObject>(services: Services, key: string, object: T): Promise<unknown> {
  return services.store.write(key, (current) =>
    current
      ? { action: "none" }
      : { action: "put", encode: (revision) => ({ bytes: encodeAtRevision(object, revision).bytes }) },
  );
}

/** Builds the metadata of a new object. */
export const seedMetadata = (services: Services, name: string, rest: Partial<ObjectMeta> = {}): ObjectMeta => ({
  name,
  uid: services.uid(),
  creationTimestamp: formatTimestamp(services.now()),
  ...rest,
});

/**
 * Builds a managedFields entry. Each of `paths` has spaces between its elements: `f:spec f:type`. If `statusOperation`
 * is given, the entry records that operation on the status subresource.
 */
export function seedManagedFieldsEntry(
  services: Services,
  manager: string,
  apiVersion: string,
  paths: readonly string[],
  statusOperation?: "Apply" | "Update",
): ManagedFieldsEntry {
  const fieldsV1: Record<string, unknown> = {};
  for (const path of paths) {
    let node = fieldsV1;
    for (const part of path.split(" ")) {
      node[part] ??= {};
      node = node[part] as Record<string, unknown>;
    }
  }
  const time = formatTimestamp(services.now());
  return {
    manager,
    operation: statusOperation ?? "Update",
    apiVersion,
    time,
    fieldsType: "FieldsV1",
    fieldsV1,
    ...(statusOperation ? { subresource: "status" } : {}),
  };
}
