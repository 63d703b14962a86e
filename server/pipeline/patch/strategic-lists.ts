/**
 * Orders lists after a strategic merge. Patched items follow the patch's order, and server-only items keep the live
 * order. The two groups are interleaved by their live positions. Source: apimachinery strategicpatch
 * normalizeElementOrder, mergeSortedSlice.
 */

import { formatGoValue, goTypeOf, isObject } from "../../../api/kinds/go-fmt.js";
import { bareInternalError, customError } from "../../errors.js";
import type { PatchDocument } from "./apply/values.js";

export type PatchItem = unknown;
/** `map` when the items are objects, else the Go type of the scalars. */
type ItemKind = string;

const missingMergeKeyError = (item: PatchDocument, key: string) =>
  bareInternalError(`map: ${formatGoValue(item)} does not contain declared merge key: ${key}`);
const notAMapError = (actual: unknown) =>
  bareInternalError(`expected a map[string]interface {}, but received a ${goTypeOf(actual) ?? "%!s(<nil>)"}`);

function assertHasMergeKey(item: PatchItem, mergeKey: string): asserts item is PatchDocument {
  if (!isObject(item)) throw notAMapError(item);
  if (!Object.hasOwn(item, mergeKey)) throw missingMergeKeyError(item, mergeKey);
}

const itemTypeOf = (item: PatchItem): string => goTypeOf(item) ?? "<nil>";

/** Returns the common type of the lists' items. Throws for mixed types, nested lists (422) or no items. */
export function sliceElementType(...lists: readonly (readonly PatchItem[])[]): ItemKind {
  const firstNonEmpty = lists.find((list) => list.length > 0);
  if (!firstNonEmpty) throw bareInternalError("no elements in any of the given slices");

  const commonType = itemTypeOf(firstNonEmpty[0]);
  if (commonType === "[]interface {}")
    throw customError(422, "Invalid", "the server rejected our request due to an error in our request", {});
  const hasMixedTypes = lists.some((list) => list.some((item) => itemTypeOf(item) !== commonType));
  if (hasMixedTypes) throw bareInternalError(`list element types are not identical: ${formatGoValue(lists)}`);
  return commonType === "map[string]interface {}" ? "map" : commonType;
}

/** Returns the positions of each value that occurs more than once. */
function findRepeatedValues(items: readonly PatchItem[]): Map<PatchItem, Set<number>> {
  const firstIndexes = new Map<PatchItem, number>();
  const positions = new Map<PatchItem, Set<number>>();
  items.forEach((item, i) => {
    const firstIndex = firstIndexes.get(item);
    if (firstIndex === undefined) {
      firstIndexes.set(item, i);
      return;
    }
    const itemPositions = positions.get(item) ?? new Set([firstIndex]);
    itemPositions.add(i);
    positions.set(item, itemPositions);
  });
  return positions;
}

/**
 * Returns the union of two scalar lists. Like upstream's deduplicateScalars, it removes a duplicate by moving the last
 * item into its slot, so the caller must reorder the result. Duplicates are found through an index, because pairwise
 * comparison takes minutes for the longest lists.
 */
export function mergeScalars(original: readonly PatchItem[], patch: readonly PatchItem[]): PatchItem[] {
  const items = [...original, ...patch];
  const positions = findRepeatedValues(items);
  let last = items.length - 1;
  for (let i = 0; i < last; i++) {
    const itemPositions = positions.get(items[i]);
    if (!itemPositions) continue;
    const duplicates = [...itemPositions].filter((position) => position > i).sort((a, b) => a - b);
    for (const position of duplicates) {
      // The item that fills the gap may be another duplicate.
      while (position <= last && items[position] === items[i]) {
        // Move the last item into the duplicate's slot, and update the recorded positions of both values.
        const lastItemPositions = positions.get(items[last]);
        lastItemPositions?.delete(last);
        itemPositions.delete(position);
        if (position < last) lastItemPositions?.add(position);
        items[position] = items[last];
        last--;
      }
    }
  }
  return items.slice(0, last + 1);
}

/** Applies the `$deleteFromPrimitiveList` directive. */
export function deleteScalars(original: readonly PatchItem[], removed: readonly PatchItem[]): PatchItem[] {
  const removedItems = new Set(removed);
  return original.filter((item) => !removedItems.has(item));
}

const keyOf = (item: PatchItem, mergeKey: string): unknown => (isObject(item) ? item[mergeKey] : undefined);

/** Splits a merged list into the items that appear in `patchItems` and the rest. `mergeKey` is empty for scalars. */
export function partition(
  merged: readonly PatchItem[],
  patchItems: readonly PatchItem[],
  mergeKey: string,
): [inPatch: PatchItem[], rest: PatchItem[]] {
  const inPatch: PatchItem[] = [];
  const rest: PatchItem[] = [];
  if (mergeKey === "") {
    const values = new Set(patchItems);
    for (const item of merged) {
      if (values.has(item)) inPatch.push(item);
      else rest.push(item);
    }
    return [inPatch, rest];
  }

  let keys: Set<unknown> | undefined;
  for (const item of merged) {
    assertHasMergeKey(item, mergeKey);
    keys ??= new Set(patchItems.map((other, i) => (isObject(other) ? other[mergeKey] : throwNotAMap(i))));
    if (keys.has(item[mergeKey])) inPatch.push(item);
    else rest.push(item);
  }
  return [inPatch, rest];
}

function throwNotAMap(i: number): never {
  throw bareInternalError(`value for key ${i} is not a map`);
}

