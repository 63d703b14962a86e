/**
 * Input and output helpers for the text commands. They hold data in binary strings, which have one character per byte
 * as in the C locale, so that all bytes are preserved. File names are normal strings.
 */

import { OutOfMemory } from "../../errors.js";
import type { Process, ProgramInput, ProgramOutput } from "../../kernel/program.js";
import { refuseInApplet } from "../command-line/applets.js";
import { tryOrFail } from "../command-line/complain.js";
import { type CommandOptions, refuse, UsageError } from "../command-line/options.js";
import { Allocation, STRING_OVERHEAD } from "../process/memory.js";
import { ChunkBuffer } from "./chunk-buffer.js";
import { eachInput, NEWLINE, openInput, readChunks, readLine } from "./streams.js";

export const toBytes = (text: string): Buffer => Buffer.from(text, "latin1");
export const fromBytes = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
/** Converts a normal string, such as an argument, to a binary string. */
export const toBinaryString = (word: string): string => fromBytes(Buffer.from(word));
export const fromBinaryString = (text: string): string => toBytes(text).toString();

/** The maximum length of a line, and of a value in sed, awk and jq. */
export const MAX_VALUE_LENGTH = 64 * 1024 * 1024;

/** BufferedOutput writes its text once it is longer than this. */
const FLUSH_THRESHOLD = 16_384;

export interface Lines {
  /** The lines without newlines. */
  readonly lines: readonly string[];
  /** False when the last line has no newline. */
  readonly endsWithNewline: boolean;
}

/** Up to this length, a command may wait for the end of a line where the real one goes on. */
const MAX_AWAITED_LENGTH = 256 * 1024;

/** BusyBox also ends a line at NUL, so it keeps up with `/dev/zero`. `length` is that of the line so far. */
export function checkUnfinishedLine(process: Process, length: number, lastPart: string): void {
  if (length > MAX_AWAITED_LENGTH && lastPart.includes("\0")) refuseInApplet(process, "NUL in a long line");
  if (length > MAX_VALUE_LENGTH) throw new OutOfMemory();
}

/** Yields lines for a command whose real version reads word by word, and so needs no end of a line. */
export async function* eachShortLine(process: Process, input: ProgramInput): AsyncGenerator<string> {
  for (;;) {
    const line = await readLine(process, input, MAX_AWAITED_LENGTH);
    if (!line) return;
    if (line.length > MAX_AWAITED_LENGTH) refuse("such a long line");
    yield fromBytes(line).replace(/\n$/, "");
  }
}

/** Yields non-empty batches of lines as they arrive. */
export async function* lineBatches(process: Process, input: ProgramInput, terminator = "\n"): AsyncGenerator<Lines> {
  const partialLine = new ChunkBuffer(process);
  try {
    for (let bytes = await input.read(); bytes; bytes = await input.read()) {
      const text = fromBytes(bytes);
      const lastTerminator = text.lastIndexOf(terminator);
      if (lastTerminator >= 0) {
        const lines = (fromBytes(partialLine.take()) + text.slice(0, lastTerminator)).split(terminator);
        yield { lines, endsWithNewline: true };
        if (lastTerminator === text.length - 1) continue;
      }
      partialLine.add(bytes.subarray(lastTerminator + 1));
      checkUnfinishedLine(process, partialLine.length, text);
    }
    if (partialLine.length > 0) yield { lines: [fromBytes(partialLine.take())], endsWithNewline: false };
  } finally {
    partialLine.clear();
  }
}

export function countLines(bytes: Uint8Array): number {
  let lines = 0;
  for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, at + 1)) lines++;
  return lines;
}

/** Yields lines one at a time. It is simpler, but slower than reading batches. */
export async function* eachLine(process: Process, input: ProgramInput, terminator?: string): AsyncGenerator<string> {
  for await (const { lines } of lineBatches(process, input, terminator)) {
    for (const line of lines) {
      yield line;
      await process.turn();
    }
  }
}

/** Yields the lines of an input, as normal strings without their newlines. */
export async function* readTextLines(process: Process, input: ProgramInput): AsyncGenerator<string, undefined> {
  for await (const { lines } of lineBatches(process, input)) {
    for (const line of lines) yield fromBinaryString(line);
  }
}

/** Prints the result of `transform` for each line, in batches for speed. */
export async function mapLines(
  process: Process,
  paths: readonly string[],
  transform: (line: string) => string,
): Promise<number> {
  return eachFile(process, paths, async (input) => {
    for await (const { lines, endsWithNewline } of lineBatches(process, input))
      await process.stdout.write(toBytes(lines.map(transform).join("\n") + (endsWithNewline ? "\n" : "")));
  });
}

