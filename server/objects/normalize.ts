/** Copies, normalizes and compares API objects. Pure. */
import { sameJson } from "../../api/kinds/go-fmt.js";
import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { ApiObject, Unstructured } from "../../api/kinds/object.js";
import { cloneJson, RawJson, setOwnProperty } from "../../api/machinery/exact.js";
import { canonical } from "../codec/canonical.js";
import { decodeLoosely } from "../codec/decode.js";

/**
 * Deep-copies an object for editing. Its managedFields stay shared and must not be modified, because their decoded sets
 * are cached by identity.
 */
export function copyToEdit<T extends ApiObject>(object: T): T {
  const input = object.metadata as Readonly<Record<string, unknown>>;
  const metadata: Record<string, unknown> = {};
  for (const key in input) setOwnProperty(metadata, key, key === "managedFields" ? input[key] : cloneJson(input[key]));
  const copy: Record<string, unknown> = {};
  for (const key in object) setOwnProperty(copy, key, key === "metadata" ? metadata : cloneJson(object[key]));
  return copy as T;
}

/**
 * Normalizes an object as Go would serialize it, with ordered fields, no empty fields, and canonical quantities and
 * times. The result shares unchanged parts with `stored`, so neither may be modified afterwards.
 */
export function canonicalize(
  kind: Pick<Kind, "group" | "version" | "kind" | "schema">,
  object: ApiObject,
  stored?: ApiObject,
): ApiObject {
  const result = canonical(kind.schema, object, stored && sharedMembers(object, stored)) as ApiObject;
  // `kind` and `apiVersion` must be the first fields. The decoder of a built-in kind already puts them there.
  if (kind.schema.builtIn && result.kind === kind.kind && result.apiVersion === apiVersionOf(kind)) return result;
  const { kind: _, apiVersion: __, ...rest } = result;
  return { kind: kind.kind, apiVersion: apiVersionOf(kind), ...rest };
}

/** Drops the fields that a custom object's schema does not define. Canonical built-in objects have no such fields. */
export const pruneUnknownFields = ({ schema }: Kind, object: ApiObject): ApiObject =>
  schema.builtIn ? object : decodeLoosely(schema, object);

/** Returns the top-level values, such as `spec`, that both objects share by reference. */
function sharedMembers(object: Unstructured, stored: Unstructured): ReadonlySet<unknown> {
  const common = new Set<unknown>();
  for (const name in stored) {
    const part = stored[name];
    if (typeof part === "object" && part !== null && object[name] === part) common.add(part);
  }
  return common;
}

/** Whether two objects are equal except for their resourceVersion. */
export function sameContent(a: ApiObject, b: ApiObject): boolean {
  return sameJson(
    { ...a, metadata: { ...a.metadata, resourceVersion: "" } },
    { ...b, metadata: { ...b.metadata, resourceVersion: "" } },
  );
}

const isComposite = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;

const isEmpty = (value: unknown): boolean =>
  value === undefined || (isComposite(value) && !(value instanceof RawJson) && Object.keys(value).length === 0);

/** Like `sameJson`, but empty values equal missing ones. */
export function equalIgnoringEmpty(a: unknown, b: unknown): boolean {
  if (a === b || (isEmpty(a) && isEmpty(b))) return true;
  if (!isComposite(a) || !isComposite(b) || Array.isArray(a) !== Array.isArray(b)) return false;
  if (a instanceof RawJson || b instanceof RawJson) return sameJson(a, b);
  if (Array.isArray(a) && a.length !== b.length) return false;

  for (const key in a) {
    if (!equalIgnoringEmpty(a[key], b[key])) return false;
  }
  for (const key in b) {
    if (a[key] === undefined && !isEmpty(b[key])) return false;
  }
  return true;
}
