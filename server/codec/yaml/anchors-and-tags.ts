/** Anchors, aliases, tags and directives. Source: yaml_parser_scan_anchor, _tag, _directive. */
import { END, isBlank, isBlankOrEnd, isBreak, isUtf8Continuation, utf8SequenceLength } from "./chars.js";
import type { YamlCursor } from "./cursor.js";
import { YamlToken } from "./token.js";

/** Consumes and returns the text that a sticky regex matches at the cursor. */
function consume(cursor: YamlCursor, sticky: RegExp): string {
  sticky.lastIndex = cursor.offset;
  const [found] = sticky.exec(cursor.text) ?? [""];
  cursor.offset += found.length;
  return found;
}

const WORD = /[\w-]*/y;
const BLANKS = /[ \t]*/y;
/** Matches the tag handles `!`, `!!` and `!name!`, and also `!name`, which is not a handle. */
const POSSIBLE_HANDLE = /![\w-]*!?/y;

/** Reads an anchor (`&name`) or an alias (`*name`). */
export function readAnchor(cursor: YamlCursor, type: "alias" | "anchor"): YamlToken {
  cursor.offset++;
  const name = consume(cursor, WORD);
  const code = cursor.text.charCodeAt(cursor.offset);
  const isTerminated = isBlankOrEnd(code) || "?:,]}%@`".includes(String.fromCharCode(code));
  if (name === "" || !isTerminated) cursor.fail("did not find expected alphabetic or numeric character");
  return new YamlToken(type, cursor.line, name);
}

/** Reads a tag: `!name`, `!!name`, `!handle!name` or `!<whole>`. */
export function readTag(cursor: YamlCursor): YamlToken {
  const { line, text } = cursor;
  const { handle, suffix } = readTagParts(cursor);
  if (!isBlankOrEnd(text.charCodeAt(cursor.offset))) cursor.fail("did not find expected whitespace or line break");
  return new YamlToken("tag", line, handle, suffix);
}

function readTagParts(cursor: YamlCursor): { handle: string; suffix: string } {
  const isVerbatim = cursor.text[cursor.offset + 1] === "<";
  if (isVerbatim) {
    cursor.offset += "!<".length;
    const uri = readUri(cursor);
    if (cursor.text[cursor.offset] !== ">") cursor.fail("did not find the expected '>'");
    cursor.offset++;
    return { handle: "", suffix: uri };
  }

  const head = consume(cursor, POSSIBLE_HANDLE);
  if (head.length > 1 && head.endsWith("!")) return { handle: head, suffix: readUri(cursor) };

  const suffix = readUri(cursor, head);
  // A lone `!` has no handle.
  return suffix === "" ? { handle: "", suffix: "!" } : { handle: "!", suffix };
}

/** Reads a tag's URI. `head` is text such as `!name` that the caller consumed while looking for a tag handle. */
function readUri(cursor: YamlCursor, head = ""): string {
  let uri = head.slice(1);
  let found = head !== "";
  for (;;) {
    const plain = consume(cursor, /[\w\-;/?:@&=+$,.!~*'()[\]]*/y);
    uri += plain;
    if (plain) found = true;
    if (cursor.text[cursor.offset] !== "%") break;
    uri += readEscapes(cursor);
    found = true;
  }
  if (!found) cursor.fail("did not find expected tag URI");
  return uri;
}

/** Reads a character whose bytes are written in hexadecimal: `%C3%A4`. */
function readEscapes(cursor: YamlCursor): string {
  const bytes: number[] = [];
  let width = 1;
  while (bytes.length < width) {
    const octet = consume(cursor, /%[\da-f]{2}/iy);
    if (octet === "") cursor.fail("did not find URI escaped octet");
    const byte = Number.parseInt(octet.slice(1), 16);
    if (bytes.length === 0) {
      width = utf8SequenceLength(byte);
      if (width === 0) cursor.fail("found an incorrect leading UTF-8 octet");
    } else if (!isUtf8Continuation(byte)) cursor.fail("found an incorrect trailing UTF-8 octet");
    bytes.push(byte);
  }
  return Buffer.from(bytes).toString("utf8");
}

/** Reads `%YAML 1.1` or `%TAG !handle! prefix` with the rest of its line. */
export function readDirective(cursor: YamlCursor): YamlToken {
  const { line, text } = cursor;
  cursor.offset++;
  const name = consume(cursor, WORD);
  if (name === "") cursor.fail("could not find expected directive name");
  if (!isBlankOrEnd(text.charCodeAt(cursor.offset))) cursor.fail("found unexpected non-alphabetical character");
  if (name !== "YAML" && name !== "TAG") cursor.fail("found unknown directive name");
  const token = name === "YAML" ? new YamlToken("version", line, readVersion(cursor)) : readTagDirective(cursor, line);
  cursor.skipRestOfLine();
  const code = text.charCodeAt(cursor.offset);
  if (isBreak(code)) cursor.skipLineBreak();
  else if (code !== END) cursor.fail("did not find expected comment or line break");
  return token;
}

function readVersion(cursor: YamlCursor): string {
  consume(cursor, BLANKS);
  const readNumber = (): number => {
    const digits = consume(cursor, /\d{0,3}/y);
    if (digits.length > 2) cursor.fail("found extremely long version number");
    if (digits === "") cursor.fail("did not find expected version number");
    return Number(digits);
  };
  const major = readNumber();
  if (cursor.text[cursor.offset] !== ".") cursor.fail("did not find expected digit or '.' character");
  cursor.offset++;
  return `${major}.${readNumber()}`;
}

function readTagDirective(cursor: YamlCursor, line: number): YamlToken {
  const { text } = cursor;
  consume(cursor, BLANKS);
  const handle = consume(cursor, POSSIBLE_HANDLE);
  if (handle === "" || (handle !== "!" && !handle.endsWith("!"))) cursor.fail("did not find expected '!'");
  if (!isBlank(text.charCodeAt(cursor.offset))) cursor.fail("did not find expected whitespace");

  consume(cursor, BLANKS);
  const prefix = readUri(cursor);
  if (!isBlankOrEnd(text.charCodeAt(cursor.offset))) cursor.fail("did not find expected whitespace or line break");
  return new YamlToken("tag prefix", line, handle, prefix);
}
