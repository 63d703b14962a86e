/** Tracks the scanner's position in a YAML text, with the indentation and nesting there. */
import { DASH, DOT, END, HASH, isBlank, isBlankOrEnd, isBreak, NEWLINE, RETURN } from "./chars.js";

/** A syntax error within this many characters of the end of the text may be caused by a truncation. */
const NEAR_END_CHARS = 8;

/** A syntax error, with libyaml's message. */
export class YamlSyntaxError extends Error {}

export class YamlCursor {
  offset = 0;
  /** The zero-based line number. */
  line = 0;
  lineStart = 0;
  /** The column of the innermost block collection, or -1 outside any. */
  indent = -1;
  /** The number of open `[` and `{`. */
  flowDepth = 0;
  /** Whether a mapping key may start at this position. */
  keyAllowed = true;

  constructor(
    readonly text: string,
    protected readonly encodingError: string | undefined,
  ) {}

  get column(): number {
    return this.offset - this.lineStart;
  }

  fail(problem: string): never {
    // If the input has an invalid character, the text was cut off there. That can cause a syntax error near the end, so
    // report the encoding error instead.
    if (this.encodingError !== undefined && this.offset >= this.text.length - NEAR_END_CHARS)
      throw new YamlSyntaxError(this.encodingError);
    throw new YamlSyntaxError(this.line > 0 ? `line ${this.line + 1}: ${problem}` : problem);
  }

  /** Skips a line break. */
  skipLineBreak(): void {
    const isCrLf = this.text.charCodeAt(this.offset) === RETURN && this.text.charCodeAt(this.offset + 1) === NEWLINE;
    this.offset += isCrLf ? 2 : 1;
    this.line++;
    this.lineStart = this.offset;
  }

  /** Skips blanks and a comment after them. */
  skipRestOfLine(): void {
    const { text } = this;
    while (isBlank(text.charCodeAt(this.offset))) this.offset++;
    if (text.charCodeAt(this.offset) === HASH) this.skipComment();
  }

  protected skipComment(): void {
    const { text } = this;
    let c = text.charCodeAt(this.offset);
    while (!isBreak(c) && c !== END) c = text.charCodeAt(++this.offset);
  }

  /** Whether a line begins here with `---` or `...`. */
  atDocumentMark(): boolean {
    if (this.offset !== this.lineStart) return false;
    const { text, offset } = this;
    const code = text.charCodeAt(offset);
    return (
      (code === DASH || code === DOT) &&
      text.charCodeAt(offset + 1) === code &&
      text.charCodeAt(offset + 2) === code &&
      isBlankOrEnd(text.charCodeAt(offset + 3))
    );
  }
}
