import type { Lines } from "../bytes.js";
import type { LineChange } from "./script.js";
import { formatDiffLine } from "./unified.js";

/** Formats a 0-based, half-open range as 1-based line numbers. An empty range shows the line before it. */
const formatRange = (from: number, to: number): string =>
  to - from > 1 ? `${from + 1},${to}` : `${to === from ? from : from + 1}`;

/** Formats changes in the default output format of POSIX and GNU diff. */
export function* formatNormalDiff(oldLines: Lines, newLines: Lines, changes: readonly LineChange[]): Generator<string> {
  const lines = (mark: string, text: Lines, [from, to]: readonly [number, number]): string =>
    Array.from({ length: to - from }, (_, i) => formatDiffLine(mark, text, from + i)).join("");
  for (const { from, to } of changes) {
    // Add (the old range is empty), delete (the new range is empty) or change.
    const letter = from[0] === from[1] ? "a" : to[0] === to[1] ? "d" : "c";
    yield `${formatRange(...from)}${letter}${formatRange(...to)}\n`;
    yield lines("< ", oldLines, from) + (letter === "c" ? "---\n" : "") + lines("> ", newLines, to);
  }
}
