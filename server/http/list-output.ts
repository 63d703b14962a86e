/**
 * Builds the body of a list. Items are encoded and compressed in groups, which are cached, so a repeated list costs only
 * the groups that changed.
 */

import { Readable } from "node:stream";
import { entrySize } from "../../storage/entries/entry.js";
import type { KeyValue } from "../../storage/store.js";
import type { ListFrame } from "../codec/encode.js";
import { forEachYielding } from "../cooperative-tasks.js";
import { GZIP_THRESHOLD } from "./compress.js";
import { compressPart, type GzipPart, joinGzipParts, uncompressedPart } from "./gzip-parts.js";

/** How a list is written in one media type. */
export interface ListEncoding {
  /** Identifies the items' encoding, for use as a cache key. */
  readonly key: string;
  readonly separator: Buffer;
  /** Encodes items, with separators between them. */
  encodeItems(entries: readonly KeyValue[]): Buffer;
  /** It is a function of the items' total length if the list begins with its length, as in protobuf. */
  readonly frame: ListFrame | ((itemBytes: number) => ListFrame);
}

interface ListBody {
  readonly body: Buffer | Readable;
  readonly isCompressed: boolean;
}

/** Encodes a list. A large one is gzipped if the client accepts that, and streamed otherwise. */
export async function encodeListBody(
  encoding: ListEncoding,
  entries: readonly KeyValue[],
  acceptsGzip: boolean,
): Promise<ListBody> {
  const { frame } = encoding;
  const groups = [...splitIntoGroups(entries)];
  const small = encodeIfSmall(encoding, groups);
  if (small) return { body: small, isCompressed: false };
  if (acceptsGzip) return { body: await compressList(encoding, groups), isCompressed: true };
  if (typeof frame !== "function")
    return { body: Readable.from(listChunks(encoding, frame, entries)), isCompressed: false };

  const parts: Buffer[] = [];
  await forEachYielding(groups, (group) => void parts.push(encodeGroup(encoding, group)));
  const { head, tail } = frame(totalLength(parts));
  return { body: Readable.from([head, ...parts, tail]), isCompressed: false };
}

/** Encodes a list into one buffer, whatever its size. */
export const joinList = (encoding: ListEncoding, entries: readonly KeyValue[]): Buffer =>
  joinParts(encoding, [encoding.encodeItems(entries)]);

const totalLength = (parts: readonly { readonly length: number }[]): number =>
  parts.reduce((sum, { length }) => sum + length, 0);

const frameAround = ({ frame }: ListEncoding, parts: readonly { readonly length: number }[]): ListFrame =>
  typeof frame === "function" ? frame(totalLength(parts)) : frame;

export const interleave = <T>(parts: readonly T[], separator: T): T[] =>
  parts.flatMap((part, i) => (i > 0 ? [separator, part] : [part]));

function joinParts(encoding: ListEncoding, parts: readonly Buffer[]): Buffer {
  const { head, tail } = frameAround(encoding, parts);
  return Buffer.concat([head, ...interleave(parts, encoding.separator), tail]);
}

/** Returns undefined as soon as the list turns out to be large. */
function encodeIfSmall(encoding: ListEncoding, groups: readonly EntryGroup[]): Buffer | undefined {
  const parts: Buffer[] = [];
  let length = 0;
  for (const group of groups) {
    // A group that has been measured before need not be encoded to learn that it is too long.
    if (length + (findCached(encoding, group).length ?? 0) > GZIP_THRESHOLD) return undefined;
    const part = encodeGroup(encoding, group);
    parts.push(part);
    length += part.length;
  }
  if (length > GZIP_THRESHOLD) return undefined;
  const joined = joinParts(encoding, parts);
  return joined.length > GZIP_THRESHOLD ? undefined : joined;
}

/**
 * The size of each chunk of a streamed list. Every chunk waits for a turn of the event loop, which is slow in a busy
 * cluster, so chunks are large.
 */
const CHUNK_BYTES = 512 * 1024;

/** Encodes a long list chunk by chunk, so that a slow client does not keep all of it in memory. */
function* listChunks(
  { separator, encodeItems }: ListEncoding,
  { head, tail }: ListFrame,
  entries: readonly KeyValue[],
): Iterable<Buffer> {
  const parts = [head];
  let length = 0;
  for (const [i, entry] of entries.entries()) {
    if (length >= CHUNK_BYTES) {
      length = 0;
      // `splice(0)` also empties `parts` for the next chunk.
      yield Buffer.concat(parts.splice(0));
    }
    const bytes = encodeItems([entry]);
    if (i > 0) parts.push(separator);
    parts.push(bytes);
    length += bytes.length;
  }
  yield Buffer.concat([...parts.splice(0), tail]);
}

type EntryGroup = readonly KeyValue[];

/** What is known about a group in one encoding. */
interface CachedGroup {
  readonly entries: EntryGroup;
  length?: number;
  bytes?: Buffer;
  compressed?: Promise<GzipPart>;
}

/** Groups are cached by their first entry, and then by their encoding. */
const groupCache = new WeakMap<KeyValue, Map<string, CachedGroup>>();

function findCached({ key }: ListEncoding, entries: EntryGroup): CachedGroup {
  const byEncoding = groupCache.getOrInsertComputed(entries[0], () => new Map());
  const cached = byEncoding.get(key);
  if (cached?.entries.length === entries.length && cached.entries.every((entry, i) => entry === entries[i]))
    return cached;
  const empty = { entries };
  byEncoding.set(key, empty);
  return empty;
}

function encodeGroup(encoding: ListEncoding, entries: EntryGroup): Buffer {
  const cached = findCached(encoding, entries);
  const bytes = cached.bytes ?? encoding.encodeItems(entries);
  cached.length = bytes.length;
  // JSON is mostly copied from the store, so keeping it would save little.
  if (typeof encoding.frame === "function") cached.bytes = bytes;
  return bytes;
}

/**
 * A group ends at a key whose hash is divisible by 64, or when it is full. Since boundaries depend on keys, adding or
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
async function compressList(encoding: ListEncoding, groups: readonly EntryGroup[]): Promise<Buffer> {
  const pending: Promise<GzipPart>[] = [];
  await forEachYielding(groups, (group) => void pending.push(compressGroup(encoding, group)));
  const parts = await Promise.all(pending);

  // The head, the separators and the tail are stored without compression.
  const { head, tail } = frameAround(encoding, parts);
  const items = encoding.separator.length > 0 ? interleave(parts, uncompressedPart(encoding.separator)) : parts;
  const isFinalBlock = true;
  return joinGzipParts([uncompressedPart(head), ...items, uncompressedPart(tail, isFinalBlock)]);
}

function* splitIntoGroups(entries: readonly KeyValue[]): Iterable<EntryGroup> {
  let start = 0;
  let bytes = 0;
  for (let end = 1; end <= entries.length; end++) {
    const last = entries[end - 1];
    bytes += entrySize(last);
    const isFull = end - start === MAX_ITEMS || bytes >= CHUNK_BYTES;
    if (!isFull && !endsGroup(last) && end < entries.length) continue;
    yield entries.slice(start, end);
    start = end;
    bytes = 0;
  }
}

function compressGroup(encoding: ListEncoding, entries: EntryGroup): Promise<GzipPart> {
  const cached = findCached(encoding, entries);
  if (cached.compressed) return cached.compressed;
  cached.compressed = compressPart(cached.bytes ?? encoding.encodeItems(entries));
  // If compression fails, the next request tries again.
  cached.compressed.catch(() => {
    cached.compressed = undefined;
  });
  return cached.compressed;
}
