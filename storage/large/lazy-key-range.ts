import type { KeyValue } from "../store.js";

/**
 * A key range that is counted at startup but loaded on first use. Loading the Event keys of a large cluster would add
 * seconds to startup. The range cannot go stale, because every write looks up its key first.
 */
export class LazyKeyRange {
  constructor(
    readonly length: number,
    /** The range's upper bound, which may be a deleted key. */
    readonly last: string,
    /** Loads the range's entries, sorted by key. */
    readonly read: () => readonly KeyValue[],
  ) {}
}
