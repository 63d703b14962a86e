/** Moves the visible part of the text. */
import type { ViSession } from "./session.js";

const clamp = (line: number, first: number, last: number): number => Math.max(first, Math.min(last, line));

/** Scrolls for ^F, ^D and similar keys. With `isCursorKept`, the cursor moves only to stay on screen. */
export function scrollBy(vi: ViSession, delta: number, isCursorKept = false): void {
  const last = vi.lines.length - 1;
  const top = clamp(vi.top.line + delta, 0, last);
  const line = isCursorKept ? clamp(vi.cursor.line, top, top + vi.height - 1) : vi.cursor.line + delta;
  vi.top = { line: top, row: 0 };
  vi.cursor = vi.firstNonBlank(clamp(line, 0, last));
}

/** `zz`, `zt` and `zb`: puts the line of the cursor in the middle, at the top or at the bottom. */
export function scrollTo(vi: ViSession, key: string): void {
  const rowsAbove: Readonly<Record<string, number>> = {
    t: 0,
    enter: 0,
    z: Math.floor(vi.height / 2),
    ".": Math.floor(vi.height / 2),
    b: vi.height - 1,
    "-": vi.height - 1,
  };
  if (Object.hasOwn(rowsAbove, key)) vi.top = { line: Math.max(0, vi.cursor.line - rowsAbove[key]), row: 0 };
}
