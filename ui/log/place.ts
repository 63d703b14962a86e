/** Finds the reader's place in a log whose lines have changed. Pure. */
import type { LogLine } from "./tail.js";

const textOf = (lines: readonly LogLine[]): string =>
  `\n${lines.map(({ parts }) => parts.map(({ text }) => text).join("")).join("\n")}\n`;

/**
 * Returns the index in `lines` of the first of `seen`, which ran from the reader's line to the end of the log. Returns
 * undefined if they are not all there, as while a response is still arriving.
 */
export function findPlace(lines: readonly LogLine[], seen: readonly LogLine[]): number | undefined {
  // The lines of one response keep their identity. If the reader's has been dropped, the first line is the nearest.
  if (lines.includes(seen[seen.length - 1])) return Math.max(0, lines.indexOf(seen[0]));
  // Line numbers do not tell, because each response counts from 0.
  const text = textOf(lines);
  const offset = text.lastIndexOf(textOf(seen));
  return offset < 0 ? undefined : text.slice(0, offset).split("\n").length - 1;
}
