/** The protocols RESP2 and RESP3. Strings are binary: one character per byte. */
import type { ProgramInput } from "../../kernel/program.js";

export class RedisError extends Error {
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    // The error is only sent as a reply, so it needs no stack trace.
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** A status such as `OK`, which clients show without quotes. */
export class StatusReply {
  constructor(readonly text: string) {}
}

/** A reply whose type only RESP3 has. In RESP2, it is a plain array. A map's keys and values alternate. */
export class AggregateReply {
  constructor(
    readonly type: "map" | "set" | "push",
    readonly items: readonly RedisReply[],
  ) {}
}

/** A reply whose type only RESP3 has. In RESP2, it is a plain string. */
export class TextReply {
  constructor(
    readonly type: "double" | "verbatim",
    readonly text: string,
  ) {}
}

/** RESP2's second null, for commands that otherwise return an array. */
export const NULL_ARRAY = Symbol("null array");

export type RedisReply =
  | string
  | number
  | bigint
  | null
  | typeof NULL_ARRAY
  | StatusReply
  | RedisError
  | AggregateReply
  | TextReply
  | readonly RedisReply[];

export type RespVersion = 2 | 3;

export const OK = new StatusReply("OK");

export const mapReply = (fields: Readonly<Record<string, RedisReply>>): RedisReply =>
  new AggregateReply("map", Object.entries(fields).flat());
export const setReply = (members: Iterable<string>): RedisReply => new AggregateReply("set", [...members]);
export const verbatimReply = (text: string): RedisReply => new TextReply("verbatim", text);

const AGGREGATE_PREFIXES = { map: "%", set: "~", push: ">" } as const;
const AGGREGATE_TYPES: Readonly<Record<string, AggregateReply["type"]>> = { "%": "map", "~": "set", ">": "push" };
const VERBATIM_FORMAT = "txt:";

const encodeBulk = (prefix: string, text: string): string => `${prefix}${text.length}\r\n${text}\r\n`;

/** The limit for one reply, and for all that a client has not read yet. */
export const MAX_OUTPUT_LENGTH = 128 * 1024 * 1024;

function encodeItems(header: string, items: readonly RedisReply[], version: RespVersion): string {
  let length = 0;
  const texts = items.map((item) => {
    const text = encodeReply(item, version);
    length += text.length;
    if (length > MAX_OUTPUT_LENGTH)
      throw new RedisError("ERR a reply of more than 128 MiB is not simulated by mockube");
    return text;
  });
  return `${header}\r\n${texts.join("")}`;
}

function encodeText({ type, text }: TextReply, version: RespVersion): string {
  if (version === 2) return encodeBulk("$", text);
  return type === "double" ? `,${text}\r\n` : encodeBulk("=", VERBATIM_FORMAT + text);
}

function encodeAggregate({ type, items }: AggregateReply, version: RespVersion): string {
  if (version === 2) return encodeReply(items, version);
  const count = type === "map" ? items.length / 2 : items.length;
  return encodeItems(AGGREGATE_PREFIXES[type] + count, items, version);
}

export function encodeReply(value: RedisReply, version: RespVersion): string {
  if (typeof value === "string") return encodeBulk("$", value);
  if (typeof value === "number" || typeof value === "bigint") return `:${value}\r\n`;
  if (value === null) return version === 3 ? "_\r\n" : "$-1\r\n";
  if (value === NULL_ARRAY) return version === 3 ? "_\r\n" : "*-1\r\n";
  if (value instanceof StatusReply) return `+${value.text}\r\n`;
  // An error can quote arguments, whose line breaks would end it early.
  if (value instanceof RedisError) return `-${value.message.replace(/[\r\n]/g, " ")}\r\n`;
  if (value instanceof TextReply) return encodeText(value, version);
  if (value instanceof AggregateReply) return encodeAggregate(value, version);
  return encodeItems(`*${value.length}`, value, version);
}

/** Encodes in RESP2, which requests, replication and the AOF always use. */
export const encode = (value: RedisReply): string => encodeReply(value, 2);

/** The longest request or reply that is accepted. */
const MAX_MESSAGE_LENGTH = 64 * 1024 * 1024;
const MAX_LINE_LENGTH = 64 * 1024;
const MAX_VALUES = 1024 * 1024;

interface ReplyItem {
  readonly value: RedisReply;
  /** Set if the item is the header of a non-empty array: the number of elements that follow. */
  readonly count?: number;
  /** The offset after the item. */
  readonly end: number;
}

/** Parses the length in a header such as `$12`. A length of -1 means null. */
function parseLength(text: string, max: number, what: string): number {
  const isValid = /^(?:-1|\d{1,9})$/.test(text) && Number(text) <= max;
  if (!isValid) throw new RedisError(`ERR Protocol error: invalid ${what} length`);
  return Number(text);
}

const ESCAPED: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

/** Decodes backslash escapes, such as `\n` and `\x41`. */
const decodeEscapes = (text: string): string =>
  text.replace(/\\(?:x([\da-f]{2})|(.))/gis, (_, hex: string | undefined, letter: string) =>
    hex ? String.fromCharCode(Number.parseInt(hex, 16)) : (ESCAPED[letter] ?? letter),
  );

/** Splits a command line into words, honouring quotes. Returns undefined if a quote is not closed. */
export function splitCommandLine(line: string): string[] | undefined {
  const text = line.trim();
  // Matches a word, which may end with a double-quoted or single-quoted part, and the whitespace after it.
  const wordPattern = /([^\s"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)')?(?:\s+|$)/sy;
  const words: string[] = [];
  while (wordPattern.lastIndex < text.length) {
    const match = wordPattern.exec(text);
    if (!match) return undefined;
    const [, plain, doubleQuoted, singleQuoted] = match;
    if (doubleQuoted !== undefined) words.push(plain + decodeEscapes(doubleQuoted));
    else if (singleQuoted !== undefined) words.push(plain + singleQuoted.replaceAll("\\'", "'"));
    else words.push(plain);
  }
  return words;
}

/**
 * An incremental parser. It reads one item at a time, either a scalar or an array's header, and assembles arrays on a
 * stack.
 */
export class RedisReader {
  private chunks: string[] = [];
  private bufferedLength = 0;
  /** The minimum buffer length at which another value can be complete. */
  private neededLength = 0;
  /** The arrays that are not complete yet, the inner ones last. */
  private readonly openArrays: { readonly header: RedisReply; readonly values: RedisReply[]; remaining: number }[] = [];
  /** The number of bytes already parsed into the current top-level value. */
  private parsedLength = 0;
  /** Values that `next` has not returned yet. */
  readonly pendingReplies: RedisReply[] = [];

  /** Version 3 also reads RESP2. It is only for replies, because its prefixes can start an inline command. */
  constructor(private readonly version: RespVersion = 2) {}

  /** The number of bytes received since the last complete value. */
  get incompleteLength(): number {
    return this.parsedLength + this.bufferedLength;
  }

  /** Reads the next value from a connection. Returns undefined at EOF. */
  async next(input: Pick<ProgramInput, "read">): Promise<RedisReply | undefined> {
    while (this.pendingReplies.length === 0) {
      const bytes = await input.read();
      if (!bytes) return undefined;
      for (const reply of this.push(bytes)) this.pendingReplies.push(reply);
    }
    return this.pendingReplies.shift();
  }

  /** Parses more input, and returns the values that it completes. Throws RedisError on a protocol error. */
  push(bytes: Uint8Array): RedisReply[] {
    this.chunks.push(Buffer.from(bytes).toString("latin1"));
    this.bufferedLength += bytes.length;
    if (this.bufferedLength < this.neededLength) return [];

    const text = this.chunks.join("");
    const completedValues: RedisReply[] = [];
    let offset = 0;
    this.neededLength = 0;
    for (let item = this.parseItem(text, offset); item; item = this.parseItem(text, offset)) {
      this.parsedLength += item.end - offset;
      if (this.parsedLength > MAX_MESSAGE_LENGTH)
        throw new RedisError("ERR Protocol error: too big mbulk count string");
      offset = item.end;
      const completed = this.addItem(item);
      if (completed === undefined) continue;
      completedValues.push(completed);
      this.parsedLength = 0;
    }

    // Keep the unparsed input for the next call.
    this.chunks = [text.slice(offset)];
    this.bufferedLength = text.length - offset;
    this.neededLength = Math.max(0, this.neededLength - offset);
    return completedValues;
  }

  /** Adds an item to the innermost open array. Returns the top-level value once it is complete. */
  private addItem({ value, count }: ReplyItem): RedisReply | undefined {
    if (count) {
      this.openArrays.push({ header: value, values: [], remaining: count });
      return undefined;
    }

    // The item may complete its array, which may in turn complete the enclosing array.
    let completed = value;
    for (let array = this.openArrays.at(-1); array; array = this.openArrays.at(-1)) {
      array.values.push(completed);
      array.remaining--;
      if (array.remaining > 0) return undefined;
      const { header, values } = array;
      completed = header instanceof AggregateReply ? new AggregateReply(header.type, values) : values;
      this.openArrays.pop();
    }
    return completed;
  }

  private parseBulk(text: string, lengthText: string, start: number): ReplyItem | undefined {
    const length = parseLength(lengthText, MAX_MESSAGE_LENGTH, "bulk");
    if (length < 0) return { value: null, end: start };
    // The string is followed by two bytes of CRLF.
    this.neededLength = start + length + 2;
    if (text.length < this.neededLength) return undefined;
    return { value: text.slice(start, start + length), end: this.neededLength };
  }

  private parseResp3Item(text: string, line: string, end: number): ReplyItem | undefined {
    const [prefix, rest] = [line[0], line.slice(1)];
    if (prefix === "_") return { value: null, end };
    if (prefix === ",") return { value: new TextReply("double", rest), end };
    if (prefix === "=") {
      const bulk = this.parseBulk(text, rest, end);
      return bulk && { ...bulk, value: verbatimReply(String(bulk.value).slice(VERBATIM_FORMAT.length)) };
    }
    const type = AGGREGATE_TYPES[prefix];
    const length = Math.max(0, parseLength(rest, MAX_VALUES, "multibulk"));
    return { value: new AggregateReply(type, []), count: type === "map" ? 2 * length : length, end };
  }

  /** Parses the item at offset `from`. Returns undefined if more input is needed. */
  private parseItem(text: string, from: number): ReplyItem | undefined {
    const newlineIndex = text.indexOf("\n", from);
    if (newlineIndex < 0) {
      if (text.length - from > MAX_LINE_LENGTH) throw new RedisError("ERR Protocol error: too big inline request");
      return undefined;
    }
    const line = text.slice(from, text[newlineIndex - 1] === "\r" ? newlineIndex - 1 : newlineIndex);
    const rest = line.slice(1);
    const end = newlineIndex + 1;
    switch (line[0]) {
      case "+":
        return { value: new StatusReply(rest), end };
      case "-":
        return { value: new RedisError(rest), end };
      case ":":
        return { value: /^-?\d{16,19}$/.test(rest) ? BigInt(rest) : Number(rest), end };
      case "*": {
        const count = parseLength(rest, MAX_VALUES, "multibulk");
        return { value: count < 0 ? null : [], end, ...(count > 0 ? { count } : {}) };
      }
      case "$":
        return this.parseBulk(text, rest, end);
      default: {
        if (this.version === 3 && /^[_,=%~>]/.test(line)) return this.parseResp3Item(text, line, end);
        // A line without a type prefix is an inline command, as typed into telnet.
        const words = splitCommandLine(line);
        if (!words) throw new RedisError("ERR Protocol error: unbalanced quotes in request");
        return { value: words, end };
      }
    }
  }
}

/** A handler's reply, or undefined if the command sends none. */
export type RedisResult = RedisReply | undefined | Promise<RedisReply>;
export const syntaxError = (): RedisError => new RedisError("ERR syntax error");

export const arityError = (command: string): RedisError =>
  new RedisError(`ERR wrong number of arguments for '${command}' command`);
