import { isYieldDue, type Pausable } from "../../../api/machinery/work.js";
import type { Process } from "../../kernel/program.js";
import { runPausable } from "../../kernel/scheduling/turns.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { TextBuilder } from "../../lib/io/builder.js";
import { strftime } from "../../lib/text/dates.js";
import { decode, encode } from "../../lib/text/encoding.js";
import { formatNumber, MAX_WIDTH } from "../../lib/text/format.js";
import { findTimeZone } from "../../lib/text/time-zones.js";
import { type Dialect, forDialect, type PerDialect } from "../syntax/dialect.js";
import { expandEscapes, quoteControlCharacters } from "../syntax/escapes.js";

/**
 * Matches `%%`, bash's `%(format)T`, or `%[flags][width][.precision][length]letter`. The length is ignored. The letter
 * is optional here, so that a missing one can be reported.
 */
const DIRECTIVE =
  /%(?:%|(\(([^)]*)\)T)|([-+ #0]*)(\*|\d+)?(?:\.(\*|-?\d*))?(?:hh|h|ll|l|j|z|t|L|q(?=[diouxX]))*([diouxXeEfFgGaAcsbq])?)/g;

interface PrintfContext {
  readonly process: Process;
  readonly dialect: Dialect;
  /** The shell whose way of reading numbers applies, if it is another one. */
  readonly numberDialect?: Dialect;
  readonly env: ReadonlyMap<string, string>;
  printError(words: PerDialect<string>): Promise<void>;
}

/**
 * Runs `printf`. The format is reused as long as arguments remain and each pass consumes at least one. `\c` or an
 * invalid directive ends the output early. With `store`, nothing is printed.
 */
export async function printf(
  context: PrintfContext,
  args: readonly string[],
  store?: (bytes: Uint8Array) => void,
): Promise<number> {
  const { process, printError } = context;
  const [format, ...values] = args.slice(args[1] === "--" ? 2 : 1);
  if (format === undefined) {
    await printError([
      "usage: printf format [arg ...]",
      "usage: printf FORMAT [ARGUMENT...]",
      "usage: printf [-v var] format [arguments]",
    ]);
    return 2;
  }
  const formatter = new PrintfFormatter(format, values, context);
  const text = await runPausable(process, formatter.run());
  let written = 0;
  for (const [i, error] of formatter.errors.entries()) {
    // Dash buffers all output, bash the current line, and ash nothing.
    const pending = text.slice(written, formatter.errorOffsets[i]);
    const flushed = store ? 0 : forDialect([0, pending.length, pending.lastIndexOf("\n") + 1], context.dialect);
    if (flushed > 0) await process.stdout.write(encode(pending.slice(0, flushed)));
    written += flushed;
    await printError(error);
  }
  if (store) store(encode(text));
  else if (written < text.length) await process.stdout.write(encode(text.slice(written)));
  return formatter.hasInvalidDirective && context.dialect === "dash" ? 2 : Number(formatter.errors.length > 0);
}

const badNumber = (value: string, hasNumericPrefix: boolean): PerDialect<string> => [
  `${value}: ${hasNumericPrefix ? "not completely converted" : "expected numeric value"}`,
  `invalid number '${value}'`,
  `${value}: invalid number`,
];

/** Formats a Unix time for bash's `%(format)T`. A missing or negative value means the current time. */
function formatDate(format: string, value: string | undefined, { process, env }: PrintfContext): string {
  const seconds = Number(value ?? "-1") || 0;
  const zone = findTimeZone(process, env.get("TZ"));
  const text = strftime(format || "%X", seconds < 0 ? process.dateNow() : seconds * 1000, zone);
  // Bash formats into a buffer of this size.
  return text.length < 128 ? text : "";
}

/**
 * Describes an invalid directive. `directive` is the part that matched, and `rest` is the format from the directive on.
 */
function describeInvalidDirective(directive: string, letter: string | undefined, rest: string): PerDialect<string> {
  // The invalid character is the unsupported `q`, or else the character after the match.
  const invalidIndex = directive.length - (letter ? 1 : 0);
  const char = rest[invalidIndex];
  if (char === "(" || char === "'") return notSimulatedMessage(`the directive ${directive}${char}`);
  if (char === undefined) return ["missing format character", "%: invalid format", "`%': missing format character"];
  return [
    `${directive}${letter ? "" : char}: invalid directive`,
    `%${rest.slice(invalidIndex)}: invalid format`,
    `\`${char}': invalid format character`,
  ];
}

/** Builds the output of one `printf` call, consuming the arguments as directives need them. */
class PrintfFormatter {
  readonly errors: PerDialect<string>[] = [];
  /** The length of the output before each error. */
  readonly errorOffsets: number[] = [];
  /** Last first. */
  private readonly remainingArgs: string[];
  private readonly text = new TextBuilder();
  hasInvalidDirective = false;
  /** Whether `\c` or an invalid directive has ended the output. */
  private isStopped = false;

  constructor(
    private readonly format: string,
    args: readonly string[],
    private readonly context: PrintfContext,
  ) {
    this.remainingArgs = args.toReversed();
  }

  *run(): Pausable<string> {
    const { remainingArgs } = this;
    do {
      const argCountBefore = remainingArgs.length;
      yield* this.applyFormatOnce();
      if (remainingArgs.length === argCountBefore) break;
    } while (remainingArgs.length > 0 && !this.isStopped);
    return this.text.toString();
  }

  private *applyFormatOnce(): Pausable<void> {
    const { format } = this;
    let literalStart = 0;
    for (const match of format.matchAll(DIRECTIVE)) {
      this.text.add(this.expand(format.slice(literalStart, match.index), "format"));
      if (this.isStopped) return;
      const { length } = this.text;
      this.appendDirective(match);
      while (this.errorOffsets.length < this.errors.length) this.errorOffsets.push(length);
      if (this.isStopped) return;
      literalStart = match.index + match[0].length;
      if (isYieldDue()) yield;
    }
    this.text.add(this.expand(format.slice(literalStart), "format"));
  }

  private expand(escaped: string, source: "format" | "argument"): string {
    const { text, isStopped } = expandEscapes(escaped, source, this.context.dialect);
    this.isStopped ||= isStopped;
    return text;
  }

  private appendDirective(match: RegExpExecArray): void {
    const [directive, date, dateFormat = "", flags = "", width, precision, letter] = match;
    const isBash = this.context.dialect === "bash";
    if (directive === "%%") {
      this.text.add("%");
    } else if (date !== undefined && isBash) {
      this.text.add(formatDate(dateFormat, this.remainingArgs.pop(), this.context));
    } else if (letter === undefined || (letter === "q" && !isBash)) {
      this.errors.push(describeInvalidDirective(directive, letter, this.format.slice(match.index)));
      this.hasInvalidDirective = true;
      this.isStopped = true;
    } else {
      this.appendNextArgument({ letter, flags, width: this.takeSize(width), precision: this.takeSize(precision) });
    }
  }

  /** Resolves a width or precision. `*` takes it from the next argument. */
  private takeSize(field: string | undefined): number | undefined {
    if (field === undefined) return undefined;
    const size = field === "*" ? this.remainingArgs.pop() : field;
    return Math.min(MAX_WIDTH, Number(size) || 0);
  }

  private appendNextArgument(directive: FormatDirective): void {
    const next = this.remainingArgs.pop();
    const value = directive.letter === "b" ? this.expand(next ?? "", "argument") : next;
    this.text.add(formatDirective(directive, value, this.errors, this.context.numberDialect ?? this.context.dialect));
  }
}

/** Pads a string to a width measured in bytes. */
function padded(text: string, flags: string, width = 0): string {
  const gap = " ".repeat(Math.max(0, Math.min(MAX_WIDTH, Math.abs(width)) - encode(text).length));
  return flags.includes("-") || width < 0 ? text + gap : gap + text;
}

const firstBytes = (text: string, count?: number): string => decode(encode(text).subarray(0, count));

/** Quotes a word like bash's `%q`. */
const shellQuote = (text: string): string => {
  if (text === "") return "''";
  return quoteControlCharacters(text) ?? text.replace(/[\s'"\\|&;()<>!{}*[\]?^$`,]|^[~#]/g, "\\$&");
};

/** A parsed directive. For `%-8.3f`, the letter is `f`, the flag `-`, the width 8 and the precision 3. */
interface FormatDirective {
  readonly letter: string;
  readonly flags: string;
  readonly width: number | undefined;
  readonly precision: number | undefined;
}

function formatDirective(
  { letter, flags, width, precision }: FormatDirective,
  value: string | undefined,
  errors: PerDialect<string>[],
  dialect: Dialect,
): string {
  const hasPrecision = precision !== undefined && precision >= 0;
  if (letter === "s" || letter === "b")
    return padded(hasPrecision ? firstBytes(value ?? "", precision) : (value ?? ""), flags, width);
  if (letter === "c") return padded(firstBytes(value || "\0", 1), flags, width);
  if (flags.includes("#") && /[aefg]/i.test(letter)) errors.push(notSimulatedMessage(`the flag # of %${letter}`));
  if (letter === "q") return padded(shellQuote(value ?? ""), flags, width);
  const number = "diouxX".includes(letter)
    ? parseIntegerArg(value ?? "", errors, dialect)
    : parseFloatArg(value, errors);
  const precisionSpec = hasPrecision ? `.${precision}` : "";
  const leftAlignFlag = (width ?? 0) < 0 ? "-" : "";
  const widthSpec = Math.abs(width ?? 0) || "";
  return formatNumber(`%${flags}${leftAlignFlag}${widthSpec}${precisionSpec}${letter}`, number);
}

function parseFloatArg(text: string | undefined, errors: PerDialect<string>[]): number {
  if (text === undefined || text.trim() === "") return 0;
  const [numericPrefix] = /^\s*[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?|^\s*[-+]?(?:inf|nan)/i.exec(text) ?? [];
  if (numericPrefix !== text) errors.push(badNumber(text, numericPrefix !== undefined));
  return Number(numericPrefix?.replace(/inf/i, "Infinity") ?? 0);
}

function parseIntegerArg(text: string, errors: PerDialect<string>[], dialect: Dialect): bigint {
  const trimmed = text.trimStart();
  if (trimmed === "" && dialect !== "ash") return 0n;
  // An argument that starts with a quote, such as `'A`, stands for the code of the next character.
  if (/^["']/.test(trimmed)) return BigInt((dialect === "dash" ? encode(trimmed)[1] : trimmed.codePointAt(1)) ?? 0);
  const [, sign, digits] = /^([-+]?)(0[xX][0-9a-fA-F]+|\d+)$/.exec(trimmed) ?? [];
  if (digits === undefined) {
    const hasNumericPrefix = /^[-+]?\d/.test(trimmed);
    errors.push(badNumber(text, hasNumericPrefix));
    if (dialect === "ash") return 0n;
    return BigInt(/^[-+]?\d+/.exec(trimmed)?.[0].replace("+", "") ?? 0);
  }
  const isOctal = /^0[0-7]+$/.test(digits);
  const value = BigInt(isOctal ? `0o${digits.slice(1)}` : digits.replace(/^0+(?=\d)/, ""));
  if (value >= 2n ** 64n) errors.push(notSimulatedMessage(`the overflow of ${trimmed}`));
  return sign === "-" ? -value : value;
}
