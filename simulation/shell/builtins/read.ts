import { countWork } from "../../../api/machinery/work.js";
import { OutOfMemory, SystemError } from "../../errors.js";
import type { Child } from "../../kernel/child.js";
import type { ByteSource } from "../../kernel/streams/descriptor.js";
import { type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { TextBuilder } from "../../lib/io/builder.js";
import { ChunkBuffer } from "../../lib/io/chunk-buffer.js";
import { beforeRead } from "../../lib/io/streams.js";
import { Allocation } from "../../lib/process/memory.js";
import { decode } from "../../lib/text/encoding.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { separatorsOf } from "../expansion/words.js";
import { forkSubshell } from "../interpreter/subshell.js";
import type { Shell, ShellBuiltin } from "../state/shell.js";
import { isVariableName } from "../state/variables.js";
import { endsInEscape } from "../syntax/tokens.js";
import { setElement } from "./variables.js";

/** The longest line that is accepted. */
const MAX_LINE_LENGTH = 16 * 1024 * 1024;
/** The exit status after a timeout: 128 plus SIGALRM. */
const TIMED_OUT = 128 + 14;
const NO_DELIMITER = -1;

interface InputLine {
  readonly text: string;
  /** The exit status, which is 0 if the line's delimiter was found. */
  readonly status: number;
}

interface ReadLimits {
  /** The delimiter byte. */
  readonly delimiterByte: number;
  /** The maximum number of bytes to read. */
  readonly maxBytes: number;
  /** A child process that exits when the timeout expires. */
  readonly timer?: Child | undefined;
}

/** Waits for the next chunk. Without one, returns the exit status: at EOF, the timeout or a trapped signal. */
async function waitForInput(shell: Shell, source: ByteSource, timer?: Child): Promise<Uint8Array | number> {
  const { traps } = shell;
  let cancelRead = (): void => {};
  let unusedBytes: Uint8Array | undefined;
  const pendingRead = new Promise<{ readonly bytes: Uint8Array | undefined }>((resolve) => {
    cancelRead = source.read((bytes) => {
      unusedBytes = bytes;
      resolve({ bytes });
    });
  });
  try {
    const next = await traps.interruptible(timer ? Promise.race([pendingRead, timer.exited]) : pendingRead);
    if (next === undefined) return traps.interruptStatus;
    if (typeof next === "number") return TIMED_OUT;
    unusedBytes = undefined;
    return next.bytes ?? 1;
  } catch (error) {
    if (!(error instanceof SystemError) || error.code !== "EISDIR") throw error;
    // The others take that for the end of the input.
    if (shell.isBash && shell.currentBuiltin === "read") await shell.printError(`read error: 0: ${error.message}`);
    return 1;
  } finally {
    // If the wait has ended otherwise, the input belongs to the next reader.
    cancelRead();
    if (unusedBytes) source.unread(unusedBytes);
  }
}

/** Reads up to the delimiter or the byte limit, and leaves the rest for other readers. */
export async function readUpTo(
  shell: Shell,
  source: ByteSource,
  { delimiterByte, maxBytes, timer }: ReadLimits,
): Promise<InputLine> {
  const { process } = shell;
  const line = new ChunkBuffer(process);
  try {
    while (line.length < maxBytes) {
      const pause = beforeRead(process);
      if (pause) await pause;
      const next = await waitForInput(shell, source, timer);
      if (typeof next === "number") return { text: decode(line.take()), status: next };

      const allowed = next.subarray(0, maxBytes - line.length);
      const end = allowed.indexOf(delimiterByte);
      const hasDelimiter = end >= 0;
      const taken = hasDelimiter ? next.subarray(0, end) : allowed;
      const used = taken.length + Number(hasDelimiter);
      if (used < next.length) source.unread(next.subarray(used));
      countWork(taken.length);
      process.checkpoint?.onRead(process.descriptors, source, next.subarray(0, used));
      if (hasDelimiter) return { text: decode(line.take(taken)), status: 0 };
      line.add(taken);
      if (line.length > MAX_LINE_LENGTH) throw new OutOfMemory();
    }
    return { text: decode(line.take()), status: 0 };
  } finally {
    line.clear();
  }
}

const isBlankSeparator = (char: string, separators: string): boolean =>
  separators.includes(char) && /[ \t\n]/.test(char);

/** Returns the remainder of a line as one field, without unescaped trailing blanks. */
function lastField(line: string, start: number, separators: string): string {
  let end = line.length;
  while (end > start && isBlankSeparator(line[end - 1], separators) && line[end - 2] !== "\0") end--;
  const last = line.slice(start, end);
  // If the remainder's only separator is its last character, drop that separator.
  const hasLoneTrailingSeparator =
    last !== "" &&
    separators.includes(last.slice(-1)) &&
    ![...last.slice(0, -1)].some((char) => separators.includes(char));
  return hasLoneTrailingSeparator ? last.slice(0, -1) : last;
}

/**
 * Splits a line into at most `count` fields, with the remainder in the last one. In `line`, a `\0` precedes each
 * backslash-escaped character.
 */
function splitLine(line: string, count: number, separators: string): string[] {
  const fields: string[] = [];
  let index = 0;
  const skipBlanks = (): void => {
    while (index < line.length && isBlankSeparator(line[index], separators)) index++;
  };
  skipBlanks();
  while (index < line.length && fields.length < count - 1) {
    const from = index;
    while (index < line.length && !separators.includes(line[index])) index += line[index] === "\0" ? 2 : 1;
    fields.push(line.slice(from, index));
    skipBlanks();
    if (index < line.length && separators.includes(line[index])) {
      index++;
      skipBlanks();
    }
  }
  if (index < line.length) fields.push(lastField(line, index, separators));
  return fields.map((field) => field.replaceAll("\0", ""));
}

/** Parses the arguments of `read`. The operands, in `operands`, are variable names. Throws ShellError. */
function parseReadOptions(shell: Shell, args: readonly string[]): CommandOptions {
  const { isDash, isBash } = shell;
  // In dash, `read` has only -r and -p.
  const illegal = isDash && args.find((arg) => /^-[^rp]/.test(arg));
  if (illegal) throw new ShellError(`Illegal option -${illegal[1]}`);
  const options = parseBuiltinOptions(shell, args, "+rsep:t:n:N:d:u:a:i:");
  if (isDash && options.operands.length === 0) throw new ShellError("arg count");

  if (Number(options.value("t")) === 0) throw unsimulatedError("-t 0");
  const count = options.value("N") ?? options.value("n");
  if (count !== undefined && !/^\d+$/.test(count)) throw new ShellError(`${count}: invalid number`);

  // Only bash also accepts array elements, such as `a[1]`. The messages and exit codes are for dash, ash and bash.
  const name = options.operands.find((word) => !isVariableName(isBash ? word.replace(/\[.*\]$/, "") : word));
  const messages = [
    `${name}: bad variable name`,
    `'${name}': bad variable name`,
    `\`${name}': not a valid identifier`,
  ] as const;
  if (name !== undefined) throw new ShellError(messages, [2, 1, 1]);
  return options;
}

/** Starts a child process that exits after the given time. */
function startTimer(shell: Shell, seconds: number): Child {
  const untilAgeMs = shell.process.dateNow() - shell.startedAt + seconds * 1000;
  return shell.startOnce(() => forkSubshell(shell, { kind: "timer", untilAgeMs }));
}

/** An empty delimiter, as in `-d ''`, means the NUL byte. */
export const delimiterOf = (options: CommandOptions): number => Buffer.from(options.value("d") ?? "\n")[0] ?? 0;

/**
 * Reads a line and, without -r, its continuation lines. -d sets the delimiter. -n and -N limit the length, and -N also
 * ignores the delimiter.
 */
async function readLogicalLine(
  shell: Shell,
  source: ByteSource,
  options: CommandOptions,
  timer: Child | undefined,
): Promise<InputLine> {
  const delimiterByte = delimiterOf(options);
  const maxBytes = Number(options.value("N") ?? options.value("n") ?? Number.POSITIVE_INFINITY);
  const limits = { delimiterByte: options.has("N") ? NO_DELIMITER : delimiterByte, maxBytes, timer };
  const allowsContinuation = !options.has("r") && delimiterByte !== 0 && !Number.isFinite(maxBytes);

  const text = new TextBuilder();
  const memory = new Allocation(shell.process);
  try {
    for (;;) {
      const next = await readUpTo(shell, source, limits);
      const isContinued = allowsContinuation && next.status === 0 && endsInEscape(next.text);
      if (!isContinued) return { text: text.toString() + next.text, status: next.status };
      text.add(next.text + String.fromCharCode(delimiterByte));
      memory.resize(text.length);
      if (text.length > MAX_LINE_LENGTH) throw new OutOfMemory();
    }
  } finally {
    memory.free();
  }
}

/** Assigns a line to the array of -a, to the named variables, or else to REPLY. */
function assignLine(shell: Shell, options: CommandOptions, line: string): void {
  // Mark each escaped character with `\0`, so that `splitLine` does not split on it.
  const text = options.has("r") ? line : line.replace(/\\(.)/gs, (_, char) => (char === "\n" ? "" : `\0${char}`));
  const separators = separatorsOf(shell);
  if (/\S/.test(separators) && separators.includes(" ") && /\0 {1,2}$/.test(text))
    throw unsimulatedError("an escaped blank with mixed separators in IFS");
  const arrayName = options.value("a");
  if (arrayName !== undefined) {
    const fields = splitLine(text, Number.POSITIVE_INFINITY, separators);
    shell.variables.setItems(arrayName, new Map(fields.map((field, i) => [String(i), field])));
  } else if (options.operands.length === 0) shell.variables.set("REPLY", text.replaceAll("\0", ""));
  else {
    const fields = options.has("N")
      ? [text.replaceAll("\0", "")]
      : splitLine(text, options.operands.length, separators);
    for (const [i, name] of options.operands.entries()) setElement(shell, name, fields[i] ?? "");
  }
}

export const read: ShellBuiltin = async (shell, args) => {
  const options = parseReadOptions(shell, args);
  const descriptor = shell.process.descriptors.get(Number(options.value("u") ?? 0));
  const { source, terminal } = descriptor ?? {};
  if (!source) throw new ShellError(`${options.value("u") ?? 0}: Bad file descriptor`, 1);
  if (terminal && options.has("p")) await shell.printStderr(options.value("p") ?? "");

  const seconds = options.value("t");
  const timer = seconds === undefined ? undefined : startTimer(shell, Number(seconds));
  const previousEcho = terminal?.echo;
  if (terminal && options.has("s")) terminal.echo = false;
  let line: InputLine;
  try {
    line = await readLogicalLine(shell, source, options, timer);
  } finally {
    timer?.signal("KILL");
    if (terminal && previousEcho !== undefined) terminal.echo = previousEcho;
  }

  if (!options.has("r") && (options.has("n") || options.has("N")) && line.text.includes("\\"))
    throw unsimulatedError("counting backslashes without -r");
  // Ash drops an unfinished line at the timeout.
  if (shell.isBash || line.status !== TIMED_OUT) assignLine(shell, options, line.text);
  return line.status;
};

export function parseBuiltinOptions({ isBash }: Shell, args: readonly string[], letters: string): CommandOptions {
  try {
    return readOptions(args, letters);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const text = isBash ? error.message.replace(/^(option requires an argument) -- '(.)'$/, "-$2: $1") : error.message;
    throw new ShellError(text, 2);
  }
}
