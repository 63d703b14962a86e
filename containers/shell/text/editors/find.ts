/** Finds text in the lines of an editor. */
import { decode, encode } from "../../language/bytes.js";
import { fromBytes, toBytes } from "../bytes.js";
import type { Regex, RegexMatch } from "../regex.js";
import type { EditBuffer, TextPosition } from "./buffer.js";

/** Converts a line to the binary string that regular expressions work on. */
export const toRegexText = (line: string): string => (/^[\0-\x7f]*$/.test(line) ? line : fromBytes(encode(line)));
export const fromRegexText = (text: string): string => (/^[\0-\x7f]*$/.test(text) ? text : decode(toBytes(text)));

export interface FoundText {
  readonly from: TextPosition;
  readonly to: TextPosition;
  /** The search has wrapped around. */
  readonly isWrapped: boolean;
}

/** Finds the matches in a line, as column ranges in order. */
export type LineSearch = (line: string) => readonly (readonly [from: number, to: number])[];

export const plainSearch =
  (wanted: string): LineSearch =>
  (line) => {
    const found: (readonly [number, number])[] = [];
    // Lowercasing can change a string's length (as for İ), which would shift the columns. Match case-sensitively then.
    const canIgnoreCase = line.toLowerCase().length === line.length;
    const [text, part] = canIgnoreCase ? [line.toLowerCase(), wanted.toLowerCase()] : [line, wanted];
    for (let at = part === "" ? -1 : text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length))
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
    for (let index = 0; index <= text.length; ) {
      const match: RegexMatch | undefined = regex.find(text, index);
      if (!match) break;
      found.push([columnOf(match.start), columnOf(match.end)]);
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
  // The starting line is visited twice: in the first iteration, and in the last, after the search has wrapped around.
  // Only on that line are matches compared with the starting column.
  for (let i = 0; i <= lines.length; i++) {
    const line = (position.line + (isBackward ? -i : i) + 2 * lines.length) % lines.length;
    const isFirst = i === 0;
    const isLast = i === lines.length;
    const hits = search(lines[line]).filter(([from]) => {
      if (isFirst) return isBackward ? from < position.column : from > position.column;
      if (isLast) return isBackward ? from >= position.column : from <= position.column;
      return true;
    });
    const hit = isBackward ? hits.at(-1) : hits[0];
    const isWrapped = isLast || (isBackward ? line > position.line : line < position.line);
    if (hit) return { from: { line, column: hit[0] }, to: { line, column: hit[1] }, isWrapped };
  }
  return undefined;
}
