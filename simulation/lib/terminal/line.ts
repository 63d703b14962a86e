/** An editable input line. Its methods return the terminal output for each change. Pasted text can add newlines. */
import { charWidth, renderChar } from "./width.js";

/** The prompt without escape sequences for colours. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: terminal escape sequences
const stripEscapes = (text: string): string => text.replace(/\x1b\[[0-9;?]*[A-Za-z]|\x1b\][^\x07]*\x07/g, "");

/** A position on the terminal. Row 0 is the row on which the prompt's last line starts. */
interface CursorPosition {
  readonly row: number;
  readonly column: number;
}

const START: CursorPosition = { row: 0, column: 0 };
const WORD = /[\p{L}\p{N}\p{M}]/u;
/** Most changes redraw the whole line in one turn of the event loop. */
const MAX_LINE_LENGTH = 256 * 1024;

const ERASE_TO_ROW_END = "\x1b[K";
const ERASE_BELOW = "\x1b[J";
const cursorUp = (rows: number): string => (rows > 0 ? `\x1b[${rows}A` : "");
const cursorRight = (columns: number): string => (columns > 0 ? `\x1b[${columns}C` : "");

export class LineEditor {
  private chars: string[] = [];
  private cursor = 0;
  /** Where the text ends on the terminal. */
  private end: CursorPosition | undefined;
  /**
   * The row that the terminal's cursor was left on. It is stored because it could not be recomputed after the
   * terminal's width changes.
   */
  private row = 0;
  private readonly promptChars: readonly string[];

  constructor(
    private readonly prompt: string,
    private readonly columns: () => number,
  ) {
    this.promptChars = [...stripEscapes(prompt.slice(prompt.lastIndexOf("\n") + 1))];
  }

  get text(): string {
    return this.chars.join("");
  }

  get textBeforeCursor(): string {
    return this.chars.slice(0, this.cursor).join("");
  }

  get isEmpty(): boolean {
    return this.chars.length === 0;
  }

  get isAtEnd(): boolean {
    return this.cursor === this.chars.length;
  }

  insert(text: string): string {
    const added = [...text];
    if (this.chars.length + added.length > MAX_LINE_LENGTH) return this.refuse();
    const from = this.end ?? this.positionAt(this.chars.length);
    const end = this.positionAfter(added, from);
    // Appending within the same row needs no redraw.
    if (this.isAtEnd && end.row === from.row && end.column < this.width) {
      for (const char of added) this.chars.push(char);
      this.cursor = this.chars.length;
      this.end = end;
      return this.renderChars(added, from);
    }
    return this.replace(0, text);
  }

  set(text: string): string {
    return this.updateAndRedraw(() => {
      this.chars = [...text];
      this.cursor = this.chars.length;
    });
  }

  move(to: number): string {
    return this.updateAndRedraw(() => {
      this.cursor = Math.max(0, Math.min(this.chars.length, to));
    });
  }

  moveBy(delta: number): string {
    // Skip combining characters, which belong to the preceding character.
    let to = this.cursor + delta;
    while (to > 0 && to < this.chars.length && charWidth(this.chars[to]) === 0) to += Math.sign(delta);
    return this.move(to);
  }

  moveToEnd(): string {
    return this.move(this.chars.length);
  }

  /** Returns `count` characters after the cursor, or before it if `count` is negative. */
  textNearCursor(count: number): string {
    return this.chars.slice(...this.rangeNearCursor(count)).join("");
  }

  /** Replaces `count` characters after the cursor with `text`, or before the cursor if `count` is negative. */
  replace(count: number, text = ""): string {
    return this.updateAndRedraw(() => {
      const [from, to] = this.rangeNearCursor(count);
      const added = [...text];
      this.chars = this.chars.slice(0, from).concat(added, this.chars.slice(to));
      this.cursor = from + added.length;
    });
  }

  /** Returns the distance from the cursor to the next or previous word boundary. */
  distanceToWordBoundary(isForward: boolean, endsOnlyAtSpace = false): number {
    const isWordChar = (char: string | undefined): boolean =>
      char !== undefined && (endsOnlyAtSpace ? !/\s/.test(char) : WORD.test(char));
    const direction = isForward ? 1 : -1;
    let index = isForward ? this.cursor : this.cursor - 1;
    while (index >= 0 && index < this.chars.length && !isWordChar(this.chars[index])) index += direction;
    while (isWordChar(this.chars[index])) index += direction;
    return isForward ? index - this.cursor : this.cursor - index - 1;
  }

