/** Finds the boundaries of words, paragraphs and bracket pairs for vi. */
import type { TextPosition } from "../buffer.js";

type TextLines = readonly string[];

type ViCharacterClass = "blank" | "punctuation" | "word" | "hangul" | "hiragana" | "katakana" | "ideograph";

/**
 * Returns the character class for word motions. With `isBig` (`W`, `B`, `E`), all non-blanks share a class.
 * Source: vim, mbyte.c utf_class_buf
 */
function classOf(char: string, isBig: boolean): ViCharacterClass {
  if (isBlank(char)) return "blank";
  if (isBig) return "word";
  if (/[\uac00-\ud7a3\u1100-\u11ff\u3130-\u318f]/.test(char)) return "hangul";
  if (/[\u3040-\u309f]/.test(char)) return "hiragana";
  if (/[\u30a0-\u30ff]/.test(char)) return "katakana";
  if (/[\u4e00-\u9fff]/.test(char)) return "ideograph";
  return /[\p{L}\p{N}\p{M}_]/u.test(char) ? "word" : "punctuation";
}

const isBlank = (char: string): boolean => char === " " || char === "\t";

/** Finds the end of the run of same-class characters that starts at `column`. */
function endOfClassRun(text: string, column: number, isBig: boolean): number {
  const charClass = classOf(text[column], isBig);
  let index = column;
  while (index < text.length && classOf(text[index], isBig) === charClass) index++;
  return index;
}

/** Finds the start of the next word, for `w`. An empty line counts as a word. */
export function wordForward(lines: TextLines, { line, column }: TextPosition, isBig: boolean): TextPosition {
  const isOnWord = column < lines[line].length && !isBlank(lines[line][column]);
  let index = isOnWord ? endOfClassRun(lines[line], column, isBig) : column;
  for (let i = line; ; i++) {
    const text = lines[i];
    while (index < text.length && isBlank(text[index])) index++;
    if (index < text.length || i + 1 === lines.length || (i > line && text === "")) return { line: i, column: index };
    index = 0;
  }
}

/** Finds the start of the current or previous word, for `b`. An empty line counts as a word. */
export function wordBack(lines: TextLines, { line, column }: TextPosition, isBig: boolean): TextPosition {
  let index = column;
  for (let i = line; ;) {
    const text = lines[i];
    while (index > 0 && isBlank(text[index - 1])) index--;
    if (index > 0) return { line: i, column: wordAround(text, index - 1, isBig)[0] };
    if (i === 0 || (i < line && text === "")) return { line: i, column: 0 };
    i--;
    index = lines[i].length;
  }
}

/** Finds the last character of the current or next word, for `e`. */
export function wordEnd(lines: TextLines, { line, column }: TextPosition, isBig: boolean): TextPosition {
  let index = column + 1;
  for (let i = line; ; i++) {
    const text = lines[i];
    while (index < text.length && isBlank(text[index])) index++;
    if (index < text.length) return { line: i, column: endOfClassRun(text, index, isBig) - 1 };
    if (i + 1 === lines.length) return { line: i, column: Math.max(0, text.length - 1) };
    index = 0;
  }
}

/** The start and end of the word or run of blanks at a column. */
export function wordAround(text: string, column: number, isBig: boolean): readonly [from: number, to: number] {
  if (text === "") return [0, 0];
  const charClass = classOf(text[column], isBig);
  let from = column;
  while (from > 0 && classOf(text[from - 1], isBig) === charClass) from--;
  return [from, endOfClassRun(text, column, isBig)];
}

/** Finds the next or previous paragraph boundary, for `}` and `{`. */
export function findParagraphBoundary(lines: TextLines, line: number, direction: 1 | -1): TextPosition {
  let index = line;
  while (index + direction >= 0 && index + direction < lines.length && lines[index] === "") index += direction;
  while (index + direction >= 0 && index + direction < lines.length && lines[index] !== "") index += direction;
  return lines[index] === "" || direction < 0
    ? { line: index, column: 0 }
    : { line: index, column: lines[index].length };
}

const PAIRS = "()[]{}";

/** Returns the column at which a scan in this direction enters a line. */
const entryColumn = (text: string, direction: 1 | -1): number => (direction > 0 ? 0 : text.length - 1);

/** Finds the partner of the bracket at a position. */
export function matchingBracket(lines: TextLines, position: TextPosition): TextPosition | undefined {
  const bracket = lines[position.line][position.column];
  return PAIRS.includes(bracket) ? findPartner(lines, position, bracket, 0) : undefined;
}

/** Scans for the partner of `bracket`. `initialDepth` counts the brackets that are unmatched before the scan. */
function findPartner(
  lines: TextLines,
  from: TextPosition,
  bracket: string,
  initialDepth: number,
): TextPosition | undefined {
  const pairIndex = PAIRS.indexOf(bracket);
  // Opening brackets have even indexes in PAIRS, and are matched by searching forwards.
  const direction = pairIndex % 2 === 0 ? 1 : -1;
  const partner = PAIRS[pairIndex + direction];

  let depth = initialDepth;
  for (let i = from.line; i >= 0 && i < lines.length; i += direction) {
    const text = lines[i];
    const start = i === from.line ? Math.min(from.column, text.length - 1) : entryColumn(text, direction);
    for (let index = start; index >= 0 && index < text.length; index += direction) {
      if (text[index] === bracket) depth++;
      else if (text[index] === partner) depth--;
      if (depth === 0) return { line: i, column: index };
    }
  }
  return undefined;
}

/** The opening bracket of this kind that encloses a position. */
export function enclosingBracket(lines: TextLines, position: TextPosition, open: string): TextPosition | undefined {
  const close = PAIRS[PAIRS.indexOf(open) + 1];
  // If the cursor is on the closing bracket, the scan will count it.
  return findPartner(lines, position, close, lines[position.line][position.column] === close ? 0 : 1);
}
