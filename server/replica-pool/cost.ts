import type { FastifyRequest } from "fastify";
import { entrySize } from "../../storage/entries/entry.js";
import type { KeyValue } from "../../storage/store.js";

/** Bodies with fewer values are cheap enough to handle on the main thread. */
const MAX_INLINE_VALUES = 4000;
const MAX_INLINE_BYTES = 512 * 1024;
/**
 * A stored object smaller than this many bytes is assumed to be cheap to write, so its values are not counted. Most
 * objects are that small.
 */
const COUNT_THRESHOLD = 16 * 1024;
const COMMA = 0x2c;
const SPACE = 0x20;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const WRITES = new Set(["POST", "PUT", "PATCH", "DELETE"]);

const isLargeByEntry = new WeakMap<KeyValue, boolean>();

/** Whether a write would delay other requests noticeably: its body has many values, or the changed object is large. */
export function isExpensiveWrite({ method, body }: FastifyRequest, getStored: () => KeyValue | undefined): boolean {
  if (!WRITES.has(method)) return false;
  return (Buffer.isBuffer(body) && isLargeText(body)) || isLargeEntry(getStored());
}

/** Whether a stored object is so large that changing it on the main thread would noticeably delay other requests. */
export function isLargeEntry(entry: KeyValue | undefined): boolean {
  if (!entry || entrySize(entry) < COUNT_THRESHOLD) return false;
  let large = isLargeByEntry.get(entry);
  if (large === undefined) {
    large = isLargeText(entry.bytes);
    isLargeByEntry.set(entry, large);
  }
  return large;
}

const isLargeText = (text: Buffer): boolean =>
  text.length > MAX_INLINE_BYTES || (text.length > MAX_INLINE_VALUES && countValues(text) > MAX_INLINE_VALUES);

/**
 * Estimates the number of values in a body by counting commas and bytes below 0x20. The latter are newlines in JSON and
 * YAML, and tags or lengths in protobuf.
 */
function countValues(text: Buffer): number {
  // Protobuf bodies start with "k8s" and a NUL byte.
  const isProtobuf = text[0] === 0x6b && text[3] === 0;
  let count = 0;
  for (let i = 0; i < text.length; i++) {
    const byte = text[i];
    if (byte === COMMA || byte < SPACE) count++;
    else if (byte === QUOTE && !isProtobuf) i = findStringEnd(text, i);
  }
  return count;
}

/** Finds a string's closing quote, which follows an even number of backslashes. Returns `start` if there is none. */
function findStringEnd(text: Buffer, start: number): number {
  let end = start;
  let slashes: number;
  do {
    end = text.indexOf(QUOTE, end + 1);
    if (end < 0) return start;
    slashes = 0;
    while (text[end - 1 - slashes] === BACKSLASH) slashes++;
  } while (slashes % 2 === 1);
  return end;
}

/** Whether a parsed object has too many values to be handled on the main thread. */
export function hasManyValues(value: unknown): boolean {
  let remaining = MAX_INLINE_VALUES;
  const visit = (node: unknown): void => {
    remaining--;
    if (typeof node !== "object" || node === null) return;
    for (const name in node) {
      if (remaining < 0) return;
      visit((node as Record<string, unknown>)[name]);
    }
  };
  visit(value);
  return remaining < 0;
}
