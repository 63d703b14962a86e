/**
 * Divides a typed value into the parts that can have owners of their own: the fields of a map, or the items of a keyed
 * list or set. A scalar or an atomic collection is "whole", and has no parts.
 */
import { isObject } from "../../../../api/kinds/go-fmt.js";
import { fieldElement } from "./fieldsv1.js";
import type { MergeType } from "./types.js";
import { fieldType, formOrDefault, itemElement, type PatchDocument } from "./values.js";

export interface ValuePart {
  readonly element: string;
  /** Undefined for a list item. */
  readonly name: string | undefined;
  /** Undefined for a field that the schema does not allow. */
  readonly type: MergeType | undefined;
  readonly value: unknown;
}

const NONE: readonly never[] = [];

export function isWhole(type: MergeType, value: unknown): boolean {
  const form = formOrDefault(type, value);
  return form === "scalar" || type[form]?.atomic === true;
}

/** Returns the value if its parts are fields. */
export const asGranularMap = ({ map }: MergeType, value: unknown): PatchDocument | undefined =>
  map && !map.atomic && isObject(value) ? value : undefined;

/** Returns the items of a value whose parts are items, and none for any other value. */
export const granularItems = ({ list }: MergeType, value: unknown): readonly unknown[] =>
  list && !list.atomic && Array.isArray(value) ? value : NONE;

/** Lists a value's parts in order. Throws an Error for an item without identity. */
export function partsOf(type: MergeType, value: unknown): readonly ValuePart[] {
  const { map, list } = type;
  const object = asGranularMap(type, value);
  if (map && object) {
    return Object.keys(object)
      .filter((name) => object[name] !== undefined)
      .map((name) => ({ element: fieldElement(name), name, type: fieldType(map, name), value: object[name] }));
  }
  if (!list) return NONE;
  return granularItems(type, value).map((item) => ({
    element: itemElement(list, item),
    name: undefined,
    type: list.elementType,
    value: item,
  }));
}
