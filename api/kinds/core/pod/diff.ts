/**
 * Produces the unified diffs in upstream's error messages, with three lines of context and no file header. `a` is the
 * old text and `b` the new one. Ratcliff-Obershelp matching finds their longest common run of lines, then repeats on
 * both sides of it. If `b` has 200 lines or more, a line that makes up over 1% of it is "popular" and cannot start a
 * match.
 */

/** A run of `size` equal lines, with its start index in each text. */
interface DiffMatch {
  readonly a: number;
  readonly b: number;
  readonly size: number;
}

/** A half-open range of lines in each text. */
interface DiffRanges {
  readonly aStart: number;
  readonly aEnd: number;
  readonly bStart: number;
  readonly bEnd: number;
}

/** A run of unchanged lines, or a change that replaces the lines in `a` with those in `b`. */
interface DiffSegment extends DiffRanges {
  readonly isUnchanged: boolean;
}

/**
 * Returns the positions of each line in `b`. If `b` has 200 lines or more, lines that make up over 1% of it are left
 * out.
 */
function indexLines(b: readonly string[]): Map<string, number[]> {
  const positions = new Map<string, number[]>();
  for (const [j, line] of b.entries()) {
    const list = positions.get(line);
    if (list) list.push(j);
    else positions.set(line, [j]);
  }
  if (b.length >= 200) {
    const limit = Math.floor(b.length / 100) + 1;
    for (const [line, list] of positions) if (list.length > limit) positions.delete(line);
  }
  return positions;
}

/** The lines of both inputs, and an index from each line of `b` to its positions. */
interface ComparedLines {
  readonly a: readonly string[];
  readonly b: readonly string[];
  readonly indexesByLine: ReadonlyMap<string, readonly number[]>;
}

/** Finds the longest run of equal lines within the ranges, using only the lines that are in the index. */
function longestIndexedMatch(
  { a, indexesByLine }: ComparedLines,
  { aStart, aEnd, bStart, bEnd }: DiffRanges,
): DiffMatch {
  let best: DiffMatch = { a: aStart, b: bStart, size: 0 };
  // Maps j to the length of the match that ends at a[i - 1] and b[j].
  let lengths = new Map<number, number>();
  for (let i = aStart; i < aEnd; i++) {
    const next = new Map<number, number>();
    for (const j of indexesByLine.get(a[i]) ?? []) {
      if (j < bStart) continue;
      if (j >= bEnd) break;
      const matchLength = (lengths.get(j - 1) ?? 0) + 1;
      next.set(j, matchLength);
      if (matchLength > best.size) best = { a: i - matchLength + 1, b: j - matchLength + 1, size: matchLength };
    }
    lengths = next;
  }
  return best;
}

/** Finds the longest run of equal lines within the ranges. */
function longestMatch(lines: ComparedLines, ranges: DiffRanges): DiffMatch {
  const { a, b } = lines;
  const { aStart, aEnd, bStart, bEnd } = ranges;
  let { a: bestA, b: bestB, size } = longestIndexedMatch(lines, ranges);

  // Extend the match in both directions. Very frequent lines are not in the index, so the search above skipped them.
  while (bestA > aStart && bestB > bStart && a[bestA - 1] === b[bestB - 1]) {
    bestA--;
    bestB--;
    size++;
  }
  while (bestA + size < aEnd && bestB + size < bEnd && a[bestA + size] === b[bestB + size]) size++;
  return { a: bestA, b: bestB, size };
}

/** Finds the runs of equal lines, in order. */
function findMatches(a: readonly string[], b: readonly string[]): DiffMatch[] {
  const lines: ComparedLines = { a, b, indexesByLine: indexLines(b) };
  const matches: DiffMatch[] = [];
  const collect = (aStart: number, aEnd: number, bStart: number, bEnd: number): void => {
    const match = longestMatch(lines, { aStart, aEnd, bStart, bEnd });
    if (match.size === 0) return;
    if (aStart < match.a && bStart < match.b) collect(aStart, match.a, bStart, match.b);
    matches.push(match);
    if (match.a + match.size < aEnd && match.b + match.size < bEnd)
      collect(match.a + match.size, aEnd, match.b + match.size, bEnd);
  };
  collect(0, a.length, 0, b.length);
  return matches;
}

