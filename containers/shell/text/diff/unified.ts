import type { Lines } from "../bytes.js";
import type { LineChange } from "./script.js";

/** Formats one line of a diff, adding the "No newline at end of file" marker if needed. */
export const formatDiffLine = (mark: string, { lines, endsWithNewline }: Lines, at: number): string =>
  `${mark}${lines[at]}\n${!endsWithNewline && at === lines.length - 1 ? "\\ No newline at end of file\n" : ""}`;
const formatRange = (from: number, count: number): string =>
  count === 1 ? `${from + 1}` : `${count === 0 ? from : from + 1},${count}`;

/** Formats the changes as hunks, with `context` unchanged lines around each. */
export function* formatUnifiedDiff(
  oldLines: Lines,
  newLines: Lines,
  changes: readonly LineChange[],
  context: number,
): Generator<string> {
  for (let first = 0; first < changes.length; ) {
    let last = first;
    // merge nearby changes into one hunk
    while (last + 1 < changes.length && changes[last + 1].oldRange[0] - changes[last].oldRange[1] <= 2 * context)
      last++;
    const contextBefore = Math.min(context, changes[first].oldRange[0]);
    const contextAfter = Math.min(context, oldLines.lines.length - changes[last].oldRange[1]);
    const oldStart = changes[first].oldRange[0] - contextBefore;
    const newStart = changes[first].newRange[0] - contextBefore;
    const oldCount = changes[last].oldRange[1] + contextAfter - oldStart;
    const newCount = changes[last].newRange[1] + contextAfter - newStart;
    yield `@@ -${formatRange(oldStart, oldCount)} +${formatRange(newStart, newCount)} @@\n`;
    let index = oldStart;
    for (const change of changes.slice(first, last + 1)) {
      for (; index < change.oldRange[0]; index++) yield formatDiffLine(" ", oldLines, index);
      for (; index < change.oldRange[1]; index++) yield formatDiffLine("-", oldLines, index);
      for (let i = change.newRange[0]; i < change.newRange[1]; i++) yield formatDiffLine("+", newLines, i);
    }
    for (; index < changes[last].oldRange[1] + contextAfter; index++) yield formatDiffLine(" ", oldLines, index);
    first = last + 1;
  }
}
