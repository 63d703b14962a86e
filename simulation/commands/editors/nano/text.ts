/** The text in nano, and the keys that move in it or change it. */
import { bindKeys } from "../../../lib/terminal/keys.js";
import { EditBuffer, inOrder, type TextPosition } from "../buffer.js";
import { toLineIndex, toScreenColumn } from "../characters.js";
import { backward, forward, nextWord, previousWord, VerticalMoves } from "../moves.js";

export interface NanoOptions {
  /** The width of a tab, in columns. */
  readonly tabWidth: number;
  /** Whether line numbers are shown. */
  readonly showsLineNumbers: boolean;
  /** Auto-indent: a new line copies the previous line's indentation. */
  readonly autoIndents: boolean;
  /** Whether Tab inserts spaces. */
  readonly expandsTabs: boolean;
  readonly isReadOnly: boolean;
}

export class NanoText {
  readonly buffer: EditBuffer;
  /** The fixed end of the selection. The cursor is the other end. */
  mark: TextPosition | undefined;
  /** The status message for the last key. */
  message = "";
  /**
   * The name of the previous key, "typed" if it inserted a character or pasted text, or "" if it was not handled here.
   */
  private lastKey = "";
  private readonly moves: VerticalMoves;

  /** `clip` is the cut buffer, which all files share. */
  constructor(
    text: string,
    private readonly options: NanoOptions,
    private readonly clip: { text: string },
    private readonly height: () => number,
  ) {
    this.buffer = new EditBuffer(text);
    this.moves = new VerticalMoves(this.buffer, () => options.tabWidth);
  }

  /** The start and end of the selected text. */
  get selection(): readonly [TextPosition, TextPosition] | undefined {
    return this.mark && inOrder(this.mark, this.buffer.cursor);
  }

  /** Handles a key that moves the cursor or edits the text. Returns false for any other key. */
  press(key: string, pasted?: string): boolean {
    const isTyped = key === "paste" || [...key].length === 1;
    if (!isTyped && !Object.hasOwn(ACTION_BY_KEY, key)) {
      this.lastKey = "";
      this.buffer.endUndoStep();
      return false;
    }
    // A run of typed characters is one undo step. Every other key starts a new step.
    if (!isTyped || this.lastKey !== "typed") this.buffer.endUndoStep();
    if (isTyped) this.type(pasted ?? key);
    else ACTION_BY_KEY[key](this);
    this.lastKey = isTyped ? "typed" : key;
    return true;
  }

  type(text: string): void {
    if (this.options.isReadOnly) this.message = "Key is invalid in view mode";
    else this.moveTo(this.buffer.replace(this.buffer.cursor, this.buffer.cursor, text));
    this.mark = undefined;
  }

  moveTo(to: TextPosition): void {
    this.buffer.cursor = to;
  }

  /** Moves the cursor to a one-based line and column. A negative line counts from the end. */
  goTo(line: number, column = 1): void {
    const { lines } = this.buffer;
    const lineNumber = line < 0 ? lines.length + line + 1 : line;
    const lineIndex = Math.max(0, Math.min(lines.length, lineNumber) - 1);
    const screenColumn = Math.max(0, column - 1);
    this.moveTo({ line: lineIndex, column: toLineIndex(lines[lineIndex], screenColumn, this.options.tabWidth) });
  }

  showPosition(): void {
    const { lines, cursor } = this.buffer;
    const text = this.currentLine;
    const line = cursor.line + 1;
    const column = this.column + 1;
    const width = toScreenColumn(text, text.length, this.options.tabWidth) + 1;
    const percent = (part: number, all: number): string => `${Math.round((100 * part) / all)}%`;
    this.message = `line ${line}/${lines.length} (${percent(line, lines.length)}), col ${column}/${width} (${percent(column, width)})`;
  }

  private get currentLine(): string {
    return this.buffer.lines[this.buffer.cursor.line];
  }

  private get column(): number {
    return toScreenColumn(this.currentLine, this.buffer.cursor.column, this.options.tabWidth);
  }

  moveByLines(lines: number): void {
    this.moveTo(this.moves.moveBy(lines));
  }

  moveByPage(direction: 1 | -1): void {
    this.moveByLines(direction * Math.max(1, this.height() - 2));
  }

