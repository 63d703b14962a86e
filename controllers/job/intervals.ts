import type { IndexInterval } from "../../api/kinds/batch/job/indexes.js";

/** Both ends of an interval are inclusive. */
const firstOf = (interval: IndexInterval): number => interval[0];
const lastOf = (interval: IndexInterval): number => interval[1];

const parseIntegerOrNaN = (text: string): number => (/^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN);

/**
 * A set of completion indexes, stored as sorted intervals and formatted like `0,2-5`. Source:
 * pkg/controller/job/indexed_job_utils.go orderedIntervals.
 */
export class CompletionIndexSet {
  private constructor(private readonly intervals: readonly IndexInterval[]) {}

  static readonly NONE = new CompletionIndexSet([]);

  /** Builds a set from individual indexes, in any order. */
  static of(indexes: Iterable<number>): CompletionIndexSet {
    return new CompletionIndexSet(
      [...new Set(indexes)].sort((a, b) => a - b).map((index): IndexInterval => [index, index]),
    );
  }

  /** Parses a list such as `0,2-5`, skipping malformed parts and indexes of `completions` or above. */
  static parse(text: string | undefined, completions: number): CompletionIndexSet {
    const intervals: IndexInterval[] = [];
    for (const part of text ? text.split(",") : []) {
      const [first = Number.NaN, last = first] = part.split("-").map(parseIntegerOrNaN);
      if (Number.isNaN(first)) continue;
      if (first >= completions) break;
      if (Number.isNaN(last)) continue;

      const end = Math.min(last, completions - 1);
      const previous = intervals.at(-1);
      // Merge with the previous interval if the two are adjacent.
      if (previous && lastOf(previous) === first - 1) intervals[intervals.length - 1] = [firstOf(previous), end];
      else intervals.push([first, end]);
    }
    return new CompletionIndexSet(intervals);
  }

  get total(): number {
    return this.intervals.reduce((sum, [first, last]) => sum + last - first + 1, 0);
  }

  has(index: number): boolean {
    // Binary search for the first interval that ends at or after the index.
    let low = 0;
    let high = this.intervals.length;
    while (high > low) {
      const middle = (low + high) >> 1;
      if (lastOf(this.intervals[middle]) >= index) high = middle;
      else low = middle + 1;
    }
    const found = this.intervals[low];
    return found !== undefined && firstOf(found) <= index;
  }

  union(other: CompletionIndexSet): CompletionIndexSet {
    const sorted = [...this.intervals, ...other.intervals].sort((a, b) => firstOf(a) - firstOf(b));
    const merged: IndexInterval[] = [];
    for (const [first, last] of sorted) {
      const previous = merged.at(-1);
      const touchesPrevious = previous !== undefined && first <= lastOf(previous) + 1;
      if (!touchesPrevious) merged.push([first, last]);
      else if (last > lastOf(previous)) merged[merged.length - 1] = [firstOf(previous), last];
    }
    return new CompletionIndexSet(merged);
  }

  /** How many indexes are in both sets. */
  countOverlap(other: CompletionIndexSet): number {
    let i = 0;
    let j = 0;
    let count = 0;
    while (i < this.intervals.length && j < other.intervals.length) {
      const [first, last] = this.intervals[i];
      const [otherFirst, otherLast] = other.intervals[j];
      count += Math.max(0, Math.min(last, otherLast) - Math.max(first, otherFirst) + 1);
      // Move past whichever interval ends first.
      if (last <= otherLast) i++;
      if (otherLast <= last) j++;
    }
    return count;
  }

  /** The first `count` indexes below `completions` that are not in the set. */
  firstMissing(count: number, completions: number): number[] {
    const result: number[] = [];
    let candidate = 0;
    // Collect the gap before each interval. A sentinel interval at `completions` closes the last gap.
    for (const [first, last] of [...this.intervals, [completions, completions] as IndexInterval]) {
      const gapEnd = Math.min(first, completions);
      while (candidate < gapEnd && result.length < count) {
        result.push(candidate);
        candidate++;
      }
      candidate = Math.max(candidate, last + 1);
    }
    return result;
  }

  /** Formats two consecutive indexes as `1,2`, and three or more as `1-3`. */
  toString(): string {
    return this.intervals
      .map(([first, last]) => {
        if (last === first) return `${first}`;
        const separator = last === first + 1 ? "," : "-";
        return `${first}${separator}${last}`;
      })
      .join(",");
  }
}
