/**
 * Merges an applied configuration (`rhs`, or right) into the live object (`lhs`, or left). Where both have a scalar or
 * atomic value, the configuration wins. A "path element" is the string that identifies a list item by its keys or
 * value. Source: structured-merge-diff typed/merge.go.
 */

import { isObject } from "../../../../api/kinds/go-fmt.js";
import { messageOrRethrow } from "../../../../api/machinery/engine-errors.js";
import { setOwnProperty } from "../../../../api/machinery/exact.js";
import { getOwnValue } from "../../../codec/specials.js";
import { fieldElement, printElement } from "./fieldsv1.js";
import type { ListType, MapType, MergeType } from "./types.js";
import {
  allowsSeveralForms,
  fieldType,
  formOf,
  formOrDefault,
  itemElement,
  type PatchDocument,
  type ValueForm,
} from "./values.js";
import { checkScalar, type TypeValidationError } from "./walks.js";

/** A configuration that cannot be merged. */
export class MergeError extends Error {
  constructor(readonly errors: readonly TypeValidationError[]) {
    super("cannot be merged");
  }
}

/**
 * Merges a configuration into an object without removing anything. Keyed lists and sets keep their order unless the
 * configuration reorders them. Unchanged parts are shared. Throws MergeError.
 */
export function merge(type: MergeType, lhs: unknown, rhs: unknown): unknown {
  const walker = new MergeWalker();
  const merged = walker.mergeValue(type, lhs, rhs, "");
  if (walker.errors.length) throw new MergeError(walker.errors);
  return merged;
}

const preferRight = (lhs: unknown, rhs: unknown): unknown => (rhs !== undefined ? rhs : lhs);

const isBlank = (document: PatchDocument | undefined): boolean => !document || Object.keys(document).length === 0;

interface IndexedItems {
  /** The path element of each item, in list order. */
  readonly names: readonly string[];
  /** The items by path element. An element that several items share maps to null, and those items are not merged. */
  readonly items: ReadonlyMap<string, unknown>;
}

/** An item of a merged list, with its value in each input list. A value is undefined if that list lacks the item. */
interface MergeItemPair {
  readonly element: string;
  readonly leftValue: unknown;
  readonly rightValue: unknown;
}

/**
 * Pairs the items of two keyed lists or sets, in the order of the merged list. Live-only items keep their position, and
 * shared items follow the configuration's order. New items go after their predecessor in the configuration.
 */
function pairItems(liveItems: readonly unknown[], left: IndexedItems, right: IndexedItems): MergeItemPair[] {
  const pairs: MergeItemPair[] = [];
  const emitted = new Set<string>();
  // The items in both lists, in the configuration's order.
  const shared = right.names.filter((element) => left.items.has(element));
  let nextShared = 0;
  let leftIndex = 0;
  let rightIndex = 0;

  while (leftIndex < left.names.length || rightIndex < right.names.length) {
    const leftElement = left.names[leftIndex];
    const rightElement = right.names[rightIndex];
    const isLiveOnly = leftElement !== undefined && !right.items.has(leftElement);
    if (isLiveOnly) {
      pairs.push({ element: leftElement, leftValue: liveItems[leftIndex], rightValue: undefined });
      leftIndex++;
      continue;
    }

    // Skip a shared item that is out of order. It is emitted at its position in the configuration.
    const isOutOfOrder = leftElement !== undefined && nextShared < shared.length && shared[nextShared] !== leftElement;
    if (isOutOfOrder) {
      leftIndex++;
      continue;
    }

    if (leftElement === rightElement || emitted.has(leftElement)) leftIndex++;
    if (rightElement === undefined) continue;
    pairs.push({
      element: rightElement,
      leftValue: left.items.get(rightElement),
      rightValue: right.items.get(rightElement),
    });
    emitted.add(rightElement);
    rightIndex++;
    if (shared[nextShared] === rightElement) nextShared++;
  }
  return pairs;
}

/** Merges values and collects errors. */
class MergeWalker {
  readonly errors: TypeValidationError[] = [];

