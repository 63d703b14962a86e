/** Scans YAML block scalars, which start with `|` (literal) or `>` (folded). Source: yaml_parser_scan_block_scalar. */
import { END, isBlank, isBreak, SPACE, TAB } from "./chars.js";
import type { YamlCursor } from "./cursor.js";
import { LineBreakBuffer } from "./lines.js";
import { YamlToken } from "./token.js";

export class BlockScalar {
  private readonly line: number;
  /** The line break that ended the last line of content. */
  private readonly leadingBreak = new LineBreakBuffer();
  /** The line breaks of the empty lines after the last line of content. */
  private readonly trailingBreaks = new LineBreakBuffer();
  /** The chomping indicator. `+` keeps all trailing line breaks, `-` removes them all, and "" keeps one. */
  private chomping = "";
  /** The indentation of the lines; 0 until the first line determines it. */
  private indent = 0;
  private wasPreviousLineIndented = false;

  constructor(
    private readonly cursor: YamlCursor,
    private readonly literal: boolean,
  ) {
    this.line = cursor.line;
    cursor.offset++;
    this.readHeader();
  }

  private readHeader(): void {
    const { cursor } = this;
    const { text } = cursor;
    // The header has a chomping sign and an indentation digit, each optional and in either order.
    const header = /^(?:([-+])(\d?)|(\d)([-+]?))/.exec(text.slice(cursor.offset, cursor.offset + 2));
    if (header) {
      const [headerText, leadingSign, trailingDigit, leadingDigit, trailingSign] = header;
      const digit = trailingDigit || leadingDigit;
      if (digit === "0") cursor.fail("found an indentation indicator equal to 0");
      if (digit) this.indent = Math.max(cursor.indent, 0) + Number(digit);
      this.chomping = leadingSign ?? trailingSign;
      cursor.offset += headerText.length;
    }
    cursor.skipRestOfLine();
    const code = text.charCodeAt(cursor.offset);
    if (isBreak(code)) cursor.skipLineBreak();
    else if (code !== END) cursor.fail("did not find expected comment or line break");
  }

  read(): YamlToken {
    const { cursor, leadingBreak } = this;
    const { text } = cursor;
    let value = "";
    this.readBreaks();
    for (;;) {
      let code = text.charCodeAt(cursor.offset);
      if (cursor.column !== this.indent || code === END)
        return new YamlToken("text", this.line, value + this.takeFinalBreaks());

      const isIndented = isBlank(code);
      value += this.takeLineSeparator(isIndented);
      this.wasPreviousLineIndented = isIndented;

      const from = cursor.offset;
      while (!isBreak(code) && code !== END) code = text.charCodeAt(++cursor.offset);
      value += text.slice(from, cursor.offset);
      if (code !== END) leadingBreak.read(cursor);
      this.readBreaks();
    }
  }

  /** Converts the collected line breaks to the text that goes before the next line of content. */
  private takeLineSeparator(isNextLineIndented: boolean): string {
    const lineBreak = this.leadingBreak.flush();
    const blankLines = this.trailingBreaks.flush();
    // A folded scalar joins lines with a space, unless either line has extra indentation.
    const isFolded = !this.literal && !this.wasPreviousLineIndented && !isNextLineIndented && lineBreak === "\n";
    return isFolded ? blankLines || " " : lineBreak + blankLines;
  }

  /** Returns those line breaks at the end of the scalar that the chomping indicator keeps. */
  private takeFinalBreaks(): string {
    if (this.chomping === "-") return "";
    const finalBreak = this.leadingBreak.flush();
    return this.chomping === "+" ? finalBreak + this.trailingBreaks.flush() : finalBreak;
  }

  private isInIndentation(): boolean {
    return this.indent === 0 || this.cursor.column < this.indent;
  }

  /** Skips indentation and empty lines. The first line that is not empty determines the indentation. */
  private readBreaks(): void {
    const { cursor } = this;
    const { text } = cursor;
    let widest = 0;
    for (;;) {
      while (this.isInIndentation() && text.charCodeAt(cursor.offset) === SPACE) cursor.offset++;
      widest = Math.max(widest, cursor.column);
      const code = text.charCodeAt(cursor.offset);
      if (code === TAB && this.isInIndentation())
        cursor.fail("found a tab character where an indentation space is expected");
      if (!isBreak(code)) break;
      this.trailingBreaks.read(cursor);
    }
    if (this.indent === 0) this.indent = Math.max(widest, cursor.indent + 1, 1);
  }
}
