import type { Process, Program, ProgramInput } from "../../kernel/program.js";
import { expandNumericOption, parseCount } from "../../lib/command-line/numbers.js";
import { readOptions } from "../../lib/command-line/options.js";
import { countLines, eachFile } from "../../lib/io/bytes.js";
import { NEWLINE } from "../../lib/io/streams.js";
import { Allocation, CHUNK_OVERHEAD } from "../../lib/process/memory.js";

/** The offset at the end of the first `lines` lines, or undefined if there are fewer. */
function findEndOfLines(bytes: Uint8Array, lines: number): number | undefined {
  let index = 0;
  for (let remaining = lines; remaining > 0; remaining--) {
    index = bytes.indexOf(NEWLINE, index) + 1;
    if (index === 0) return undefined;
  }
  return index;
}

/** The offset at the end of the first `count` bytes, or undefined if there are fewer. */
const findEndOfBytes = (bytes: Uint8Array, count: number): number | undefined =>
  bytes.length >= count ? count : undefined;

/** Prints the first lines or bytes, and leaves the rest for the next reader. */
async function printFirst(process: Process, input: ProgramInput, amount: number, inBytes: boolean): Promise<void> {
  let remaining = amount;
  while (remaining > 0) {
    const bytes = await input.read();
    if (!bytes) return;
    const end = inBytes ? findEndOfBytes(bytes, remaining) : findEndOfLines(bytes, remaining);
    if (end !== undefined) {
      input.unread(bytes.subarray(end));
      return process.stdout.write(bytes.subarray(0, end));
    }
    remaining -= inBytes ? bytes.length : countLines(bytes);
    await process.stdout.write(bytes);
  }
}

/** Prints all but the last lines or bytes. */
async function printAllButLast(process: Process, input: ProgramInput, amount: number, inBytes: boolean): Promise<void> {
  const amountIn = (bytes: Uint8Array): number => (inBytes ? bytes.length : countLines(bytes));
  const heldBack: Uint8Array[] = [];
  const memory = new Allocation(process);
  let heldBackAmount = 0;
  let lacksFinalNewline = false;
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    memory.grow(bytes.length + CHUNK_OVERHEAD);
    heldBack.push(Uint8Array.from(bytes));
    heldBackAmount += amountIn(bytes);
    lacksFinalNewline = bytes[bytes.length - 1] !== NEWLINE;
    // Print the oldest chunk once the newer chunks hold more than the amount to leave out.
    while (heldBack.length > 1 && heldBackAmount - amountIn(heldBack[0]) > amount) {
      const oldest = heldBack.shift() as Uint8Array;
      heldBackAmount -= amountIn(oldest);
      memory.grow(-oldest.length - CHUNK_OVERHEAD);
      await process.stdout.write(oldest);
    }
  }

  memory.free();
  const rest = Buffer.concat(heldBack);
  // A last line without a newline counts too.
  if (!inBytes && lacksFinalNewline) heldBackAmount++;
  const amountToPrint = heldBackAmount - amount;
  if (amountToPrint > 0)
    await process.stdout.write(rest.subarray(0, inBytes ? amountToPrint : findEndOfLines(rest, amountToPrint)));
}

export const head: Program = async (process) => {
  const options = readOptions(expandNumericOption(process.args), "n,lines: c,bytes: q,quiet,silent v,verbose");
  const inBytes = options.has("c");
  const text = options.value(inBytes ? "c" : "n") ?? "10";
  const isAllButLast = text.startsWith("-");
  const amount = parseCount(isAllButLast ? text.slice(1) : text);
  const hasTitles = options.has("v") || (options.operands.length > 1 && !options.has("q"));
  let isFirst = true;
  return eachFile(process, options.operands, async (input, path) => {
    if (hasTitles)
      await process.stdout.write(`${isFirst ? "" : "\n"}==> ${path === "-" ? "standard input" : path} <==\n`);
    isFirst = false;
    await (isAllButLast ? printAllButLast : printFirst)(process, input, amount, inBytes);
  });
};
