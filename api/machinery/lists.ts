/**
 * Fast lookups in long lists. A list can fill a whole request body, and a linear search for each of its items would
 * take minutes.
 */

/** Flags each item that duplicates an earlier item. */
export function flagDuplicates(items: readonly unknown[]): readonly boolean[] {
  const seen = new Set<unknown>();
  return items.map((item) => {
    const isRepeat = seen.has(item);
    seen.add(item);
    return isRepeat;
  });
}

/** For shorter lists, a linear search is faster than building a set. */
const MIN_LENGTH_FOR_SET = 20;
const sets = new WeakMap<readonly unknown[], ReadonlySet<unknown>>();

/** A faster `includes` for immutable lists that are searched often. */
export function contains(list: readonly unknown[], item: unknown): boolean {
  if (list.length < MIN_LENGTH_FOR_SET) return list.includes(item);
  let set = sets.get(list);
  if (!set) {
    set = new Set(list);
    sets.set(list, set);
  }
  return set.has(item);
}

/** Returns the items in random order. `random` must return a number in [0, 1). */
export function shuffled<T>(items: readonly T[], random: () => number): T[] {
  const mixed = [...items];
  for (let i = mixed.length - 1; i > 0; i--) {
    const j = Math.floor(random() * (i + 1));
    [mixed[i], mixed[j]] = [mixed[j] as T, mixed[i] as T];
  }
  return mixed;
}
