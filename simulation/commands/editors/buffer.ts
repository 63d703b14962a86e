/** An editor's text buffer, with its undo history. */

/** A position between two characters. The column is in UTF-16 code units. */
export interface TextPosition {
  readonly line: number;
  readonly column: number;
}

interface TextChange {
  readonly from: TextPosition;
  readonly removed: string;
  readonly added: string;
}

/** Changes that are undone together. */
interface UndoStep {
  readonly changes: TextChange[];
  /** The cursor position before the step. */
  readonly cursor: TextPosition;
  /** The buffer's version before and after the step. */
  readonly versionBefore: number;
  versionAfter: number;
}

/** The maximum buffer length. All editors share one heap, and a long buffer slows down every keystroke. */
export const MAX_TEXT_LENGTH = 4 * 1024 * 1024;
/** How many characters are kept to undo changes. */
const MAX_UNDO_CHARS = 4 * MAX_TEXT_LENGTH;

/** A change would make the text too long. */
export class TextTooLong extends Error {
  constructor() {
    super("The text would be too long");
  }
}

export const isBefore = (a: TextPosition, b: TextPosition): boolean =>
  a.line < b.line || (a.line === b.line && a.column < b.column);
export const inOrder = (a: TextPosition, b: TextPosition): readonly [TextPosition, TextPosition] =>
  isBefore(b, a) ? [b, a] : [a, b];

/** Returns the position at which `text` ends if it starts at `from`. */
function positionAfter(from: TextPosition, text: string): TextPosition {
  const lastNewline = text.lastIndexOf("\n");
  if (lastNewline < 0) return { line: from.line, column: from.column + text.length };
  let line = from.line;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) line++;
  return { line, column: text.length - lastNewline - 1 };
}

/**
 * Returns where the cursor goes when a change is undone or redone. That is the start of the change, or the next line if
 * the change starts with a line break after other text.
 */
const cursorForChange = ({ from, removed, added }: TextChange): TextPosition =>
  from.column > 0 && /^\n/.test(removed + added) ? { line: from.line + 1, column: 0 } : from;
const isSamePosition = (a: TextPosition, b: TextPosition): boolean => a.line === b.line && a.column === b.column;
const sizeOf = ({ changes }: UndoStep): number =>
  changes.reduce((sum, { removed, added }) => sum + removed.length + added.length, 0);

const isInlineInsertion = ({ removed, added }: TextChange): boolean => removed === "" && !added.includes("\n");

/** Whether `change` types more text directly after the text that `previous` typed. */
const continuesTyping = (previous: TextChange, change: TextChange): boolean =>
  isInlineInsertion(previous) &&
  isInlineInsertion(change) &&
  isSamePosition(positionAfter(previous.from, previous.added), change.from);

export class EditBuffer {
  /** The lines of text. There is always at least one. */
  lines: string[];
  cursor: TextPosition = { line: 0, column: 0 };
  private readonly undoStack: UndoStep[] = [];
  private redoStack: UndoStep[] = [];
  /** Whether the next change joins the last undo step, instead of starting a new one. */
  private isStepOpen = false;
  private undoSize = 0;
  private length: number;
  /** Identifies the current text. Each change gets a new number, and undo and redo restore earlier numbers. */
  private version = 0;
  private latestVersion = 0;
  private savedVersion = 0;

  constructor(text = "") {
    this.lines = text.split("\n");
    this.length = text.length;
  }

  get isModified(): boolean {
    return this.version !== this.savedVersion;
  }

  /** The position at the end of the text. */
  get endPosition(): TextPosition {
    const line = this.lines.length - 1;
    return { line, column: this.lines[line].length };
  }

  markSaved(): void {
    this.savedVersion = this.version;
  }

  /** Ends the current undo step. */
  endUndoStep(): void {
    this.isStepOpen = false;
  }

