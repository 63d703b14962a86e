/**
 * Fast lookups in lists that may be as long as a request allows: searching the whole list for each item would take
 * minutes.
 */

/** Whether each item has an equal one before it. */
export function repeats(items: readonly unknown[]): readonly boolean[] {
  const seen = new Set<unknown>();
  return items.map((item) => seen.size === seen.add(item).size);
}

/** For shorter lists, a linear search is faster than building a set. */
const MIN_LENGTH_FOR_SET = 20;
const sets = new WeakMap<readonly unknown[], ReadonlySet<unknown>>();

/** The same as `includes`, for lists that are searched often and do not change. */
export function contains(list: readonly unknown[], item: unknown): boolean {
  if (list.length < MIN_LENGTH_FOR_SET) return list.includes(item);
  let set = sets.get(list);
  if (!set) {
    set = new Set(list);
    sets.set(list, set);
  }
  return set.has(item);
}
