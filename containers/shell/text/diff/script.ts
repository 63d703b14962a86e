/** One difference between two lists of lines. */

export interface LineChange {
  /** The removed lines of the first list, as start and end; the end is excluded. */
  readonly oldRange: readonly [number, number];
  /** The added lines of the second list. */
  readonly newRange: readonly [number, number];
}

/**
 * The search gives up after this many edits, because its time and memory grow quadratically. Everything between the
 * common prefix and suffix is then reported as one change.
 */
const MAX_EDITS = 2000;
/** How many lines are handled before yielding to the event loop. */
const BATCH_SIZE = 16_384;

/**
 * Computes the shortest edit script with Myers' algorithm. As in the paper, `x` is a position in the old lines, and `x
 * - diagonal` the position in the new lines.
 */
export async function computeChanges(
  oldLines: readonly string[],
  newLines: readonly string[],
  yieldToEventLoop: () => Promise<void> | undefined,
): Promise<LineChange[]> {
  // Skip the common prefix and suffix.
  let start = 0;
  while (start < oldLines.length && start < newLines.length && oldLines[start] === newLines[start])
    if (++start % BATCH_SIZE === 0) await yieldToEventLoop();
  let oldEnd = oldLines.length;
  let newEnd = newLines.length;
  while (oldEnd > start && newEnd > start && oldLines[oldEnd - 1] === newLines[newEnd - 1]) {
    oldEnd--;
    if (--newEnd % BATCH_SIZE === 0) await yieldToEventLoop();
  }
  const oldLength = oldEnd - start;
  const newLength = newEnd - start;
  if (oldLength === 0 && newLength === 0) return [];
  const traces: Int32Array[] = [];
  let furthest = new Int32Array(3);
  for (let edits = 0; edits <= Math.min(oldLength + newLength, MAX_EDITS); edits++) {
    // The furthest x on each diagonal after this many edits, at index `diagonal + edits + 1`.
    const next = new Int32Array(2 * edits + 3);
    traces.push(furthest);
    for (let diagonal = -edits; diagonal <= edits; diagonal += 2) {
      // The previous round's x on the two neighbouring diagonals. An insertion keeps x, and a deletion advances it.
      const xBeforeDeletion = furthest[diagonal + edits - 1] ?? 0;
      const xBeforeInsertion = furthest[diagonal + edits + 1] ?? 0;
      const isInsert = diagonal === -edits || (diagonal !== edits && xBeforeDeletion < xBeforeInsertion);
      let x = isInsert ? xBeforeInsertion : xBeforeDeletion + 1;
      // Follow the diagonal while the lines are equal.
      while (x < oldLength && x - diagonal < newLength && oldLines[start + x] === newLines[start + x - diagonal]) x++;
      next[diagonal + edits + 1] = x;
      if (x >= oldLength && x - diagonal >= newLength) return backtrack(traces, oldLength, newLength, start, edits);
    }
    furthest = next;
    await yieldToEventLoop();
  }
  return [{ oldRange: [start, oldEnd], newRange: [start, newEnd] }];
}

/**
 * Reconstructs the changes by walking `traces` backwards from the end of both lists. Adjacent edits are merged into one
 * change.
 */
function backtrack(
  traces: readonly Int32Array[],
  oldLength: number,
  newLength: number,
  start: number,
  edits: number,
): LineChange[] {
  const result: LineChange[] = [];
  let x = oldLength;
  let y = newLength;
  for (let edit = edits; edit > 0; edit--) {
    const furthest = traces[edit];
    const diagonal = x - y;
    const xBeforeDeletion = furthest[diagonal + edit - 1] ?? 0;
    const xBeforeInsertion = furthest[diagonal + edit + 1] ?? 0;
    const isInsert = diagonal === -edit || (diagonal !== edit && xBeforeDeletion < xBeforeInsertion);
    const afterX = isInsert ? xBeforeInsertion : xBeforeDeletion + 1;
    const [beforeX, beforeY] = isInsert ? [afterX, afterX - diagonal - 1] : [afterX - 1, afterX - diagonal];
    const change: LineChange = {
      oldRange: [start + beforeX, start + afterX],
      newRange: [start + beforeY, start + afterX - diagonal],
    };
    const last = result.at(-1);
    if (last && last.oldRange[0] === change.oldRange[1] && last.newRange[0] === change.newRange[1])
      result[result.length - 1] = {
        oldRange: [change.oldRange[0], last.oldRange[1]],
        newRange: [change.newRange[0], last.newRange[1]],
      };
    else result.push(change);
    [x, y] = [beforeX, beforeY];
  }
  return result.reverse();
}
