/** Sets of revisions, as sorted lists of disjoint spans. Pure. */

/** `to` is exclusive. It is infinite if the span lasts until now. */
export interface RevisionSpan {
  readonly from: number;
  readonly to: number;
}

export type RevisionSet = readonly RevisionSpan[];

export const NOW = Number.POSITIVE_INFINITY;

/** Makes a set of any spans. */
export function unite(spans: readonly RevisionSpan[]): RevisionSet {
  const united: { from: number; to: number }[] = [];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = united.at(-1);
    if (last && from <= last.to) last.to = Math.max(last.to, to);
    else if (from < to) united.push({ from, to });
  }
  return united;
}

function invert(set: RevisionSet): RevisionSet {
  const starts = [0, ...set.map(({ to }) => to)];
  return starts.map((from, i) => ({ from, to: set[i]?.from ?? NOW })).filter(({ from, to }) => from < to);
}

export const intersect = (...sets: readonly RevisionSet[]): RevisionSet => invert(unite(sets.flatMap(invert)));

export const subtract = (set: RevisionSet, other: RevisionSet): RevisionSet => intersect(set, invert(other));
