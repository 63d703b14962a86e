/**
 * Finds and removes the fields that a version of Kubernetes does not have. Objects are never edited, because they may
 * share frozen parts.
 */
import { isObject } from "../go-fmt.js";
import type { PodSpec } from "../schema/api/core.v1.js";
import { structFact, type TypeRef } from "../schema/index.js";
import { type KindSchema, memoizePerSchema } from "../schema/schema.js";
import type { FieldNames } from "./types.js";

/** A path from the root of an object, as field names and list indexes. */
export type FieldPathSegments = readonly (string | number)[];

/**
 * The fields to visit in one struct. A field without `nested` is removed. A field with `nested` is kept, but contains
 * fields to remove.
 */
type RemovalPlan = readonly { readonly name: string; readonly type: TypeRef; readonly nested?: RemovalPlan }[];

/**
 * Returns a function that builds a struct's RemovalPlan for the fields in `names`. The plan lets a search skip every
 * part of an object that cannot contain them.
 */
const getPlanner = memoizePerSchema((names: FieldNames) => {
  const plans = new Map<string, RemovalPlan>();
  const planType = (type: TypeRef): RemovalPlan => {
    if (type.k === "struct") return planStruct(type.name);
    return "of" in type ? planType(type.of) : [];
  };
  function planStruct(struct: string): RemovalPlan {
    let plan = plans.get(struct);
    if (plan) return plan;
    // Store an empty plan first, so that a struct that contains itself does not recurse forever. Its nested occurrences
    // are then skipped, which is safe for the recursive JSONSchemaProps: that struct has the same fields in all
    // versions.
    plans.set(struct, []);
    plan = (structFact(struct)?.fields ?? []).flatMap(({ name, type }): RemovalPlan => {
      if (names[struct]?.includes(name)) return [{ name, type }];
      const nested = planType(type);
      return nested.length > 0 ? [{ name, type, nested }] : [];
    });
    plans.set(struct, plan);
    return plan;
  }
  return planStruct;
});

/** Appends the paths of the fields to remove to `found`. `path` is a stack that leads to `value`. */
function findInStruct(plan: RemovalPlan, value: unknown, path: (string | number)[], found: FieldPathSegments[]): void {
  if (!isObject(value)) return;
  for (const { name, type, nested } of plan) {
    const child = value[name];
    if (child === undefined) continue;
    path.push(name);
    if (!nested) found.push([...path]);
    else if (type.k === "struct") findInStruct(nested, child, path, found);
    else findInCollection(nested, child, path, found);
    path.pop();
  }
}

/** Calls `findInStruct` for each item of a list or map. */
function findInCollection(
  plan: RemovalPlan,
  items: unknown,
  path: (string | number)[],
  found: FieldPathSegments[],
): void {
  const visit = (item: unknown, step: string | number): void => {
    path.push(step);
    findInStruct(plan, item, path, found);
    path.pop();
  };
  if (Array.isArray(items)) items.forEach(visit);
  else if (isObject(items)) for (const key of Object.keys(items)) visit(items[key], key);
}

/** Returns the paths of the named fields in a value. Parts with an unexpected type are skipped. */
export function findFields(names: FieldNames, schema: KindSchema, value: unknown): readonly FieldPathSegments[] {
  const found: FieldPathSegments[] = [];
  if (schema.builtIn) findInStruct(getPlanner(names)(schema.name), value, [], found);
  return found;
}

const shallowCopy = (value: unknown): object => (Array.isArray(value) ? [...value] : { ...(value as object) });

/**
 * Returns a copy of `value` with `replacement` at each path. If `replacement` is undefined, those fields are deleted.
 * Unchanged parts are shared with `value`.
 */
export function replaceFields<T>(value: T, paths: readonly FieldPathSegments[], replacement?: unknown): T {
  if (paths.length === 0) return value;
  const copies = new Set<unknown>();
  const copyOnce = (parent: unknown): Record<string, unknown> => {
    const copy = copies.has(parent) ? parent : shallowCopy(parent);
    copies.add(copy);
    return copy as Record<string, unknown>;
  };

  const root = copyOnce(value);
  for (const path of paths) {
    let parent = root;
    for (const step of path.slice(0, -1)) {
      const child = copyOnce(parent[step]);
      parent[step] = child;
      parent = child;
    }
    const lastStep = path[path.length - 1];
    if (replacement === undefined) delete parent[lastStep];
    else parent[lastStep] = replacement;
  }
  return root as T;
}

/** Formats a field path, such as `spec.containers[0].restartPolicyRules`. */
export const formatFieldPath = (steps: FieldPathSegments): string =>
  steps
    .map((step, index) => {
      if (typeof step === "number") return `[${step}]`;
      return index > 0 ? `.${step}` : step;
    })
    .join("");

const CONTAINERS: FieldNames = { "io.k8s.api.core.v1.PodSpec": ["containers"] };

/** Finds the pod spec in a pod or workload, with its path. */
export function findPodSpec(
  schema: KindSchema,
  object: unknown,
): { readonly spec: PodSpec; readonly pathSegments: FieldPathSegments } | undefined {
  // The pod spec is the parent of the `containers` field.
  const pathSegments = findFields(CONTAINERS, schema, object)[0]?.slice(0, -1);
  return pathSegments && { spec: valueAt(object, pathSegments) as PodSpec, pathSegments };
}

export const valueAt = (object: unknown, steps: FieldPathSegments): unknown =>
  steps.reduce((at, step) => (at as Record<string, unknown>)[step], object);
