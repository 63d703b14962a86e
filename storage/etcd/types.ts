import type { EncodedValue, KeyValue, Store } from "../store.js";

/**
 * Converts values between the store's format and the one that etcd clients see. The caller supplies this, because the
 * store treats values as opaque bytes.
 */
export interface ValueCodec {
  /** Converts a stored entry to the value that etcd clients see. */
  toEtcdValue(entry: KeyValue): Buffer;
  /**
   * Parses a value from an etcd client, and returns a function that encodes it for the store. Throws an EtcdError if
   * the value is invalid for the key.
   */
  fromEtcdValue(key: string, value: Buffer): Promise<(revision: number) => EncodedValue>;
  /** Encodes the value that watchers receive when an entry is deleted. */
  encodeTombstone(entry: KeyValue, revision: number): EncodedValue;
}

export interface EtcdOptions {
  readonly store: Store;
  readonly codec: ValueCodec;
  /** The URL for clients: https://127.0.0.1:2379. */
  readonly url: () => string;
  /** The size of the data on the disk in bytes. */
  readonly dbSizeBytes: () => number;
}
