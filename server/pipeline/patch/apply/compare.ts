/** The differences between two values of a type, as sets of paths. Source: structured-merge-diff typed/compare.go. */
import { isObject } from "../../../../api/kinds/go-fmt.js";
import { getOwnValue } from "../../../codec/specials.js";
import { EMPTY_FIELD_SET, type FieldSet, FieldSetBuilder, isEmpty } from "./field-set.js";
import { fieldElement } from "./fieldsv1.js";
import type { ListType, MapType, MergeType } from "./types.js";
import {
  allowsSeveralForms,
  formOf,
  formOrDefault,
  itemElement,
  type PatchDocument,
  sameValue,
  type ValueForm,
} from "./values.js";

export interface Comparison {
  readonly removed: FieldSet;
  readonly modified: FieldSet;
  readonly added: FieldSet;
}

const NO_CHANGE: Comparison = { removed: EMPTY_FIELD_SET, modified: EMPTY_FIELD_SET, added: EMPTY_FIELD_SET };
export const isSame = (comparison: Comparison): boolean =>
  isEmpty(comparison.removed) && isEmpty(comparison.modified) && isEmpty(comparison.added);

/**
 * Diffs two objects, skipping subtrees that are identical by reference. `skip` selects paths to ignore, such as
 * metadata.managedFields. List items without a key are ignored, because validation reports them.
 */
export function compare(
  type: MergeType,
  lhs: unknown,
  rhs: unknown,
  skip?: (path: readonly string[]) => boolean,
): Comparison {
  if (lhs === rhs) return NO_CHANGE;
  const walk = new FieldComparison(skip);
  walk.compareValues(type, lhs, rhs);
  return walk.result();
}

/**
 * Walks the old value (`lhs`) and the new value (`rhs`) together, and records the paths that differ. A leaf is a value
 * that is compared as a whole: a scalar, or an atomic or empty collection.
 */
class FieldComparison {
  private removed: FieldSetBuilder | undefined;
  private modified: FieldSetBuilder | undefined;
  private added: FieldSetBuilder | undefined;
  /** The path of the values being compared. */
  private readonly path: string[] = [];

  constructor(private readonly skip?: (path: readonly string[]) => boolean) {}

  result(): Comparison {
    return {
      removed: this.removed ?? EMPTY_FIELD_SET,
      modified: this.modified ?? EMPTY_FIELD_SET,
      added: this.added ?? EMPTY_FIELD_SET,
    };
  }

  private insertRemoved(): void {
    this.removed ??= new FieldSetBuilder();
    this.removed.insert(this.path);
  }

  private insertAdded(): void {
    this.added ??= new FieldSetBuilder();
    this.added.insert(this.path);
  }

  private insertModified(): void {
    this.modified ??= new FieldSetBuilder();
    this.modified.insert(this.path);
  }

  /** Compares two values, one of which may be absent (undefined). */
  compareValues(type: MergeType, lhs: unknown, rhs: unknown): void {
    if (lhs === rhs) return;
    // If the value changed between scalar, list and map, treat that as a removal plus an addition.
    const hasChangedForm =
      lhs !== undefined && rhs !== undefined && allowsSeveralForms(type) && formOf(type, lhs) !== formOf(type, rhs);
    if (hasChangedForm) this.compareAs(type, formOrDefault(type, lhs), lhs, rhs);
    this.compareAs(type, formOrDefault(type, rhs === undefined ? lhs : rhs), lhs, rhs);

    if (lhs === undefined) this.insertAdded();
    else if (rhs === undefined) this.insertRemoved();
  }

  /**
   * Compares two values as scalars, lists or maps. Records the differences inside a collection, or that a leaf was
   * modified.
   */
  private compareAs(type: MergeType, form: ValueForm, lhs: unknown, rhs: unknown): void {
    if (form === "map") {
      const map = type.map as MapType;
      const left = asMap(lhs);
      const right = asMap(rhs);
      // Compare two empty maps as a leaf, so that a change between null and {} is detected.
      if (map.atomic || (isEmptyMap(map, left) && isEmptyMap(map, right))) this.compareLeaf(type, lhs, rhs);
      else if (lhs === undefined && right && isScalarMap(map)) this.addScalarMap(right);
      else this.compareMap(map, left, right);
    } else if (form === "list") {
      const list = type.list as ListType;
      const left = asList(lhs);
      const right = asList(rhs);
      if (list.atomic || (left.length === 0 && right.length === 0)) this.compareLeaf(type, lhs, rhs);
      else this.compareList(list, left, right);
    } else {
      this.compareLeaf(type, lhs, rhs);
    }
  }

  private compareLeaf(type: MergeType, lhs: unknown, rhs: unknown): void {
    if (lhs !== undefined && rhs !== undefined && !sameValue(type, lhs, rhs)) this.insertModified();
  }