/** Returns a function that finds the index of an item in a list, by merge key for maps; -1 when it is not there. */
function createIndexLookup(list: readonly PatchItem[], mergeKey: string, kind: ItemKind): (item: PatchItem) => number {
  const identityOf = (item: PatchItem): unknown => (kind === "map" ? keyOf(item, mergeKey) : item);
  const firstIndexes = new Map<unknown, number>();
  list.forEach((item, i) => {
    const identity = identityOf(item);
    if (!firstIndexes.has(identity)) firstIndexes.set(identity, i);
  });
  return (item) => firstIndexes.get(identityOf(item)) ?? -1;
}

/** Sorts items by their position in `order`. Items marked `$patch: delete` go last. */
function sortBy(
  items: readonly PatchItem[],
  order: readonly PatchItem[],
  mergeKey: string,
  kind: ItemKind,
): PatchItem[] {
  if (kind === "map") {
    for (const item of items) assertHasMergeKey(item, mergeKey);
    for (const item of order) assertHasMergeKey(item, mergeKey);
  }

  const isDeleted = (item: PatchItem): boolean => kind === "map" && (item as PatchDocument).$patch === "delete";
  const deleted = items.filter(isDeleted);
  const positionOf = createIndexLookup(order, mergeKey, kind);
  const positioned = items.filter((item) => !isDeleted(item)).map((item) => ({ item, position: positionOf(item) }));
  if (positioned.every(({ position }) => position >= 0)) positioned.sort((a, b) => a.position - b.position);
  else insertionSort(positioned);
  return [...positioned.map(({ item }) => item), ...deleted];
}

/**
 * Sorts items of which some have no position (-1). Upstream's comparison is not a consistent order for such items, so
 * the result depends on the algorithm. Insertion sort reproduces upstream's result.
 */
function insertionSort(positioned: { readonly position: number }[]): void {
  const less = (a: { readonly position: number }, b: { readonly position: number }): boolean =>
    a.position < 0 || b.position < 0 || a.position < b.position;
  for (let i = 1; i < positioned.length; i++) {
    for (let j = i; j > 0 && less(positioned[j], positioned[j - 1]); j--)
      [positioned[j], positioned[j - 1]] = [positioned[j - 1], positioned[j]];
  }
}

/** Identifies list items by merge key for maps, and by value for scalars. */
interface ItemIdentity {
  readonly mergeKey: string;
  readonly kind: ItemKind;
}

/**
 * Sorts the patched items by `patchOrder` and the server-only items by `serverOrder`, then merges both lists. A
 * server-only item goes before a patched item only if it also precedes that item in `serverOrder`.
 */
export function normalizeOrder(
  patch: readonly PatchItem[],
  serverOnly: readonly PatchItem[],
  patchOrder: readonly PatchItem[],
  serverOrder: readonly PatchItem[],
  { mergeKey, kind }: ItemIdentity,
): PatchItem[] {
  const patchItems = sortBy(patch, patchOrder, mergeKey, kind);
  const serverItems = sortBy(serverOnly, serverOrder, mergeKey, kind);
  const serverPosition = createIndexLookup(serverOrder, mergeKey, kind);
  const precedesOnServer = (a: PatchItem, b: PatchItem): boolean => {
    const position = serverPosition(a);
    return position >= 0 && position < serverPosition(b);
  };

  const result: PatchItem[] = [];
  let serverIndex = 0;
  for (const patchItem of patchItems) {
    while (serverIndex < serverItems.length && precedesOnServer(serverItems[serverIndex], patchItem)) {
      result.push(serverItems[serverIndex]);
      serverIndex++;
    }
    result.push(patchItem);
  }
  return result.concat(serverItems.slice(serverIndex));
}

function equalByKey(left: PatchItem, right: PatchItem, mergeKey: string): boolean {
  if (mergeKey === "") return left === right;
  if (!isObject(left)) throw notAMapError(left);
  if (!isObject(right)) throw notAMapError(right);
  if (!Object.hasOwn(left, mergeKey)) throw missingMergeKeyError(left, mergeKey);
  if (!Object.hasOwn(right, mergeKey)) throw missingMergeKeyError(right, mergeKey);
  return left[mergeKey] === right[mergeKey];
}

/** Drops the items marked `$patch: delete` from a list of maps. Throws if an item is not a map. */
function withoutDeletions(patch: readonly PatchItem[]): PatchItem[] {
  return patch.filter((item) => {
    if (!isObject(item)) throw notAMapError(item);
    return item.$patch !== "delete";
  });
}

/** Throws unless the patch's items, except deletions, appear in `$setElementOrder` in the same order. */
export function validateOrder(patch: readonly PatchItem[], order: readonly PatchItem[], mergeKey: string): void {
  if (order.length === 0 || patch.length === 0) return;
  const kept = mergeKey === "" ? patch : withoutDeletions(patch);

  let patchIndex = 0;
  let orderIndex = 0;
  while (patchIndex < kept.length && orderIndex < order.length) {
    const item = kept[patchIndex];
    if (isObject(item) && Object.hasOwn(item, "$patch")) {
      patchIndex++;
      continue;
    }
    if (equalByKey(item, order[orderIndex], mergeKey)) patchIndex++;
    orderIndex++;
  }
  if (patchIndex < kept.length) {
    throw bareInternalError(
      `The order in patch list:\n${formatGoValue(patch)}\n doesn't match $setElementOrder list:\n${formatGoValue(order)}\n`,
    );
  }
}
