import type { Process, Program, ProgramInput } from "../../kernel/program.js";
import { expandNumericOption, parseCount } from "../../lib/command-line/numbers.js";
import { readOptions, refuse } from "../../lib/command-line/options.js";
import { eachFile } from "../../lib/io/bytes.js";
import { NEWLINE } from "../../lib/io/streams.js";
import { InputCountdown, readEnd } from "./countdown.js";

/** Prints the first lines or bytes, and leaves the rest for the next reader. */
async function printFirst(process: Process, input: ProgramInput, amount: number, inBytes: boolean): Promise<void> {
  const toPrint = new InputCountdown(amount, inBytes);
  while (toPrint.remaining > 0) {
    const bytes = await input.read();
    if (!bytes) return;
    const end = toPrint.consume(bytes);
    if (toPrint.remaining === 0) input.unread(bytes.subarray(end));
    await process.stdout.write(bytes.subarray(0, end));
  }
}

/** Prints all but the last lines or bytes. */
async function printAllButLast(process: Process, input: ProgramInput, amount: number, inBytes: boolean): Promise<void> {
  const { rest, amountInRest } = await readEnd(process, input, amount, inBytes, (bytes) => process.stdout.write(bytes));
  // A last line without a newline counts too.
  const lacksFinalNewline = !inBytes && rest.length > 0 && rest.at(-1) !== NEWLINE;
  const toPrint = new InputCountdown(amountInRest + Number(lacksFinalNewline) - amount, inBytes);
  if (toPrint.remaining > 0) await process.stdout.write(rest.subarray(0, toPrint.consume(rest)));
}

export const head: Program = async (process) => {
  const options = readOptions(expandNumericOption(process.args), "n,lines: c,bytes: q,quiet,silent v,verbose");
  if (options.has("c") && options.has("n")) refuse("counting both lines and bytes");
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
