/** Cursor movements shared by all editors. */

import type { EditBuffer, TextPosition } from "./buffer.js";
import { nextCharIndex, previousCharIndex, toLineIndex, toScreenColumn } from "./characters.js";

/**
 * Moves the cursor up and down. It remembers the screen column where the movement began (the goal column), so that the
 * cursor returns there after passing shorter lines.
 */
export class VerticalMoves {
  /**
   * The goal column, and the position where the last vertical move ended. The goal applies only while the cursor is at
   * that position.
   */
  private goal: { readonly at: TextPosition; readonly columns: number } | undefined;

  constructor(
    private readonly buffer: EditBuffer,
    private readonly tabWidth: () => number,
  ) {}

  /** Returns the position `delta` lines below the cursor, as close to the goal column as possible, and remembers it. */
  moveBy(delta: number): TextPosition {
    const { lines, cursor } = this.buffer;
    const line = Math.max(0, Math.min(lines.length - 1, cursor.line + delta));
    const { goal } = this;
    const continuesVerticalMove =
      goal !== undefined && goal.at.line === cursor.line && goal.at.column === cursor.column;
    const columns = continuesVerticalMove
      ? goal.columns
      : toScreenColumn(lines[cursor.line], cursor.column, this.tabWidth());
    const position = { line, column: toLineIndex(lines[line], columns, this.tabWidth()) };
    this.goal = { at: position, columns };
    return position;
  }

  /** Records an adjusted cursor position, keeping the goal column. */
  recordAdjustedPosition(position: TextPosition): void {
    if (this.goal) this.goal = { at: position, columns: this.goal.columns };
  }

  /** Makes vertical moves stick to the ends of lines. */
  stayAtEnd(): void {
    this.goal = { at: this.buffer.cursor, columns: Number.POSITIVE_INFINITY };
  }
}

export function forward({ lines }: EditBuffer, { line, column }: TextPosition): TextPosition {
  if (column < lines[line].length) return { line, column: nextCharIndex(lines[line], column) };
  return line + 1 < lines.length ? { line: line + 1, column: 0 } : { line, column };
}

export function backward({ lines }: EditBuffer, { line, column }: TextPosition): TextPosition {
  if (column > 0) return { line, column: previousCharIndex(lines[line], column) };
  return line > 0 ? { line: line - 1, column: lines[line - 1].length } : { line, column };
}

const WORD = /[\p{L}\p{N}\p{M}_]/u;

/** The beginning of the next word. */
export function nextWord(buffer: EditBuffer, from: TextPosition): TextPosition {
  const { line, column } = from;
  const text = buffer.lines[line];
  let index = column;
  while (index < text.length && WORD.test(text[index])) index++;
  while (index < text.length && !WORD.test(text[index])) index++;
  if (index < text.length || line + 1 >= buffer.lines.length) return { line, column: index };
  const next = buffer.lines[line + 1].search(WORD);
  return { line: line + 1, column: Math.max(0, next) };
}

export function previousWord(buffer: EditBuffer, { line, column }: TextPosition): TextPosition {
  const text = buffer.lines[line];
  let index = column;
  while (index > 0 && !WORD.test(text[index - 1])) index--;
  if (column === 0 && line > 0) return previousWord(buffer, { line: line - 1, column: buffer.lines[line - 1].length });
  while (index > 0 && WORD.test(text[index - 1])) index--;
  return { line, column: index };
}
