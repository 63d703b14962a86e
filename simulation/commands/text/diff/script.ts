/**
 * Computes the shortest edit script between two lists of lines with Myers' algorithm. As in the paper, `x` is a
 * position in the old lines, `y` is a position in the new lines, and `x - y` is the number of a diagonal.
 */

/** A range of old lines that is replaced by a range of new lines. The ends are excluded. */
export interface LineChange {
  readonly oldStart: number;
  readonly oldEnd: number;
  readonly newStart: number;
  readonly newEnd: number;
}

/**
 * The search gives up after this many edits, because its time and memory grow quadratically. Everything between the
 * common prefix and suffix is then reported as one change.
 */
const MAX_EDITS = 2000;
/** How many lines are handled before yielding to the event loop. */
const BATCH_SIZE = 16_384;

/** Returns the ranges that lie between the common prefix and the common suffix. */
async function trimCommonLines(
  oldLines: readonly string[],
  newLines: readonly string[],
  yieldToEventLoop: () => Promise<void> | undefined,
): Promise<LineChange> {
  let start = 0;
  while (start < oldLines.length && start < newLines.length && oldLines[start] === newLines[start]) {
    start++;
    if (start % BATCH_SIZE === 0) await yieldToEventLoop();
  }

  let oldEnd = oldLines.length;
  let newEnd = newLines.length;
  while (oldEnd > start && newEnd > start && oldLines[oldEnd - 1] === newLines[newEnd - 1]) {
    oldEnd--;
    newEnd--;
    if (newEnd % BATCH_SIZE === 0) await yieldToEventLoop();
  }
  return { oldStart: start, oldEnd, newStart: start, newEnd };
}

/**
 * Whether the best path reaches `diagonal` by an insertion rather than a deletion, in edit number `edits`. `furthest`
 * holds the furthest x on each diagonal before that edit, at index `diagonal + edits`.
 */
function arrivesByInsertion(furthest: Int32Array, diagonal: number, edits: number): boolean {
  if (diagonal === -edits) return true;
  if (diagonal === edits) return false;
  const xBeforeDeletion = furthest[diagonal + edits - 1];
  const xBeforeInsertion = furthest[diagonal + edits + 1];
  return xBeforeDeletion < xBeforeInsertion;
}

/** Returns the x at which the best path reaches `diagonal`. An insertion keeps x, and a deletion advances it. */
function xAfterEdit(furthest: Int32Array, diagonal: number, edits: number): number {
  const index = diagonal + edits;
  return arrivesByInsertion(furthest, diagonal, edits) ? furthest[index + 1] : furthest[index - 1] + 1;
}

export async function computeChanges(
  oldLines: readonly string[],
  newLines: readonly string[],
  yieldToEventLoop: () => Promise<void> | undefined,
): Promise<LineChange[]> {
  const middle = await trimCommonLines(oldLines, newLines, yieldToEventLoop);
  const start = middle.oldStart;
  const oldLength = middle.oldEnd - start;
  const newLength = middle.newEnd - start;
  if (oldLength === 0 && newLength === 0) return [];

  const traces: Int32Array[] = [];
  let furthest = new Int32Array(3);
  for (let edits = 0; edits <= Math.min(oldLength + newLength, MAX_EDITS); edits++) {
    // The furthest x on each diagonal after this many edits, at index `diagonal + edits + 1`.
    const next = new Int32Array(2 * edits + 3);
    traces.push(furthest);
    for (let diagonal = -edits; diagonal <= edits; diagonal += 2) {
      let x = xAfterEdit(furthest, diagonal, edits);
      // Follow the diagonal while the lines are equal.
      while (x < oldLength && x - diagonal < newLength && oldLines[start + x] === newLines[start + x - diagonal]) x++;
      next[diagonal + edits + 1] = x;
      if (x >= oldLength && x - diagonal >= newLength) return backtrack(traces, oldLength, newLength, start, edits);
    }
    furthest = next;
    await yieldToEventLoop();
  }
  return [middle];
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
    const isInsertion = arrivesByInsertion(furthest, diagonal, edit);
    const afterX = xAfterEdit(furthest, diagonal, edit);
    const afterY = afterX - diagonal;
    x = isInsertion ? afterX : afterX - 1;
    y = isInsertion ? afterY - 1 : afterY;

    const change = { oldStart: start + x, oldEnd: start + afterX, newStart: start + y, newEnd: start + afterY };
    const following = result.at(-1);
    const isAdjacent = following?.oldStart === change.oldEnd && following.newStart === change.newEnd;
    if (isAdjacent) result[result.length - 1] = { ...change, oldEnd: following.oldEnd, newEnd: following.newEnd };
    else result.push(change);
  }
  return result.reverse();
}
