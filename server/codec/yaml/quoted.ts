/** Scans single-quoted and double-quoted YAML scalars. Source: yaml_parser_scan_flow_scalar. */
import { APOSTROPHE, BACKSLASH, END, isBlank, isBreak } from "./chars.js";
import type { YamlCursor } from "./cursor.js";
import { readGap } from "./lines.js";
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
      this.value += readGap(cursor, end === "escaped").gap;
    }
  }

  /**
   * Reads up to the quote or the end of the line, and returns which it was. An escaped line end joins the lines without
   * a space.
   */
  private readWords(): "quote" | "line" | "escaped" {
    const { cursor, quote } = this;
    const { text } = cursor;
    let from = cursor.offset;
    const appendUpTo = (to: number): void => {
      if (to > from) this.value += text.slice(from, to);
      cursor.offset = to;
    };
    for (let index = from; ; index++) {
      const charCode = text.charCodeAt(index);
      if (charCode === quote) {
        if (charCode !== APOSTROPHE || text.charCodeAt(index + 1) !== APOSTROPHE) {
          appendUpTo(index);
          return "quote";
        }
        // Inside single quotes, two apostrophes stand for one.
        appendUpTo(++index);
        from = index + 1;
      } else if (charCode === BACKSLASH && quote !== APOSTROPHE) {
        appendUpTo(index);
        cursor.offset++;
        if (isBreak(text.charCodeAt(index + 1))) {
          cursor.skipLineBreak();
          return "escaped";
        }
        this.value += this.escape();
        from = cursor.offset;
        index = from - 1;
      } else if (isBlank(charCode) || isBreak(charCode) || charCode === END) {
        let next = index;
        while (isBlank(text.charCodeAt(next))) next++;
        const following = text.charCodeAt(next);
        if (isBreak(following) || following === END) {
          appendUpTo(index);
          return "line";
        }
        index = next - 1;
      }
    }
  }

  /** Consumes an escape sequence, and returns its character. */
  private escape(): string {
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
    if ((value >= 0xd800 && value <= 0xdfff) || value > 0x10ffff)
      cursor.fail("found invalid Unicode character escape code");
    cursor.offset += 1 + digitCount;
    return String.fromCodePoint(value);
  }
}
