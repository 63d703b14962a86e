import type { KeyValue } from "../store.js";

/**
 * A range of keys that is only counted at startup, and loaded on first use. Loading the Event keys of a large cluster
 * would add seconds to startup. The count stays correct, because every write first looks up its key, which loads the
 * range.
 */
export class LazyKeyRange {
  constructor(
    readonly length: number,
    /** The range's upper bound, which may be a deleted key. */
    readonly lastKey: string,
    /** Loads the range's entries, sorted by key. */
    readonly read: () => readonly KeyValue[],
  ) {}
}
