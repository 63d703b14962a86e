/** Reads a log line by line, in bounded memory. It may be a pipe, gzipped, or in UTF-16. */
import { createReadStream } from "node:fs";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { assertText, compressionOf, encodingOf } from "../../api/kinds/text.js";
import { describeReadError } from "../../cluster/manifests/text-file.js";

/** The line length limit in characters. It is large because an audit event can contain an entire list response. */
export const MAX_LINE_LENGTH = 32_000_000;
/** Enough bytes to recognize compression and encoding. */
const HEAD_BYTES = 8;

/** Reads a stream's first bytes without consuming them. */
async function peek(stream: AsyncIterable<Buffer>): Promise<{ head: Buffer; chunks: AsyncIterable<Buffer> }> {
  const iterator = stream[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < HEAD_BYTES) {
    const { done, value } = await iterator.next();
    if (done) break;
    head = Buffer.concat([head, value]);
  }
  async function* chunks(): AsyncGenerator<Buffer> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head, chunks: chunks() };
}

async function* readText(file: string): AsyncGenerator<string, void> {
  const stream = createReadStream(file);
  try {
    const raw = await peek(stream);
    // The callback of `pipeline` can ignore errors, because they are also thrown when the gunzip stream is read.
    const { head, chunks } =
      compressionOf(raw.head) === "gzip" ? await peek(pipeline(raw.chunks, createGunzip(), () => {})) : raw;
    assertText(head, file);
    const decoder = new TextDecoder(encodingOf(head));
    for await (const chunk of chunks) yield decoder.decode(chunk, { stream: true });
  } catch (error) {
    const failure = error as NodeJS.ErrnoException;
    throw failure.code?.startsWith("Z_")
      ? new Error(`${file}: cannot decompress this gzip file: ${failure.message}`)
      : describeReadError(failure, file);
  } finally {
    stream.destroy();
  }
}

/** Yields a file's lines until the signal aborts. Overlong lines are truncated shortly after `MAX_LINE_LENGTH`. */
export async function* readLines(file: string, signal: AbortSignal): AsyncGenerator<string, void> {
  let line = "";
  let afterCarriageReturn = false;
  for await (const text of readText(file)) {
    if (signal.aborted) return;
    // If the previous chunk ended between CR and LF, drop the LF, because that line break has already been counted.
    const parts = (afterCarriageReturn ? text.replace(/^\n/, "") : text).split(/\r\n?|\n/);
    afterCarriageReturn = text.endsWith("\r");
    for (const [i, part] of parts.entries()) {
      // The first part continues the current line. Each later part follows a line break.
      if (i > 0) {
        yield line;
        line = "";
      }
      if (line.length <= MAX_LINE_LENGTH) line += part;
    }
  }
  yield line;
}
