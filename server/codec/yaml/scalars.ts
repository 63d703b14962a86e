/**
 * Reads plain, quoted and block scalars. Each is first delimited, and its value is then derived from the raw text.
 * `parentColumn` is the column of the innermost block collection, or -1. Source: the syntax and errors of
 * go.yaml.in/yaml/v2.
 */

import { C_ESCAPES } from "../../../api/machinery/escapes.js";
import { BREAKS, COLON, HASH, isBreakOrEnd, TAB } from "./chars.js";
import { LINE_BREAK, REST_OF_LINE, SPACES, type YamlLexeme, type YamlText } from "./text.js";

const ANY_BREAK = new RegExp(`[${BREAKS}]`);
const WHITE = `[ \t${BREAKS}]`;
const WHITESPACE_RUNS = new RegExp(`${WHITE}+`, "g");
const SEPARATOR = `[\0 \t${BREAKS}]`;
const MARKER = String.raw`(?<=[${BREAKS}])(?:---|\.\.\.)${SEPARATOR}`;

const normalizeBreaks = (raw: string): string => raw.replace(/\r\n?|\x85/g, "\n");
const breaksIn = (whitespace: string): string => normalizeBreaks(whitespace).replace(/[ \t]+/g, "");

/** Folds a run of whitespace: a lone line feed becomes a space, and the first of several breaks is dropped. */
function fold(whitespace: string): string {
  if (!ANY_BREAK.test(whitespace)) return whitespace;
  return breaksIn(whitespace).replace(/^\n/, "") || " ";
}

const IS_FLOW_INDICATOR = Array.from({ length: 128 }, (_, code) => ",?[]{}".includes(String.fromCharCode(code)));

/** Reads a plain scalar, which takes the whitespace after it along. */
export function readPlain(text: YamlText, start: number, parentColumn: number, inFlow: boolean): YamlLexeme {
  const firstStop = findPlainStop(text, start, inFlow);
  let end = firstStop;
  let lastBreak = -1;
  while (end < text.length && text.isSeparator(end)) {
    lastBreak = end;
    end = skipToContinuation(text, end, parentColumn);
    const continues = (inFlow || text.columnAt(end) > parentColumn) && !text.isMarker(end);
    if (continues) end = findPlainStop(text, end, inFlow);
  }

  let contentEnd = end;
  while (text.isSeparator(contentEnd - 1)) contentEnd--;
  const raw = text.chars.slice(start, contentEnd);
  return {
    end,
    value: contentEnd > firstStop ? raw.replace(WHITESPACE_RUNS, fold) : raw,
    endsLine: lastBreak >= contentEnd,
  };
}

/** Finds the character that ends a plain scalar's share of a line. */
function findPlainStop(text: YamlText, from: number, inFlow: boolean): number {
  const { chars } = text;
  for (let offset = from; ; offset++) {
    const code = chars.charCodeAt(offset);
    if (isBreakOrEnd(code) || (inFlow && IS_FLOW_INDICATOR[code])) return offset;
    if (code === COLON && text.isSeparator(offset + 1)) return offset;
    if (code === HASH && text.isSeparator(offset - 1)) return offset;
  }
}

/** Skips from a line break to the next content. */
function skipToContinuation(text: YamlText, from: number, parentColumn: number): number {
  let offset = from;
  for (; offset < text.length && text.isSeparator(offset); offset++) {
    if (text.chars.charCodeAt(offset) === TAB && text.columnAt(offset) <= parentColumn)
      text.fail(offset, "found a tab character that violates indentation");
  }
  return offset;
}

/** For each quote: what matters in the search for the closing one, and what does not stand for itself inside. */
const SINGLE_QUOTED = {
  landmarks: new RegExp(`''?|\0|${MARKER}`, "g"),
  encoded: new RegExp(`''|${WHITE}+`, "g"),
};
const DOUBLE_QUOTED = {
  landmarks: new RegExp(String.raw`\\["\\]|"|\0|${MARKER}`, "g"),
  encoded: new RegExp(String.raw`\\(?:x.{0,2}|u.{0,4}|U.{0,8}|[${BREAKS}]${WHITE}*|.?)|${WHITE}+`, "g"),
};
const NEEDS_DECODING = new RegExp(String.raw`['\\${BREAKS}]`);

const ESCAPES: Readonly<Record<string, string>> = {
  ...C_ESCAPES,
  0: "\0",
  "\t": "\t",
  e: "\x1b",
  " ": " ",
  '"': '"',
  "'": "'",
  N: "\x85",
  _: "\xa0",
  L: "\u2028",
  P: "\u2029",
};
const HEX_ESCAPE = /^(?:x\p{AHex}{2}|u\p{AHex}{4}|U\p{AHex}{8})$/u;

