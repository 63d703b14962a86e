import type { Lines } from "../bytes.js";
import type { LineChange } from "./script.js";
import { formatDiffLine } from "./unified.js";

/** Formats a 0-based, half-open range as 1-based line numbers. An empty range shows the line before it. */
const formatRange = (from: number, to: number): string =>
  to - from > 1 ? `${from + 1},${to}` : `${to === from ? from : from + 1}`;

/** Formats changes in the default output format of POSIX and GNU diff. */
export function* formatNormalDiff(oldLines: Lines, newLines: Lines, changes: readonly LineChange[]): Generator<string> {
  const formatLines = (mark: string, text: Lines, [from, to]: readonly [number, number]): string =>
    Array.from({ length: to - from }, (_, i) => formatDiffLine(mark, text, from + i)).join("");
  for (const { oldRange, newRange } of changes) {
    // Add (the old range is empty), delete (the new range is empty) or change.
    const letter = oldRange[0] === oldRange[1] ? "a" : newRange[0] === newRange[1] ? "d" : "c";
    yield `${formatRange(...oldRange)}${letter}${formatRange(...newRange)}\n`;
    yield formatLines("< ", oldLines, oldRange) +
      (letter === "c" ? "---\n" : "") +
      formatLines("> ", newLines, newRange);
  }
}
