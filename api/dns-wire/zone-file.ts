import { parseAddress } from "./address.js";
import { CLASS_IN, RECORD_FIELDS, type RecordData, type ResourceRecord, TYPE, withoutTrailingDot } from "./records.js";
import { classNumber, typeNumber } from "./types.js";

/** The TTL of a record without one, in seconds. Source: miekg/dns, NewRR. */
const DEFAULT_TTL = 3600;
const MAX_VALUE = { word: 0xffff, long: 0xffffffff } as const;
const MAX_TEXT = 255;

/** Splits a record into words: quoted words keep their spaces, parentheses join lines, and `;` begins a comment. */
function tokenize(text: string): { readonly text: string; readonly quoted: boolean }[] {
  const words = [];
  let depth = 0;
  // A token is a quoted string, a comment, a parenthesis or a bare word.
  for (const [token, quoted] of text.matchAll(/"((?:\\.|[^"\\])*)"|;[^\n]*|[()]|(?:\\.|[^\s";()])+/gs)) {
    if (token.startsWith(";")) continue;
    if (token === "(" || token === ")") {
      depth += token === "(" ? 1 : -1;
      if (depth < 0) throw new Error("extra closing brace");
      continue;
    }
    words.push({ text: quoted ?? token, quoted: quoted !== undefined });
  }
  if (depth > 0) throw new Error("unbalanced brace");
  return words;
}

const UNITS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 };

/** Reads a TTL such as `90` or `1m30s`; undefined if it is invalid. */
function parseTtl(word: string): number | undefined {
  if (!/^(?:\d+[smhdw]?)+$/i.test(word)) return undefined;
  const parts = [...word.matchAll(/(\d+)([smhdw]?)/gi)];
  const seconds = parts.reduce((sum, [, number, unit]) => sum + Number(number) * (UNITS[unit.toLowerCase()] ?? 1), 0);
  return seconds <= MAX_VALUE.long ? seconds : undefined;
}

/** Replaces `\DDD` with the byte of that decimal value, and `\X` with X. */
const unescapeText = (text: string): string =>
  text.replace(/\\(\d{3}|.)/gs, (_, escaped: string) =>
    escaped.length === 3 ? String.fromCharCode(Number(escaped) & 255) : escaped,
  );

function parseNumber(word: string, max: number, type: string): number {
  if (!/^\d+$/.test(word) || Number(word) > max) throw new Error(`bad ${type} ${JSON.stringify(word)}`);
  return Number(word);
}

function expectValueCount(type: string, words: readonly string[], expected: number): void {
  if (words.length !== expected)
    throw new Error(`${type} needs ${expected} value${expected === 1 ? "" : "s"}, not ${words.length}`);
}

function parseAddressData(
  type: string,
  typeCode: typeof TYPE.A | typeof TYPE.AAAA,
  words: readonly string[],
): RecordData {
  expectValueCount(type, words, 1);
  const address = parseAddress(words[0]);
  const expectedFamily = typeCode === TYPE.A ? 4 : 6;
  if (!address || address.family !== expectedFamily)
    throw new Error(`bad ${type} ${type}: ${JSON.stringify(words[0])}`);
  return { type: typeCode, address };
}

function parseTextData(words: readonly string[]): RecordData {
  // Split long texts into strings of at most MAX_TEXT characters.
  const texts = words.map(unescapeText).flatMap((text) => text.match(new RegExp(`.{1,${MAX_TEXT}}`, "gs")) ?? [""]);
  if (texts.length === 0) throw new Error("TXT needs a text");
  return { type: TYPE.TXT, texts };
}

function parseRecordData(type: string, words: readonly string[]): RecordData {
  const typeCode = typeNumber(type);
  if (typeCode === undefined) throw new Error(`unknown RR type ${JSON.stringify(type)}`);
  if (typeCode === TYPE.A || typeCode === TYPE.AAAA) return parseAddressData(type, typeCode, words);
  if (typeCode === TYPE.TXT) return parseTextData(words);

  const fields = RECORD_FIELDS[typeCode];
  if (!fields) throw new Error(`records of type ${type} are not supported`);
  expectValueCount(type, words, fields.length);
  const values = fields.map(([field, kind], i) => [
    field,
    kind === "name" ? withoutTrailingDot(words[i]) : parseNumber(words[i], MAX_VALUE[kind], type),
  ]);
  return { type: typeCode, ...Object.fromEntries(values) } as RecordData;
}

/**
 * Reads one record in the format of zone files: `NAME [TTL] [CLASS] TYPE VALUE…`, with TTL and class in any order.
 * Throws an error that says what is wrong. Source: RFC 1035, section 5.1; miekg/dns, NewRR.
 */
export function parseRecord(text: string): ResourceRecord {
  const words = tokenize(text);
  if (words.length === 0) throw new Error("no record");
  // A name without a trailing dot is relative to the root zone, so the dot makes no difference.
  const name = withoutTrailingDot(words[0].text);

  let ttl = DEFAULT_TTL;
  let recordClass = CLASS_IN;
  let index = 1;
  for (; index < words.length && !words[index].quoted; index++) {
    const word = words[index].text;
    const seconds = parseTtl(word);
    const classCode = classNumber(word.toUpperCase());
    if (seconds !== undefined) ttl = seconds;
    else if (classCode !== undefined) recordClass = classCode;
    else break;
  }

  const type = words[index];
  if (!type) throw new Error(`no type of record: ${JSON.stringify(text)}`);
  const values = words.slice(index + 1).map((word) => word.text);
  return {
    name,
    ...(recordClass === CLASS_IN ? {} : { class: recordClass }),
    ttl,
    data: parseRecordData(type.text.toUpperCase(), values),
  };
}
