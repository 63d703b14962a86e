/** Renders nano's screen: the title, the text, a message or prompt, and two lines of shortcuts. */
import type { WindowSize } from "../../../../containers/contract/index.js";
import type { ScreenFrame } from "../../../lib/terminal/full-screen.js";
import { prefixWithin, suffixWithin, textWidth } from "../../../lib/terminal/width.js";
import { type EditBuffer, isBefore, type TextPosition } from "../buffer.js";
import { renderRow, toScreenColumn } from "../characters.js";
import type { ActivePrompt } from "./prompt.js";

interface NanoView {
  readonly buffer: EditBuffer;
  /** The file name, or an empty string for a new buffer. */
  readonly name: string;
  readonly message: string;
  readonly prompt: ActivePrompt | undefined;
  /** The highlighted selection. */
  readonly selection: readonly [from: TextPosition, to: TextPosition] | undefined;
  /** Whether line numbers are shown. */
  readonly hasNumbers: boolean;
  /** The distance between tab stops. */
  readonly tab: number;
  /** The first visible line. */
  top: number;
}

type KeyHelp = readonly [key: string, meaning: string];
/** The shortcuts, shown two per column. */
const HELP: readonly KeyHelp[] = [
  ["^G", "Help"],
  ["^X", "Exit"],
  ["^O", "Write Out"],
  ["^R", "Read File"],
  ["^W", "Where Is"],
  ["^\\", "Replace"],
  ["^K", "Cut"],
  ["^U", "Paste"],
  ["^C", "Location"],
  ["^/", "Go To Line"],
  ["M-U", "Undo"],
  ["M-E", "Redo"],
  ["M-A", "Set Mark"],
  ["M-6", "Copy"],
];
/** The narrowest column of help. */
const MIN_SHORTCUT_WIDTH = 13;

const reverseVideo = (text: string): string => `\x1b[7m${text}\x1b[27m`;
const padded = (text: string, width: number): string =>
  prefixWithin(text, width) + " ".repeat(Math.max(0, width - textWidth(text)));

function renderTitle({ name, buffer }: NanoView, columns: number): string {
  const left = "  GNU nano 7.2";
  const right = buffer.isModified ? "Modified " : "         ";
  const freeColumns = columns - textWidth(left) - right.length - 2;
  const title = name === "" ? "New Buffer" : name;
  const visibleTitle = textWidth(title) > freeColumns ? `...${title.slice(-Math.max(0, freeColumns - 3))}` : title;
  const start = Math.max(textWidth(left) + 1, Math.floor((columns - textWidth(visibleTitle)) / 2));
  return reverseVideo(padded(padded(left, start) + visibleTitle, columns - right.length) + right);
}

function renderShortcuts(prompt: ActivePrompt | undefined, columns: number): readonly string[] {
  const keys = Object.entries(prompt?.question.keys ?? {}).map(([key, meaning]): KeyHelp => [` ${key}`, meaning]);
  const shortcuts = prompt ? [...keys, ["^C", "Cancel"] as const] : HELP;
  const columnCount = Math.max(1, Math.min(HELP.length / 2, Math.floor(columns / MIN_SHORTCUT_WIDTH)));
  const width = Math.floor(columns / columnCount);
  const formatShortcut = ([key, meaning]: KeyHelp): string =>
    reverseVideo(key) + padded(` ${meaning}`, width - key.length);
  return [0, 1].map((row) =>
    shortcuts
      .filter((_, i) => i % 2 === row && i < columnCount * 2)
      .map(formatShortcut)
      .join("")
      .trimEnd(),
  );
}

/**
 * The screen column at the window's left edge. The line scrolls by as few jumps as keep the cursor out of the right
 * margin. Source: the behaviour of GNU nano 7.2.
 */
function horizontalScroll(column: number, width: number): number {
  const jump = Math.max(width - 8, 1);
  const marginCells = width > 8 ? 2 : 1;
  const overshoot = column + 1 + marginCells - width;
  return column > 0 && overshoot > 0 ? Math.ceil(overshoot / jump) * jump : 0;
}

/** Renders `width` columns of a line, from the screen column `start`. `<` and `>` mark text that is cut off. */
function renderLine({ buffer, selection, tab }: NanoView, line: number, start: number, width: number): string {
  const text = buffer.lines[line];
  const isMarked =
    selection &&
    ((column: number): boolean =>
      !isBefore({ line, column }, selection[0]) && isBefore({ line, column }, selection[1]));
  // The length test avoids measuring short lines.
  const overflowsRight = text.length > (start + width) / 2 && toScreenColumn(text, text.length, tab) > start + width;
  const leftMark = start > 0 ? "<" : "";
  const rightMark = overflowsRight ? ">" : "";
  const row = renderRow(text, {
    firstColumn: start + leftMark.length,
    width: width - leftMark.length - rightMark.length,
    tabWidth: tab,
    isMarked,
  });
  return `${leftMark ? reverseVideo(leftMark) : ""}${row}${rightMark ? reverseVideo(rightMark) : ""}`;
}

function renderMessage(message: string, columns: number): string {
  if (message === "") return "";
  // The message is centred. Its brackets take four columns.
  const indent = Math.max(0, Math.floor((columns - textWidth(message) - 4) / 2));
  return " ".repeat(indent) + reverseVideo(`[ ${prefixWithin(message, columns - 4)} ]`);
}

/** Renders the prompt, scrolled so that its cursor is visible. */
function renderPrompt(
  { question, text, cursor }: ActivePrompt,
  columns: number,
): { row: string; cursorColumn: number } {
  const beforeCursor = suffixWithin(question.label + text.slice(0, cursor), columns - 1);
  return {
    row: reverseVideo(padded(beforeCursor + text.slice(cursor), columns)),
    cursorColumn: textWidth(beforeCursor),
  };
}

/** Renders the screen, and updates `view.top` if the text must scroll. */
export function renderNano(view: NanoView, { columns, rows }: WindowSize): ScreenFrame {
  const { buffer, prompt, message, tab } = view;
  const { lines, cursor } = buffer;
  const hasHelp = rows > 6;
  // The title and the message take one row each, and the shortcuts take two.
  const height = Math.max(1, rows - (hasHelp ? 4 : 2));
  // Scroll just far enough to keep the cursor's line visible.
  view.top = Math.max(0, Math.min(view.top, cursor.line), cursor.line - height + 1);

  const margin = view.hasNumbers ? String(lines.length).length + 1 : 0;
  const width = Math.max(1, columns - margin);
  const cursorColumn = toScreenColumn(lines[cursor.line], cursor.column, tab);
  const scrollOffset = horizontalScroll(cursorColumn, width);
  const text = Array.from({ length: height }, (_, i) => {
    const line = view.top + i;
    if (line >= lines.length) return "";
    // Only the cursor's line scrolls horizontally.
    const start = line === cursor.line ? scrollOffset : 0;
    const number = margin > 0 ? `${String(line + 1).padStart(margin - 1)} ` : "";
    return number + renderLine(view, line, start, width);
  });

  const renderedPrompt = prompt && renderPrompt(prompt, columns);
  const screenRows = [
    renderTitle(view, columns),
    ...text,
    renderedPrompt?.row ?? renderMessage(message, columns),
    ...(hasHelp ? renderShortcuts(prompt, columns) : []),
  ];
  if (renderedPrompt) return { rows: screenRows, cursor: [height + 1, renderedPrompt.cursorColumn] };
  return { rows: screenRows, cursor: [1 + cursor.line - view.top, margin + cursorColumn - scrollOffset] };
}
