/** Finds text in the lines of an editor. */

import { fromBytes, toBytes } from "../../lib/io/bytes.js";
import type { Regex, RegexMatch } from "../../lib/regex/index.js";
import { decode, encode } from "../../lib/text/encoding.js";
import type { EditBuffer, TextPosition } from "./buffer.js";

const ONLY_ASCII = /^[\0-\x7f]*$/;

/** Converts a line to the binary string that regular expressions work on. */
export const toRegexText = (line: string): string => (ONLY_ASCII.test(line) ? line : fromBytes(encode(line)));
export const fromRegexText = (text: string): string => (ONLY_ASCII.test(text) ? text : decode(toBytes(text)));

export interface FoundText {
  readonly from: TextPosition;
  readonly to: TextPosition;
  /** The search has wrapped around. */
  readonly isWrapped: boolean;
}

/** Finds the matches in a line, as column ranges in order. */
export type LineSearch = (line: string) => readonly (readonly [from: number, to: number])[];

/** Searches for literal text, ignoring case. */
export const plainSearch =
  (wanted: string): LineSearch =>
  (line) => {
    if (wanted === "") return [];
    // Lowercasing can change a line's length (as for İ), which would shift the columns. Such a line is searched
    // case-sensitively.
    const canIgnoreCase = line.toLowerCase().length === line.length;
    const text = canIgnoreCase ? line.toLowerCase() : line;
    const part = canIgnoreCase ? wanted.toLowerCase() : wanted;
    const found: (readonly [number, number])[] = [];
    for (let at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length))
      found.push([at, at + part.length]);
    return found;
  };

export const regexSearch =
  (regex: Regex): LineSearch =>
  (line) => {
    const text = toRegexText(line);
    const found: (readonly [number, number])[] = [];
    let scannedTo = 0;
    let column = 0;
    // Converts a byte offset to a column. Offsets must be passed in increasing order.
    const columnOf = (index: number): number => {
      column += text === line ? index - scannedTo : fromRegexText(text.slice(scannedTo, index)).length;
      scannedTo = index;
      return column;
    };
    for (let index = 0; index <= text.length;) {
      const match: RegexMatch | undefined = regex.find(text, index);
      if (!match) break;
      found.push([columnOf(match.start), columnOf(match.end)]);
      // Step past an empty match, which would otherwise be found again.
      index = match.end > match.start ? match.end : match.end + 1;
    }
    return found;
  };

/** Finds the next or previous match, wrapping around the ends of the text. */
export function findFrom(
  { lines }: EditBuffer,
  search: LineSearch,
  position: TextPosition,
  isBackward = false,
): FoundText | undefined {
  const direction = isBackward ? -1 : 1;
  const isAheadOfStart = (column: number): boolean =>
    isBackward ? column < position.column : column > position.column;
  // The starting line is visited twice. The first iteration searches the part ahead of the starting column. The last
  // iteration searches the rest, after the search has wrapped around.
  for (let i = 0; i <= lines.length; i++) {
    const line = (position.line + direction * i + 2 * lines.length) % lines.length;
    const isFirst = i === 0;
    const isLast = i === lines.length;
    const hits = search(lines[line]).filter(([from]) => {
      if (isFirst) return isAheadOfStart(from);
      if (isLast) return !isAheadOfStart(from);
      return true;
    });
    const hit = isBackward ? hits.at(-1) : hits[0];
    if (!hit) continue;

    const [from, to] = hit;
    const isWrapped = isLast || (isBackward ? line > position.line : line < position.line);
    return { from: { line, column: from }, to: { line, column: to }, isWrapped };
  }
  return undefined;
}
