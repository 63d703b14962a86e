/** Resolves etcd key ranges against the store. */
import { isUtf8 } from "node:buffer";
import type { KeyValue, ListResult, StoreListOptions } from "../store.js";
import { emptyKeyError, invalidUtf8KeyError } from "./errors.js";

/** A single key or, if `rangeEnd` is set, all keys in [key, rangeEnd). */
interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** The source of a range read: a store, or a pending write's view of the latest state. */
interface RangeSource {
  get(key: string): KeyValue | undefined;
  list(prefix: string, options?: StoreListOptions): Pick<ListResult, "entries">;
}

export function decodeKey(key: Uint8Array): string {
  if (key.length === 0) throw emptyKeyError();
  if (!isUtf8(key)) throw invalidUtf8KeyError();
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString();
}

/** An end of `\0` means up to the last key. */
const isUnbounded = (end: Uint8Array): boolean => end.length === 1 && end[0] === 0;

/** Whether the range is a prefix query, meaning that `rangeEnd` is `key` with its last byte incremented. */
function isPrefix({ key, rangeEnd }: KeyRange): boolean {
  if (key.length === 0 || rangeEnd.length !== key.length) return false;
  const lastIndex = key.length - 1;
  return rangeEnd.every((byte, i) => byte === (i === lastIndex ? key[i] + 1 : key[i]));
}

/**
 * Returns a prefix that all keys in the range share. It is shortened if it would end in the middle of a UTF-8
 * character.
 */
export function rangePrefix(range: KeyRange): string {
  const { key, rangeEnd } = range;
  if (rangeEnd.length === 0 || isPrefix(range)) return decodeKey(key);
  let length = 0;
  while (length < key.length && key[length] === rangeEnd[length]) length++;
  while (length > 0 && !isUtf8(key.subarray(0, length))) length--;
  return Buffer.from(key.subarray(0, length)).toString();
}

export function rangeContains({ key, rangeEnd }: KeyRange, candidate: string): boolean {
  const bytes = Buffer.from(candidate);
  if (rangeEnd.length === 0) return bytes.equals(key);
  return bytes.compare(key) >= 0 && (isUnbounded(rangeEnd) || bytes.compare(rangeEnd) < 0);
}

/** The entries of a range, sorted by key. Throws the store's error for a revision that it does not have. */
export function readRange(from: RangeSource, range: KeyRange, atRevision?: number): readonly KeyValue[] {
  const { key, rangeEnd } = range;
  if (rangeEnd.length === 0) {
    const name = decodeKey(key);
    // Only `list` can read an old revision, so list with the key as the prefix. If the key exists, it is the first
    // result.
    const found = atRevision === undefined ? from.get(name) : from.list(name, { at: atRevision, limit: 1 }).entries[0];
    return found?.key === name ? [found] : [];
  }
  const { entries } = from.list(rangePrefix(range), { at: atRevision });
  return isPrefix(range) ? entries : entries.filter((entry) => rangeContains(range, entry.key));
}
