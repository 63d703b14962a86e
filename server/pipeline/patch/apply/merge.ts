/**
 * Merges an applied configuration (`rhs`, or right) into the live object (`lhs`, or left). Where both have a scalar or
 * atomic value, the configuration wins. A "path element" is the string that identifies a list item by its keys or
 * value. Source: structured-merge-diff typed/merge.go.
 */

import { isObject } from "../../../../api/kinds/go-fmt.js";
import { expectedMessage } from "../../../../api/machinery/engine-errors.js";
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
  const { out } = walker.mergeValue(type, lhs, rhs, "");
  if (walker.errors.length) throw new MergeError(walker.errors);
  return out;
}

interface MergeResult {
  readonly out: unknown;
  readonly leaf: boolean;
}

const preferRight = (lhs: unknown, rhs: unknown): MergeResult => ({ out: rhs !== undefined ? rhs : lhs, leaf: true });

const isBlank = (document: PatchDocument | undefined): boolean => !document || Object.keys(document).length === 0;

/**
 * A list's items, indexed by the key or value that identifies each. If several items have the same identity, it maps to
 * null, and they are not merged.
 */
interface IndexedItems {
  readonly names: readonly string[];
  readonly items: ReadonlyMap<string, unknown>;
}

/** Merges values and collects errors. */
class MergeWalker {
  readonly errors: TypeValidationError[] = [];

  mergeValue(type: MergeType, lhs: unknown, rhs: unknown, path: string): MergeResult {
    if (rhs === undefined) return this.mergeForm(type, formOrDefault(type, lhs), lhs, rhs, path);
    if (lhs === undefined || !allowsSeveralForms(type) || formOf(type, lhs) === formOf(type, rhs))
      return this.mergeForm(type, formOrDefault(type, rhs), lhs, rhs, path);
    // The value changes its form, for example from a list to a map, so the new value wins. The first call only collects
    // errors for the old form.
    this.mergeForm(type, formOrDefault(type, lhs), lhs, rhs, path);
    return this.mergeForm(type, formOrDefault(type, rhs), lhs, rhs, path);
  }

  private mergeForm(type: MergeType, form: ValueForm, lhs: unknown, rhs: unknown, path: string): MergeResult {
    if (form === "scalar") {
      const leftError = checkScalar(type.scalar ?? "untyped", lhs);
      const rightError = checkScalar(type.scalar ?? "untyped", rhs);
      if (leftError && rightError)
        this.errors.push({ path, message: `lhs: ${leftError}` }, { path, message: `rhs: ${rightError}` });
      return preferRight(lhs, rhs);
    }
    if (form === "list") {
      const list = type.list as ListType;
      const left = Array.isArray(lhs) ? lhs : undefined;
      const right = Array.isArray(rhs) ? rhs : undefined;
      if (list.atomic || (!left?.length && !right?.length)) return preferRight(lhs, rhs);
      const result = this.mergeItems(list, left ?? [], right ?? [], path);
      return { out: result.length ? result : undefined, leaf: false };
    }
    const map = type.map as MapType;
    const left = isObject(lhs) ? lhs : undefined;
    const right = isObject(rhs) ? rhs : undefined;
    if (map.atomic || (isBlank(left) && isBlank(right))) return preferRight(lhs, rhs);
    const result: PatchDocument = {};
    let hasFields = false;
    let isUnchanged = right === undefined;
    for (const name of new Set([...Object.keys(left ?? {}), ...Object.keys(right ?? {})])) {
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
      const merged = this.mergeValue(memberType, leftValue, rightValue, path + printElement(fieldElement(name))).out;
      if (merged === undefined) continue;
      if (merged !== leftValue) isUnchanged = false;
      setOwnProperty(result, name, merged);
      hasFields = true;
    }
    if (isUnchanged && left) return { out: left, leaf: false };
    return { out: hasFields ? result : undefined, leaf: false };
  }

  private indexItems(list: ListType, items: readonly unknown[], allowDuplicates: boolean, path: string): IndexedItems {
    const names: string[] = [];
    const byName = new Map<string, unknown>();
    items.forEach((item, i) => {
      let element: string;
      try {
        element = itemElement(list, item);
      } catch (error) {
        this.errors.push({ path, message: `element ${i}: ${expectedMessage(error)}` });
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

  /**
   * Merges two keyed lists or sets. Live-only items keep their position, and shared items follow the configuration's
   * order. New items go after their predecessor in the configuration.
   */
  private mergeItems(list: ListType, lhs: readonly unknown[], rhs: readonly unknown[], path: string): unknown[] {
    const errorCountBefore = this.errors.length;
    const right = this.indexItems(list, rhs, false, path);
    const left = this.indexItems(list, lhs, true, path);
    if (this.errors.length > errorCountBefore) return [];
    const result: unknown[] = [];
    // The items in both lists, in the configuration's order.
    const shared = right.names.filter((element) => left.items.has(element));
    let nextShared = 0;
    const emitted = new Set<string>();
    const emitMerged = (element: string, leftValue: unknown, rightValue: unknown): void => {
      const merged = this.mergeValue(list.of, leftValue, rightValue, path + printElement(element)).out;
      if (merged !== undefined) result.push(merged);
    };
    let i = 0;
    let j = 0;
    while (i < left.names.length || j < right.names.length) {
      const leftElement = left.names[i];
      const rightElement = right.names[j];
      if (leftElement !== undefined && rightElement !== undefined) {
        if (leftElement === rightElement) {
          emitted.add(leftElement);
          emitMerged(leftElement, left.items.get(leftElement), right.items.get(leftElement));
          i++;
          j++;
          nextShared++;
          continue;
        }
        if (right.items.has(leftElement) && nextShared < shared.length && shared[nextShared] !== leftElement) {
          // the item is in both lists, and is emitted later in the configuration's order
          i++;
          continue;
        }
      }
      if (leftElement !== undefined) {
        if (!right.items.has(leftElement)) {
          emitMerged(leftElement, lhs[i], undefined);
          i++;
          continue;
        }
        if (emitted.has(leftElement)) i++;
      }
      if (rightElement !== undefined) {
        emitted.add(rightElement);
        emitMerged(rightElement, left.items.get(rightElement), right.items.get(rightElement));
        j++;
        if (shared[nextShared] === rightElement) nextShared++;
      }
    }
    return result;
  }
}
