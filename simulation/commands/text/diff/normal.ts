import type { Lines } from "../../../lib/io/bytes.js";
import type { LineChange } from "./script.js";
import { formatDiffLine } from "./unified.js";

/** Formats a 0-based, half-open range as 1-based line numbers. An empty range shows the line before it. */
const formatRange = (from: number, to: number): string =>
  to - from > 1 ? `${from + 1},${to}` : `${to === from ? from : from + 1}`;

/** Returns the letter for "add", "delete" or "change". */
function changeLetter({ oldStart, oldEnd, newStart, newEnd }: LineChange): "a" | "d" | "c" {
  if (oldStart === oldEnd) return "a";
  return newStart === newEnd ? "d" : "c";
}

const formatLines = (mark: string, text: Lines, from: number, to: number): string =>
  Array.from({ length: to - from }, (_, i) => formatDiffLine(mark, text, from + i)).join("");

/** Formats changes in the default output format of POSIX and GNU diff. */
export function* formatNormalDiff(oldLines: Lines, newLines: Lines, changes: readonly LineChange[]): Generator<string> {
  for (const change of changes) {
    const { oldStart, oldEnd, newStart, newEnd } = change;
    const letter = changeLetter(change);
    const separator = letter === "c" ? "---\n" : "";
    yield `${formatRange(oldStart, oldEnd)}${letter}${formatRange(newStart, newEnd)}\n`;
    yield formatLines("< ", oldLines, oldStart, oldEnd) + separator + formatLines("> ", newLines, newStart, newEnd);
  }
}
