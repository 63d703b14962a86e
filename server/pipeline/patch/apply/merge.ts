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
  const merging = new MergeWalker();
  const { out } = merging.mergeValue(type, lhs, rhs, "");
  if (merging.errors.length) throw new MergeError(merging.errors);
  return out;
}

interface MergeResult {
  readonly out: unknown;
  readonly leaf: boolean;
}

const keep = (lhs: unknown, rhs: unknown): MergeResult => ({ out: rhs !== undefined ? rhs : lhs, leaf: true });

const isBlank = (document: PatchDocument | undefined): boolean => !document || Object.keys(document).length === 0;

/** List items by path element. A duplicate element maps to null, and is not merged. */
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
    // the value changed between scalar, list and map, so the new value wins; the old form is walked only for its errors
    this.mergeForm(type, formOrDefault(type, lhs), lhs, rhs, path);
    return this.mergeForm(type, formOrDefault(type, rhs), lhs, rhs, path);
  }

  private mergeForm(type: MergeType, form: ValueForm, lhs: unknown, rhs: unknown, path: string): MergeResult {
    if (form === "scalar") {
      const left = checkScalar(type.scalar ?? "untyped", lhs);
      const right = checkScalar(type.scalar ?? "untyped", rhs);
      if (left && right) this.errors.push({ path, message: `lhs: ${left}` }, { path, message: `rhs: ${right}` });
      return keep(lhs, rhs);
    }
    if (form === "list") {
      const list = type.list as ListType;
      const left = Array.isArray(lhs) ? lhs : undefined;
      const right = Array.isArray(rhs) ? rhs : undefined;
      if (list.atomic || (!left?.length && !right?.length)) return keep(lhs, rhs);
      const result = this.mergeItems(list, left ?? [], right ?? [], path);
      return { out: result.length ? result : undefined, leaf: false };
    }
    const map = type.map as MapType;
    const left = isObject(lhs) ? lhs : undefined;
    const right = isObject(rhs) ? rhs : undefined;
    if (map.atomic || (isBlank(left) && isBlank(right))) return keep(lhs, rhs);
    const result: PatchDocument = {};
    let any = false;
    let isUnchanged = right === undefined;
    for (const name of new Set([...Object.keys(left ?? {}), ...Object.keys(right ?? {})])) {
      const lv = getOwnValue(left, name);
      const rv = getOwnValue(right, name);
      if (lv === undefined && rv === undefined) continue;
      const memberType = fieldType(map, name);
      if (rv === undefined || !memberType) {
        // nothing to merge in: the walk would only copy
        setOwnProperty(result, name, lv);
        any = true;
        continue;
      }
      const merged = this.mergeValue(memberType, lv, rv, path + printElement(fieldElement(name))).out;
      if (merged === undefined) continue;
      if (merged !== lv) isUnchanged = false;
      setOwnProperty(result, name, merged);
      any = true;
    }
    if (isUnchanged && left) return { out: left, leaf: false };
    return { out: any ? result : undefined, leaf: false };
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
    const before = this.errors.length;
    const right = this.indexItems(list, rhs, false, path);
    const left = this.indexItems(list, lhs, true, path);
    if (this.errors.length > before) return [];
    const result: unknown[] = [];
    // The items in both lists, in the configuration's order.
    const shared = right.names.filter((element) => left.items.has(element));
    let next = 0;
    const done = new Set<string>();
    const put = (element: string, leftValue: unknown, rightValue: unknown): void => {
      const merged = this.mergeValue(list.of, leftValue, rightValue, path + printElement(element)).out;
      if (merged !== undefined) result.push(merged);
    };
    let i = 0;
    let j = 0;
    while (i < left.names.length || j < right.names.length) {
      const lpe = left.names[i];
      const rpe = right.names[j];
      if (lpe !== undefined && rpe !== undefined) {
        if (lpe === rpe) {
          done.add(lpe);
          put(lpe, left.items.get(lpe), right.items.get(lpe));
          i++;
          j++;
          next++;
          continue;
        }
        if (right.items.has(lpe) && next < shared.length && shared[next] !== lpe) {
          // the item is in both lists, and is emitted later in the configuration's order
          i++;
          continue;
        }
      }
      if (lpe !== undefined) {
        if (!right.items.has(lpe)) {
          put(lpe, lhs[i], undefined);
          i++;
          continue;
        }
        if (done.has(lpe)) i++;
      }
      if (rpe !== undefined) {
        done.add(rpe);
        put(rpe, left.items.get(rpe), right.items.get(rpe));
        j++;
        if (shared[next] === rpe) next++;
      }
    }
    return result;
  }
}