/** Changes text as it arrives, so that it needs no end of a line. */
export interface TextFilter {
  /** Returns the output for a part of a line, which has no newline. `startsLine` is set for a line's first part. */
  add(text: string, startsLine: boolean): string;
  /** Returns the rest of a line's output, with its newline. Only the last line of a file may have had none. */
  endLine(newline: "\n" | ""): string;
}

/** Prints an input through a filter. Unlike `mapLines`, it keeps up with a line that never ends. */
export async function filterInput(input: ProgramInput, filter: TextFilter, output: BufferedOutput): Promise<void> {
  let isInLine = false;
  for await (const bytes of readChunks(input)) {
    const parts = fromBytes(bytes).split("\n");
    for (const [i, part] of parts.entries()) {
      const endsLine = i < parts.length - 1;
      if (part === "" && !endsLine) break;
      const pendingWrite = output.add(filter.add(part, !isInLine) + (endsLine ? filter.endLine("\n") : ""));
      if (pendingWrite) await pendingWrite;
      isInLine = !endsLine;
    }
    await output.flush();
  }
  if (isInLine) await output.add(filter.endLine(""));
  await output.flush();
}

/** Prints each file through a filter, and reports errors as `eachFile` does. */
export const filterText = (process: Process, paths: readonly string[], filter: TextFilter): Promise<number> =>
  eachFile(process, paths, (input) => filterInput(input, filter, new BufferedOutput(process.stdout)));

/** Reads all lines of an input. They are charged to the process's memory until it exits or `memory` is freed. */
export async function readLines(
  process: Process,
  input: ProgramInput,
  terminator?: string,
  memory = new Allocation(process),
): Promise<Lines & { lines: string[] }> {
  const lines: string[] = [];
  let endsWithNewline = true;
  for await (const batch of lineBatches(process, input, terminator)) {
    memory.grow(batch.lines.reduce((sum, line) => sum + line.length + STRING_OVERHEAD, 0));
    for (const line of batch.lines) lines.push(line);
    endsWithNewline = batch.endsWithNewline;
  }
  return { lines, endsWithNewline };
}

/** Collects small pieces of output, to write them together. */
export class BufferedOutput {
  private text = "";

  constructor(private readonly output: ProgramOutput) {}

  /** Buffers output. If that triggers a flush, returns a promise that the caller must await. */
  add(text: string): Promise<void> | undefined {
    this.text += text;
    return this.text.length > FLUSH_THRESHOLD ? this.flush() : undefined;
  }

  async flush(): Promise<void> {
    if (this.text === "") return;
    const bytes = toBytes(this.text);
    this.text = "";
    await this.output.write(bytes);
  }
}

/** Opens an input file. If that fails, throws a UsageError that names the path. */
export const requireInput = (process: Process, path: string): ReturnType<typeof openInput> =>
  tryOrFail(`can't open '${path}'`, () => openInput(process, path), UsageError);

/**
 * Reads a script or patterns from `-e` and `-f`, or else from the first operand. Returns them as `lines`, and the
 * remaining operands as `operands`. Throws UsageError.
 */
export async function readProgram(
  process: Process,
  options: CommandOptions,
  missingMessage: string,
): Promise<Lines & { readonly operands: readonly string[] }> {
  const sources = options.sequence("e", "f");
  const [first, ...operands] = options.operands;
  if (sources.length === 0) {
    if (first === undefined) throw new UsageError(missingMessage);
    return { lines: [toBinaryString(first)], endsWithNewline: false, operands };
  }
  const parts: Lines[] = [];
  for (const { name, value } of sources) {
    if (name === "e") parts.push({ lines: [toBinaryString(value)], endsWithNewline: false });
    else parts.push(await readLines(process, requireInput(process, value)));
  }
  return { ...parts[parts.length - 1], lines: parts.flatMap(({ lines }) => lines), operands: options.operands };
}

/**
 * Calls `use` for each file, or for stdin if none is given. Prints errors prefixed with the path, and returns 1 if
 * there were any.
 */
export const eachFile = (
  process: Process,
  paths: readonly string[],
  use: (input: ProgramInput, path: string) => Promise<void>,
): Promise<number> => eachInput(process, paths, use, (path, { message }) => `${path}: ${message}`);
