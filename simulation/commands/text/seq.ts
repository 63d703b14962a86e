import type { Program } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { BufferedOutput } from "../../lib/io/bytes.js";
import { formatNumber } from "../../lib/text/format.js";

/** Text around exactly one conversion of a floating-point number. */
const FLOAT_FORMAT = /^(?:[^%]|%%)*%[-+ 0]*\d*(?:\.\d*)?[efgEFG](?:[^%]|%%)*$/;

const applyFormat = (format: string, number: number): string =>
  format.replace(/%%|%[^a-z]*[a-z]/gi, (part) => (part === "%%" ? "%" : formatNumber(part, number)));

const isNumber = (word: string): boolean => /^[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?$/i.test(word);
const countDecimals = (word: string): number => /\.(\d*)/.exec(word)?.[1].length ?? 0;

/** Parses the operands `[FIRST [STEP]] LAST`. The number of decimals in the output does not depend on LAST. */
function parseOperands(words: readonly string[]): { from: number; step: number; last: number; decimals: number } {
  const invalid = words.find((word) => !isNumber(word));
  if (invalid !== undefined) throw new UsageError(`invalid number '${invalid}'`);
  if (words.length < 1) throw new UsageError("missing operand");
  if (words.length > 3) throw new UsageError(`extra operand '${words[3]}'`);

  const last = Number(words.at(-1));
  const from = words.length > 1 ? Number(words[0]) : 1;
  const step = words.length > 2 ? Number(words[1]) : 1;
  if (step === 0) refuse("an increment of 0");
  const decimals = Math.max(...words.slice(0, -1).map(countDecimals), 0);
  return { from, step, last, decimals };
}

export const seq: Program = async (process) => {
  // Stop parsing options at the first numeric operand, so that a negative number is not mistaken for an option.
  const firstNumber = process.args.findIndex(
    (word, i) => i > 0 && isNumber(word) && !/^-[sf]$/.test(process.args[i - 1]),
  );
  const operandStart = firstNumber < 0 ? process.args.length : firstNumber;
  const options = readOptions(process.args.slice(0, operandStart), "+ w,equal-width s,separator: f,format:");
  const words = [...options.operands, ...process.args.slice(operandStart)];
  const { from, step, last, decimals } = parseOperands(words);

  const toFixed = (number: number): string => number.toFixed(decimals);
  // Leading zeros count, as in `seq -w 01 9`.
  const writtenWidths = words.map((word) => (/^0\d+/.exec(word)?.[0].length ?? 0) + (decimals && decimals + 1));
  const width = options.has("w") ? Math.max(toFixed(from).length, toFixed(last).length, ...writtenWidths) : 0;
  const padded = (number: number): string =>
    number < 0 || Object.is(number, -0)
      ? `-${toFixed(-number).padStart(width - 1, "0")}`
      : toFixed(number).padStart(width, "0");
  const output = new BufferedOutput(process.stdout);
  const format = options.value("f");
  if (format !== undefined && !FLOAT_FORMAT.test(format)) refuse(`the format '${format}'`);
  if (words.some((word) => /e/i.test(word))) refuseInApplet(process, "an exponent");
  const separator = options.value("s") ?? "\n";

  // The epsilon allows for floating-point error.
  const lastIndex = Math.floor((last - from) / step + 1e-9);
  for (let i = 0; i <= lastIndex; i++) {
    const number = i === 0 ? from : from + i * step;
    const text = format === undefined ? padded(number) : applyFormat(format, number);
    await output.add(i > 0 ? separator + text : text);
    if (i % 4096 === 0) await process.turn();
  }
  if (lastIndex >= 0) await output.add("\n");
  await output.flush();
  return 0;
};
