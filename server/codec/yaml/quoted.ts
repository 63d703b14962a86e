/** Scans single-quoted and double-quoted YAML scalars. Source: yaml_parser_scan_flow_scalar. */
import { APOSTROPHE, BACKSLASH, END, isBlank, isBreak } from "./chars.js";
import type { YamlCursor } from "./cursor.js";
import { readFoldedWhitespace } from "./lines.js";
import { YamlToken } from "./token.js";

const ESCAPES: Readonly<Record<string, string>> = {
  "0": "\0",
  a: "\x07",
  b: "\b",
  t: "\t",
  "\t": "\t",
  n: "\n",
  v: "\v",
  f: "\f",
  r: "\r",
  e: "\x1b",
  " ": " ",
  '"': '"',
  "'": "'",
  "\\": "\\",
  N: "\u0085",
  _: "\u00a0",
  L: "\u2028",
  P: "\u2029",
};
const HEX_ESCAPE_LENGTHS: Readonly<Record<string, number>> = { x: 2, u: 4, U: 8 };

export class QuotedScalar {
  private readonly line: number;
  private value = "";

  constructor(
    private readonly cursor: YamlCursor,
    /** The character code of the opening quote. */
    private readonly quote: number,
  ) {
    this.line = cursor.line;
    cursor.offset++;
  }

  read(): YamlToken {
    const { cursor } = this;
    const { text } = cursor;
    for (;;) {
      if (cursor.atDocumentMark()) cursor.fail("found unexpected document indicator");
      if (text.charCodeAt(cursor.offset) === END) cursor.fail("found unexpected end of stream");
      const end = this.readWords();
      if (end === "quote") {
        cursor.offset++;
        return new YamlToken("text", this.line, this.value);
      }
      this.value += readFoldedWhitespace(cursor, end === "escaped").gap;
    }
  }

  /**
   * Reads up to the quote or the end of the line, and returns which it was. An escaped line end joins the lines without
   * a space.
   */
  private readWords(): "quote" | "line" | "escaped" {
    const { cursor, quote } = this;
    const { text } = cursor;
    for (;;) {
      const end = this.findEndOfLiteralText();
      this.value += text.slice(cursor.offset, end);
      cursor.offset = end;

      const code = text.charCodeAt(end);
      const following = text.charCodeAt(end + 1);
      if (code === APOSTROPHE && following === APOSTROPHE) {
        // Inside single quotes, two apostrophes stand for one.
        this.value += "'";
        cursor.offset += 2;
      } else if (code === BACKSLASH) {
        cursor.offset++;
        if (isBreak(following)) {
          cursor.skipLineBreak();
          return "escaped";
        }
        this.value += this.readEscape();
      } else {
        return code === quote ? "quote" : "line";
      }
    }
  }

  /** Finds the next quote or escape sequence, or else the end of the line without its trailing blanks. */
  private findEndOfLiteralText(): number {
    const { cursor, quote } = this;
    const { text } = cursor;
    let endOfLastWord = cursor.offset;
    for (let index = cursor.offset; ; index++) {
      const code = text.charCodeAt(index);
      if (code === quote || (code === BACKSLASH && quote !== APOSTROPHE)) return index;
      if (isBreak(code) || code === END) return endOfLastWord;
      if (!isBlank(code)) endOfLastWord = index + 1;
    }
  }

  /** Consumes an escape sequence, and returns its character. */
  private readEscape(): string {
    const { cursor } = this;
    const { text } = cursor;
    const letter = text[cursor.offset];
    const digitCount = HEX_ESCAPE_LENGTHS[letter];
    if (digitCount === undefined) {
      const char = ESCAPES[letter] ?? cursor.fail("found unknown escape character");
      cursor.offset++;
      return char;
    }

    const hexDigits = text.slice(cursor.offset + 1, cursor.offset + 1 + digitCount);
    if (!/^[\da-f]+$/i.test(hexDigits) || hexDigits.length < digitCount)
      cursor.fail("did not find expected hexdecimal number");
    const value = Number.parseInt(hexDigits, 16);
    const isSurrogate = value >= 0xd800 && value <= 0xdfff;
    if (isSurrogate || value > 0x10ffff) cursor.fail("found invalid Unicode character escape code");
    cursor.offset += 1 + digitCount;
    return String.fromCodePoint(value);
  }
}
