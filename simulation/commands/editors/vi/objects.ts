/**
 * vi's text objects, as in `ciw`, `di"`, `da(` and `dip`. `isAround` selects the `a` form, which includes the
 * delimiters or adjacent blanks.
 */
import type { TextPosition } from "../buffer.js";
import { enclosingBracket, matchingBracket, wordAround } from "./boundaries.js";
import type { ViRange } from "./operators.js";
import type { ViSession } from "./session.js";

const OPENING_BRACKET_BY_KEY: Readonly<Record<string, string>> = {
  "(": "(",
  ")": "(",
  b: "(",
  "[": "[",
  "]": "[",
  "{": "{",
  "}": "{",
  B: "{",
};

/** Selects columns of the cursor's line. `to` is exclusive. */
function rangeInLine(cursor: TextPosition, from: number, to: number): ViRange {
  return { from: { ...cursor, column: from }, to: { ...cursor, column: to }, isLinewise: false };
}

function wordObject(vi: ViSession, isAround: boolean, isBigWord: boolean): ViRange {
  const { line, cursor } = vi;
  let [from, to] = wordAround(line, cursor.column, isBigWord);
  const isBlank = (at: number): boolean => line[at] === " " || line[at] === "\t";
  if (!isAround) return rangeInLine(cursor, from, to);

  if (isBlank(from)) {
    // On blanks, `aw` also selects the following word.
    if (to < line.length) [, to] = wordAround(line, to, isBigWord);
  } else if (isBlank(to)) {
    // On a word, `aw` also selects the blanks after it or, if there are none, those before it.
    while (isBlank(to)) to++;
  } else {
    while (from > 0 && isBlank(from - 1)) from--;
  }
  return rangeInLine(cursor, from, to);
}

/** Pairs the line's unescaped quotes from the left, and selects the first pair that ends at or after the cursor. */
function quoteObject(vi: ViSession, isAround: boolean, quote: string): ViRange | undefined {
  const { line, cursor } = vi;
  const unescapedQuote = new RegExp(`(?<!\\\\)${quote}`, "g");
  const quoteColumns = [...line.matchAll(unescapedQuote)].map(({ index }) => index);
  for (let i = 0; i + 1 < quoteColumns.length; i += 2) {
    const from = quoteColumns[i];
    const to = quoteColumns[i + 1];
    if (cursor.column > to) continue;
    if (!isAround) return rangeInLine(cursor, from + 1, to);

    // The `a` form also selects the spaces after the closing quote or, if there are none, those before the opening
    // quote.
    let start = from;
    let end = to + 1;
    if (line[end] === " ") {
      while (line[end] === " ") end++;
    } else {
      while (line[start - 1] === " ") start--;
    }
    return rangeInLine(cursor, start, end);
  }
  return undefined;
}

/** Finds the next opening bracket, which is used if the cursor is not inside a pair. */
function nextOpeningBracket({ lines, cursor }: ViSession, open: string): TextPosition | undefined {
  for (let line = cursor.line; line < lines.length; line++) {
    const column = lines[line].indexOf(open, line === cursor.line ? cursor.column : 0);
    if (column >= 0) return { line, column };
  }
  return undefined;
}

function bracketObject(vi: ViSession, isAround: boolean, open: string): ViRange | undefined {
  const from = enclosingBracket(vi.lines, vi.cursor, open) ?? nextOpeningBracket(vi, open);
  const to = from && matchingBracket(vi.lines, from);
  if (!from || !to) return undefined;
  if (isAround) return { from, to: { ...to, column: to.column + 1 }, isLinewise: false };

  const openingEndsLine = from.column + 1 === vi.lines[from.line].length;
  const closingStartsLine = /^\s*$/.test(vi.lines[to.line].slice(0, to.column));
  const hasLinesBetween = to.line > from.line + 1;
  // For a multi-line block, select only the lines between the brackets.
  if (openingEndsLine && closingStartsLine && hasLinesBetween)
    return {
      from: { line: from.line + 1, column: 0 },
      to: { line: to.line - 1, column: vi.lines[to.line - 1].length },
      isLinewise: true,
    };
  return { from: { ...from, column: from.column + 1 }, to, isLinewise: false };
}

function paragraphObject({ lines, cursor }: ViSession, isAround: boolean): ViRange {
  const isEmpty = (line: number): boolean => /^\s*$/.test(lines[line]);
  const startsOnEmptyLine = isEmpty(cursor.line);
  let from = cursor.line;
  let to = cursor.line;
  while (from > 0 && isEmpty(from - 1) === startsOnEmptyLine) from--;
  while (to + 1 < lines.length && isEmpty(to + 1) === startsOnEmptyLine) to++;

  // `ap` also selects the next run of blank or non-blank lines. At the end of the buffer, it takes the previous run.
  if (isAround && to + 1 === lines.length) {
    while (from > 0 && isEmpty(from - 1) !== startsOnEmptyLine) from--;
  } else if (isAround) {
    while (to + 1 < lines.length && isEmpty(to + 1) !== startsOnEmptyLine) to++;
  }
  return { from: { line: from, column: 0 }, to: { line: to, column: lines[to].length }, isLinewise: true };
}

/** Finds the text object at the cursor. `key` is the key typed after `i` or `a`. */
export function findTextObject(vi: ViSession, isAround: boolean, key: string): ViRange | undefined {
  if (key === "w" || key === "W") return wordObject(vi, isAround, key === "W");
  if (/^["'`]$/.test(key)) return quoteObject(vi, isAround, key);
  if (key === "p") return paragraphObject(vi, isAround);
  return Object.hasOwn(OPENING_BRACKET_BY_KEY, key)
    ? bracketObject(vi, isAround, OPENING_BRACKET_BY_KEY[key])
    : undefined;
}
