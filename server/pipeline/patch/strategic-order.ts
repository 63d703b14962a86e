/** Orders the items of a list after a strategic merge. Source: apimachinery strategicpatch patch.go. */
import { formatGoValue } from "../../../api/kinds/go-fmt.js";
import { bareInternalError } from "../../errors.js";
import { hasDirective, isDeletion, requireKey, requireMap } from "./strategic-syntax.js";

/** An item with the first index of its identity in the two lists that decide the order. */
interface RankedListItem {
  readonly item: unknown;
  readonly wanted: number | undefined;
  readonly previous: number | undefined;
}

/**
 * Puts the items that `wanted` names in its order. The others keep their `previous` order, and stay in front of the
 * wanted items that they preceded. `mergeKey` is undefined for scalars. Throws for a map without that key.
 */
export function arrangeItems(
  items: readonly unknown[],
  order: { wanted: readonly unknown[]; previous: readonly unknown[] },
  mergeKey: string | undefined,
): unknown[] {
  const identify = (item: unknown): unknown => (mergeKey === undefined ? item : requireKey(item, mergeKey));
  // Maps of a list without a merge key are ranked by the key "", but `wanted` names only the very objects that it holds.
  const nameable = mergeKey === "" ? new Set(order.wanted) : undefined;
  if (nameable) items.filter((item) => nameable.has(item)).forEach(identify);

  const wantedRanks = firstIndexes(order.wanted.map(identify));
  const identities = items.map(identify);
  const previousRanks = firstIndexes(order.previous.map(identify));
  const ranked = identities.map((identity, index) => ({
    item: items[index],
    wanted: nameable?.has(items[index]) === false ? undefined : wantedRanks.get(identity),
    previous: previousRanks.get(identity),
  }));
  const named = ranked.filter(({ wanted }) => wanted !== undefined);
  const unnamed = ranked.filter(({ wanted }) => wanted === undefined);

  const waiting = sortByRank(unnamed, "previous").reverse();
  const result: unknown[] = [];
  for (const { item, previous = -1 } of sortByRank(named, "wanted")) {
    while ((waiting.at(-1)?.previous ?? Infinity) < previous) result.push(waiting.pop()?.item);
    result.push(item);
  }
  return result.concat(waiting.reverse().map(({ item }) => item));
}

function firstIndexes(identities: readonly unknown[]): Map<unknown, number> {
  const indexes = new Map<unknown, number>();
  for (let index = identities.length - 1; index >= 0; index--) indexes.set(identities[index], index);
  return indexes;
}

/** Sorts stably. An item without a rank goes in front of all that came before it, and leftover deletions go last. */
function sortByRank(entries: readonly RankedListItem[], by: "wanted" | "previous"): RankedListItem[] {
  let lowest = Number.MAX_SAFE_INTEGER;
  const keyed = entries.map((entry, index) => {
    const rank = entry[by];
    if (isDeletion(entry.item)) return { entry, rank: Number.MAX_SAFE_INTEGER, tie: index };
    if (rank === undefined) return { entry, rank: lowest, tie: -index - 1 };
    lowest = Math.min(lowest, rank);
    return { entry, rank, tie: index };
  });
  return keyed.sort((a, b) => a.rank - b.rank || a.tie - b.tie).map(({ entry }) => entry);
}

/** Throws unless the items of a patch appear in its `$setElementOrder` directive in the same order. */
export function assertFollowsOrder(patch: readonly unknown[], order: readonly unknown[], mergeKey: string): void {
  if (order.length === 0) return;
  const matches = (item: unknown, entry: unknown): boolean => {
    if (!mergeKey) return item === entry;
    requireMap(entry);
    return requireKey(item, mergeKey) === requireKey(entry, mergeKey);
  };
  let used = 0;
  const findsPlace = (item: unknown): boolean => {
    if (hasDirective(item)) return used < order.length;
    while (used < order.length) {
      if (matches(item, order[used++])) return true;
    }
    return false;
  };

  const items = mergeKey ? patch.map(requireMap).filter((item) => !isDeletion(item)) : patch;
  if (items.every(findsPlace)) return;
  throw bareInternalError(
    `The order in patch list:\n${formatGoValue(patch)}\n doesn't match $setElementOrder list:\n${formatGoValue(order)}\n`,
  );
}
