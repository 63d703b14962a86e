import type { KeyValue } from "../store.js";

/**
 * A range of keys that is counted at startup, and loaded on first use. A large cluster has several Events for each pod,
 * and its start would spend seconds on keys that hardly any client asks for. They cannot change meanwhile, because a
 * write looks its key up first.
 */
export class LazyKeyRange {
  constructor(
    readonly length: number,
    /** The range's upper bound, which may be a deleted key. */
    readonly last: string,
    /** Sorted by key. */
    readonly read: () => readonly KeyValue[],
  ) {}
}
