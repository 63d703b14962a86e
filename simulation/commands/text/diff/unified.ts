import type { Lines } from "../../../lib/io/bytes.js";
import type { LineChange } from "./script.js";

/** Formats one line of a diff, adding the "No newline at end of file" marker if needed. */
export const formatDiffLine = (mark: string, { lines, endsWithNewline }: Lines, at: number): string =>
  `${mark}${lines[at]}\n${!endsWithNewline && at === lines.length - 1 ? "\\ No newline at end of file\n" : ""}`;

/** Formats a 0-based range as a 1-based line number and a count. An empty range shows the line before it. */
const formatRange = (from: number, count: number): string =>
  count === 1 ? `${from + 1}` : `${count === 0 ? from : from + 1},${count}`;

/** Groups the changes whose context lines touch or overlap. */
function* groupIntoHunks(changes: readonly LineChange[], context: number): Generator<readonly LineChange[]> {
  let hunk: LineChange[] = [];
  for (const [i, change] of changes.entries()) {
    hunk.push(change);
    const next = changes.at(i + 1);
    if (next && next.oldStart - change.oldEnd <= 2 * context) continue;
    yield hunk;
    hunk = [];
  }
}

/** Formats the changes as hunks, with `context` unchanged lines around each. */
export function* formatUnifiedDiff(
  oldLines: Lines,
  newLines: Lines,
  changes: readonly LineChange[],
  context: number,
): Generator<string> {
  for (const hunk of groupIntoHunks(changes, context)) {
    const first = hunk[0];
    const last = hunk[hunk.length - 1];
    const contextBefore = Math.min(context, first.oldStart);
    const contextAfter = Math.min(context, oldLines.lines.length - last.oldEnd);
    const oldStart = first.oldStart - contextBefore;
    const newStart = first.newStart - contextBefore;
    const oldEnd = last.oldEnd + contextAfter;
    const newEnd = last.newEnd + contextAfter;
    yield `@@ -${formatRange(oldStart, oldEnd - oldStart)} +${formatRange(newStart, newEnd - newStart)} @@\n`;

    let index = oldStart;
    for (const change of hunk) {
      for (; index < change.oldStart; index++) yield formatDiffLine(" ", oldLines, index);
      for (; index < change.oldEnd; index++) yield formatDiffLine("-", oldLines, index);
      for (let i = change.newStart; i < change.newEnd; i++) yield formatDiffLine("+", newLines, i);
    }
    for (; index < oldEnd; index++) yield formatDiffLine(" ", oldLines, index);
  }
}
