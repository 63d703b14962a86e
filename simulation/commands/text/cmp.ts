import { tryCall } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program, ProgramInput } from "../../kernel/program.js";
import { printErrorAndReturn, tryOrReport, withErrorExitCode } from "../../lib/command-line/complain.js";
import { parseCount } from "../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { countLines } from "../../lib/io/bytes.js";
import { NEWLINE, openInput, takeBytes } from "../../lib/io/streams.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { fileTypeOf } from "../../lib/text/modes.js";
import { usesUtf8 } from "./scanner.js";

interface CmpFile {
  readonly path: string;
  readonly input: ProgramInput;
  /** How many bytes are left to compare, as far as that is known in advance. */
  readonly size: number;
}

const formatOctal = (...bytes: number[]): string => bytes.map((byte) => byte.toString(8).padStart(3)).join(" ");

/** Yields equally long chunks of both files. If only one of them ends, it yields that file last. */
async function* readInStep([left, right]: CmpFile[], maxBytes: number): AsyncGenerator<Uint8Array[] | CmpFile, void> {
  for (let remaining = maxBytes; remaining > 0;) {
    const leftBytes = await left.input.read();
    const rightBytes = await right.input.read();
    if (!leftBytes && !rightBytes) return;
    if (!leftBytes || !rightBytes) return void (yield leftBytes ? right : left);
    const length = Math.min(leftBytes.length, rightBytes.length, remaining);
    yield [leftBytes.subarray(0, length), rightBytes.subarray(0, length)];
    left.input.unread(leftBytes.subarray(length));
    right.input.unread(rightBytes.subarray(length));
    remaining -= length;
  }
}

/** Returns the index of the first difference at or after `from`, or -1. */
function findDifference([left, right]: Uint8Array[], from: number): number {
  for (let index = from; index < left.length; index++) if (left[index] !== right[index]) return index;
  return -1;
}

/** How far the files have been compared. */
interface CmpPosition {
  readonly offset: number;
  readonly line: number;
  readonly endsLine: boolean;
}

/** Where GNU says that the shorter file has ended. */
function describeEnd({ offset, line, endsLine }: CmpPosition, options: CommandOptions): string {
  if (offset === 0) return " which is empty";
  if (options.has("l")) return ` after byte ${offset}`;
  return ` after byte ${offset}, ${endsLine ? `line ${line - 1}` : `in line ${line}`}`;
}

async function reportEnd(process: Process, options: CommandOptions, path: string, end: CmpPosition): Promise<number> {
  if (options.has("s")) return 1;
  return printErrorAndReturn(process, `EOF on ${path}${isGnu(process.files) ? describeEnd(end, options) : ""}`, 1);
}

/** Prints the first difference, or all of them with `-l`. Returns the exit code. */
async function compareFiles(process: Process, files: CmpFile[], options: CommandOptions): Promise<number> {
  const maxBytes = options.has("n") ? parseCount(options.value("n") as string) : Number.POSITIVE_INFINITY;
  // GNU pads the offsets to the width of the largest one that is possible.
  const width = isGnu(process.files) ? String(Math.min(maxBytes, files[0].size, files[1].size)).length : 0;
  let offset = 0;
  let line = 1;
  let endsLine = false;
  let code = 0;
  for await (const chunks of readInStep(files, maxBytes)) {
    if ("path" in chunks) return reportEnd(process, options, chunks.path, { offset, line, endsLine });
    const [left, right] = chunks;
    for (let i = findDifference(chunks, 0); i >= 0; i = findDifference(chunks, i + 1)) {
      if (options.has("s")) return 1;
      if (!options.has("l")) {
        const where = `${usesUtf8(process) ? "byte" : "char"} ${offset + i + 1}, line ${line + countLines(left.subarray(0, i))}`;
        return writeAndReturn(process.stdout, `${files[0].path} ${files[1].path} differ: ${where}\n`, 1);
      }
      await process.stdout.write(`${String(offset + i + 1).padStart(width)} ${formatOctal(left[i], right[i])}\n`);
      code = 1;
    }
    offset += left.length;
    line += countLines(left);
    endsLine = left.at(-1) === NEWLINE;
  }
  return code;
}

export const cmp: Program = withErrorExitCode(2, async (process) => {
  const options = readOptions(process.args, "l,verbose s,quiet,silent n,bytes:", "operand");
  const [leftPath, rightPath = "-", ...skips] = options.operands;

  const files: CmpFile[] = [];
  for (const [i, path] of [leftPath, rightPath].entries()) {
    const open = () => openInput(process, path);
    const input = options.has("s") ? tryCall(open) : await tryOrReport(process, path, open);
    if (!input) return 2;
    // The third and fourth operands give the number of bytes to skip at the start of each file.
    for await (const _ of takeBytes(input, parseCount(skips[i] ?? "0")));
    const stat = path === "-" ? process.descriptors.get(0)?.file?.stat() : tryCall(() => process.files.stat(path));
    files.push({
      path,
      input,
      size: stat && fileTypeOf(stat) === "f" ? stat.size - parseCount(skips[i] ?? "0") : 2 ** 63,
    });
  }
  return compareFiles(process, files, options);
});
