/**
 * Compresses long lists in groups of items. Compressed groups are cached, so a repeated list recompresses only the
 * groups that changed.
 */

import { Readable } from "node:stream";
import type { KeyValue } from "../../storage/store.js";
import type { ListFrame } from "../codec/encode.js";
import { forEachYielding } from "../cooperative-tasks.js";
import { compressPart, type GzipPart, joinGzipParts, uncompressedPart } from "./gzip-parts.js";

/** The parts of a list before they are joined. */
export interface ListParts extends ListFrame {
  /** Identifies the items' encoding, for use as a cache key. */
  readonly encodingKey: string;
  readonly entries: readonly KeyValue[];
  /** The bytes of an item. */
  encodeItem(entry: KeyValue): Buffer;
}

/** Encodes list items, interleaved with separators. */
const encodeItems = ({ separator, encodeItem }: ListParts, entries: readonly KeyValue[]): Buffer[] =>
  separator.length === 0
    ? entries.map(encodeItem)
    : entries.flatMap((entry, i) => (i > 0 ? [separator, encodeItem(entry)] : [encodeItem(entry)]));

/** Encodes a list into one uncompressed buffer. */
export const joinList = (list: ListParts): Buffer =>
  Buffer.concat([list.head, ...encodeItems(list, list.entries), list.tail]);

/**
 * The size of each chunk of a streamed list. Every chunk waits for a turn of the event loop, which is slow in a busy
 * cluster, so chunks are large.
 */
const CHUNK_BYTES = 512 * 1024;

/**
 * Streams a long list, encoding it chunk by chunk. A slow client therefore does not keep the whole encoded list in
 * memory.
 */
export const streamList = (list: ListParts): Readable => Readable.from(listChunks(list));

function* listChunks({ head, separator, tail, entries, encodeItem }: ListParts): Iterable<Buffer> {
  const parts = [head];
  let length = 0;
  for (const [i, entry] of entries.entries()) {
    if (length >= CHUNK_BYTES) {
      length = 0;
      // `splice(0)` also empties `parts` for the next chunk.
      yield Buffer.concat(parts.splice(0));
    }
    const bytes = encodeItem(entry);
    if (i > 0) parts.push(separator);
    parts.push(bytes);
    length += bytes.length;
  }
  yield Buffer.concat([...parts.splice(0), tail]);
}

/** Whether the encoded list exceeds `bytes`. Stops counting at the limit. */
export function exceedsSize(list: ListParts, bytes: number): boolean {
  let length = list.head.length + list.tail.length;
  for (const entry of list.entries) {
    length += list.encodeItem(entry).length + list.separator.length;
    if (length > bytes) return true;
  }
  return false;
}

interface CompressedEntries {
  readonly entries: readonly KeyValue[];
  readonly part: Promise<GzipPart>;
}

/** Caches compressed groups, keyed by their first entry. */
const groupCache = new WeakMap<KeyValue, Map<string, CompressedEntries>>();

/**
 * A group ends at a key whose hash is divisible by 64, or after `MAX_ITEMS`. Since boundaries depend on keys, adding or
 * removing an item leaves the other groups unchanged.
 */
const BOUNDARY_MASK = 63;
const MAX_ITEMS = 256;

/** Whether a group ends after this entry, based on a hash of the last 12 characters of its key. */
function endsGroup({ key }: KeyValue): boolean {
  let hash = 0;
  for (let i = Math.max(0, key.length - 12); i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) | 0;
  // Mix the hash with murmur3's final step. Neighbouring keys differ in only a few characters, and that difference must
  // affect every bit.
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return ((hash ^ (hash >>> 16)) & BOUNDARY_MASK) === 0;
}

/** Compresses a list into a single gzip stream. */
export async function compressList(list: ListParts): Promise<Buffer> {
  const pending: Promise<GzipPart>[] = [];
  await forEachYielding(splitIntoGroups(list.entries), (group) => void pending.push(compressGroup(list, group)));
  const compressedGroups = await Promise.all(pending);

  // The head, the separators and the tail are stored without compression.
  const separator = uncompressedPart(list.separator);
  const parts: GzipPart[] = [uncompressedPart(list.head)];
  for (const [i, part] of compressedGroups.entries()) {
    if (i > 0 && list.separator.length > 0) parts.push(separator);
    parts.push(part);
  }
  const isFinalBlock = true;
  parts.push(uncompressedPart(list.tail, isFinalBlock));
  return joinGzipParts(parts);
}

function* splitIntoGroups(entries: readonly KeyValue[]): Iterable<readonly KeyValue[]> {
  for (let start = 0; start < entries.length;) {
    let end = start + 1;
    while (end < entries.length && end - start < MAX_ITEMS && !endsGroup(entries[end - 1])) end++;
    yield entries.slice(start, end);
    start = end;
  }
}

function compressGroup(list: ListParts, entries: readonly KeyValue[]): Promise<GzipPart> {
  const first = entries[0];
  let byEncoding = groupCache.get(first);
  if (!byEncoding) {
    byEncoding = new Map();
    groupCache.set(first, byEncoding);
  }
  const cached = byEncoding.get(list.encodingKey);
  if (cached && cached.entries.length === entries.length && cached.entries.every((entry, i) => entry === entries[i]))
    return cached.part;

  const part = compressPart(Buffer.concat(encodeItems(list, entries)));
  byEncoding.set(list.encodingKey, { entries, part });
  // If compression fails, drop the cache entry, so that the next request tries again.
  part.catch(() => byEncoding.delete(list.encodingKey));
  return part;
}
