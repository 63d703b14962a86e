import type { KeyValue } from "./store.js";

/**
 * Neighbouring keys of one resource that are only counted. A large cluster has several Events for each pod, and its
 * start would spend seconds on keys that hardly any client asks for. They cannot change meanwhile, because a write
 * looks its key up first.
 */
export class LazyKeyRange {
  constructor(
    readonly length: number,
    /** No key is greater. It may be one that was deleted. */
    readonly last: string,
    /** Sorted by key. */
    readonly read: () => readonly KeyValue[],
  ) {}
}