  /** Returns the merged value, or undefined if a merged list or map ends up empty. */
  mergeValue(type: MergeType, lhs: unknown, rhs: unknown, path: string): unknown {
    if (rhs === undefined) return this.mergeForm(type, formOrDefault(type, lhs), lhs, rhs, path);
    if (lhs === undefined || !allowsSeveralForms(type) || formOf(type, lhs) === formOf(type, rhs))
      return this.mergeForm(type, formOrDefault(type, rhs), lhs, rhs, path);
    // The value changes its form, for example from a list to a map, so the new value wins. The first call only collects
    // errors for the old form.
    this.mergeForm(type, formOrDefault(type, lhs), lhs, rhs, path);
    return this.mergeForm(type, formOrDefault(type, rhs), lhs, rhs, path);
  }

  private mergeForm(type: MergeType, form: ValueForm, lhs: unknown, rhs: unknown, path: string): unknown {
    if (form === "scalar") return this.mergeScalars(type, lhs, rhs, path);
    if (form === "list") return this.mergeLists(type.list as ListType, lhs, rhs, path);

    const map = type.map as MapType;
    const left = isObject(lhs) ? lhs : undefined;
    const right = isObject(rhs) ? rhs : undefined;
    if (map.atomic || (isBlank(left) && isBlank(right))) return preferRight(lhs, rhs);
    return right ? this.mergeFields(map, left ?? {}, right, path) : left;
  }

  private mergeScalars(type: MergeType, lhs: unknown, rhs: unknown, path: string): unknown {
    const leftError = checkScalar(type.scalar ?? "untyped", lhs);
    const rightError = checkScalar(type.scalar ?? "untyped", rhs);
    if (leftError && rightError)
      this.errors.push({ path, message: `lhs: ${leftError}` }, { path, message: `rhs: ${rightError}` });
    return preferRight(lhs, rhs);
  }

  private mergeFields(
    map: MapType,
    left: PatchDocument,
    right: PatchDocument,
    path: string,
  ): PatchDocument | undefined {
    const result: PatchDocument = {};
    let hasFields = false;
    for (const name of new Set([...Object.keys(left), ...Object.keys(right)])) {
      const leftValue = getOwnValue(left, name);
      const rightValue = getOwnValue(right, name);
      if (leftValue === undefined && rightValue === undefined) continue;
      const memberType = fieldType(map, name);
      if (rightValue === undefined || !memberType) {
        // There is nothing to merge into this field, so keep the live value without walking it.
        setOwnProperty(result, name, leftValue);
        hasFields = true;
        continue;
      }

      const merged = this.mergeValue(memberType, leftValue, rightValue, path + printElement(fieldElement(name)));
      if (merged === undefined) continue;
      setOwnProperty(result, name, merged);
      hasFields = true;
    }
    return hasFields ? result : undefined;
  }

  private mergeLists(list: ListType, lhs: unknown, rhs: unknown, path: string): unknown {
    const liveItems = Array.isArray(lhs) ? lhs : [];
    const appliedItems = Array.isArray(rhs) ? rhs : [];
    if (list.atomic || (liveItems.length === 0 && appliedItems.length === 0)) return preferRight(lhs, rhs);

    const errorCountBefore = this.errors.length;
    const right = this.indexItems(list, appliedItems, path, { allowDuplicates: false });
    const left = this.indexItems(list, liveItems, path, { allowDuplicates: true });
    if (this.errors.length > errorCountBefore) return undefined;

    const result: unknown[] = [];
    for (const { element, leftValue, rightValue } of pairItems(liveItems, left, right)) {
      const merged = this.mergeValue(list.elementType, leftValue, rightValue, path + printElement(element));
      if (merged !== undefined) result.push(merged);
    }
    return result.length > 0 ? result : undefined;
  }

  private indexItems(
    list: ListType,
    items: readonly unknown[],
    path: string,
    { allowDuplicates }: { allowDuplicates: boolean },
  ): IndexedItems {
    const names: string[] = [];
    const byName = new Map<string, unknown>();
    items.forEach((item, i) => {
      let element: string;
      try {
        element = itemElement(list, item);
      } catch (error) {
        this.errors.push({ path, message: `element ${i}: ${messageOrRethrow(error)}` });
        return;
      }
      if (byName.has(element) && !allowDuplicates) {
        this.errors.push({ path, message: `duplicate entries for key ${printElement(element)}` });
        return;
      }
      byName.set(element, byName.has(element) ? null : item);
      names.push(element);
    });
    return { names, items: byName };
  }
}
