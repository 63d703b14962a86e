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
type OpTag = "equal" | "replace" | "delete" | "insert";
/** An edit that turns a half-open range of lines in `a` into one in `b`. */
type OpCode = readonly [tag: OpTag, aStart: number, aEnd: number, bStart: number, bEnd: number];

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

/** Finds the longest run of equal lines within the given half-open ranges. */
function longestMatch(
  { a, b, indexesByLine }: ComparedLines,
  aStart: number,
  aEnd: number,
  bStart: number,
  bEnd: number,
): DiffMatch {
  let bestA = aStart;
  let bestB = bStart;
  let size = 0;
  // Maps j to the length of the match that ends at a[i - 1] and b[j].
  let lengths = new Map<number, number>();
  for (let i = aStart; i < aEnd; i++) {
    const next = new Map<number, number>();
    for (const j of indexesByLine.get(a[i]) ?? []) {
      if (j < bStart) continue;
      if (j >= bEnd) break;
      const matchLength = (lengths.get(j - 1) ?? 0) + 1;
      next.set(j, matchLength);
      if (matchLength > size) [bestA, bestB, size] = [i - matchLength + 1, j - matchLength + 1, matchLength];
    }
    lengths = next;
  }
  // Extend the match in both directions. Very frequent lines are not in the index, so the search above skipped them.
  while (bestA > aStart && bestB > bStart && a[bestA - 1] === b[bestB - 1]) {
    bestA--;
    bestB--;
    size++;
  }
  while (bestA + size < aEnd && bestB + size < bEnd && a[bestA + size] === b[bestB + size]) size++;
  return { a: bestA, b: bestB, size };
}

/** Returns the edits that turn `a` into `b`, including the unchanged runs. */
function opCodes(a: readonly string[], b: readonly string[]): OpCode[] {
  const lines: ComparedLines = { a, b, indexesByLine: indexLines(b) };
  const matches: DiffMatch[] = [];
  const collect = (aStart: number, aEnd: number, bStart: number, bEnd: number): void => {
    const match = longestMatch(lines, aStart, aEnd, bStart, bEnd);
    if (match.size === 0) return;
    if (aStart < match.a && bStart < match.b) collect(aStart, match.a, bStart, match.b);
    matches.push(match);
    if (match.a + match.size < aEnd && match.b + match.size < bEnd)
      collect(match.a + match.size, aEnd, match.b + match.size, bEnd);
  };
  collect(0, a.length, 0, b.length);
  // Merge adjacent matches. An empty match is added at the end, so that the edit after the last real match is emitted
  // too.
  const merged: DiffMatch[] = [];
  for (const match of matches) {
    const last = merged[merged.length - 1];
    if (last && last.a + last.size === match.a && last.b + last.size === match.b)
      merged[merged.length - 1] = { ...last, size: last.size + match.size };
    else merged.push(match);
  }
  merged.push({ a: a.length, b: b.length, size: 0 });
  const codes: OpCode[] = [];
  let i = 0;
  let j = 0;
  for (const match of merged) {
    if (i < match.a && j < match.b) codes.push(["replace", i, match.a, j, match.b]);
    else if (i < match.a) codes.push(["delete", i, match.a, j, match.b]);
    else if (j < match.b) codes.push(["insert", i, match.a, j, match.b]);
    if (match.size > 0) codes.push(["equal", match.a, match.a + match.size, match.b, match.b + match.size]);
    [i, j] = [match.a + match.size, match.b + match.size];
  }
  return codes;
}

/** Groups changes into hunks with `contextLines` unchanged lines around each. Trims the first and last entry of `codes` in place. */
function groupIntoHunks(codes: OpCode[], contextLines: number): OpCode[][] {
  const first = codes[0];
  if (first?.[0] === "equal") {
    const [, aStart, aEnd, bStart, bEnd] = first;
    codes[0] = ["equal", Math.max(aStart, aEnd - contextLines), aEnd, Math.max(bStart, bEnd - contextLines), bEnd];
  }
  const last = codes[codes.length - 1];
  if (last?.[0] === "equal") {
    const [, aStart, aEnd, bStart, bEnd] = last;
    codes[codes.length - 1] = [
      "equal",
      aStart,
      Math.min(aEnd, aStart + contextLines),
      bStart,
      Math.min(bEnd, bStart + contextLines),
    ];
  }
  const groups: OpCode[][] = [];
  let group: OpCode[] = [];
  for (const [tag, aStart, aEnd, bStart, bEnd] of codes) {
    // A long unchanged run ends one hunk and starts the next.
    if (tag === "equal" && aEnd - aStart > contextLines + contextLines) {
      group.push([tag, aStart, Math.min(aEnd, aStart + contextLines), bStart, Math.min(bEnd, bStart + contextLines)]);
      groups.push(group);
      group = [[tag, Math.max(aStart, aEnd - contextLines), aEnd, Math.max(bStart, bEnd - contextLines), bEnd]];
    } else group.push([tag, aStart, aEnd, bStart, bEnd]);
  }
  if (group.length > 0 && !(group.length === 1 && group[0]?.[0] === "equal")) groups.push(group);
  return groups;
}

/** Formats a hunk's range as `line,count`, with 1-based lines. An empty range names the line before it. */
function formatRange(start: number, stop: number): string {
  const length = stop - start;
  if (length === 1) return String(start + 1);
  return `${length === 0 ? start : start + 1},${length}`;
}

/** Returns the unified diff of two texts, ending with a newline. Returns "" if the texts are equal. */
export function unifiedDiff(from: string, to: string, context = 3): string {
  const a = from.split("\n");
  const b = to.split("\n");
  let result = "";
  for (const group of groupIntoHunks(opCodes(a, b), context)) {
    const [, aHunkStart, , bHunkStart] = group[0];
    const [, , aHunkEnd, , bHunkEnd] = group[group.length - 1];
    result += `@@ -${formatRange(aHunkStart, aHunkEnd)} +${formatRange(bHunkStart, bHunkEnd)} @@\n`;
    for (const [tag, aStart, aEnd, bStart, bEnd] of group) {
      if (tag === "equal") for (const line of a.slice(aStart, aEnd)) result += ` ${line}\n`;
      if (tag === "replace" || tag === "delete") for (const line of a.slice(aStart, aEnd)) result += `-${line}\n`;
      if (tag === "replace" || tag === "insert") for (const line of b.slice(bStart, bEnd)) result += `+${line}\n`;
    }
  }
  return result;
}
