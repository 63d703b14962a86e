/**
 * Finds and removes the fields that a version of Kubernetes does not have. Objects are never edited, because they may
 * share frozen parts.
 */
import { isObject } from "../go-fmt.js";
import type { PodSpec } from "../schema/api/core.v1.js";
import { fieldsOf, type TypeRef } from "../schema/index.js";
import type { KindSchema } from "../schema/schema.js";
import type { FieldNames } from "./types.js";

/** Field names and list indexes, from the object down. */
export type FieldSteps = readonly (string | number)[];

export interface Removal<T> {
  /** The stripped value, or the original if no field was removed. */
  readonly value: T;
  readonly removed: readonly FieldSteps[];
}

interface FieldSearch {
  readonly names: FieldNames;
  readonly removed: FieldSteps[];
}

function inStruct(search: FieldSearch, struct: string, value: unknown, path: FieldSteps): unknown {
  if (!isObject(value)) return value;
  let changed: Record<string, unknown> | undefined;
  for (const [name, child] of Object.entries(value)) {
    const type = fieldsOf(struct).get(name)?.type;
    if (child === undefined || type === undefined) continue;
    const isRemoved = search.names[struct]?.includes(name) === true;
    if (isRemoved) search.removed.push([...path, name]);
    const pruned = isRemoved
      ? undefined
      : typeof child === "object"
        ? inValue(search, type, child, [...path, name])
        : child;
    if (pruned === child) continue;
    changed ??= { ...value };
    if (isRemoved) delete changed[name];
    else changed[name] = pruned;
  }
  return changed ?? value;
}

function inValue(search: FieldSearch, type: TypeRef, value: unknown, path: FieldSteps): unknown {
  if (type.k === "struct") return inStruct(search, type.name, value, path);
  if (type.k === "scalar" || type.k === "special" || type.of.k !== "struct") return value;
  const before = search.removed.length;
  const inItem = (item: unknown, step: string | number): unknown => inValue(search, type.of, item, [...path, step]);
  const items = Array.isArray(value)
    ? value.map(inItem)
    : Object.fromEntries(Object.entries(isObject(value) ? value : {}).map(([key, item]) => [key, inItem(item, key)]));
  return search.removed.length > before ? items : value;
}

/** Removes the named fields from a value. Parts with an unexpected type are left unchanged. */
export function withoutFields<T>(names: FieldNames, schema: KindSchema, value: T): Removal<T> {
  const search: FieldSearch = { names, removed: [] };
  return { value: schema.builtIn ? (inStruct(search, schema.name, value, []) as T) : value, removed: search.removed };
}

/** Formats a field path, such as `spec.containers[0].restartPolicyRules`. */
export const stepsText = (steps: FieldSteps): string =>
  steps.map((step, at) => (typeof step === "number" ? `[${step}]` : at > 0 ? `.${step}` : step)).join("");

const CONTAINERS: FieldNames = { "io.k8s.api.core.v1.PodSpec": ["containers"] };

/** The spec of a pod in an object, and where it is; undefined if the object has none. */
export function podSpecIn(
  schema: KindSchema,
  object: unknown,
): { readonly spec: PodSpec; readonly steps: FieldSteps } | undefined {
  const steps = withoutFields(CONTAINERS, schema, object).removed[0]?.slice(0, -1);
  return steps && { spec: valueAt(object, steps) as PodSpec, steps };
}

export const valueAt = (object: unknown, steps: FieldSteps): unknown =>
  steps.reduce((at, step) => (at as Record<string, unknown>)[step], object);
