/** Compares and prints values as their versioned Go types. */
import { compareQuantity } from "../../../machinery/quantity.js";
import { isObject, sameJson } from "../../go-fmt.js";
import { requireStructFact, type TypeRef } from "../../schema/index.js";
import { sortedMap } from "../equality.js";

export const asStruct = (value: unknown): Readonly<Record<string, unknown>> => (isObject(value) ? value : {});
export const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

interface TypedField {
  readonly type: TypeRef;
  readonly pointer?: true;
}

/** Whether a field is a nil pointer, an empty collection or a zero scalar. A plain struct is never unset. */
export function isUnset({ type, pointer }: TypedField, value: unknown): boolean {
  if (pointer) return value === undefined || value === null;
  if (type.k === "list" || type.k === "map") return Object.keys(value ?? {}).length === 0;
  return type.k === "scalar" && !value;
}

/**
 * Whether a field's new value means the same as its old one. All unset values are equal, and quantities are compared
 * numerically. Source: equality.Semantic.DeepEqual.
 */
export function isUnchanged(field: TypedField, value: unknown, old: unknown): boolean {
  if (value === old) return true;
  if (isUnset(field, value) || isUnset(field, old)) return isUnset(field, value) && isUnset(field, old);
  const { type } = field;
  if (type.k === "struct")
    return requireStructFact(type.name).fields.every((child) =>
      isUnchanged(child, asStruct(value)[child.name], asStruct(old)[child.name]),
    );
  if (type.k === "list" || type.k === "map") {
    const entries = Object.entries(value ?? {});
    const oldEntries = new Map(Object.entries(old ?? {}));
    return (
      entries.length === oldEntries.size &&
      entries.every(([key, item]) => oldEntries.has(key) && isUnchanged({ type: type.of }, item, oldEntries.get(key)))
    );
  }
  return type.name === "Quantity" ? compareQuantity(String(value ?? 0), String(old ?? 0)) === 0 : sameJson(value, old);
}

const ZERO_VALUES: Readonly<Record<string, unknown>> = { string: "", bool: false, int32: 0, int64: 0, Quantity: "0" };

/**
 * Returns a copy of a value as Go would encode it in JSON. Fields are put in Go's order, and missing fields get their
 * zero value unless they are `omitempty`.
 */
export function toGoJsonValue({ type, pointer }: TypedField, value: unknown): unknown {
  const canBeNil = pointer || type.k === "list" || type.k === "map";
  if (canBeNil && (value === undefined || value === null)) return null;

  switch (type.k) {
    case "list":
      return asList(value).map((item) => toGoJsonValue({ type: type.of }, item));
    case "map": {
      const entries = Object.entries(asStruct(value)).map(([key, item]) => [
        key,
        toGoJsonValue({ type: type.of }, item),
      ]);
      return sortedMap(Object.fromEntries(entries));
    }
    case "struct": {
      const struct = asStruct(value);
      const fields = requireStructFact(type.name).fields.filter(
        (field) => !(field.omitempty && isUnset(field, struct[field.name])),
      );
      return Object.fromEntries(fields.map((field) => [field.name, toGoJsonValue(field, struct[field.name])]));
    }
    default:
      return value ?? ZERO_VALUES[type.name] ?? null;
  }
}
