/** Wraps lines at word boundaries, because terminals would break them mid-word. */

import { textWidth } from "../../simulation/lib/terminal/width.js";

/** Returns a string's width in terminal columns. Backticks do not count, because they are not printed. */
export const displayWidth = (word: string): number => textWidth(word.replaceAll("`", ""));

/** Matches a word. A code span in backticks is part of one word, even if it contains spaces. */
const WORD = /(?:`[^`]*`|[^\s`])+/g;

/** Wraps a line at `width`. Code spans are never split, so that they can be pasted. */
export function wrap(line: string, width: number, widthOf = displayWidth): readonly string[] {
  if (widthOf(line) <= width) return [line];
  const [first = "", ...words] = line.match(WORD) ?? [];
  const lines: string[] = [];
  let current = first;
  for (const word of words) {
    if (widthOf(current) + 1 + widthOf(word) > width) {
      lines.push(current);
      current = word;
    } else current += ` ${word}`;
  }
  return [...lines, current];
}
