/** The differences between two values of a type, as sets of paths. Source: structured-merge-diff typed/compare.go. */
import { isObject } from "../../../../api/kinds/go-fmt.js";
import { getOwnValue } from "../../../codec/specials.js";
import { EMPTY, type FieldSet, FieldSetBuilder, isEmpty } from "./field-set.js";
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

const NO_CHANGE: Comparison = { removed: EMPTY, modified: EMPTY, added: EMPTY };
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
  walk.compareValues(type, lhs, rhs, false);
  return walk.result();
}

/**
 * Walks the old value (`lhs`) and the new value (`rhs`) together, and records the paths that differ. A leaf is a value
 * that is compared as a whole: a scalar, or an atomic or empty collection. `inLeaf` is true inside a leaf, where paths
 * are not recorded.
 */
class FieldComparison {
  private removed: FieldSetBuilder | undefined;
  private modified: FieldSetBuilder | undefined;
  private added: FieldSetBuilder | undefined;
  /** The path of the values being compared. */
  private readonly path: string[] = [];

  constructor(private readonly skip?: (path: readonly string[]) => boolean) {}

  result(): Comparison {
    return { removed: this.removed ?? EMPTY, modified: this.modified ?? EMPTY, added: this.added ?? EMPTY };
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
  compareValues(type: MergeType, lhs: unknown, rhs: unknown, inLeaf: boolean): void {
    if (lhs === rhs) return;
    let isLeaf = inLeaf;
    if (rhs === undefined) isLeaf = this.compareAs(type, formOrDefault(type, lhs), lhs, rhs, isLeaf);
    else if (lhs === undefined || !allowsSeveralForms(type) || formOf(type, lhs) === formOf(type, rhs))
      isLeaf = this.compareAs(type, formOrDefault(type, rhs), lhs, rhs, isLeaf);
    else {
      // the value changed between scalar, list and map, so treat it as a removal plus an addition
      this.compareAs(type, formOrDefault(type, lhs), lhs, rhs, isLeaf);
      isLeaf = this.compareAs(type, formOrDefault(type, rhs), lhs, rhs, isLeaf);
    }
    // An added or removed leaf has been recorded above. For a collection, only its contents were recorded, so record
    // its own path too.
    if (isLeaf) return;
    if (lhs === undefined) this.insertAdded();
    else if (rhs === undefined) this.insertRemoved();
  }

  /** Compares two values as scalars, lists or maps. Returns whether they were treated as a leaf. */
  private compareAs(type: MergeType, form: ValueForm, lhs: unknown, rhs: unknown, inLeaf: boolean): boolean {
    if (form === "map") {
      const map = type.map as MapType;
      const left = isObject(lhs) ? lhs : undefined;
      const right = isObject(rhs) ? rhs : undefined;
      // Fast path for a new map of scalars, such as labels.
      if (lhs === undefined && right && !inLeaf && isScalarMap(map)) {
        const hasKeys = this.addScalarMap(right);
        return hasKeys ? inLeaf : this.compareLeaf(type, lhs, rhs, inLeaf);
      }
      // Compare two empty maps as a leaf, so that a change between null and {} is detected.
      if (map.atomic || (isEmptyMap(map, left) && isEmptyMap(map, right)))
        return this.compareLeaf(type, lhs, rhs, inLeaf);
      this.compareMap(map, left, right, inLeaf);
      return inLeaf;
    }
    if (form === "list") {
      const list = type.list as ListType;
      const left = Array.isArray(lhs) ? lhs : undefined;
      const right = Array.isArray(rhs) ? rhs : undefined;
      if (list.atomic || (!left?.length && !right?.length)) return this.compareLeaf(type, lhs, rhs, inLeaf);
      this.compareList(list, left ?? [], right ?? [], inLeaf);
      return inLeaf;
    }
    return this.compareLeaf(type, lhs, rhs, inLeaf);
  }

  /** Records whether a leaf was added, removed or modified. Always returns true, meaning "treated as a leaf". */
  private compareLeaf(type: MergeType, lhs: unknown, rhs: unknown, inLeaf: boolean): boolean {
    if (inLeaf) return true;
    if (lhs === undefined) this.insertAdded();
    else if (rhs === undefined) this.insertRemoved();
    else if (!sameValue(type, lhs, rhs)) this.insertModified();
    return true;
  }

  /** Marks all keys of a new scalar map as added. Returns false if the map is empty. */
  private addScalarMap(rhs: PatchDocument): boolean {
    const names = new Set<string>();
    for (const name in rhs) if (rhs[name] !== undefined) names.add(fieldElement(name));
    if (names.size === 0) return false;
    this.added ??= new FieldSetBuilder();
    this.added.insertBelow(this.path, names);
    return true;
  }

  private compareMap(
    map: MapType,
    lhs: PatchDocument | undefined,
    rhs: PatchDocument | undefined,
    inLeaf: boolean,
  ): void {
    if (lhs) for (const name in lhs) this.compareField(map, name, lhs, rhs, inLeaf);
    if (rhs)
      for (const name in rhs) if (getOwnValue(lhs, name) === undefined) this.compareField(map, name, lhs, rhs, inLeaf);
    if (!map.always) return;
    // If a whole struct is added or removed, also record the unset fields that Go always serializes.
    if (lhs === undefined || rhs === undefined) {
      for (const field of map.always)
        if (lhs?.[field.name] === undefined && rhs?.[field.name] === undefined)
          this.compareField(map, field.name, lhs, rhs, inLeaf);
    }
  }

  private compareField(
    map: MapType,
    name: string,
    lhs: PatchDocument | undefined,
    rhs: PatchDocument | undefined,
    inLeaf: boolean,
  ): void {
    let leftValue = getOwnValue(lhs, name);
    let rightValue = getOwnValue(rhs, name);
    if (leftValue === rightValue && lhs && rhs) return;
    const field = map.fields.get(name);
    if (field?.view) {
      if (lhs) leftValue = field.view(leftValue);
      if (rhs) rightValue = field.view(rightValue);
    }
    if (leftValue === rightValue) return;
    const type = field?.type ?? map.of;
    if (!type) return;
    this.path.push(fieldElement(name));
    if (!this.skip?.(this.path)) this.compareValues(type, leftValue, rightValue, inLeaf);
    this.path.pop();
  }

  private compareList(list: ListType, lhs: readonly unknown[], rhs: readonly unknown[], inLeaf: boolean): void {
    // most lists are unchanged, and comparing them is faster than computing item keys
    if (lhs.length === rhs.length && sameItems(list.of, lhs, rhs)) return;
    const left = groupItemsByKey(list, lhs);
    const right = groupItemsByKey(list, rhs);
    for (const [element, leftItems] of left)
      this.compareItem(list, element, leftItems, right.get(element) ?? NO_ITEMS, inLeaf);
    for (const [element, rightItems] of right)
      if (!left.has(element)) this.compareItem(list, element, NO_ITEMS, rightItems, inLeaf);
  }

  /** Compares the items that share one key. Duplicates are compared and owned as a unit. */
  private compareItem(
    list: ListType,
    element: string,
    left: readonly unknown[],
    right: readonly unknown[],
    inLeaf: boolean,
  ): void {
    this.path.push(element);
    if (left.length <= 1 && right.length <= 1) {
      this.compareValues(list.of, left[0], right[0], inLeaf);
    } else if (left.length >= 2 && right.length >= 2) {
      if (left.length !== right.length || !sameItems(list.of, left, right)) this.insertModified();
    } else if (left.length >= 2) {
      // The duplicates were removed, or replaced by a single item.
      if (right.length) this.compareValues(list.of, undefined, right[0], inLeaf);
      this.insertRemoved();
    } else {
      // Duplicates were added, possibly replacing a single item.
      if (left.length) this.compareValues(list.of, left[0], undefined, inLeaf);
      this.insertAdded();
    }
    this.path.pop();
  }
}

const NO_ITEMS: readonly unknown[] = [];

/** Whether a map has arbitrary keys and scalar values. */
const isScalarMap = ({ atomic, fields, of, always }: MapType): boolean =>
  !atomic && fields.size === 0 && !always?.length && of !== undefined && !of.map && !of.list;

function sameItems(itemType: MergeType, a: readonly unknown[], b: readonly unknown[]): boolean {
  for (let i = 0; i < a.length; i++) if (!sameValue(itemType, a[i], b[i])) return false;
  return true;
}

/** Whether a map would be empty when serialized by Go. A struct with always-serialized fields is never empty. */
function isEmptyMap(map: MapType, document: PatchDocument | undefined): boolean {
  if (!document) return true;
  if (map.always?.length) return false;
  for (const name in document) {
    const view = map.fields.get(name)?.view;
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
