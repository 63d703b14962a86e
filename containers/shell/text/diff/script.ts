/** One difference between two lists of lines. */

export interface LineChange {
  /** The removed lines of the first list, as start and end; the end is excluded. */
  readonly from: readonly [number, number];
  /** The added lines of the second list. */
  readonly to: readonly [number, number];
}

/** Beyond this many edits, the rest is reported as one change, because time and memory grow quadratically. */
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
  turn: () => Promise<void> | undefined,
): Promise<LineChange[]> {
  let start = 0;
  while (start < oldLines.length && start < newLines.length && oldLines[start] === newLines[start])
    if (++start % BATCH_SIZE === 0) await turn();
  let oldEnd = oldLines.length;
  let newEnd = newLines.length;
  while (oldEnd > start && newEnd > start && oldLines[oldEnd - 1] === newLines[newEnd - 1]) {
    oldEnd--;
    if (--newEnd % BATCH_SIZE === 0) await turn();
  }
  const n = oldEnd - start;
  const m = newEnd - start;
  if (n === 0 && m === 0) return [];
  const traces: Int32Array[] = [];
  let furthest = new Int32Array(3);
  for (let edits = 0; edits <= Math.min(n + m, MAX_EDITS); edits++) {
    // the furthest point on each diagonal after this many edits
    const next = new Int32Array(2 * edits + 3);
    traces.push(furthest);
    for (let k = -edits; k <= edits; k += 2) {
      const left = furthest[k + edits - 1] ?? 0;
      const right = furthest[k + edits + 1] ?? 0;
      let x = edits === 0 ? 0 : k === -edits || (k !== edits && left < right) ? right : left + 1;
      while (x < n && x - k < m && oldLines[start + x] === newLines[start + x - k]) x++;
      next[k + edits + 1] = x;
      if (x >= n && x - k >= m) return backtrack(traces, n, m, start, edits);
    }
    furthest = next;
    await turn();
  }
  return [{ from: [start, oldEnd], to: [start, newEnd] }];
}

/** Follows the edits back from the end, and joins neighbouring ones. */
function backtrack(traces: readonly Int32Array[], n: number, m: number, start: number, edits: number): LineChange[] {
  const result: LineChange[] = [];
  let x = n;
  let y = m;
  for (let d = edits; d > 0; d--) {
    const furthest = traces[d];
    const k = x - y;
    const left = furthest[k + d - 1] ?? 0;
    const right = furthest[k + d + 1] ?? 0;
    const isInsert = k === -d || (k !== d && left < right);
    const from = isInsert ? right : left + 1;
    const [beforeX, beforeY] = isInsert ? [from, from - k - 1] : [from - 1, from - k];
    const change: LineChange = { from: [start + beforeX, start + from], to: [start + beforeY, start + from - k] };
    const last = result.at(-1);
    if (last && last.from[0] === change.from[1] && last.to[0] === change.to[1])
      result[result.length - 1] = { from: [change.from[0], last.from[1]], to: [change.to[0], last.to[1]] };
    else result.push(change);
    [x, y] = [beforeX, beforeY];
  }
  return result.reverse();
}