  moveToColumn(column: number): void {
    this.moveTo({ line: this.buffer.cursor.line, column: Math.min(column, this.currentLine.length) });
  }

  newLine(): void {
    const [indent] = /^[ \t]*/.exec(this.currentLine.slice(0, this.buffer.cursor.column)) ?? [""];
    this.type(`\n${this.options.autoIndents ? indent : ""}`);
  }

  indent(): void {
    const { tabWidth, expandsTabs } = this.options;
    this.type(expandsTabs ? " ".repeat(tabWidth - (this.column % tabWidth)) : "\t");
  }

  /** Deletes the selection, or else the text from the cursor to this position. */
  remove(to: TextPosition): void {
    const [start, end] = this.selection ?? inOrder(this.buffer.cursor, to);
    if (this.options.isReadOnly) return;
    this.buffer.replace(start, end, "");
    this.moveTo(start);
    this.mark = undefined;
  }

  /**
   * Cuts (^K) or copies (Alt+6) the selection, or else the current line. Repeating the key adds lines to the cut
   * buffer.
   */
  cutOrCopy(key: "^K" | "Alt+6"): void {
    const { buffer, selection, clip } = this;
    const { line } = buffer.cursor;
    const afterLine = line + 1 === buffer.lines.length ? buffer.endPosition : { line: line + 1, column: 0 };
    const [from, to] = selection ?? [{ line, column: 0 }, afterLine];

    const text = buffer.text(from, to);
    const shouldAppend = this.lastKey === key && !selection;
    if (text !== "") clip.text = shouldAppend ? clip.text + text : text;

    if (key === "^K") {
      this.moveTo(from);
      this.mark = undefined;
      this.remove(to);
    } else if (!selection) {
      this.moveTo(afterLine);
    }
    this.mark = undefined;
  }

  paste(): void {
    this.type(this.clip.text);
  }

  toggleMark(): void {
    this.mark = this.mark ? undefined : this.buffer.cursor;
    this.message = this.mark ? "Mark Set" : "Mark Unset";
  }

  undo(): void {
    this.message = this.buffer.undo() ? "Undid change" : "Nothing to undo";
    this.mark = undefined;
  }

  redo(): void {
    this.message = this.buffer.redo() ? "Redid change" : "Nothing to redo";
    this.mark = undefined;
  }
}

type NanoTextAction = (text: NanoText) => void;

/** Each row lists equivalent keys, separated by spaces. `page-up` stands for the key "page up". */
const ACTION_BY_KEY = bindKeys<NanoTextAction>([
  ["left ^B", (text) => text.moveTo(backward(text.buffer, text.buffer.cursor))],
  ["right ^F", (text) => text.moveTo(forward(text.buffer, text.buffer.cursor))],
  ["up ^P", (text) => text.moveByLines(-1)],
  ["down ^N", (text) => text.moveByLines(1)],
  ["page-up ^Y", (text) => text.moveByPage(-1)],
  ["page-down ^V", (text) => text.moveByPage(1)],
  ["home ^A", (text) => text.moveToColumn(0)],
  ["end ^E", (text) => text.moveToColumn(Number.POSITIVE_INFINITY)],
  ["word-left", (text) => text.moveTo(previousWord(text.buffer, text.buffer.cursor))],
  ["word-right", (text) => text.moveTo(nextWord(text.buffer, text.buffer.cursor))],
  ["first-line Alt+\\ Alt+|", (text) => text.moveTo({ line: 0, column: 0 })],
  ["last-line Alt+/ Alt+?", (text) => text.moveTo(text.buffer.endPosition)],
  ["backspace", (text) => text.remove(backward(text.buffer, text.buffer.cursor))],
  ["delete ^D", (text) => text.remove(forward(text.buffer, text.buffer.cursor))],
  ["enter", (text) => text.newLine()],
  ["tab", (text) => text.indent()],
  ["^K", (text) => text.cutOrCopy("^K")],
  ["Alt+6 Alt+^", (text) => text.cutOrCopy("Alt+6")],
  ["^U", (text) => text.paste()],
  ["^C", (text) => text.showPosition()],
  ["Alt+u Alt+U", (text) => text.undo()],
  ["Alt+e Alt+E", (text) => text.redo()],
  ["Alt+a Alt+A ^^", (text) => text.toggleMark()],
]);