  /** A fast path that marks all keys of a new map of scalars, such as labels, as added. */
  private addScalarMap(rhs: PatchDocument): void {
    const names = new Set<string>();
    for (const name in rhs) {
      if (rhs[name] !== undefined) names.add(fieldElement(name));
    }
    this.added ??= new FieldSetBuilder();
    this.added.insertBelow(this.path, names);
  }

  private compareMap(map: MapType, lhs: PatchDocument | undefined, rhs: PatchDocument | undefined): void {
    for (const name in lhs) this.compareField(map, name, lhs, rhs);
    for (const name in rhs) {
      if (getOwnValue(lhs, name) === undefined) this.compareField(map, name, lhs, rhs);
    }

    // If a whole struct is added or removed, also record the unset fields that Go always serializes.
    const isAddedOrRemoved = lhs === undefined || rhs === undefined;
    if (!isAddedOrRemoved || !map.alwaysPresentFields) return;
    for (const { name } of map.alwaysPresentFields) {
      if (lhs?.[name] === undefined && rhs?.[name] === undefined) this.compareField(map, name, lhs, rhs);
    }
  }

  private compareField(
    map: MapType,
    name: string,
    lhs: PatchDocument | undefined,
    rhs: PatchDocument | undefined,
  ): void {
    let leftValue = getOwnValue(lhs, name);
    let rightValue = getOwnValue(rhs, name);
    if (leftValue === rightValue && lhs && rhs) return;

    // A field's view gives the value as Go would serialize it.
    const field = map.fields.get(name);
    if (field?.normalize) {
      if (lhs) leftValue = field.normalize(leftValue);
      if (rhs) rightValue = field.normalize(rightValue);
    }
    if (leftValue === rightValue) return;

    const type = field?.type ?? map.elementType;
    if (!type) return;
    this.path.push(fieldElement(name));
    if (!this.skip?.(this.path)) this.compareValues(type, leftValue, rightValue);
    this.path.pop();
  }

  private compareList(list: ListType, lhs: readonly unknown[], rhs: readonly unknown[]): void {
    // Most lists are unchanged, and comparing them is faster than computing item keys.
    if (lhs.length === rhs.length && sameItems(list.elementType, lhs, rhs)) return;
    const left = groupItemsByKey(list, lhs);
    const right = groupItemsByKey(list, rhs);
    for (const [element, leftItems] of left) this.compareItem(list, element, leftItems, right.get(element) ?? NO_ITEMS);
    for (const [element, rightItems] of right) {
      if (!left.has(element)) this.compareItem(list, element, NO_ITEMS, rightItems);
    }
  }

  /** Compares the items that share one key. Duplicates are compared and owned as a unit. */
  private compareItem(list: ListType, element: string, left: readonly unknown[], right: readonly unknown[]): void {
    this.path.push(element);
    if (left.length <= 1 && right.length <= 1) {
      this.compareValues(list.elementType, left[0], right[0]);
    } else if (left.length >= 2 && right.length >= 2) {
      if (left.length !== right.length || !sameItems(list.elementType, left, right)) this.insertModified();
    } else if (left.length >= 2) {
      // The duplicates were removed, or replaced by a single item.
      if (right.length) this.compareValues(list.elementType, undefined, right[0]);
      this.insertRemoved();
    } else {
      // Duplicates were added, possibly replacing a single item.
      if (left.length) this.compareValues(list.elementType, left[0], undefined);
      this.insertAdded();
    }
    this.path.pop();
  }
}

const NO_ITEMS: readonly unknown[] = [];

const asMap = (value: unknown): PatchDocument | undefined => (isObject(value) ? value : undefined);
const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : NO_ITEMS);

/** Whether a map has arbitrary keys and scalar values. */
const isScalarMap = ({ atomic, fields, elementType, alwaysPresentFields }: MapType): boolean =>
  !atomic &&
  fields.size === 0 &&
  !alwaysPresentFields?.length &&
  elementType !== undefined &&
  !elementType.map &&
  !elementType.list;

function sameItems(itemType: MergeType, a: readonly unknown[], b: readonly unknown[]): boolean {
  for (let i = 0; i < a.length; i++) {
    if (!sameValue(itemType, a[i], b[i])) return false;
  }
  return true;
}

/** Whether a map would be empty when serialized by Go. A struct with always-serialized fields is never empty. */
function isEmptyMap(map: MapType, document: PatchDocument | undefined): boolean {
  if (!document) return true;
  if (map.alwaysPresentFields?.length) return false;
  for (const name in document) {
    const view = map.fields.get(name)?.normalize;
    if ((view ? view(document[name]) : document[name]) !== undefined) return false;
  }
  return true;
}

/** Groups list items by key, in order of first appearance. Items without a key are skipped. */
function groupItemsByKey(list: ListType, items: readonly unknown[]): Map<string, unknown[]> {
  const result = new Map<string, unknown[]>();
  for (const item of items) {
    let element: string;
    try {
      element = itemElement(list, item);
    } catch {
      continue;
    }
    const duplicates = result.get(element);
    if (duplicates) duplicates.push(item);
    else result.set(element, [item]);
  }
  return result;
}
