import type { KeyValue, StoreEvent } from "../store.js";

/** A change to one key. The cache of encodings is created lazily, because most events are never encoded. */
export class ChangeEvent implements StoreEvent {
  #encoded: Map<string, Buffer> | undefined;

  constructor(
    readonly type: "put" | "delete",
    readonly entry: KeyValue,
    readonly previous: KeyValue | undefined,
  ) {}

  get key(): string {
    return this.entry.key;
  }

  get revision(): number {
    return this.entry.revision;
  }

  get encodingCache(): Map<string, Buffer> {
    this.#encoded ??= new Map();
    return this.#encoded;
  }
}
