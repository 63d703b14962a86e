/** Answers questions about offsets in the text of a YAML document, and reports errors at them. */
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { BREAKS, isBlankOrEnd } from "./chars.js";
import { NUL_PADDING, type YamlSource } from "./source.js";

/** What was read from a stretch of text, and the offset after it. */
export interface YamlLexeme {
  readonly end: number;
  readonly value: string;
  /** The handle of a tag that needs expansion, or of a %TAG directive. */
  readonly handle?: string;
  /** Whether a scalar took the line break after it along. */
  readonly endsLine?: boolean;
}

export const BLANKS = /[ \t]*/y;
export const SPACES = / */y;
export const REST_OF_LINE = new RegExp(`[^\0${BREAKS}]*`, "y");
export const LINE_BREAK = new RegExp(`\r\n|[${BREAKS}]`, "y");
const LINE_END = new RegExp(`\r\n|[\0${BREAKS}]`, "g");

/** A syntax error this close to an invalid character is blamed on the encoding. */
const ENCODING_ERROR_REACH = 4;

/** Creates a syntax error. The line number 0 is not shown. */
export const yamlError = (problem: string, line = 0): DecodeError =>
  new DecodeError(line === 0 ? `yaml: ${problem}` : `yaml: line ${line}: ${problem}`);

export class YamlText {
  readonly chars: string;
  /** The length without the padding. */
  readonly length: number;
  readonly encodingError: string | undefined;
  // The line that was last asked for.
  private line = -1;
  private lineStart = 0;
  private nextLineStart = 0;

  constructor({ text, encodingError }: YamlSource) {
    this.chars = text;
    this.length = text.length - NUL_PADDING.length;
    this.encodingError = encodingError;
  }

  /** Returns the offset after the next match of a sticky or global pattern, or `offset` if there is none. */
  skip(pattern: RegExp, offset: number): number {
    pattern.lastIndex = offset;
    return pattern.test(this.chars) ? pattern.lastIndex : offset;
  }

  /** Like `skip`, but fails with `problem` if there is nothing to skip. */
  expect(pattern: RegExp, offset: number, problem: string): number {
    const end = this.skip(pattern, offset);
    return end > offset ? end : this.fail(offset, problem);
  }

  /** Returns the start of the next line. Only blanks and a comment may precede it. */
  finishLine(offset: number): number {
    let end = this.skip(BLANKS, offset);
    if (this.chars[end] === "#") end = this.skip(REST_OF_LINE, end);
    return end === this.length ? end : this.expect(LINE_BREAK, end, "did not find expected comment or line break");
  }

  isSeparator(offset: number): boolean {
    return isBlankOrEnd(this.chars.charCodeAt(offset));
  }

  /** Whether `---` or `...` stands here as a document marker. */
  isMarker(offset: number): boolean {
    return this.isSeparator(offset + 3) && this.columnAt(offset) === 0 && this.skip(/---|\.\.\./y, offset) > offset;
  }

  /** Counts from 0. Asking for an earlier line than before counts from the start again. */
  lineAt(offset: number): number {
    if (offset < this.lineStart || offset >= this.nextLineStart) this.seekLine(offset);
    return this.line;
  }

  columnAt(offset: number): number {
    this.lineAt(offset);
    return offset - this.lineStart;
  }

  private seekLine(offset: number): void {
    if (offset < this.lineStart) {
      this.line = -1;
      this.nextLineStart = 0;
    }
    while (this.nextLineStart <= offset) {
      this.line++;
      this.lineStart = this.nextLineStart;
      this.nextLineStart = this.skip(LINE_END, this.lineStart);
    }
  }

  /** Throws a lexical error. Its message counts lines from 1, but never names the first. */
  fail(offset: number, problem: string, line = this.lineAt(offset)): never {
    if (this.encodingError && offset + ENCODING_ERROR_REACH >= this.length) throw yamlError(this.encodingError);
    throw yamlError(problem, line === 0 ? 0 : line + 1);
  }
}
