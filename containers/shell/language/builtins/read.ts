import { OutOfMemory } from "../../../errors.js";
import type { ByteSource } from "../../../kernel/descriptor.js";
import type { Child } from "../../../program.js";
import { Allocation } from "../../memory.js";
import { type CommandOptions, readOptions, UsageError } from "../../options.js";
import { decode } from "../bytes.js";
import { ShellError } from "../errors.js";
import type { Shell } from "../shell.js";
import { isName } from "../variables.js";
import type { ShellBuiltin } from "./index.js";
import { setElement } from "./variables.js";

/** The longest line that is accepted. */
const MAX_LINE_LENGTH = 16 * 1024 * 1024;
/** The exit status after a timeout: 128 plus SIGALRM. */
const TIMED_OUT = 128 + 14;
const NEWLINE = 10;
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

/** Reads up to the delimiter or the byte limit, and leaves the rest for other readers. */
export async function readUpTo(
  shell: Shell,
  source: ByteSource,
  { delimiterByte, maxBytes, timer }: ReadLimits,
): Promise<InputLine> {
  const chunks: Uint8Array[] = [];
  const memory = new Allocation(shell.process);
  const finish = (status: number): InputLine => {
    memory.free();
    return { text: decode(Buffer.concat(chunks)), status };
  };
  while (memory.size < maxBytes) {
    let cancelRead = (): void => {};
    const pendingRead = new Promise<{ readonly bytes: Uint8Array | undefined }>((resolve) => {
      cancelRead = source.read((bytes) => resolve({ bytes }));
    });
    const next = await shell.traps.interruptible(timer ? Promise.race([pendingRead, timer.exited]) : pendingRead);
    // `next` is undefined if a trapped signal interrupted the read, and a number if the timer exited.
    if (typeof next !== "object") {
      cancelRead();
      return finish(next === undefined ? shell.traps.status : TIMED_OUT);
    }
    const { bytes } = next;
    if (!bytes) return finish(1);
    const allowedBytes = bytes.subarray(0, maxBytes - memory.size);
    const index = allowedBytes.indexOf(delimiterByte);
    const length = index < 0 ? allowedBytes.length : index;
    const used = index < 0 ? length : index + 1;
    if (used < bytes.length) source.unread(bytes.subarray(used));
    chunks.push(bytes.subarray(0, length));
    if (index >= 0) return finish(0);
    memory.grow(length);
    if (memory.size > MAX_LINE_LENGTH) throw new OutOfMemory();
  }
  return finish(0);
}

/**
 * Splits a line into at most `count` fields, with the remainder in the last one. In `line`, a `\0` precedes each
 * backslash-escaped character.
 */
function splitLine(line: string, count: number, separators: string): string[] {
  const isBlank = (char: string): boolean => separators.includes(char) && /[ \t\n]/.test(char);
  const fields: string[] = [];
  let index = 0;
  const skipBlanks = (): void => {
    while (index < line.length && isBlank(line[index])) index++;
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
  if (index < line.length) {
    let end = line.length;
    while (end > index && isBlank(line[end - 1]) && line[end - 2] !== "\0") end--;
    const last = line.slice(index, end);
    // If the remainder's only separator is its last character, drop that separator.
    const hasLoneTrailingSeparator =
      last !== "" &&
      separators.includes(last.slice(-1)) &&
      ![...last.slice(0, -1)].some((char) => separators.includes(char));
    fields.push(hasLoneTrailingSeparator ? last.slice(0, -1) : last);
  }
  return fields.map((field) => field.replaceAll("\0", ""));
}

export const read: ShellBuiltin = async (shell, args) => {
  const { isDash, isBash } = shell;
  if (isDash && args.slice(1).some((arg) => /^-[^rp]/.test(arg)))
    throw new ShellError(`Illegal option -${args.find((arg) => /^-[^rp]/.test(arg))?.[1]}`);
  const options = parseBuiltinOptions(shell, args, "+rsep:t:n:N:d:u:a:i:");
  if (isDash && options.rest.length === 0) throw new ShellError("arg count");
  // Only bash also accepts array elements, such as `a[1]`.
  const invalidName =
    options.rest.find((name) => !isName(name) && !isBash) ??
    options.rest.find((name) => !/^[A-Za-z_]\w*(?:\[.*\])?$/.test(name));
  if (invalidName !== undefined)
    throw new ShellError(
      [
        `${invalidName}: bad variable name`,
        `'${invalidName}': bad variable name`,
        `\`${invalidName}': not a valid identifier`,
      ],
      [2, 1, 1],
    );
  const descriptor = shell.process.descriptors.get(Number(options.value("u") ?? 0));
  const { source, terminal } = descriptor ?? {};
  if (!source) throw new ShellError(`${options.value("u") ?? 0}: Bad file descriptor`, 1);
  if (terminal && options.has("p")) await shell.print(options.value("p") ?? "");
  const seconds = options.value("t");
  const timer =
    seconds === undefined
      ? undefined
      : shell.fork(function* (subshell) {
          yield subshell.process.sleep(Number(seconds) * 1000);
          return 0;
        });
  const previousEcho = terminal?.echo;
  if (terminal && options.has("s")) terminal.echo = false;
  const delimiter = options.value("d");
  const delimiterByte = delimiter === undefined ? NEWLINE : (Buffer.from(delimiter)[0] ?? 0);
  const maxBytes = Number(options.value("N") ?? options.value("n") ?? Number.POSITIVE_INFINITY);
  let line: InputLine = { text: "", status: 0 };
  try {
    for (let isContinued = true; isContinued; ) {
      const next = await readUpTo(shell, source, {
        delimiterByte: options.has("N") ? NO_DELIMITER : delimiterByte,
        maxBytes,
        timer,
      });
      line = { text: line.text + next.text, status: next.status };
      // An unescaped trailing backslash continues the line.
      isContinued =
        !options.has("r") &&
        next.status === 0 &&
        /(?:^|[^\\])(?:\\\\)*\\$/.test(line.text) &&
        delimiterByte === NEWLINE;
      if (isContinued) line = { ...line, text: line.text.slice(0, -1) };
    }
  } finally {
    timer?.signal("KILL");
    if (terminal && previousEcho !== undefined) terminal.echo = previousEcho;
  }
  // Mark each escaped character with `\0`, so that `splitLine` does not split on it.
  const text = options.has("r") ? line.text : line.text.replace(/\\(.)/gs, "\0$1");
  const separators = shell.get("IFS") ?? " \t\n";
  const arrayName = options.value("a");
  if (arrayName !== undefined)
    shell.variables.setItems(
      arrayName,
      new Map(splitLine(text, Number.POSITIVE_INFINITY, separators).map((field, i) => [String(i), field])),
    );
  else if (options.rest.length === 0) shell.variables.set("REPLY", text.replaceAll("\0", ""));
  else {
    const fields = options.has("N") ? [text.replaceAll("\0", "")] : splitLine(text, options.rest.length, separators);
    for (const [i, name] of options.rest.entries()) setElement(shell, name, fields[i] ?? "");
  }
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
