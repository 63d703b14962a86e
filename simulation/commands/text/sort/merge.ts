import { isYieldDue, type Pausable } from "../../../../api/machinery/work.js";

type IndexComparison = (left: number, right: number) => number;

/** How many items are sorted without a pause. */
const RUN_LENGTH = 2048;

/** A stable merge sort of the indexes below `count`. */
export function* sortIndexes(count: number, compare: IndexComparison): Pausable<Uint32Array> {
  let from = new Uint32Array(count).map((_, i) => i);
  for (let index = 0; index < count; index += RUN_LENGTH) {
    if (index > 0) yield;
    from.subarray(index, index + RUN_LENGTH).sort(compare);
  }
  let to = new Uint32Array(count);
  for (let run = RUN_LENGTH; run < count; run *= 2) {
    for (let start = 0; start < count; start += 2 * run) {
      const middle = Math.min(start + run, count);
      const end = Math.min(start + 2 * run, count);
      yield* merge(from, to, { start, middle, end }, compare);
    }
    [from, to] = [to, from];
  }
  return from;
}

/** Merges two neighbouring runs of one list into the other list. */
function* merge(
  from: Uint32Array,
  to: Uint32Array,
  { start, middle, end }: { start: number; middle: number; end: number },
  compare: IndexComparison,
): Pausable<void> {
  let left = start;
  let right = middle;
  for (let index = start; index < end; index++) {
    const takesLeft = right >= end || (left < middle && compare(from[left], from[right]) <= 0);
    to[index] = takesLeft ? from[left++] : from[right++];
    if (isYieldDue()) yield;
  }
}
