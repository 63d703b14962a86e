import type { EncodedValue, KeyValue, Store } from "../store.js";

/** Converts the values of a store for clients of etcd, because the store does not know their format. */
export interface ValueCodec {
  /** The value of a key. */
  toEtcdValue(entry: KeyValue): Buffer;
  /** Reads the value that a client writes. Throws an EtcdError if the key cannot have it. */
  fromEtcdValue(key: string, value: Buffer): Promise<(revision: number) => EncodedValue>;
  /** Encodes the value that watchers receive when an entry is deleted. */
  tombstone(entry: KeyValue, revision: number): EncodedValue;
}

export interface EtcdOptions {
  readonly store: Store;
  readonly contents: ValueCodec;
  /** The URL for clients: https://127.0.0.1:2379. */
  readonly url: () => string;
  /** The size of the data on the disk in bytes. */
  readonly size: () => number;
}