  text(from: TextPosition, to: TextPosition): string {
    if (from.line === to.line) return this.lines[from.line].slice(from.column, to.column);
    return [
      this.lines[from.line].slice(from.column),
      ...this.lines.slice(from.line + 1, to.line),
      this.lines[to.line].slice(0, to.column),
    ].join("\n");
  }

  /**
   * Replaces a part of the text, and returns the position after the new text. The cursor stays where it is. Throws
   * TextTooLong.
   */
  replace(from: TextPosition, to: TextPosition, added: string): TextPosition {
    const removed = this.text(from, to);
    if (removed === added) return to;
    const growth = added.length - removed.length;
    if (growth > 0 && this.length + growth > MAX_TEXT_LENGTH) throw new TextTooLong();
    this.recordForUndo({ from, removed, added });
    return this.applyChange(from, removed, added);
  }

  private recordForUndo(change: TextChange): void {
    if (!this.isStepOpen) {
      this.undoStack.push({ changes: [], cursor: this.cursor, versionBefore: this.version, versionAfter: 0 });
      this.isStepOpen = true;
    }
    for (const discarded of this.redoStack) this.undoSize -= sizeOf(discarded);
    this.redoStack = [];

    const step = this.undoStack[this.undoStack.length - 1];
    const lastChange = step.changes.at(-1);
    // Consecutive typed characters merge into one change.
    if (lastChange && continuesTyping(lastChange, change))
      step.changes[step.changes.length - 1] = { ...lastChange, added: lastChange.added + change.added };
    else step.changes.push(change);

    this.latestVersion++;
    this.version = this.latestVersion;
    step.versionAfter = this.version;

    // Drop the oldest steps if the history has grown too large.
    this.undoSize += change.removed.length + change.added.length;
    while (this.undoSize > MAX_UNDO_CHARS && this.undoStack.length > 1)
      this.undoSize -= sizeOf(this.undoStack.shift() as UndoStep);
  }

  /** Undoes the last step. Returns false if there is nothing to undo. */
  undo(): boolean {
    const step = this.undoStack.pop();
    if (!step) return false;
    for (const { from, removed, added } of step.changes.toReversed()) this.applyChange(from, added, removed);

    const [first] = step.changes;
    // Restore the old cursor only if it was on a line that the step's first change touched.
    const isCursorInChange =
      !isBefore(step.cursor, { ...first.from, column: 0 }) &&
      !isBefore(positionAfter(first.from, first.removed), { ...step.cursor, column: 0 });
    this.cursor = this.clamp(isCursorInChange ? step.cursor : cursorForChange(first));

    this.redoStack.push(step);
    this.version = step.versionBefore;
    this.isStepOpen = false;
    return true;
  }

  redo(): boolean {
    const step = this.redoStack.pop();
    if (!step) return false;
    for (const { from, removed, added } of step.changes) this.applyChange(from, removed, added);
    this.cursor = this.clamp(cursorForChange(step.changes[0]));
    this.undoStack.push(step);
    this.version = step.versionAfter;
    this.isStepOpen = false;
    return true;
  }

  private clamp({ line, column }: TextPosition): TextPosition {
    return line < this.lines.length ? { line, column } : { line: this.lines.length - 1, column: 0 };
  }

  private applyChange(from: TextPosition, removed: string, added: string): TextPosition {
    const to = positionAfter(from, removed);
    this.length += added.length - removed.length;
    const text = this.lines[from.line].slice(0, from.column) + added + this.lines[to.line].slice(to.column);
    const newLines = text.split("\n");
    const removedLineCount = to.line - from.line + 1;
    // Spreading a huge array into `splice` would exceed the limit on arguments.
    if (newLines.length < 10_000) this.lines.splice(from.line, removedLineCount, ...newLines);
    else
      this.lines = [...this.lines.slice(0, from.line), ...newLines, ...this.lines.slice(from.line + removedLineCount)];
    return positionAfter(from, added);
  }
}
