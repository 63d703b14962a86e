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

/**
 * Parses a decimal index with an optional sign, like Go's strconv.Atoi. Throws IndexesError if it is invalid or too
 * large.
 */
function parseIndex(text: string, completions: number): number {
  if (!/^[+-]?\d+$/.test(text) || parseInt64(text) === undefined)
    throw new IndexesError(`cannot convert string to integer for index: ${quote(text)}`);
  const index = Number(text);
  if (index >= completions) throw new IndexesError(`too large index: ${quote(text)}`);
  return index;
}

function parseInterval(text: string, completions: number): IndexInterval {
  const parts = text.split("-");
  if (parts.length > 2)
    throw new IndexesError(
      `the fragment ${quote(text)} violates the requirement that an index interval can have at most two parts separated by '-'`,
    );
  const first = parseIndex(parts[0], completions);
  if (parts.length === 1) return [first, first];
  const last = parseIndex(parts[1], completions);
  if (first >= last) throw new IndexesError(`non-increasing order, previous: ${first}, current: ${last}`);
  return [first, last];
}

/** Returns the number of indexes in a list. Throws IndexesError. */
export function countIndexes(text: string, completions: number): number {
  if (text === "") return 0;
  let previous: number | undefined;
  let total = 0;
  for (const part of text.split(",")) {
    const [first, last] = parseInterval(part, completions);
    if (previous !== undefined && previous >= first)
      throw new IndexesError(`non-increasing order, previous: ${previous}, current: ${first}`);
    total += last - first + 1;
    previous = last;
  }
  return total;
}

const parseValidIntervals = (text: string, completions: number): IndexInterval[] =>
  text.split(",").flatMap((part) => {
    try {
      return [parseInterval(part, completions)];
    } catch {
      return [];
    }
  });

/** Finds the first index that is both completed and failed. Skips malformed entries, which other checks report. */
export function findFirstOverlap(completed: string, failed: string, completions: number): number | undefined {
  if (completed === "" || failed === "") return undefined;
  const completedIntervals = parseValidIntervals(completed, completions);
  const failedIntervals = parseValidIntervals(failed, completions);

  // Walk both sorted lists, always moving past the interval that starts first.
  let i = 0;
  let j = 0;
  while (i < completedIntervals.length && j < failedIntervals.length) {
    const [completedFirst, completedLast] = completedIntervals[i];
    const [failedFirst, failedLast] = failedIntervals[j];
    if (completedFirst <= failedLast && failedFirst <= completedLast) return Math.max(completedFirst, failedFirst);
    if (completedFirst <= failedFirst) i++;
    else j++;
  }
  return undefined;
}