  /** Exchanges the characters around the cursor. */
  transposeChars(): string {
    if (this.cursor === 0 || this.chars.length < 2) return "";
    const index = Math.min(this.cursor, this.chars.length - 1);
    return this.updateAndRedraw(() => {
      [this.chars[index - 1], this.chars[index]] = [this.chars[index], this.chars[index - 1]];
      this.cursor = index + 1;
    });
  }

  /** Draws the whole line on a new row. */
  draw(): string {
    const { text, cursorMoves } = this.renderLine();
    return this.prompt + text + cursorMoves;
  }

  /** Draws the line again in its place. */
  redraw(): string {
    return this.updateAndRedraw(() => {});
  }

  private refuse(): string {
    return `\nmockube: input refused: a command can have at most ${MAX_LINE_LENGTH} characters\n${this.draw()}`;
  }

  private get width(): number {
    const columns = this.columns();
    // If the client's terminal size is unknown, `kubectl attach` sends 1 by 1. Assume 80 columns then.
    return columns > 1 ? columns : 80;
  }

  private rangeNearCursor(count: number): readonly [from: number, to: number] {
    return count < 0
      ? [Math.max(0, this.cursor + count), this.cursor]
      : [this.cursor, Math.min(this.chars.length, this.cursor + count)];
  }

  /** Returns where the terminal's cursor will be after printing `chars`, starting at `from`. */
  private positionAfter(chars: Iterable<string>, from: CursorPosition): CursorPosition {
    const { width } = this;
    let { row, column } = from;
    for (const char of chars) {
      if (char === "\n") {
        row++;
        column = 0;
        continue;
      }
      const size = char === "\t" ? renderChar(char, column % width).length : charWidth(char);
      if (column + size > width) {
        row++;
        // A tab is split across the two rows. Any other character moves to the next row whole.
        column = char === "\t" ? column - width : 0;
      }
      column += size;
    }
    return { row, column };
  }

  private positionAt(index: number): CursorPosition {
    const { row, column } = this.positionAfter(this.chars.slice(0, index), this.positionAfter(this.promptChars, START));
    // Like a terminal, `positionAfter` does not wrap after a full row until another character follows. The next
    // character belongs on the next row.
    return column >= this.width ? { row: row + 1, column: 0 } : { row, column };
  }

  private renderChars(chars: readonly string[], from: CursorPosition): string {
    const text = chars.join("");
    const isPrintableAscii = /^[ -~]*$/.test(text);
    if (isPrintableAscii) return text;

    let position = from;
    return chars
      .map((char) => {
        const { row, column } = position;
        position = this.positionAfter([char], position);
        const isFull = column >= this.width;
        if (char === "\n") return isFull ? char : ERASE_TO_ROW_END + char;
        // A wide character that does not fit moves to the next row. Fill the column that it leaves empty.
        const gap = position.row > row && !isFull && char !== "\t" ? " " : "";
        return gap + renderChar(char, column % this.width);
      })
      .join("");
  }

  /**
   * Renders the line and records the cursor's row. Returns the text to print after the prompt, and the escape sequences
   * that then move the cursor back to the editing position.
   */
  private renderLine(): { readonly text: string; readonly cursorMoves: string } {
    const start = this.positionAfter(this.promptChars, START);
    const last = this.positionAfter(this.chars, start);
    const end = this.positionAt(this.chars.length);
    const position = this.positionAt(this.cursor);
    this.end = end;
    this.row = position.row;
    const text = this.renderChars(this.chars, start) + (last.column >= this.width ? "\n" : "");
    if (this.isAtEnd) return { text, cursorMoves: "" };
    const rowsUp = end.row - position.row;
    return { text, cursorMoves: `${cursorUp(rowsUp)}\r${cursorRight(position.column)}` };
  }

  private updateAndRedraw(applyChange: () => void): string {
    const { row } = this;
    applyChange();
    const { text, cursorMoves } = this.renderLine();
    const lastPromptLine = this.prompt.slice(this.prompt.lastIndexOf("\n") + 1);
    return `${cursorUp(row)}\r${lastPromptLine}${text}${ERASE_BELOW}${cursorMoves}`;
  }
}
