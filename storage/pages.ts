import type { KeyValue, Store } from "./store.js";

/**
 * The entries below a prefix, `size` at a time. Each page is read when it is asked for, so it shows the state of that
 * moment.
 */
export function* listPages(
  store: Pick<Store, "list">,
  prefix: string,
  size: number,
): Generator<readonly KeyValue[], void> {
  for (let from: string | undefined = prefix; from !== undefined; ) {
    const entries: readonly KeyValue[] = store.list(prefix, { from, limit: size }).entries;
    from = entries.length === size ? `${entries[size - 1].key}\0` : undefined;
    yield entries;
  }
}
