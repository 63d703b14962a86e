/**
 * Decides which lines a diff shows as unchanged. Error messages must equal upstream's, so the choice is not that of a
 * minimal diff: long runs of distinctive lines win. Source: the output of github.com/pmezard/go-difflib.
 */

/** In a new text of at least this many lines, a line that makes up more than about 1% of it is not distinctive. */
const LONG_TEXT_LINES = 200;

/** The old lines `first` to `last`, each of which is found `shift` lines further down in the new text. */
interface ShiftedLines {
  readonly first: number;
  readonly last: number;
  readonly shift: number;
}

/** The undecided lines of both texts between two unchanged runs. */
interface LineGap {
  readonly above: ShiftedLines;
  readonly below: ShiftedLines;
}

const lineCount = ({ first, last }: ShiftedLines): number => last - first + 1;

/** Whether the gap holds both an old line and the new line that is `shift` further down. */
function isInGap({ above, below }: LineGap, line: number, shift: number): boolean {
  if (line <= above.last || line >= below.first) return false;
  return line + shift > above.last + above.shift && line + shift < below.first + below.shift;
}

/** For each old line, lists where the new text has it. The list is empty if the line is not distinctive. */
function findDestinations(oldLines: readonly string[], newLines: readonly string[]): (readonly number[])[] {
  const byText = new Map<string, number[]>(oldLines.map((text) => [text, []]));
  for (const [line, text] of newLines.entries()) byText.get(text)?.push(line);
  const maxCount = newLines.length < LONG_TEXT_LINES ? Infinity : newLines.length / 100 + 1;
  return oldLines.map((text) => byText.get(text) ?? []).map((lines) => (lines.length > maxCount ? [] : lines));
}

/** Returns a flag for each line of each text. The nth flagged old line is the nth flagged new line. */
export function flagUnchangedLines(
  oldLines: readonly string[],
  newLines: readonly string[],
): { inOld: boolean[]; inNew: boolean[] } {
  const destinations = findDestinations(oldLines, newLines);
  const isEqual = (gap: LineGap, line: number, shift: number): boolean =>
    isInGap(gap, line, shift) && oldLines[line] === newLines[line + shift];
  const isDistinctive: typeof isEqual = (gap, line, shift) =>
    isEqual(gap, line, shift) && destinations[line].length > 0;

  function runThrough(gap: LineGap, line: number, shift: number, belongs: typeof isEqual): ShiftedLines {
    let first = line;
    let last = line;
    while (belongs(gap, first - 1, shift)) first--;
    while (belongs(gap, last + 1, shift)) last++;
    return { first, last, shift };
  }

  /**
   * Finds the first of the longest distinctive runs by sampling old lines. The samples are spaced so that a run which
   * fits between two of them cannot win, and no run is measured twice.
   */
  function anchorOf(gap: LineGap): ShiftedLines | undefined {
    let anchor: ShiftedLines | undefined;
    for (let sample = gap.above.last + 1; sample < gap.below.first; sample += anchor ? lineCount(anchor) + 1 : 1) {
      for (const destination of destinations[sample]) {
        const shift = destination - sample;
        if (isInGap(gap, sample, shift)) anchor = preferredRun(anchor, runThrough(gap, sample, shift, isDistinctive));
      }
    }
    return anchor;
  }

  const inOld = oldLines.map(() => false);
  const inNew = newLines.map(() => false);
  // The runs are flagged from top to bottom. Imaginary ones stand just outside the texts.
  let above: ShiftedLines = { first: -1, last: -1, shift: 0 };
  const ahead = [{ first: oldLines.length, last: oldLines.length, shift: newLines.length - oldLines.length }];
  for (let below = ahead.at(-1); below; below = ahead.at(-1)) {
    const gap = { above, below };
    const anchor = anchorOf(gap);
    if (anchor) {
      ahead.push(runThrough(gap, anchor.first, anchor.shift, isEqual));
      continue;
    }
    // The lines that both texts start with need no anchor.
    if (isEqual(gap, 0, 0)) {
      ahead.push(runThrough(gap, 0, 0, isEqual));
      continue;
    }
    inOld.fill(true, below.first, below.last + 1);
    inNew.fill(true, below.first + below.shift, below.last + below.shift + 1);
    above = below;
    ahead.pop();
  }
  return { inOld, inNew };
}

/** Prefers the longer run, then the one that starts earlier in the old text, then the one that was found first. */
function preferredRun(known: ShiftedLines | undefined, found: ShiftedLines): ShiftedLines {
  if (!known) return found;
  const advantage = lineCount(found) - lineCount(known) || known.first - found.first;
  return advantage > 0 ? found : known;
}
