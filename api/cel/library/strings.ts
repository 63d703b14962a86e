/**
 * CEL's string functions. Their indexes count Unicode code points, not UTF-16 units. Source: cel-go ext/strings.go,
 * version 2.
 */

import { SHORT_ESCAPES } from "../../machinery/field.js";
import { countWork, failAtWorkLimit } from "../../machinery/work.js";
import { goText } from "../evaluate/text.js";
import { type CelLibrary, type CelList, fail } from "../evaluate/values.js";

// biome-ignore lint/suspicious/noControlCharactersInRegex: the ASCII range includes control characters
const isAscii = (text: string): boolean => /^[\x00-\x7f]*$/.test(text);

/** Splits a string into code points. An ASCII string is returned unchanged, because it can be indexed directly. */
const toCodePoints = (text: string): string | readonly string[] => (isAscii(text) ? text : Array.from(text));
const sliceChars = (chars: string | readonly string[], from: number, to = chars.length): string =>
  typeof chars === "string" ? chars.slice(from, to) : chars.slice(from, to).join("");

/** A call is charged only after it has run, so its result needs a limit of its own. */
const MAX_RESULT_LENGTH = 32 * 1024 * 1024;

function checkResultLength(length: number): void {
  if (length > MAX_RESULT_LENGTH) failAtWorkLimit();
}

const outOfRange = (index: number): never => fail(`index out of range: ${index}`);

function charAt(text: string, index: number): string {
  const chars = toCodePoints(text);
  return index < 0 || index > chars.length ? outOfRange(index) : (chars[index] ?? "");
}

function substring(text: string, start: number, end?: number): string {
  const chars = toCodePoints(text);
  if (end !== undefined && start > end) fail(`invalid substring range. start: ${start}, end: ${end}`);
  for (const index of [start, end ?? start]) if (index < 0 || index > chars.length) outOfRange(index);
  return sliceChars(chars, start, end);
}

/** Converts a UTF-16 index to a code point index. */
const codePointIndex = (text: string, utf16Offset: number): number =>
  utf16Offset < 0 ? -1 : toCodePoints(text.slice(0, utf16Offset)).length;
/** Converts a code point index to a UTF-16 index. */
const utf16Index = (chars: string | readonly string[], index: number): number =>
  typeof chars === "string" ? index : sliceChars(chars, 0, index).length;

/** Finds the first occurrence of `needle` at or after `offset`. */
export function textIndexOf(text: string, needle: string, offset = 0): number {
  if (needle === "") return offset;
  if (offset < 0) outOfRange(offset);
  const chars = toCodePoints(text);
  return offset >= chars.length ? -1 : codePointIndex(text, text.indexOf(needle, utf16Index(chars, offset)));
}

/** V8's `lastIndexOf` takes quadratic time on a repetitive text, and could not be stopped. */
function searchBackward(text: string, needle: string, from: number): number {
  for (let start = Math.min(from, text.length - needle.length); start >= 0; start--) {
    if (text[start] !== needle[0]) continue;
    countWork(needle.length);
    if (text.startsWith(needle, start)) return start;
  }
  return -1;
}

/** Finds the last occurrence of `needle` at or before `offset`. */
export function textLastIndexOf(text: string, needle: string, offset?: number): number {
  const chars = toCodePoints(text);
  if (needle === "") return offset ?? chars.length;
  if (offset === undefined) return codePointIndex(text, searchBackward(text, needle, text.length));
  if (offset < 0) outOfRange(offset);
  return offset >= chars.length ? -1 : codePointIndex(text, searchBackward(text, needle, utf16Index(chars, offset)));
}

/** Inserts `insertion` before each code point and at the end, at most `limit` times unless `limit` is negative. */
function insertAroundCodePoints(text: string, insertion: string, limit: number): string {
  const parts = ["", ...toCodePoints(text), ""];
  if (limit < 0) return parts.join(insertion);
  return parts.reduce((all, char, i) => all + (i > 0 && i <= limit ? insertion : "") + char, "");
}

/**
 * Replaces the first `limit` occurrences, or all if `limit` is negative. An empty `old` matches around every code
 * point. Source: strings.Replace.
 */
function replace(text: string, old: string, replacement: string, limit = -1): string {
  if (text.length * replacement.length > MAX_RESULT_LENGTH) {
    const occurrences = text.split(old).length - 1;
    checkResultLength((limit < 0 ? occurrences : Math.min(Number(limit), occurrences)) * replacement.length);
  }
  if (old === "") return insertAroundCodePoints(text, replacement, limit);
  // A callback keeps JavaScript from expanding `$` patterns in the replacement.
  if (limit < 0) return text.replaceAll(old, () => replacement);

  const parts = text.split(old, Math.min(limit, text.length) + 1);
  if (parts.length <= limit) return parts.join(replacement);
  // `split` dropped the text beyond its limit, so take the remainder from the original.
  const leadingParts = parts.slice(0, limit);
  const remainderStart = leadingParts.reduce((sum, item) => sum + item.length + old.length, 0);
  return [...leadingParts, text.slice(remainderStart)].join(replacement);
}

/**
 * Splits a string into at most `limit` parts, the last of which holds the unsplit remainder. A negative limit means no
 * limit. Source: strings.SplitN.
 */
function split(text: string, separator: string, limit = -1): CelList {
  if (limit === 0) return [];
  const parts = separator === "" ? Array.from(text) : text.split(separator);
  return limit < 0 || parts.length <= limit
    ? parts
    : [...parts.slice(0, limit - 1), parts.slice(limit - 1).join(separator)];
}

function join(list: CelList, separator = ""): string {
  for (const item of list) if (typeof item !== "string") fail(`join: invalid input: ${goText(item)}`);
  checkResultLength(list.reduce((sum: number, item) => sum + (item as string).length + separator.length, 0));
  return list.join(separator);
}

/** The characters that unicode.IsSpace accepts. */
const SPACE = "[\\t\\n\\v\\f\\r \\u0085\\u00a0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000]";
const LEADING_SPACE = new RegExp(`^${SPACE}+`);
const SPACE_PATTERN = new RegExp(SPACE);

/** Removes leading and trailing whitespace, as Go defines it. Source: strings.TrimSpace. */
export function trimSpace(text: string): string {
  let end = text.length;
  while (end > 0 && SPACE_PATTERN.test(text[end - 1])) end--;
  return text.slice(0, end).replace(LEADING_SPACE, "");
}

export const STRINGS: CelLibrary = {
  charAt,
  join,
  lowerAscii: (text: string) => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()),
  replace,
  split,
  // The pattern matches `"`, `\` and everything outside printable ASCII.
  "strings.quote": (text: string) => `"${text.replace(/[^ !#-[\]-~]/g, (char) => SHORT_ESCAPES.get(char) ?? char)}"`,
  substring,
  trim: trimSpace,
  upperAscii: (text: string) => text.replace(/[a-z]+/g, (letters) => letters.toUpperCase()),
};
