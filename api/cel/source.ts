/**
 * Holds an expression's source text and collects its errors. As in cel-go, each error is printed with its source line
 * and a caret under its position. Positions count code points. Source: cel-go common/source.go, common/error.go,
 * common/errors.go.
 */

/** An error in an expression. `line` and `column` are -1 if it has no position. */
interface Issue {
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

/** Errors beyond this limit are counted but not printed. */
export const MAX_REPORTED_ERRORS = 100;
const MAX_SNIPPET_BYTES = 16384;

const FULL_WIDTH_DOT = "\uff0e";
const FULL_WIDTH_CARET = "\uff3e";

/**
 * Whether a character is non-ASCII. The line that points at an error has a full-width dot or caret below such a
 * character.
 */
const isWide = (char: string | undefined): boolean => char !== undefined && (char.codePointAt(0) ?? 0) >= 0x80;

/** Returns a source line and a line that points at one of its columns, or nothing if it is too long to show. */
function pointAt(line: string, column: number): string[] {
  if (Buffer.byteLength(line) > MAX_SNIPPET_BYTES) return [];
  const chars = Array.from(line);
  const dots = chars.slice(0, column).map((char) => (isWide(char) ? FULL_WIDTH_DOT : "."));
  return [line.replaceAll("\t", " "), dots.join("") + (isWide(chars[column]) ? FULL_WIDTH_CARET : "^")];
}

export class CelSource {
  /** One string for each code point. */
  readonly chars: readonly string[];
  private readonly lineStarts: number[] = [0];
  private readonly issues: Issue[] = [];
  private count = 0;
  /** The ranges that the lexer dropped. */
  private readonly dropped: [number, number][] = [];

  constructor(readonly text: string) {
    this.chars = Array.from(text);
    this.chars.forEach((char, i) => {
      if (char === "\n") this.lineStarts.push(i + 1);
    });
  }

  slice(start: number, end: number): string {
    const hasSurrogatePairs = this.chars.length !== this.text.length;
    return hasSurrogatePairs ? this.chars.slice(start, end).join("") : this.text.slice(start, end);
  }

  drop(start: number, end: number): void {
    this.dropped.push([start, end]);
  }

  /** Returns the text between two offsets, without the ranges that the lexer dropped. */
  sliceWithoutDropped(start: number, end: number): string {
    const isDropped = (i: number): boolean => this.dropped.some(([from, to]) => i >= from && i < to);
    return this.chars.filter((_, i) => i >= start && i < end && !isDropped(i)).join("");
  }

  /** Records an error at an offset. Errors without an offset are printed first. */
  reportError(offset: number | undefined, message: string): void {
    this.count++;
    if (this.count > MAX_REPORTED_ERRORS) return;
    if (offset === undefined) {
      this.issues.push({ line: -1, column: -1, message });
      return;
    }
    if (this.chars.length === 0) {
      this.issues.push({ line: 1, column: -1, message });
      return;
    }
    let line = 1;
    while (line < this.lineStarts.length && this.lineStarts[line] <= offset) line++;
    this.issues.push({ line, column: offset - this.lineStarts[line - 1], message });
  }

  get errorCount(): number {
    return this.count;
  }

  /** The message of the error that was reported first. */
  get firstError(): string | undefined {
    return this.issues[0]?.message;
  }

  get hasErrors(): boolean {
    return this.count > 0;
  }

  private formatIssue({ line, column, message }: Issue): string {
    const heading = `ERROR: <input>:${line}:${column + 1}: ${message}`;
    const excerpt = column < 0 ? [] : pointAt(this.text.split("\n", line)[line - 1], column);
    return [heading, ...excerpt].join("\n | ");
  }

  /** Formats all errors, sorted by position. */
  toString(): string {
    const sorted = [...this.issues].sort((a, b) => a.line - b.line || a.column - b.column);
    const lines = sorted.map((issue) => this.formatIssue(issue));
    if (this.count > MAX_REPORTED_ERRORS) lines.push(`${this.count - MAX_REPORTED_ERRORS} more errors were truncated`);
    return lines.join("\n");
  }
}
