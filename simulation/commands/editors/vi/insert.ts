/** vi's insert and replace modes. */
import { inOrder, MAX_TEXT_LENGTH, type TextPosition, TextTooLong } from "../buffer.js";
import { nextCharIndex, previousCharIndex, toScreenColumn } from "../characters.js";
import { backward, forward } from "../moves.js";
import { wordBack } from "./boundaries.js";
import { linewiseRange, shift } from "./operators.js";
import type { ViSession, ViSteps } from "./session.js";
import { tabWidthOf } from "./settings.js";

const isCharacterKey = (name: string): boolean => [...name].length === 1;
const isExitKey = (name: string): boolean => name === "escape" || name === "^C";

function deleteTo(vi: ViSession, to: TextPosition): void {
  const [from, end] = inOrder(vi.cursor, to);
  vi.buffer.replace(from, end, "");
  vi.cursor = from;
}

function typeText(vi: ViSession, text: string): void {
  vi.cursor = vi.buffer.replace(vi.cursor, vi.cursor, text);
}

/** Returns the indentation that `autoindent` copies from a line. */
export const indentOf = ({ settings, lines }: ViSession, line: number): string =>
  settings.autoindent ? (/^[ \t]*/.exec(lines[line])?.[0] ?? "") : "";

const EDITS: Readonly<Record<string, (vi: ViSession) => void>> = {
  enter: (vi) => typeText(vi, `\n${indentOf(vi, vi.cursor.line)}`),
  tab(vi) {
    const tab = tabWidthOf(vi.settings);
    const column = toScreenColumn(vi.line, vi.cursor.column, vi.settings.tabstop);
    typeText(vi, vi.settings.expandtab ? " ".repeat(tab - (column % tab)) : "\t");
  },
  backspace(vi) {
    const { line, column } = vi.cursor;
    const before = vi.line.slice(0, column);
    const { softtabstop, expandtab } = vi.settings;
    if (softtabstop > 0 && expandtab && /^ +$/.test(before)) {
      // Within indentation made of spaces, delete back to the previous multiple of `softtabstop`.
      const width = before.length % softtabstop || softtabstop;
      deleteTo(vi, { line, column: column - width });
    } else {
      deleteTo(vi, backward(vi.buffer, vi.cursor));
    }
  },
  delete: (vi) => deleteTo(vi, forward(vi.buffer, vi.cursor)),
  "^T": (vi) => indent(vi, 1),
  "^D": (vi) => indent(vi, -1),
};

/**
 * Deletes the previous word (^W) or back to the start of the line (^U). If the cursor is past `start`, where the
 * insertion began, the deletion stops there.
 */
function deleteBackward(vi: ViSession, name: string, start: TextPosition): void {
  const { line, column } = vi.cursor;
  let to: TextPosition;
  if (column === 0) to = backward(vi.buffer, vi.cursor);
  else if (name === "^U") to = { line, column: 0 };
  else to = wordBack(vi.lines, vi.cursor, false);
  const crossesStart = start.line === line && start.column < column && to.column < start.column;
  deleteTo(vi, crossesStart ? start : to);
}

const MOVES: Readonly<Record<string, (vi: ViSession) => TextPosition>> = {
  left: ({ cursor, line }) => ({ line: cursor.line, column: previousCharIndex(line, cursor.column) }),
  right: ({ cursor, line }) => ({ line: cursor.line, column: nextCharIndex(line, cursor.column) }),
  up: (vi) => vi.verticalMoves.moveBy(-1),
  down: (vi) => vi.verticalMoves.moveBy(1),
  home: ({ cursor }) => ({ line: cursor.line, column: 0 }),
  end: ({ cursor, line }) => ({ line: cursor.line, column: line.length }),
  "page up": (vi) => vi.verticalMoves.moveBy(2 - vi.height),
  "page down": (vi) => vi.verticalMoves.moveBy(vi.height - 2),
};

