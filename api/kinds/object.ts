import type { ObjectMeta } from "./schema/api/meta.v1.js";

export type { ManagedFieldsEntry, ObjectMeta, OwnerReference } from "./schema/api/meta.v1.js";

/**
 * The fields that objects of all kinds have. Code that needs more uses the kind's generated type from `schema/api`.
 * Objects from clients, informers and the store are shared, so copy one before you modify it.
 */
export type ApiObject = {
  apiVersion?: string;
  kind?: string;
  metadata: ObjectMeta;
};

/** An object whose other fields are accessed by name, such as a custom resource. */
export type Unstructured = ApiObject & Record<string, unknown>;

/** An object of any kind, for code that copies or compares the spec or status as a whole. */
export type SpecAndStatus = ApiObject & {
  spec?: unknown;
  status?: unknown;
};

/**
 * Any Kubernetes API object. Objects from `Client`, informers and the store are shared, so copy one before you modify
 * it, for example with `structuredClone`.
 */
export interface KubeObject {
  apiVersion?: string;
  kind?: string;
  metadata: ObjectMeta;
  // biome-ignore lint/suspicious/noExplicitAny: the library's users read any field without a type
  [field: string]: any;
}

/** Replaces all fields of `object` in place. */
export function overwriteObject(object: Unstructured, content: ApiObject): void {
  for (const key of Object.keys(object)) {
    if (!(key in content)) delete object[key];
  }
  Object.assign(object, content);
}

/**
 * Returns an empty object for a struct that the request omits, like Go's zero value. Validation later reports its
 * missing required fields.
 */
export const emptyStruct = <T extends object>(): T => ({}) as T;
