/** Renders vi's screen: the wrapped text and the status line. */
import type { WindowSize } from "../../../../container.js";
import type { ScreenFrame } from "../../../terminal/full-screen.js";
import { prefixWithin, suffixWithin, textWidth } from "../../../terminal/width.js";
import { isBefore } from "../buffer.js";
import { renderRow, toScreenColumn } from "../characters.js";
import { isAbove, type TextRow, TextRows } from "../rows.js";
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
  if (vi.typed !== undefined) return suffixWithin(vi.typed, columns - 1);
  const text = prefixWithin(vi.message || (mode === "" ? "" : `-- ${mode} --`), columns - 1);
  const column = toScreenColumn(line, cursor.column, vi.settings.tabstop) + 1;
  const byteColumn = Buffer.byteLength(line.slice(0, cursor.column)) + 1;
  const scrollPosition = formatScrollPosition(vi);
  const columnLabel = byteColumn === column ? byteColumn : `${byteColumn}-${column}`;
  const cursorLabel = `${cursor.line + 1},${line === "" ? "0-1" : columnLabel}`;
  const padding = columns - RULER_WIDTH - textWidth(text);
  return padding < 1 ? text : `${text}${" ".repeat(padding)}${cursorLabel.padEnd(14)}${scrollPosition}`;
}

export function renderVi(vi: ViSession, { columns, rows }: WindowSize): ScreenFrame {
  const { lines, cursor, settings } = vi;
  const height = Math.max(1, rows - 1);
  vi.height = height;
  const margin = settings.number || settings.relativenumber ? Math.max(3, String(lines.length).length) + 1 : 0;
  const layout = new TextRows(lines, Math.max(1, columns - margin), settings.tabstop);
  const column = toScreenColumn(vi.line, cursor.column, settings.tabstop);
  // A tab character spans several screen columns. In normal mode, the cursor is drawn on the last of them.
  const cursorColumn =
    vi.mode === "" && vi.line[cursor.column] === "\t"
      ? toScreenColumn(vi.line, cursor.column + 1, settings.tabstop) - 1
      : column;
  const row = layout.starts(cursor.line).findLastIndex((start) => start.column <= column);
  vi.top = computeTopRow(vi, layout, { line: cursor.line, row }, height);
  const range = selectedRange(vi);
  const text: string[] = [];
  let screenCursor: readonly [number, number] = [0, 0];
  for (
    let { line, row: firstVisibleRow } = vi.top;
    text.length < height && line < lines.length;
    line++, firstVisibleRow = 0
  ) {
    const isMarked =
      range &&
      ((offset: number): boolean =>
        !isBefore({ line, column: offset }, range.from) && isBefore({ line, column: offset }, range.to));
    const starts = layout.starts(line);
    for (let i = firstVisibleRow; i < starts.length && text.length < height; i++) {
      const number = marginNumber(vi, line);
      const marginText = margin === 0 ? "" : i === 0 ? `${String(number).padStart(margin - 1)} ` : " ".repeat(margin);
      if (line === cursor.line && i === row)
        screenCursor = [text.length, Math.min(columns - 1, margin + cursorColumn - starts[i].column)];
      const from = starts[i].column;
      const width = (starts[i + 1]?.column ?? from + layout.width) - from;
      text.push(
        marginText + renderRow(lines[line], { from, width, tab: settings.tabstop, start: starts[i], isMarked }),
      );
    }
  }
  while (text.length < height) text.push("~");
  return {
    rows: [...text, renderStatusLine(vi, columns)],
    cursor: vi.typed === undefined ? screenCursor : [height, Math.min(columns - 1, textWidth(vi.typed))],
  };
}
