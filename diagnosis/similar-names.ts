/** Narrows the search for a misspelt name, so that its cost does not depend on how many names there are. */
import { compareValues } from "../api/machinery/compare.js";
import type { CheckContext, SimilarNameSearch } from "./context.js";

/** How many names to take from each sort order. If there are no more than this, all names are candidates. */
const NEIGHBORS = 32;

/** Sorts the names by `keyOf`. The returned function lists those around the place where `wanted` would be. */
function neighborSearch(names: readonly string[], keyOf: (name: string) => string): SimilarNameSearch {
  const sorted = names.map((name) => ({ name, key: keyOf(name) })).sort((a, b) => compareValues(a.key, b.key));
  return (wanted) => {
    const key = keyOf(wanted);
    let low = 0;
    for (let high = sorted.length; low < high; ) {
      const middle = (low + high) >> 1;
      if (sorted[middle].key < key) low = middle + 1;
      else high = middle;
    }
    const start = Math.max(0, Math.min(low - NEIGHBORS / 2, sorted.length - NEIGHBORS));
    return sorted.slice(start, start + NEIGHBORS).map(({ name }) => name);
  };
}

/** A mistake leaves the start or the end of a name intact, so the right name is nearby in one of these orders. */
function createSearch(names: readonly string[]): SimilarNameSearch {
  const byStart = neighborSearch(names, (name) => name.toLowerCase());
  const byEnd = neighborSearch(names, (name) => [...name.toLowerCase()].reverse().join(""));
  return (wanted) => [...new Set([...byStart(wanted), ...byEnd(wanted)])].sort();
}

/** Returns a context for one pass over many objects, in which each list of names is read and sorted only once. */
export const withNameCache = (context: CheckContext): CheckContext => ({ ...context, nameSearches: new Map() });

/** Lists the names that start or end most like `wanted`, sorted. `listKey` identifies what `listNames` returns. */
export function findSimilarNames(
  { nameSearches }: CheckContext,
  listKey: string,
  listNames: () => readonly string[],
  wanted: string,
): string[] {
  const search = nameSearches?.get(listKey) ?? createSearch([...new Set(listNames())]);
  nameSearches?.set(listKey, search);
  return search(wanted);
}
