/** Computes field sets, validates typed values and removes fields from them. */

import { formatGoSyntax, formatGoValue, goTypeOf, isObject } from "../../../../api/kinds/go-fmt.js";
import { EMPTY_FIELD_SET, type FieldSet } from "./field-set.js";
import { fieldElement, printElement, printPath } from "./fieldsv1.js";
import { isWhole, partsOf, type ValuePart } from "./parts.js";
import type { ListType, MapType, MergeScalar, MergeType } from "./types.js";
import { explainMissingIdentity, fieldType, formOrDefault, identityOf, type PatchDocument } from "./values.js";

/** Computes the paths of all fields in a value. The value must be valid. Source: typed/tofieldset.go. */
export function toFieldSet(type: MergeType, value: unknown): FieldSet {
  const parts = partsOf(type, value);
  if (parts.length === 0) return EMPTY_FIELD_SET;

  const members = new Set<string>();
  const repeated = new Set<string>();
  for (const part of parts) {
    if (members.has(part.element)) repeated.add(part.element);
    else if (hasOwnPath(type, part)) members.add(part.element);
  }

  const children = new Map<string, FieldSet>();
  for (const part of parts) {
    // A path through a repeated identity would be ambiguous.
    if (!part.type || repeated.has(part.element)) continue;
    const inside = toFieldSet(part.type, part.value);
    if (inside !== EMPTY_FIELD_SET) children.set(part.element, inside);
  }
  return members.size + children.size > 0 ? { members, children } : EMPTY_FIELD_SET;
}

/** Whether a part is owned itself. A declared field that holds other parts is owned only through those. */
function hasOwnPath(parent: MergeType, { name, type, value }: ValuePart): boolean {
  if (!type) return false;
  const isDeclared = name !== undefined && parent.map?.fields.has(name);
  return !isDeclared || value === null || isWhole(type, value) || (isObject(value) && Object.keys(value).length === 0);
}

/** One error of `validate`; `path` is already printed. */
export interface TypeValidationError {
  readonly path: string;
  readonly message: string;
}

/** Formats errors: a single one unchanged, several as a list with a heading. Source: ValidationErrors.Error. */
export function formatTypeErrors(errors: readonly TypeValidationError[]): string {
  const texts = errors.map((error) => (error.path ? `${error.path}: ${error.message}` : error.message));
  return texts.length === 1 ? texts[0] : ["errors:", ...texts.map((t) => `  ${t}`)].join("\n");
}

/**
 * Checks a value against its type. The error messages are sent to clients of server-side apply. Source:
 * typed/validate.go.
 */
export function validate(
  type: MergeType,
  value: unknown,
  allowDuplicates: boolean,
  isUndeclared?: (object: object, name: string) => boolean,
): TypeValidationError[] {
  const errors: TypeValidationError[] = [];
  const path: string[] = [];

  /** Checks the value at `path`, or at `element` below it. */
  function check(expected: MergeType | undefined, actual: unknown, element?: string): void {
    if (element !== undefined) path.push(element);
    const problem = expected ? checkShape(expected, actual) : "field not declared in schema";
    if (problem !== undefined) report(problem);
    else if (expected?.map && isObject(actual)) checkFields(expected.map, actual);
    else if (expected?.list && Array.isArray(actual)) checkItems(expected.list, actual);
    if (element !== undefined) path.pop();
  }

  function checkFields(map: MapType, object: PatchDocument): void {
    for (const name of Object.keys(object)) {
      if (object[name] === undefined) continue;
      const expected = isUndeclared?.(object, name) ? undefined : fieldType(map, name);
      check(expected, object[name], fieldElement(name));
      if (!expected) return;
    }
  }

  function checkItems(list: ListType, items: readonly unknown[]): void {
    const seen = allowDuplicates || list.atomic ? undefined : new Set<string>();
    for (const [index, item] of items.entries()) {
      const element = list.atomic ? `i:${index}` : identityOf(list, item);
      if (element === undefined) {
        report(`element ${index}: ${explainMissingIdentity(list, item)}`);
        return;
      }
      if (seen?.has(element)) report(`duplicate entries for key ${printElement(element)}`);
      seen?.add(element);
      check(list.elementType, item, element);
    }
  }

  function report(message: string): void {
    errors.push({ path: printPath(path), message });
  }

  check(type, value);
  return errors;
}

/** Type-checks a value without looking inside it, and returns the error message, if any. */
function checkShape(type: MergeType, value: unknown): string | undefined {
  if (value === null || value === undefined) return undefined;
  const form = formOrDefault(type, value);
  if (form === "scalar") return checkScalar(type.scalar as MergeScalar, value);
  const fits = form === "map" ? isObject(value) : Array.isArray(value);
  return fits ? undefined : `expected ${form}, got &{${formatGoValue(value)}}`;
}

/** Type-checks a scalar, and returns the error message, if any. */
export function checkScalar(scalar: MergeScalar, value: unknown): string | undefined {
  if (value === null || value === undefined) return undefined;
  switch (scalar) {
    case "numeric":
      return typeof value === "number" || typeof value === "bigint"
        ? undefined
        : `expected numeric (int or float), got ${goTypeOf(value)}`;
    case "string":
      return typeof value === "string"
        ? undefined
        : `expected string, got &value.valueUnstructured{Value:${formatGoSyntax(value)}}`;
    case "boolean":
      return typeof value === "boolean" ? undefined : `expected boolean, got &{${formatGoValue(value)}}`;
    case "untyped":
      return typeof value !== "object" ? undefined : `expected any scalar, got &{${formatGoValue(value)}}`;
  }
}

/**
 * Returns a value without the paths in `removed`. As upstream, a list or map becomes null if it is atomic or ends up
 * empty. Source: typed/remove.go.
 */
export function removeItems(type: MergeType, value: unknown, removed: FieldSet): unknown {
  const form = formOrDefault(type, value);
  if (form === "scalar") return value;
  const kept = partsOf(type, value).filter(({ element }) => !removed.members.has(element));
  if (kept.length === 0) return null;

  const remainderOf = (part: ValuePart): unknown => {
    const inside = removed.children.get(part.element);
    return inside && part.type ? removeItems(part.type, part.value, inside) : part.value;
  };
  return form === "list"
    ? kept.map(remainderOf)
    : Object.fromEntries(kept.map((part) => [part.name, remainderOf(part)]));
}
