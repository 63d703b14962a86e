/** Computes field sets, validates typed values and removes fields from them. */

import { formatGoSyntax, formatGoValue, goTypeOf, isObject } from "../../../../api/kinds/go-fmt.js";
import { messageOrRethrow } from "../../../../api/machinery/engine-errors.js";
import { setOwnProperty } from "../../../../api/machinery/exact.js";
import { type FieldSet, FieldSetBuilder, isEmpty, subtree } from "./field-set.js";
import { fieldElement, printElement } from "./fieldsv1.js";
import type { ListType, MapType, MergeScalar, MergeType } from "./types.js";
import { fieldType, formOrDefault, itemElement, type PatchDocument } from "./values.js";

/** Computes the paths of all fields in a value. The value must be valid. Source: typed/tofieldset.go. */
export function toFieldSet(type: MergeType, value: unknown): FieldSet {
  const builder = new FieldSetBuilder();
  collect(type, value, [], builder);
  return builder;
}

function collect(type: MergeType, value: unknown, path: string[], builder: FieldSetBuilder): void {
  switch (formOrDefault(type, value)) {
    case "scalar":
      builder.insert(path);
      return;
    case "list": {
      const list = type.list as ListType;
      if (list.atomic) builder.insert(path);
      else if (Array.isArray(value)) collectItems(list, value, path, builder);
      return;
    }
    case "map": {
      const map = type.map as MapType;
      if (map.atomic) builder.insert(path);
      else if (isObject(value)) collectFields(map, value, path, builder);
    }
  }
}

function collectFields(map: MapType, value: PatchDocument, path: string[], builder: FieldSetBuilder): void {
  for (const [name, child] of Object.entries(value)) {
    if (child === undefined) continue;
    const memberType = fieldType(map, name);
    if (!memberType) continue;
    path.push(fieldElement(name));
    collect(memberType, child, path, builder);
    // A null, an empty map or an undeclared key gets its own path in the set. Any other struct is represented only
    // by the paths of its fields.
    if (child === null || (isObject(child) && Object.keys(child).length === 0) || !map.fields.has(name))
      builder.insert(path);
    path.pop();
  }
}

function collectItems(list: ListType, items: readonly unknown[], path: string[], builder: FieldSetBuilder): void {
  const names = items.map((item) => itemElement(list, item));
  const count = new Map<string, number>();
  for (const element of names) count.set(element, (count.get(element) ?? 0) + 1);
  items.forEach((item, i) => {
    const element = names[i];
    path.push(element);
    // Items with the same key are owned together as one item, and their fields are not listed.
    if (count.get(element) === 1) collect(list.elementType, item, path, builder);
    builder.insert(path);
    path.pop();
  });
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

interface TypeRules {
  readonly allowDuplicates: boolean;
  /** Whether to treat a field as unknown even if the type declares it. */
  isUndeclared?(object: object, name: string): boolean;
}

/**
 * Checks a value against its type. The error messages are sent to clients of server-side apply. Source:
 * typed/validate.go.
 */
export function validate(
  type: MergeType,
  value: unknown,
  allowDuplicates: boolean,
  isUndeclared?: TypeRules["isUndeclared"],
): TypeValidationError[] {
  const errors: TypeValidationError[] = [];
  check(type, value, "", { allowDuplicates, isUndeclared }, errors);
  return errors;
}

function check(type: MergeType, value: unknown, path: string, rules: TypeRules, errors: TypeValidationError[]): void {
  if (value === null || value === undefined) return;
  switch (formOrDefault(type, value)) {
    case "scalar": {
      const message = checkScalar(type.scalar as MergeScalar, value);
      if (message) errors.push({ path, message });
      return;
    }
    case "list":
      if (!Array.isArray(value)) errors.push({ path, message: `expected list, got &{${formatGoValue(value)}}` });
      else checkItems(type.list as ListType, value, path, rules, errors);
      return;
    case "map":
      if (!isObject(value)) errors.push({ path, message: `expected map, got &{${formatGoValue(value)}}` });
      else checkFields(type.map as MapType, value, path, rules, errors);
  }
}

/** Checks the fields of a map, and stops at the first undeclared one. */
function checkFields(
  map: MapType,
  value: PatchDocument,
  path: string,
  rules: TypeRules,
  errors: TypeValidationError[],
): void {
  for (const [name, child] of Object.entries(value)) {
    if (child === undefined) continue;
    const memberType = fieldType(map, name);
    if (!memberType || rules.isUndeclared?.(value, name)) {
      errors.push({ path: `${path}.${name}`, message: "field not declared in schema" });
      return;
    }
    // Skip the recursive call for valid scalars, which are the common case, to avoid building their path strings.
    if (typeof child === "object" || !memberType.scalar || checkScalar(memberType.scalar, child))
      check(memberType, child, `${path}.${name}`, rules, errors);
  }
}

function checkItems(
  list: ListType,
  items: readonly unknown[],
  path: string,
  rules: TypeRules,
  errors: TypeValidationError[],
): void {
  const seen = new Set<string>();
  for (let i = 0; i < items.length; i++) {
    let printed = `[${i}]`;
    if (!list.atomic) {
      let element: string;
      try {
        element = itemElement(list, items[i]);
      } catch (error) {
        errors.push({ path, message: `element ${i}: ${messageOrRethrow(error)}` });
        return;
      }
      printed = printElement(element);
      if (seen.has(element) && !rules.allowDuplicates)
        errors.push({ path, message: `duplicate entries for key ${printed}` });
      seen.add(element);
    }
    check(list.elementType, items[i], path + printed, rules, errors);
  }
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
  switch (formOrDefault(type, value)) {
    case "scalar":
      return value;
    case "list":
      return Array.isArray(value) ? removeFromList(type.list as ListType, value, removed) : null;
    case "map":
      return isObject(value) ? removeFromMap(type.map as MapType, value, removed) : null;
  }
}

function removeFromList(list: ListType, value: readonly unknown[], removed: FieldSet): unknown[] | null {
  if (list.atomic) return null;
  const result: unknown[] = [];
  for (const item of value) {
    const element = itemElement(list, item);
    if (removed.members.has(element)) continue;
    const inner = subtree(removed, element);
    result.push(isEmpty(inner) ? item : removeItems(list.elementType, item, inner));
  }
  return result.length ? result : null;
}

function removeFromMap(map: MapType, value: PatchDocument, removed: FieldSet): PatchDocument | null {
  if (map.atomic) return null;
  const result: PatchDocument = {};
  for (const [name, child] of Object.entries(value)) {
    if (child === undefined) continue;
    const element = fieldElement(name);
    if (removed.members.has(element)) continue;
    const inner = subtree(removed, element);
    const memberType = fieldType(map, name);
    setOwnProperty(result, name, isEmpty(inner) || !memberType ? child : removeItems(memberType, child, inner));
  }
  return Object.keys(result).length ? result : null;
}
