/**
 * Lists of completion indexes in text form, `1,3-5,7`. Source: pkg/apis/batch/validation validateIndexesFormat and its
 * neighbours.
 */
import { quote } from "../../../machinery/field.js";
import { parseInt64 } from "../../../machinery/int64.js";

/** First and last index, both included. */
export type IndexInterval = readonly [first: number, last: number];

/** Thrown for a malformed index list, with upstream's message. */
export class IndexesError extends Error {}

const disorder = (previous: number, current: number): string =>
  `non-increasing order, previous: ${previous}, current: ${current}`;

/** Returns an index, or the reason why the text is none. */
function readIndex(text: string, completions: number): number | string {
  const index = parseInt64(text);
  if (index === undefined) return `cannot convert string to integer for index: ${quote(text)}`;
  return index < completions ? Number(index) : `too large index: ${quote(text)}`;
}

/** Returns an interval or a fault for each comma-separated fragment. */
function readFragments(text: string, completions: number): (IndexInterval | string)[] {
  if (text === "") return [];
  return text.split(",").map((fragment) => {
    const bounds = fragment.split("-", 3).map((bound) => readIndex(bound, completions));
    if (bounds.length > 2)
      return `the fragment ${quote(fragment)} violates the requirement that an index interval can have at most two parts separated by '-'`;
    const [first, last = first] = bounds;
    if (typeof first === "string") return first;
    if (typeof last === "string") return last;
    return bounds.length === 1 || first < last ? [first, last] : disorder(first, last);
  });
}

/** Counts the indexes of a list. Throws IndexesError unless they are ascending and below `completions`. */
export function countIndexes(text: string, completions: number): number {
  let count = 0;
  let highest = -1;
  for (const fragment of readFragments(text, completions)) {
    if (typeof fragment === "string") throw new IndexesError(fragment);
    const [first, last] = fragment;
    if (first <= highest) throw new IndexesError(disorder(highest, first));
    count += last - first + 1;
    highest = last;
  }
  return count;
}

/** Returns the lowest index that two ascending lists share. Malformed fragments are ignored. */
export function findFirstOverlap(completed: string, failed: string, completions: number): number | undefined {
  const intervalsOf = (text: string): IndexInterval[] =>
    readFragments(text, completions).filter((fragment) => typeof fragment !== "string");
  const failures = intervalsOf(failed).values();
  let failure = failures.next().value;
  for (const [first, last] of intervalsOf(completed)) {
    while (failure && failure[1] < first) failure = failures.next().value;
    if (failure && failure[0] <= last) return Math.max(first, failure[0]);
  }
  return undefined;
}