function mergeAdjacent(matches: readonly DiffMatch[]): DiffMatch[] {
  const merged: DiffMatch[] = [];
  for (const match of matches) {
    const last = merged[merged.length - 1];
    if (last && last.a + last.size === match.a && last.b + last.size === match.b)
      merged[merged.length - 1] = { ...last, size: last.size + match.size };
    else merged.push(match);
  }
  return merged;
}

/** Splits both texts into alternating changed and unchanged segments. */
function splitIntoSegments(a: readonly string[], b: readonly string[]): DiffSegment[] {
  const matches = mergeAdjacent(findMatches(a, b));
  // Add an empty match at the end, so that the change after the last real match is emitted too.
  matches.push({ a: a.length, b: b.length, size: 0 });

  const segments: DiffSegment[] = [];
  let aNext = 0;
  let bNext = 0;
  for (const match of matches) {
    if (aNext < match.a || bNext < match.b)
      segments.push({ isUnchanged: false, aStart: aNext, aEnd: match.a, bStart: bNext, bEnd: match.b });
    aNext = match.a + match.size;
    bNext = match.b + match.size;
    if (match.size > 0)
      segments.push({ isUnchanged: true, aStart: match.a, aEnd: aNext, bStart: match.b, bEnd: bNext });
  }
  return segments;
}

const firstLines = (segment: DiffSegment, count: number): DiffSegment => ({
  ...segment,
  aEnd: Math.min(segment.aEnd, segment.aStart + count),
  bEnd: Math.min(segment.bEnd, segment.bStart + count),
});

const lastLines = (segment: DiffSegment, count: number): DiffSegment => ({
  ...segment,
  aStart: Math.max(segment.aStart, segment.aEnd - count),
  bStart: Math.max(segment.bStart, segment.bEnd - count),
});

/** Keeps only `contextLines` unchanged lines before the first change and after the last. */
function trimOuterContext(segments: readonly DiffSegment[], contextLines: number): DiffSegment[] {
  return segments.map((segment, i) => {
    if (!segment.isUnchanged) return segment;
    if (i === 0) return lastLines(segment, contextLines);
    return i === segments.length - 1 ? firstLines(segment, contextLines) : segment;
  });
}

/** Groups changes into hunks with `contextLines` unchanged lines around each. */
function groupIntoHunks(segments: readonly DiffSegment[], contextLines: number): DiffSegment[][] {
  const hunks: DiffSegment[][] = [];
  let hunk: DiffSegment[] = [];
  for (const segment of trimOuterContext(segments, contextLines)) {
    // A long unchanged run ends one hunk and starts the next.
    if (segment.isUnchanged && segment.aEnd - segment.aStart > 2 * contextLines) {
      hunk.push(firstLines(segment, contextLines));
      hunks.push(hunk);
      hunk = [lastLines(segment, contextLines)];
    } else {
      hunk.push(segment);
    }
  }
  if (hunk.some((segment) => !segment.isUnchanged)) hunks.push(hunk);
  return hunks;
}

/** Formats a hunk's range as `line,count`, with 1-based lines. An empty range names the line before it. */
function formatRange(start: number, stop: number): string {
  const length = stop - start;
  if (length === 1) return String(start + 1);
  return `${length === 0 ? start : start + 1},${length}`;
}

const prefixLines = (prefix: string, lines: readonly string[]): string =>
  lines.map((line) => `${prefix}${line}\n`).join("");

function formatHunk(hunk: readonly DiffSegment[], a: readonly string[], b: readonly string[]): string {
  const first = hunk[0];
  const last = hunk[hunk.length - 1];
  let text = `@@ -${formatRange(first.aStart, last.aEnd)} +${formatRange(first.bStart, last.bEnd)} @@\n`;
  for (const { isUnchanged, aStart, aEnd, bStart, bEnd } of hunk) {
    const oldLines = a.slice(aStart, aEnd);
    if (isUnchanged) text += prefixLines(" ", oldLines);
    else text += prefixLines("-", oldLines) + prefixLines("+", b.slice(bStart, bEnd));
  }
  return text;
}

/** Returns the unified diff of two texts, ending with a newline. Returns "" if the texts are equal. */
export function unifiedDiff(from: string, to: string, context = 3): string {
  const a = from.split("\n");
  const b = to.split("\n");
  const hunks = groupIntoHunks(splitIntoSegments(a, b), context);
  return hunks.map((hunk) => formatHunk(hunk, a, b)).join("");
}
