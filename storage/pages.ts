import type { KeyValue, Store } from "./store.js";

/**
 * Yields the entries under a prefix in pages of `size`. Pages are read lazily, so they may reflect different revisions.
 */
export function* listPages(
  store: Pick<Store, "list">,
  prefix: string,
  size: number,
): Generator<readonly KeyValue[], void> {
  let from: string | undefined = prefix;
  while (from !== undefined) {
    const entries: readonly KeyValue[] = store.list(prefix, { from, limit: size }).entries;
    // Appending NUL gives the smallest key after the last one.
    from = entries.length === size ? `${entries[size - 1].key}\0` : undefined;
    yield entries;
  }
}