export function readQuoted(text: YamlText, start: number): YamlLexeme {
  const { chars } = text;
  const { landmarks, encoded } = chars[start] === "'" ? SINGLE_QUOTED : DOUBLE_QUOTED;
  const contentStart = start + 1;
  landmarks.lastIndex = contentStart;
  let landmark = landmarks.exec(chars);
  // A landmark of two characters is an escaped quote or backslash.
  while (landmark?.[0].length === 2) landmark = landmarks.exec(chars);
  const stop = landmark?.index ?? text.length;

  // Decode even an unclosed scalar, because a bad escape is the earlier error.
  const decode = (piece: string, index: number): string => {
    if (piece.startsWith("\\")) return decodeEscape(text, piece.slice(1), contentStart + index + 1);
    return piece === "''" ? "'" : fold(piece);
  };
  const raw = chars.slice(contentStart, stop);
  const value = NEEDS_DECODING.test(raw) ? raw.replace(encoded, decode) : raw;
  if (chars[stop] !== chars[start])
    text.fail(stop, `found unexpected ${stop === text.length ? "end of stream" : "document indicator"}`);
  return { end: stop + 1, value };
}

/** Decodes what follows a backslash. */
function decodeEscape(text: YamlText, code: string, offset: number): string {
  if (Object.hasOwn(ESCAPES, code)) return ESCAPES[code];
  if (ANY_BREAK.test(code.charAt(0))) return breaksIn(code).slice(1);
  if (!HEX_ESCAPE.test(code))
    text.fail(
      offset,
      /^[xuU]/.test(code) ? "did not find expected hexdecimal number" : "found unknown escape character",
    );
  const point = Number.parseInt(code.slice(1), 16);
  const isValid = point <= 0x10ffff && String.fromCodePoint(point).isWellFormed();
  return isValid ? String.fromCodePoint(point) : text.fail(offset, "found invalid Unicode character escape code");
}

const BLOCK_HEADER = /[|>](?:[-+]\d?|\d[-+]?)?/y;
const EMPTY_LINES = new RegExp(`[ ${BREAKS}]*`, "y");
const TAB_IN_MARGIN = "found a tab character where an indentation space is expected";

export function readBlockScalar(text: YamlText, start: number, parentColumn: number): YamlLexeme {
  const header = text.chars.slice(start, text.skip(BLOCK_HEADER, start));
  const digit = /\d/.exec(header)?.[0];
  if (digit === "0") text.fail(start + 1, "found an indentation indicator equal to 0");
  const bodyStart = text.finishLine(start + header.length);
  const base = Math.max(parentColumn, 0);
  const margin = digit ? base + Number(digit) : Math.max(base + 1, detectMargin(text, bodyStart));

  const end = findBlockEnd(text, bodyStart, margin);
  const body = normalizeBreaks(text.chars.slice(bodyStart, end)).replace(new RegExp(`^ {1,${margin}}`, "gm"), "");
  const value = header.startsWith(">") ? foldParagraphs(body) : body;
  return {
    end,
    value: header.includes("+") ? value : limitFinalBreaks(value, header.includes("-") ? 0 : 1),
    endsLine: true,
  };
}

/** Returns the deepest indentation up to the first line with content. */
function detectMargin(text: YamlText, start: number): number {
  const content = text.skip(EMPTY_LINES, start);
  if (text.chars[content] === "\t") text.fail(content, TAB_IN_MARGIN);
  const margins = text.chars.slice(start, content).split(ANY_BREAK);
  return margins.reduce((deepest, { length }) => Math.max(deepest, length), 0);
}

/** Finds the first content that stands left of the margin, or else the end of the text. */
function findBlockEnd(text: YamlText, start: number, margin: number): number {
  for (let lineStart = start; lineStart < text.length;) {
    const content = text.skip(SPACES, lineStart);
    const lineEnd = text.skip(REST_OF_LINE, content);
    if (content < lineEnd && content - lineStart < margin)
      return text.chars[content] === "\t" ? text.fail(content, TAB_IN_MARGIN) : content;
    lineStart = text.skip(LINE_BREAK, lineEnd);
  }
  return text.length;
}

/** Matches an unindented line and the breaks after it, if the next line is not indented either. */
const FOLDABLE = new RegExp(`^(?!${WHITE})(.+)([${BREAKS}]+)(?=[^ \t${BREAKS}])`, "gm");

const foldParagraphs = (body: string): string =>
  body.replace(FOLDABLE, (_, line: string, breaks: string) => line + fold(breaks));

function limitFinalBreaks(value: string, limit: number): string {
  let end = value.length;
  while (end > 0 && BREAKS.includes(value[end - 1])) end--;
  return end === 0 ? "" : value.slice(0, end + limit);
}
