/**
 * Produces the unified diffs in upstream's error messages: both texts are merged into one listing, and the parts near
 * a change are printed. Source: the output of github.com/pmezard/go-difflib.
 */

import { flagUnchangedLines } from "./unchanged-lines.js";

const CONTEXT_LINES = 3;

interface ListingRow {
  readonly mark: " " | "-" | "+";
  readonly text: string;
  /** The number of lines of each text above this row. */
  readonly oldOffset: number;
  readonly newOffset: number;
}

function mergeTexts(oldLines: readonly string[], newLines: readonly string[]): ListingRow[] {
  const { inOld, inNew } = flagUnchangedLines(oldLines, newLines);
  const rows: ListingRow[] = [];
  let oldOffset = 0;
  let newOffset = 0;
  while (oldOffset < oldLines.length || newOffset < newLines.length) {
    let mark: ListingRow["mark"] = " ";
    if (oldOffset < oldLines.length && !inOld[oldOffset]) mark = "-";
    else if (!inNew[newOffset]) mark = "+";
    rows.push({ mark, text: mark === "+" ? newLines[newOffset] : oldLines[oldOffset], oldOffset, newOffset });
    if (mark !== "+") oldOffset++;
    if (mark !== "-") newOffset++;
  }
  return rows;
}

function printHunk(rows: readonly ListingRow[]): string {
  const extent = (offset: number, otherMark: ListingRow["mark"]): string => {
    const count = rows.filter(({ mark }) => mark !== otherMark).length;
    return count === 1 ? `${offset + 1}` : `${offset + 1},${count}`;
  };
  const header = `@@ -${extent(rows[0].oldOffset, "+")} +${extent(rows[0].newOffset, "-")} @@\n`;
  return header + rows.map(({ mark, text }) => `${mark}${text}\n`).join("");
}

/** Returns the hunks without a file header, or "" if the texts are equal. */
export function unifiedDiff(from: string, to: string): string {
  const rows = mergeTexts(from.split("\n"), to.split("\n"));
  const isShown = rows.map(() => false);
  for (const [index, { mark }] of rows.entries()) {
    if (mark !== " ") isShown.fill(true, Math.max(index - CONTEXT_LINES, 0), index + CONTEXT_LINES + 1);
  }

  const hunks: ListingRow[][] = [];
  for (const [index, row] of rows.entries()) {
    if (!isShown[index]) continue;
    if (isShown[index - 1]) hunks[hunks.length - 1].push(row);
    else hunks.push([row]);
  }
  return hunks.map(printHunk).join("");
}
