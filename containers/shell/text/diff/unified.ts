import type { Lines } from "../bytes.js";
import type { LineChange } from "./script.js";

/** Formats one line of a diff, adding the "No newline at end of file" marker if needed. */
export const formatDiffLine = (mark: string, { lines, endsWithNewline }: Lines, at: number): string =>
  `${mark}${lines[at]}\n${!endsWithNewline && at === lines.length - 1 ? "\\ No newline at end of file\n" : ""}`;
const formatRange = (from: number, count: number): string =>
  count === 1 ? `${from + 1}` : `${count === 0 ? from : from + 1},${count}`;

/** Formats the changes as hunks with context lines. A change's `from` and `to` are its old and new line ranges. */
export function* formatUnifiedDiff(
  oldLines: Lines,
  newLines: Lines,
  changes: readonly LineChange[],
  context: number,
): Generator<string> {
  for (let first = 0; first < changes.length; ) {
    let last = first;
    // merge nearby changes into one hunk
    while (last + 1 < changes.length && changes[last + 1].from[0] - changes[last].from[1] <= 2 * context) last++;
    const before = Math.min(context, changes[first].from[0]);
    const after = Math.min(context, oldLines.lines.length - changes[last].from[1]);
    const from = changes[first].from[0] - before;
    const to = changes[first].to[0] - before;
    const oldCount = changes[last].from[1] + after - from;
    const newCount = changes[last].to[1] + after - to;
    yield `@@ -${formatRange(from, oldCount)} +${formatRange(to, newCount)} @@\n`;
    let index = from;
    for (const change of changes.slice(first, last + 1)) {
      for (; index < change.from[0]; index++) yield formatDiffLine(" ", oldLines, index);
      for (; index < change.from[1]; index++) yield formatDiffLine("-", oldLines, index);
      for (let i = change.to[0]; i < change.to[1]; i++) yield formatDiffLine("+", newLines, i);
    }
    for (; index < changes[last].from[1] + after; index++) yield formatDiffLine(" ", oldLines, index);
    first = last + 1;
  }
}
