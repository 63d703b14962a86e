/** A position in a YAML text, and the context that scalars need. */
import { DASH, DOT, END, HASH, isBlank, isBlankOrEnd, isBreak, NEWLINE, RETURN } from "./chars.js";

/** A syntax error, with libyaml's message. */
export class YamlSyntaxError extends Error {}

export class YamlCursor {
  at = 0;
  /** The zero-based line number. */
  line = 0;
  lineStart = 0;
  indent = -1;
  flow = 0;
  keyAllowed = true;

  constructor(
    readonly text: string,
    protected readonly encodingError: string | undefined,
  ) {}

  get column(): number {
    return this.at - this.lineStart;
  }

  fail(problem: string): never {
    // the input was truncated at an invalid character, so report the encoding error instead
    if (this.encodingError !== undefined && this.at >= this.text.length - 8)
      throw new YamlSyntaxError(this.encodingError);
    throw new YamlSyntaxError(this.line > 0 ? `line ${this.line + 1}: ${problem}` : problem);
  }

  /** Skips a line break. */
  newline(): void {
    this.at += this.text.charCodeAt(this.at) === RETURN && this.text.charCodeAt(this.at + 1) === NEWLINE ? 2 : 1;
    this.line++;
    this.lineStart = this.at;
  }

  /** Skips blanks and a comment after them. */
  restOfLine(): void {
    const { text } = this;
    while (isBlank(text.charCodeAt(this.at))) this.at++;
    if (text.charCodeAt(this.at) === HASH) this.comment();
  }

  protected comment(): void {
    const { text } = this;
    let c = text.charCodeAt(this.at);
    while (!isBreak(c) && c !== END) c = text.charCodeAt(++this.at);
  }

  /** Whether a line begins here with `---` or `...`. */
  atDocumentMark(): boolean {
    if (this.at !== this.lineStart) return false;
    const { text, at } = this;
    const c = text.charCodeAt(at);
    return (
      (c === DASH || c === DOT) &&
      text.charCodeAt(at + 1) === c &&
      text.charCodeAt(at + 2) === c &&
      isBlankOrEnd(text.charCodeAt(at + 3))
    );
  }
}