function indent(vi: ViSession, direction: number): void {
  const { line, column } = vi.cursor;
  const charsAfterCursor = vi.line.length - column;
  shift(vi, linewiseRange(vi, line, line), direction);
  vi.cursor = { line, column: vi.lines[line].length - charsAfterCursor };
}

function textToRepeatAfterEdit(textToRepeat: string, key: string): string {
  if (key === "enter") return `${textToRepeat}\n`;
  if (key === "tab") return `${textToRepeat}\t`;
  return key === "backspace" ? textToRepeat.slice(0, -1) : "";
}

/** Applies keys until the user leaves insert mode. Returns the text that a count repeats. */
function* applyInsertKeys(vi: ViSession): ViSteps<string> {
  let textToRepeat = "";
  let start = vi.cursor;
  for (;;) {
    const { name, text } = yield;
    if (isExitKey(name)) return textToRepeat;
    const added = text ?? (isCharacterKey(name) ? name : undefined);
    if (added !== undefined) {
      typeText(vi, added);
      textToRepeat += added;
    } else if (Object.hasOwn(EDITS, name)) {
      EDITS[name](vi);
      textToRepeat = textToRepeatAfterEdit(textToRepeat, name);
    } else if (name === "^W" || name === "^U") {
      deleteBackward(vi, name, start);
      textToRepeat = "";
    } else if (Object.hasOwn(MOVES, name)) {
      vi.cursor = MOVES[name](vi);
      textToRepeat = "";
      start = vi.cursor;
    }
  }
}

/** Runs insert mode. The typed text is inserted `count` times, with `separator` between the copies. */
export function* insertText(vi: ViSession, count = 1, separator = ""): ViSteps<void> {
  vi.mode = "INSERT";
  const textToRepeat = yield* applyInsertKeys(vi);
  const repetition = separator + textToRepeat;
  if ((count - 1) * repetition.length > MAX_TEXT_LENGTH) throw new TextTooLong();
  if (count > 1 && textToRepeat !== "") typeText(vi, repetition.repeat(count - 1));

  vi.mode = "";
  const { line, column } = vi.cursor;
  // Remove the automatic indentation if nothing was typed after it.
  if (vi.settings.autoindent && /^[ \t]+$/.test(vi.line) && textToRepeat.trim() === "") {
    vi.buffer.replace({ line, column: 0 }, { line, column: vi.line.length }, "");
    vi.cursor = { line, column: 0 };
  } else vi.cursor = { line, column: previousCharIndex(vi.line, column) };
}

/** Replaces the character under the cursor, and returns the original. */
function overwriteCharacter(vi: ViSession, text: string): string {
  const { line, column } = vi.cursor;
  const end = { line, column: nextCharIndex(vi.line, column) };
  const original = vi.buffer.text(vi.cursor, end);
  vi.cursor = vi.buffer.replace(vi.cursor, end, text);
  return original;
}

function restorePreviousCharacter(vi: ViSession, original: string | undefined): void {
  if (original === undefined) return;
  const { line, column } = vi.cursor;
  vi.cursor = { line, column: previousCharIndex(vi.line, column) };
  vi.buffer.replace(vi.cursor, { line, column }, original);
}

/** `R`: replace mode. Backspace restores the original characters. */
export function* runReplaceMode(vi: ViSession): ViSteps<void> {
  vi.mode = "REPLACE";
  const originals: string[] = [];
  for (;;) {
    const { name, text } = yield;
    if (isExitKey(name)) break;
    if (name === "backspace") {
      restorePreviousCharacter(vi, originals.pop());
    } else if (name === "enter") {
      typeText(vi, "\n");
    } else if (isCharacterKey(name) || text !== undefined) {
      const original = overwriteCharacter(vi, text ?? name);
      originals.push(original);
    } else if (Object.hasOwn(MOVES, name)) {
      vi.cursor = MOVES[name](vi);
    }
  }
  vi.mode = "";
  vi.cursor = { line: vi.cursor.line, column: previousCharIndex(vi.line, vi.cursor.column) };
}
