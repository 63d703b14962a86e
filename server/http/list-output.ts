/** Joins the items of a list into a response body. */

import { Readable } from "node:stream";
import type { KeyValue } from "../../storage/store.js";
import type { ListFrame } from "../codec/encode.js";

/** The parts of a list before they are joined. */
export interface ListParts extends ListFrame {
  readonly entries: readonly KeyValue[];
  /** The bytes of an item. */
  encodeItem(entry: KeyValue): Buffer;
}

/** Encodes a list into one buffer. */
export const joinList = (list: ListParts): Buffer => Buffer.concat([...listChunks(list)]);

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
