/** Renders vi's screen: the wrapped text and the status line. */
import type { WindowSize } from "../../../../containers/contract/index.js";
import type { ScreenFrame } from "../../../lib/terminal/full-screen.js";
import { prefixWithin, suffixWithin, textWidth } from "../../../lib/terminal/width.js";
import { isBefore } from "../buffer.js";
import { renderRow, toScreenColumn } from "../characters.js";
import { isAbove, type TextRow, TextRows } from "../rows.js";
import type { ViRange } from "./operators.js";
import type { ViSession } from "./session.js";
import { selectedRange } from "./visual.js";

/** The number of columns that the status line reserves for the cursor and scroll positions. */
const RULER_WIDTH = 18;

/**
 * Chooses the screen's top row so that the cursor is visible. Scrolls minimally, or centres the cursor after a far
 * jump.
 */
function computeTopRow({ top }: ViSession, rows: TextRows, cursorRow: TextRow, height: number): TextRow {
  const isFar = Math.abs(cursorRow.line - top.line) >= 2 * height;
  const topIfCursorAtBottom = rows.up(cursorRow, height - 1);
  if (!isFar) {
    if (isAbove(cursorRow, top)) return cursorRow;
    return isAbove(top, topIfCursorAtBottom) ? topIfCursorAtBottom : top;
  }
  const lastPageTop = rows.up(rows.end, height - 1);
  const topIfCentred = rows.up(cursorRow, Math.floor(height / 2));
  return isAbove(lastPageTop, topIfCentred) ? lastPageTop : topIfCentred;
}

function formatScrollPosition({ lines, top, height }: ViSession): string {
  if (top.line === 0) return lines.length <= height ? "All" : "Top";
  if (top.line + height >= lines.length) return "Bot";
  return `${Math.floor((100 * top.line) / (lines.length - height))}%`;
}

/** Returns the number in the margin, which depends on the options `number` and `relativenumber`. */
function marginNumber({ settings, cursor }: ViSession, line: number): number {
  if (line === cursor.line) return settings.number ? line + 1 : 0;
  return settings.relativenumber ? Math.abs(line - cursor.line) : line + 1;
}

function renderStatusLine(vi: ViSession, columns: number): string {
  const { cursor, line, mode } = vi;
  if (vi.promptInput !== undefined) return suffixWithin(vi.promptInput, columns - 1);
  const text = prefixWithin(vi.message || (mode === "" ? "" : `-- ${mode} --`), columns - 1);

  const column = toScreenColumn(line, cursor.column, vi.settings.tabstop) + 1;
  const byteColumn = Buffer.byteLength(line.slice(0, cursor.column)) + 1;
  const scrollPosition = formatScrollPosition(vi);
  // As in Vim, both the byte column and the screen column are shown if they differ.
  const columnLabel = byteColumn === column ? byteColumn : `${byteColumn}-${column}`;
  const cursorLabel = `${cursor.line + 1},${line === "" ? "0-1" : columnLabel}`;
  const padding = columns - RULER_WIDTH - textWidth(text);
  return padding < 1 ? text : `${text}${" ".repeat(padding)}${cursorLabel.padEnd(14)}${scrollPosition}`;
}

/** The width of the line numbers, including the space after them. */
function marginWidth({ settings, lines }: ViSession): number {
  if (!settings.number && !settings.relativenumber) return 0;
  return Math.max(3, String(lines.length).length) + 1;
}

/** Only the first row of a wrapped line shows a number. */
function renderMargin(vi: ViSession, { line, row }: TextRow, width: number): string {
  if (width === 0) return "";
  return row === 0 ? `${marginNumber(vi, line)} `.padStart(width) : " ".repeat(width);
}

/** A tab character spans several screen columns. In normal mode, the cursor is drawn on the last of them. */
function drawnCursorColumn({ mode, line, cursor, settings }: ViSession): number {
  const isOnTabInNormalMode = mode === "" && line[cursor.column] === "\t";
  if (isOnTabInNormalMode) return toScreenColumn(line, cursor.column + 1, settings.tabstop) - 1;
  return toScreenColumn(line, cursor.column, settings.tabstop);
}

interface ViVisibleRow extends TextRow {
  /** Where each row of the wrapped line starts. */
  readonly starts: ReturnType<TextRows["rowStarts"]>;
}

function listVisibleRows({ top, lines, height }: ViSession, layout: TextRows): readonly ViVisibleRow[] {
  const rows: ViVisibleRow[] = [];
  for (let line = top.line; line < lines.length && rows.length < height; line++) {
    const starts = layout.rowStarts(line);
    const firstRow = line === top.line ? top.row : 0;
    for (let row = firstRow; row < starts.length && rows.length < height; row++) rows.push({ line, row, starts });
  }
  return rows;
}

function renderRowText(
  { lines, settings }: ViSession,
  { line, row, starts }: ViVisibleRow,
  maxWidth: number,
  selection: ViRange | undefined,
): string {
  const isMarked =
    selection &&
    ((column: number): boolean =>
      !isBefore({ line, column }, selection.from) && isBefore({ line, column }, selection.to));
  const scanStart = starts[row];
  const nextStart = starts[row + 1];
  const width = nextStart ? nextStart.column - scanStart.column : maxWidth;
  return renderRow(lines[line], {
    firstColumn: scanStart.column,
    width,
    tabWidth: settings.tabstop,
    scanStart,
    isMarked,
  });
}

/** Scrolls the session so that its cursor is visible, and renders the screen. */
export function renderVi(vi: ViSession, { columns, rows }: WindowSize): ScreenFrame {
  const { lines, cursor, settings } = vi;
  const height = Math.max(1, rows - 1);
  vi.height = height;
  const margin = marginWidth(vi);
  const layout = new TextRows(lines, Math.max(1, columns - margin), settings.tabstop);
  const column = toScreenColumn(vi.line, cursor.column, settings.tabstop);
  const cursorRow = layout.rowStarts(cursor.line).findLastIndex((start) => start.column <= column);
  vi.top = computeTopRow(vi, layout, { line: cursor.line, row: cursorRow }, height);

  const selection = selectedRange(vi);
  const text: string[] = [];
  let screenCursor: readonly [row: number, column: number] = [0, 0];
  for (const visibleRow of listVisibleRows(vi, layout)) {
    const { line, row, starts } = visibleRow;
    if (line === cursor.line && row === cursorRow) {
      const columnInRow = drawnCursorColumn(vi) - starts[row].column;
      screenCursor = [text.length, Math.min(columns - 1, margin + columnInRow)];
    }
    text.push(renderMargin(vi, visibleRow, margin) + renderRowText(vi, visibleRow, layout.width, selection));
  }
  while (text.length < height) text.push("~");

  return {
    rows: [...text, renderStatusLine(vi, columns)],
    cursor: vi.promptInput === undefined ? screenCursor : [height, Math.min(columns - 1, textWidth(vi.promptInput))],
  };
}
