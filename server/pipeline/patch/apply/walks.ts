/** Computes field sets, validates typed values and removes fields from them. */

import { goPlain, goSyntax, goTypeOf, isObject } from "../../../../api/kinds/go-fmt.js";
import { expectedMessage } from "../../../../api/machinery/engine-errors.js";
import { setOwnProperty } from "../../../../api/machinery/exact.js";
import { type FieldSet, FieldSetBuilder, isEmpty, subtree } from "./field-set.js";
import { fieldElement, printElement } from "./fieldsv1.js";
import type { ListType, MapType, MergeScalar, MergeType } from "./types.js";
import { fieldType, formOrDefault, itemElement, type PatchDocument } from "./values.js";

/** Computes the paths of all fields in a value. The value must be valid. Source: typed/tofieldset.go. */
export function toFieldSet(type: MergeType, v: unknown): FieldSet {
  const out = new FieldSetBuilder();
  collect(type, v, [], out);
  return out;
}

function collect(type: MergeType, v: unknown, path: string[], out: FieldSetBuilder): void {
  switch (formOrDefault(type, v)) {
    case "scalar":
      out.insert(path);
      return;
    case "list": {
      const list = type.list as ListType;
      if (list.atomic) out.insert(path);
      else if (Array.isArray(v)) collectItems(list, v, path, out);
      return;
    }
    case "map": {
      const map = type.map as MapType;
      if (map.atomic) {
        out.insert(path);
        return;
      }
      if (!isObject(v)) return;
      for (const [name, child] of Object.entries(v)) {
        if (child === undefined) continue;
        const of = fieldType(map, name);
        if (!of) continue;
        path.push(fieldElement(name));
        collect(of, child, path, out);
        if (child === null || (isObject(child) && Object.keys(child).length === 0) || !map.fields.has(name))
          out.insert(path);
        path.pop();
      }
    }
  }
}

function collectItems(list: ListType, items: readonly unknown[], path: string[], out: FieldSetBuilder): void {
  const names = items.map((item) => itemElement(list, item));
  const count = new Map<string, number>();
  for (const pe of names) count.set(pe, (count.get(pe) ?? 0) + 1);
  items.forEach((item, i) => {
    const pe = names[i];
    path.push(pe);
    // duplicates are owned as one item, without their fields
    if (count.get(pe) === 1) collect(list.of, item, path, out);
    out.insert(path);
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
  const texts = errors.map((f) => (f.path ? `${f.path}: ${f.message}` : f.message));
  return texts.length === 1 ? texts[0] : ["errors:", ...texts.map((t) => `  ${t}`)].join("\n");
}

interface TypeRules {
  readonly allowDuplicates: boolean;
  /** Whether this field of an object counts as unknown, although its type has it. */
  isUndeclared?(object: object, name: string): boolean;
}

/** Checks a value against its type. Source: typed/validate.go; clients of apply get these texts. */
export function validate(
  type: MergeType,
  v: unknown,
  allowDuplicates: boolean,
  isUndeclared?: TypeRules["isUndeclared"],
): TypeValidationError[] {
  const out: TypeValidationError[] = [];
  check(type, v, "", { allowDuplicates, isUndeclared }, out);
  return out;
}

function check(type: MergeType, v: unknown, path: string, rules: TypeRules, out: TypeValidationError[]): void {
  switch (formOrDefault(type, v)) {
    case "scalar": {
      const message = checkScalar(type.scalar as MergeScalar, v);
      if (message) out.push({ path, message });
      return;
    }
    case "list":
      if (v === null || v === undefined) return;
      if (!Array.isArray(v)) out.push({ path, message: `expected list, got &{${goPlain(v)}}` });
      else checkItems(type.list as ListType, v, path, rules, out);
      return;
    case "map": {
      if (v === null || v === undefined) return;
      if (!isObject(v)) {
        out.push({ path, message: `expected map, got &{${goPlain(v)}}` });
        return;
      }
      const map = type.map as MapType;
      for (const [name, child] of Object.entries(v)) {
        if (child === undefined) continue;
        const of = fieldType(map, name);
        if (!of || rules.isUndeclared?.(v, name)) {
          out.push({ path: `${path}.${name}`, message: "field not declared in schema" });
          return;
        }
        // most values are valid scalars, so their paths are not computed
        if (typeof child === "object" || !of.scalar || checkScalar(of.scalar, child))
          check(of, child, `${path}.${name}`, rules, out);
      }
    }
  }
}

function checkItems(
  list: ListType,
  items: readonly unknown[],
  path: string,
  rules: TypeRules,
  out: TypeValidationError[],
): void {
  const seen = new Set<string>();
  for (let i = 0; i < items.length; i++) {
    let printed = `[${i}]`;
    if (!list.atomic) {
      let pe: string;
      try {
        pe = itemElement(list, items[i]);
      } catch (error) {
        out.push({ path, message: `element ${i}: ${expectedMessage(error)}` });
        return;
      }
      printed = printElement(pe);
      if (seen.has(pe) && !rules.allowDuplicates) out.push({ path, message: `duplicate entries for key ${printed}` });
      seen.add(pe);
    }
    check(list.of, items[i], path + printed, rules, out);
  }
}

/** Type-checks a scalar, and returns the error message, if any. */
export function checkScalar(scalar: MergeScalar, v: unknown): string | undefined {
  if (v === null || v === undefined) return undefined;
  switch (scalar) {
    case "numeric":
      return typeof v === "number" || typeof v === "bigint"
        ? undefined
        : `expected numeric (int or float), got ${goTypeOf(v)}`;
    case "string":
      return typeof v === "string" ? undefined : `expected string, got &value.valueUnstructured{Value:${goSyntax(v)}}`;
    case "boolean":
      return typeof v === "boolean" ? undefined : `expected boolean, got &{${goPlain(v)}}`;
    case "untyped":
      return typeof v !== "object" ? undefined : `expected any scalar, got &{${goPlain(v)}}`;
  }
}

/**
 * Returns a value without the paths in `removed`. As upstream, containers that become empty turn into null. Source:
 * typed/remove.go.
 */
export function removeItems(type: MergeType, v: unknown, removed: FieldSet): unknown {
  switch (formOrDefault(type, v)) {
    case "scalar":
      return v;
    case "list": {
      if (!Array.isArray(v)) return null;
      const list = type.list as ListType;
      // as upstream, atomic and empty values become null
      if (list.atomic || v.length === 0) return null;
      const out: unknown[] = [];
      for (const item of v) {
        const pe = itemElement(list, item);
        if (removed.members.has(pe)) continue;
        const inner = subtree(removed, pe);
        out.push(isEmpty(inner) ? item : removeItems(list.of, item, inner));
      }
      return out.length ? out : null;
    }
    case "map": {
      if (!isObject(v)) return null;
      const map = type.map as MapType;
      if (map.atomic || Object.keys(v).length === 0) return null;
      const out: PatchDocument = {};
      for (const [name, child] of Object.entries(v)) {
        if (child === undefined) continue;
        const pe = fieldElement(name);
        if (removed.members.has(pe)) continue;
        const inner = subtree(removed, pe);
        const of = fieldType(map, name);
        setOwnProperty(out, name, isEmpty(inner) || !of ? child : removeItems(of, child, inner));
      }
      return Object.keys(out).length ? out : null;
    }
  }
}
