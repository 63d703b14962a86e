/** Streams for the files that commands read and write. */

import { countWork, isYieldDue } from "../../../api/machinery/work.js";
import type { ByteSink, Errno } from "../../../containers/contract/index.js";
import { isOutputError, SystemError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import { open } from "../../kernel/open.js";
import type { Process, ProgramInput, ProgramOutput } from "../../kernel/program.js";
import { STEP_COSTS } from "../../kernel/scheduling/work-budget.js";
import type { ByteSource, Descriptor } from "../../kernel/streams/descriptor.js";
import { printError } from "../command-line/complain.js";
import { ChunkBuffer } from "./chunk-buffer.js";

export const NEWLINE = 10;

/**
 * Closes a stream, unless a process holds a reference to it. In that case, the stream stays open until that process
 * ends.
 */
function closeIfUnused(stream: Descriptor): void {
  // Releasing the last reference closes the stream.
  stream.retain();
  stream.release();
}

/**
 * Counts a read as work, whatever it will return, and offers to yield if that is due. A source that is always ready
 * would otherwise keep the thread.
 */
export const beforeRead = (process: Process): Promise<void> | undefined =>
  isYieldDue(STEP_COSTS.turn) ? process.turn() : undefined;

export const TIMED_OUT = Symbol("timed out");

/**
 * Waits for the next chunk, or for what `startAlternative` delivers. If the process ends first, cancels the read, so
 * that the bytes go to the next reader, such as the shell after ^C.
 */
export async function readNextChunk<T = never>(
  process: Process,
  source: ByteSource,
  startAlternative?: (deliver: (value: T) => void) => () => void,
): Promise<Uint8Array | undefined | T> {
  const pause = beforeRead(process);
  if (pause) await pause;
  let cancel = (): void => {};
  let cancelAlternative: (() => void) | undefined;
  const pendingRead = new Promise<Uint8Array | undefined | T>((resolve) => {
    cancel = source.read(resolve);
    cancelAlternative = startAlternative?.((value) => {
      cancel();
      resolve(value);
    });
  });
  try {
    const result = await process.until(pendingRead);
    if (result instanceof Uint8Array) {
      countWork(result.length);
      process.checkpoint?.onRead(process.descriptors, source, result);
    }
    return result;
  } catch (error) {
    cancel();
    throw error;
  } finally {
    cancelAlternative?.();
  }
}

export const readChunkWithin = (
  process: Process,
  source: ByteSource,
  ms: number,
): Promise<Uint8Array | undefined | typeof TIMED_OUT> =>
  readNextChunk<typeof TIMED_OUT>(process, source, (deliver) => process.after(ms, () => deliver(TIMED_OUT)));

/** Adapts a byte source to a program's input. */
export const toProgramInput = (process: Process, source: ByteSource): ProgramInput => ({
  read: () => readNextChunk(process, source),
  unread(bytes) {
    source.unread(bytes);
    process.checkpoint?.transfer?.onUnread(source, bytes.length);
  },
});

/** Adapts a byte sink to a program's output. Writes throw `closedError` once the reader has closed it. */
export const toProgramOutput = (process: Process, sink: ByteSink, closedError: Errno = "EPIPE"): ProgramOutput => ({
  async write(data) {
    const bytes = typeof data === "string" ? Buffer.from(data) : data;
    const wasWritten = await process.until(new Promise((resolve) => sink.write(bytes, resolve)));
    if (!wasWritten) throw new SystemError(closedError);
  },
});

/** Opens a path for reading; `-` is standard input. Throws SystemError. */
export function openInput(process: Process, path: string): ProgramInput & { close(): void } {
  const stream = path === "-" ? process.descriptors.get(0) : open(process, path, { read: true });
  if (!stream?.source) throw new SystemError(path === "-" ? "EBADF" : "EINVAL");
  const { read, unread } = toProgramInput(process, stream.source);
  return {
    async read() {
      await process.turn();
      return read();
    },
    unread,
    close: () => closeIfUnused(stream),
  };
}

/**
 * Opens a path for writing, and empties the file unless `append` is set; `-` is standard output. Throws SystemError.
 */
export function openOutputFile(process: Process, path: string, append = false): ProgramOutput & { close(): void } {
  if (path === "-") return { ...process.stdout, close: () => {} };
  const stream = open(process, path, { write: true, create: true, append, truncate: !append });
  if (!stream.sink) throw new SystemError("EINVAL");
  const { write } = toProgramOutput(process, stream.sink);
  return {
    async write(data) {
      await process.turn();
      countWork(data.length);
      await write(data);
    },
    close: () => closeIfUnused(stream),
  };
}

/** The bytes of an input, in chunks as they arrive. */
export async function* readChunks(input: ProgramInput): AsyncGenerator<Uint8Array, void> {
  for (let bytes = await input.read(); bytes; bytes = await input.read()) yield bytes;
}

/** Yields the next `length` bytes in chunks, leaving the rest unread. Calls `onEarlyEof` on a premature EOF. */
export async function* takeBytes(
  input: ProgramInput,
  length: number,
  onEarlyEof = (): void => {},
): AsyncGenerator<Uint8Array, void> {
  for (let remaining = length; remaining > 0;) {
    const bytes = await input.read();
    if (!bytes) return onEarlyEof();
    input.unread(bytes.subarray(remaining));
    yield bytes.subarray(0, remaining);
    remaining -= bytes.length;
  }
}

/**
 * Reads a line, including its newline if it has one. Stops early once more than `maxLength` bytes have been read.
 * Returns undefined at EOF.
 */
export async function readLine(
  process: Process,
  input: ProgramInput,
  maxLength = Number.POSITIVE_INFINITY,
): Promise<Buffer | undefined> {
  const line = new ChunkBuffer(process);
  try {
    for (let bytes = await input.read(); bytes; bytes = await input.read()) {
      const end = bytes.indexOf(NEWLINE) + 1;
      if (end > 0) {
        input.unread(bytes.subarray(end));
        return line.take(bytes.subarray(0, end));
      }
      line.add(bytes);
      if (line.length > maxLength) break;
    }
    return line.length === 0 ? undefined : line.take();
  } finally {
    line.clear();
  }
}

/** Adapts a generator of chunks to a program's input. */
export function inputFromChunks(chunks: AsyncGenerator<Uint8Array, void>): ProgramInput {
  const pushedBack: Uint8Array[] = [];
  return {
    async read() {
      if (pushedBack.length > 0) return pushedBack.pop();
      const next = await chunks.next();
      return next.done ? undefined : next.value;
    },
    unread(bytes) {
      if (bytes.length > 0) pushedBack.push(bytes);
    },
  };
}

/** Reads an input to its end, charging the bytes to the process's memory while reading. */
export async function readAll(process: Process, input: ProgramInput): Promise<Buffer> {
  const buffer = new ChunkBuffer(process);
  try {
    for await (const bytes of readChunks(input)) buffer.add(bytes);
    return buffer.take();
  } finally {
    buffer.clear();
  }
}

/** The error for a file that cannot be read, in busybox's wording. */
export function readingError({ files }: Process, path: string, { code, message }: SystemError): string {
  if (code === "EISDIR" && !isGnu(files)) return `read error: ${message}`;
  return `can't open '${path}': ${message}`;
}

/**
 * Calls `consume` for each file, or for stdin if none is given. Reports unreadable files, and returns 1 if there were
 * any.
 */
export async function eachInput(
  process: Process,
  paths: readonly string[],
  consume: (input: ProgramInput, path: string) => Promise<void>,
  formatError = (path: string, error: SystemError): string => readingError(process, path, error),
): Promise<number> {
  let code = 0;
  for (const path of paths.length > 0 ? paths : ["-"]) {
    try {
      const input = openInput(process, path);
      await consume(input, path).finally(() => input.close());
    } catch (error) {
      if (!(error instanceof SystemError) || isOutputError(error)) throw error;
      await printError(process, formatError(path, error));
      code = 1;
    }
  }
  return code;
}

/** Prints files as they are. */
export const printFiles = (process: Process, paths: readonly string[]): Promise<number> =>
  eachInput(process, paths, async (input) => {
    for await (const bytes of readChunks(input)) await process.stdout.write(bytes);
  });

export const readText = ({ files }: Process, path: string): string => Buffer.from(files.read(path)).toString();
