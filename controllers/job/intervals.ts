/** Sets of completion indexes. A Job can have 2^31 - 1 of them, so no operation enumerates a set. */
import type { IndexInterval } from "../../api/kinds/batch/job/indexes.js";

/** Matches `N` or `N-M`. Kubernetes ignores anything from a second dash on. */
const INTERVAL = /^(\+?\d+)(?:-(\+?\d+)(?:-.*)?)?$/s;

/** Both ends of an interval are inclusive. */
const firstOf = (interval: IndexInterval): number => interval[0];
const lastOf = (interval: IndexInterval): number => interval[1];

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
    const intervals = (text ?? "")
      .split(",")
      .map((part) => INTERVAL.exec(part))
      .filter((match) => match !== null)
      .map(([, first, last = first]): IndexInterval => [Number(first), Math.min(Number(last), completions - 1)])
      .filter(([first]) => first < completions);
    // A union merges adjacent intervals.
    return CompletionIndexSet.NONE.union(new CompletionIndexSet(intervals));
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
    return this.total + other.total - this.union(other).total;
  }

  /** The first `count` indexes below `completions` that are not in the set. */
  firstMissing(count: number, completions: number): number[] {
    const missing: number[] = [];
    // Gap N lies before interval N, and one more follows the last interval.
    for (let gap = 0; gap <= this.intervals.length && missing.length < count; gap++) {
      const start = gap === 0 ? 0 : lastOf(this.intervals[gap - 1]) + 1;
      const end = gap === this.intervals.length ? completions : firstOf(this.intervals[gap]);
      const stop = Math.min(end, completions, start + count - missing.length);
      for (let index = start; index < stop; index++) missing.push(index);
    }
    return missing;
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
