/** Where words, paragraphs and pairs of brackets begin and end for vi. */
import type { TextPosition } from "../buffer.js";

type TextLines = readonly string[];

/**
 * The character class for word motions, 0 for blanks. Writing systems such as Hangul have their own class. Source: vim,
 * mbyte.c utf_class_buf
 */
function classOf(char: string, isBig: boolean): number {
  if (char === " " || char === "\t") return 0;
  if (isBig) return 1;
  if (/[\uac00-\ud7a3\u1100-\u11ff\u3130-\u318f]/.test(char)) return 3;
  if (/[\u3040-\u309f]/.test(char)) return 4;
  if (/[\u30a0-\u30ff]/.test(char)) return 5;
  if (/[\u4e00-\u9fff]/.test(char)) return 6;
  return /[\p{L}\p{N}\p{M}_]/u.test(char) ? 2 : 1;
}

/** Finds the end of the run of same-class characters that starts at `column`. */
function endOfClassRun(text: string, column: number, isBig: boolean): number {
  const kind = classOf(text[column], isBig);
  let at = column;
  while (at < text.length && classOf(text[at], isBig) === kind) at++;
  return at;
}

/** Finds the start of the next word, for `w`. An empty line counts as a word. */
export function wordForward(lines: TextLines, { line, column }: TextPosition, isBig: boolean): TextPosition {
  let at =
    column < lines[line].length && classOf(lines[line][column], isBig) !== 0
      ? endOfClassRun(lines[line], column, isBig)
      : column;
  for (let i = line; ; i++) {
    const text = lines[i];
    while (at < text.length && classOf(text[at], isBig) === 0) at++;
    if (at < text.length || i + 1 === lines.length || (i > line && text === "")) return { line: i, column: at };
    at = 0;
  }
}

export function wordBack(lines: TextLines, { line, column }: TextPosition, isBig: boolean): TextPosition {
  let at = column;
  for (let i = line; ; ) {
    const text = lines[i];
    while (at > 0 && classOf(text[at - 1], isBig) === 0) at--;
    if (at > 0) {
      const kind = classOf(text[at - 1], isBig);
      while (at > 0 && classOf(text[at - 1], isBig) === kind) at--;
      return { line: i, column: at };
    }
    if (i === 0 || (i < line && text === "")) return { line: i, column: 0 };
    i--;
    at = lines[i].length;
  }
}

/** Finds the last character of the current or next word, for `e`. */
export function wordEnd(lines: TextLines, { line, column }: TextPosition, isBig: boolean): TextPosition {
  let at = column + 1;
  for (let i = line; ; i++) {
    const text = lines[i];
    while (at < text.length && classOf(text[at], isBig) === 0) at++;
    if (at < text.length) return { line: i, column: endOfClassRun(text, at, isBig) - 1 };
    if (i + 1 === lines.length) return { line: i, column: Math.max(0, text.length - 1) };
    at = 0;
  }
}

/** The start and end of the word or run of blanks at a column. */
export function wordAround(text: string, column: number, isBig: boolean): readonly [from: number, to: number] {
  if (text === "") return [0, 0];
  const kind = classOf(text[column], isBig);
  let from = column;
  while (from > 0 && classOf(text[from - 1], isBig) === kind) from--;
  return [from, endOfClassRun(text, column, isBig)];
}

/** Finds the next or previous paragraph boundary, for `}` and `{`. */
export function paragraph(lines: TextLines, line: number, by: 1 | -1): TextPosition {
  let at = line;
  while (at + by >= 0 && at + by < lines.length && lines[at] === "") at += by;
  while (at + by >= 0 && at + by < lines.length && lines[at] !== "") at += by;
  return lines[at] === "" || by < 0 ? { line: at, column: 0 } : { line: at, column: lines[at].length };
}

const PAIRS = "()[]{}";

/** Finds the matching bracket. */
export function matchingBracket(lines: TextLines, { line, column }: TextPosition): TextPosition | undefined {
  const bracket = lines[line][column];
  const index = PAIRS.indexOf(bracket);
  if (index < 0) return undefined;
  const by = index % 2 === 0 ? 1 : -1;
  const other = PAIRS[index + by];
  let depth = 0;
  for (let i = line; i >= 0 && i < lines.length; i += by) {
    const text = lines[i];
    for (let at = i === line ? column : by > 0 ? 0 : text.length - 1; at >= 0 && at < text.length; at += by) {
      if (text[at] === bracket) depth++;
      else if (text[at] === other && --depth === 0) return { line: i, column: at };
    }
  }
  return undefined;
}

/** The opening bracket of this kind that encloses a position. */
export function enclosingBracket(
  lines: TextLines,
  { line, column }: TextPosition,
  open: string,
): TextPosition | undefined {
  const close = PAIRS[PAIRS.indexOf(open) + 1];
  let depth = lines[line][column] === close ? 0 : 1;
  for (let i = line; i >= 0; i--)
    for (let at = i === line ? column : lines[i].length - 1; at >= 0; at--) {
      if (lines[i][at] === close) depth++;
      else if (lines[i][at] === open && --depth === 0) return { line: i, column: at };
    }
  return undefined;
}
