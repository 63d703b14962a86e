/** Scans plain (unquoted) YAML scalars. Source: yaml_parser_scan_plain_scalar. */
import { COLON, HASH, isBlank, isBlankOrEnd, isBreak, isFlowIndicator, NEWLINE, SPACE, TAB } from "./chars.js";
import type { YamlCursor } from "./cursor.js";
import { readFoldedWhitespace } from "./lines.js";
import { YamlToken } from "./token.js";

export class PlainScalar {
  private readonly line: number;
  /** The minimum indentation of a continuation line, which is one more than the enclosing collection's. */
  private readonly indent: number;
  private text = "";
  /** The folded whitespace after `text`. It is added only if more words follow. */
  private gap = "";
  private sawLineBreak = false;

  constructor(private readonly cursor: YamlCursor) {
    this.line = cursor.line;
    this.indent = cursor.indent + 1;
  }

  read(): YamlToken {
    const { cursor } = this;
    const { text } = cursor;
    for (;;) {
      if (text.charCodeAt(cursor.offset) === HASH || cursor.atDocumentMark()) return this.finishToken();
      const end = this.endOfWords(cursor.offset);
      if (end > cursor.offset) this.add(text.slice(cursor.offset, end));
      cursor.offset = end;
      const code = text.charCodeAt(end);
      if (code === NEWLINE && this.consumeFinalLineBreak()) return this.finishToken();
      if (!isBlank(code) && !isBreak(code)) return this.finishToken();
      const { gap, hasLineBreak } = readFoldedWhitespace(cursor, /* escaped */ false, this.indent);
      this.gap = gap;
      this.sawLineBreak = hasLineBreak;
      if (cursor.flowDepth === 0 && cursor.column < this.indent) return this.finishToken();
    }
  }

  private add(words: string): void {
    this.text += this.gap + words;
    this.gap = "";
    this.sawLineBreak = false;
  }

  private finishToken(): YamlToken {
    // After a line break, a key is possible again.
    if (this.sawLineBreak) this.cursor.keyAllowed = true;
    return new YamlToken("plain", this.line, this.text);
  }

  /**
   * The fast path for single-line scalars. If the next line is indented too little to continue the scalar, consumes the
   * line break and returns true.
   */
  private consumeFinalLineBreak(): boolean {
    const { cursor } = this;
    const { text, offset } = cursor;
    let next = offset + 1;
    while (text.charCodeAt(next) === SPACE) next++;
    const code = text.charCodeAt(next);
    const nextLineIndent = next - offset - 1;
    if (cursor.flowDepth > 0 || nextLineIndent >= this.indent || code === TAB || isBreak(code)) return false;
    cursor.skipLineBreak();
    cursor.offset = next;
    this.sawLineBreak = true;
    return true;
  }

  /** Finds the end of the words in this line: a colon after a key, a comment, an indicator, or the line's end. */
  private endOfWords(start: number): number {
    const { text, flowDepth } = this.cursor;
    let end = start;
    for (;;) {
      // Blanks belong to the scalar only if the character after them does.
      let next = end;
      let code = text.charCodeAt(next);
      while (isBlank(code)) code = text.charCodeAt(++next);

      const startsComment = code === HASH && next > end;
      const endsKey = code === COLON && isBlankOrEnd(text.charCodeAt(next + 1));
      if (startsComment || endsKey || isBlankOrEnd(code)) return end;
      if (flowDepth > 0 && isFlowIndicator(code)) return end;
      end = next + 1;
    }
  }
}
