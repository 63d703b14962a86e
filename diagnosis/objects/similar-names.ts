/** Finds similar names, at a cost that does not depend on how many names there are. */
import { correctTypo, findClosestWord } from "../../api/kinds/nearest.js";
import { compareValues } from "../../api/machinery/compare.js";
import type { Informers } from "../../client/index.js";

type SimilarNameSearch = (wanted: string) => string[];

export interface SearchContext {
  readonly informers: Informers;
  /** Set only during a pass over many objects: see `withNameCache`. */
  readonly nameSearches?: Map<string, SimilarNameSearch>;
}

/** How many names to take from each sort order. If there are no more than this, all names are candidates. */
const NEIGHBORS = 32;

/** Sorts the names by `keyOf`. The returned function lists those around the place where `wanted` would be. */
function neighborSearch(names: readonly string[], keyOf: (name: string) => string): SimilarNameSearch {
  const sorted = names.map((name) => ({ name, key: keyOf(name) })).sort((a, b) => compareValues(a.key, b.key));
  return (wanted) => {
    const key = keyOf(wanted);
    let low = 0;
    for (let high = sorted.length; low < high;) {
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
export const withNameCache = <T extends SearchContext>(context: T): T => ({ ...context, nameSearches: new Map() });

/** Lists the names that start or end most like `wanted`, sorted. `listKey` identifies what `listNames` returns. */
export function findSimilarNames(
  { nameSearches }: SearchContext,
  listKey: string,
  listNames: () => readonly string[],
  wanted: string,
): string[] {
  const search = nameSearches?.get(listKey) ?? createSearch([...new Set(listNames())]);
  nameSearches?.set(listKey, search);
  return search(wanted);
}

/** Whether `wanted` looks like a typo of `actual`. Values that differ only in digits, such as `db-0` and `db-1`, do not. */
export function isMisspelling(wanted: string, actual: string): boolean {
  if (wanted.replace(/\d+/g, "") === actual.replace(/\d+/g, "")) return false;
  // In a word of three letters, only a swap is likely to be a typo.
  const isSwap = wanted.length === 3 && [...wanted].sort().join() === [...actual].sort().join();
  return (isSwap ? findClosestWord(actual, [wanted], 1) : correctTypo(actual, [wanted])) !== undefined;
}

/** Counts the characters that two names share at their start and at their end. */
function sharedEnds(a: string, b: string): number {
  const limit = Math.min(a.length, b.length);
  let start = 0;
  while (start < limit && a[start] === b[start]) start++;
  let end = 0;
  while (start + end < limit && a.at(-1 - end) === b.at(-1 - end)) end++;
  return start + end;
}

/**
 * Keeps the names that resemble `wanted`, the most similar first. Edit distance alone would not do, because wrong names
 * often have a whole word too many or too few.
 */
export function rankSimilar(wanted: string, names: readonly string[]): string[] {
  const scored = names.flatMap((name) => {
    const shared = sharedEnds(name.toLowerCase(), wanted.toLowerCase());
    const score = shared / (name.length + wanted.length);
    if (isMisspelling(wanted, name)) return { name, score: 1 + score };
    return 2 * shared >= Math.min(name.length, wanted.length) ? { name, score } : [];
  });
  return scored.sort((a, b) => b.score - a.score).map(({ name }) => name);
}

/** Only the words that differ are compared, so that `db-ro` is no typo of `db-rw`. */
export function isTypo(wanted: string, actual: string): boolean {
  const [a, b] = [wanted, actual].map((name) => name.split("-"));
  if (a.length === b.length)
    return isMisspelling(
      a.filter((word, i) => word !== b[i]).join("-"),
      b.filter((word, i) => word !== a[i]).join("-"),
    );
  return isMisspelling(a.join(""), b.join("")) || a.join("") === b.join("");
}

/**
 * Whether two names probably mean the same component: they differ in a typo, a release's prefix, or the suffix of a
 * headless Service. Any other word that differs makes them siblings, such as `shop-db` and `shop-cache`.
 */
export function isVariantOf(wanted: string, actual: string): boolean {
  const [shorter, longer] = [wanted, actual].sort((a, b) => a.length - b.length);
  return isTypo(wanted, actual) || longer.endsWith(`-${shorter}`) || longer === `${shorter}-headless`;
}
