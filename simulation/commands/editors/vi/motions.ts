/** vi's motions: keys that move the cursor, or that give an operator its range, as in `d2w`. */
import { isBefore, type TextPosition } from "../buffer.js";
import { nextCharIndex, previousCharIndex } from "../characters.js";
import { findParagraphBoundary, matchingBracket, wordBack, wordEnd, wordForward } from "./boundaries.js";
import { promptAndSearch, searchNext, searchWord } from "./search.js";
import type { ViSession, ViSteps } from "./session.js";

export interface ViMotion {
  readonly to: TextPosition;
  /**
   * What an operator covers: whole lines (`lines`), the text including the last character (`with`), or the text
   * excluding it (`without`).
   */
  readonly kind: "lines" | "with" | "without";
}

/** Computes a key's motion. `count` is undefined if the user typed no count. */
type MoveKey = (vi: ViSession, count: number | undefined) => ViMotion | undefined;

const linewiseMotion = (to: TextPosition): ViMotion => ({ to, kind: "lines" });
const exclusiveMotion = (to: TextPosition): ViMotion => ({ to, kind: "without" });
const inclusiveMotion = (to: TextPosition): ViMotion => ({ to, kind: "with" });

/** Caps the repeat count of a motion, so that a huge count cannot block the process. */
const MAX_STEPS = 100_000;

// Values of `isBigWord`. A small word ends at punctuation, and a big word only at whitespace.
const SMALL_WORD = false;
const BIG_WORD = true;

function repeatMotion(
  count: number | undefined,
  from: TextPosition,
  next: (position: TextPosition) => TextPosition,
): TextPosition {
  let position = from;
  for (let i = 0; i < Math.min(count ?? 1, MAX_STEPS); i++) {
    const to = next(position);
    if (to.line === position.line && to.column === position.column) break;
    position = to;
  }
  return position;
}

function verticalMotion(vi: ViSession, delta: number): ViMotion | undefined {
  const { line } = vi.cursor;
  const isAtEdge = delta < 0 ? line === 0 : line + 1 === vi.lines.length;
  if (isAtEdge) return undefined;
  const position = vi.clampToCharacter(vi.verticalMoves.moveBy(delta));
  vi.verticalMoves.recordAdjustedPosition(position);
  return linewiseMotion(position);
}

const horizontalMotion =
  (direction: 1 | -1): MoveKey =>
  (vi, count) => {
    const { line } = vi.cursor;
    const to = repeatMotion(count, vi.cursor, (position) => ({
      line,
      column: (direction > 0 ? nextCharIndex : previousCharIndex)(vi.line, position.column),
    }));
    return exclusiveMotion(to);
  };

const wordForwardMotion =
  (isBigWord: boolean): MoveKey =>
  (vi, count) =>
    exclusiveMotion(repeatMotion(count, vi.cursor, (position) => wordForward(vi.lines, position, isBigWord)));

const wordEndMotion =
  (isBigWord: boolean): MoveKey =>
  (vi, count) =>
    inclusiveMotion(repeatMotion(count, vi.cursor, (position) => wordEnd(vi.lines, position, isBigWord)));

const wordBackMotion =
  (isBigWord: boolean): MoveKey =>
  (vi, count) => {
    const isAtBufferStart = vi.cursor.line + vi.cursor.column === 0;
    if (isAtBufferStart) return undefined;
    return exclusiveMotion(repeatMotion(count, vi.cursor, (position) => wordBack(vi.lines, position, isBigWord)));
  };

const toLine = (vi: ViSession, line: number): ViMotion => {
  vi.markJump();
  return linewiseMotion(vi.firstNonBlank(line));
};

/** Returns the index of the nearest `char` after or before `index`, or -1. */
function nextOccurrence(line: string, char: string, index: number, isBackward: boolean): number {
  if (!isBackward) return line.indexOf(char, index + 1);
  return index > 0 ? line.lastIndexOf(char, index - 1) : -1;
}

/**
 * Finds a character in the current line, for `f`, `F`, `t` and `T`. `t` and `T` stop next to the match, so a repeated
 * search (`isRepeat`) must skip that match to make progress.
 */
function toCharacter(vi: ViSession, key: string, char: string, count = 1, isRepeat = false): ViMotion | undefined {
  const { line, cursor } = vi;
  const isBackward = key === "F" || key === "T";
  const stopsBeforeMatch = key === "t" || key === "T";
  let index = cursor.column;
  if (isRepeat && stopsBeforeMatch && count === 1) index += isBackward ? -1 : 1;
  for (let i = 0; i < count; i++) {
    index = nextOccurrence(line, char, index, isBackward);
    if (index < 0) return undefined;
  }

  let column = index;
  if (stopsBeforeMatch) column = isBackward ? index + char.length : previousCharIndex(line, index);
  return isBackward ? exclusiveMotion({ line: cursor.line, column }) : inclusiveMotion({ line: cursor.line, column });
}

function repeatFind(vi: ViSession, count: number | undefined, isReversed: boolean): ViMotion | undefined {
  if (!vi.lastCharSearch) return undefined;
  const { key, char } = vi.lastCharSearch;
  const oppositeKey = key === key.toLowerCase() ? key.toUpperCase() : key.toLowerCase();
  return toCharacter(vi, isReversed ? oppositeKey : key, char, count, true);
}

/** `%`: moves to the matching bracket or, with a count, to that percentage of the file. */
function toMatchingBracket(vi: ViSession, count: number | undefined): ViMotion | undefined {
  if (count !== undefined) return toLine(vi, Math.ceil((count * vi.lines.length) / 100) - 1);
  const { line, column } = vi.cursor;
  const index = vi.line.slice(column).search(/[()[\]{}]/);
  const found = index < 0 ? undefined : matchingBracket(vi.lines, { line, column: column + index });
  return found && inclusiveMotion(found);
}

const left = horizontalMotion(-1);
const MOVES: Readonly<Record<string, MoveKey>> = {
  h: left,
  left,
  backspace: (vi, count) => {
    const { line, column } = vi.cursor;
    return column === 0 && line > 0
      ? exclusiveMotion(vi.clampToCharacter({ line: line - 1, column: vi.lines[line - 1].length }))
      : left(vi, count);
  },
  l: horizontalMotion(1),
  right: horizontalMotion(1),
  " ": (vi, count) => {
    const { line, column } = vi.cursor;
    return nextCharIndex(vi.line, column) >= vi.line.length && line + 1 < vi.lines.length
      ? exclusiveMotion({ line: line + 1, column: 0 })
      : horizontalMotion(1)(vi, count);
  },
  j: (vi, count = 1) => verticalMotion(vi, count),
  down: (vi, count = 1) => verticalMotion(vi, count),
  "^N": (vi, count = 1) => verticalMotion(vi, count),
  k: (vi, count = 1) => verticalMotion(vi, -count),
  up: (vi, count = 1) => verticalMotion(vi, -count),
  "^P": (vi, count = 1) => verticalMotion(vi, -count),
  enter: (vi, count = 1) =>
    vi.cursor.line + count < vi.lines.length ? linewiseMotion(vi.firstNonBlank(vi.cursor.line + count)) : undefined,
  "+": (vi, count = 1) =>
    vi.cursor.line + count < vi.lines.length ? linewiseMotion(vi.firstNonBlank(vi.cursor.line + count)) : undefined,
  "-": (vi, count = 1) =>
    vi.cursor.line >= count ? linewiseMotion(vi.firstNonBlank(vi.cursor.line - count)) : undefined,
  _: (vi, count = 1) => linewiseMotion(vi.firstNonBlank(vi.cursor.line + count - 1)),
  "0": (vi) => exclusiveMotion({ line: vi.cursor.line, column: 0 }),
  home: (vi) => exclusiveMotion({ line: vi.cursor.line, column: 0 }),
  "^": (vi) => exclusiveMotion(vi.firstNonBlank(vi.cursor.line)),
  "|": (vi, count = 1) => exclusiveMotion({ line: vi.cursor.line, column: Math.min(count - 1, vi.line.length) }),
  $: (vi, count = 1) => {
    const line = Math.min(vi.lines.length, vi.cursor.line + count) - 1;
    return inclusiveMotion(vi.clampToCharacter({ line, column: vi.lines[line].length }));
  },
  end: (vi, count) => MOVES.$(vi, count),
  w: wordForwardMotion(SMALL_WORD),
  W: wordForwardMotion(BIG_WORD),
  "word right": wordForwardMotion(BIG_WORD),
  b: wordBackMotion(SMALL_WORD),
  B: wordBackMotion(BIG_WORD),
  "word left": wordBackMotion(BIG_WORD),
  e: wordEndMotion(SMALL_WORD),
  E: wordEndMotion(BIG_WORD),
  G: (vi, count = vi.lines.length) => toLine(vi, count - 1),
  "last line": (vi) => toLine(vi, vi.lines.length - 1),
  "first line": (vi) => toLine(vi, 0),
  H: (vi, count = 1) => toLine(vi, vi.top.line + count - 1),
  M: (vi) => toLine(vi, Math.floor((vi.top.line + Math.min(vi.lines.length - 1, vi.top.line + vi.height - 1)) / 2)),
  L: (vi, count = 1) => toLine(vi, Math.min(vi.lines.length, vi.top.line + vi.height) - count),
  "}": (vi, count) =>
    exclusiveMotion(repeatMotion(count, vi.cursor, ({ line }) => findParagraphBoundary(vi.lines, line, 1))),
  "{": (vi, count) =>
    exclusiveMotion(repeatMotion(count, vi.cursor, ({ line }) => findParagraphBoundary(vi.lines, line, -1))),
  "%": toMatchingBracket,
  ";": (vi, count) => repeatFind(vi, count, false),
  ",": (vi, count) => repeatFind(vi, count, true),
  n: (vi, count = 1) => jump(vi, () => searchNext(vi, count)),
  N: (vi, count = 1) => jump(vi, () => searchNext(vi, count, true)),
  "*": (vi, count = 1) => jump(vi, () => searchWord(vi, false, count)),
  "#": (vi, count = 1) => jump(vi, () => searchWord(vi, true, count)),
};

/** Moves to the position that `find` returns, and records the old position for `''`. */
function jump(vi: ViSession, find: () => TextPosition): ViMotion {
  const to = find();
  vi.markJump();
  return exclusiveMotion(to);
}

function* readCharacterMotion(vi: ViSession, key: string, count: number | undefined): ViSteps<ViMotion | undefined> {
  const { name } = yield;
  if ([...name].length !== 1) return undefined;
  vi.lastCharSearch = { key, char: name };
  return toCharacter(vi, key, name, count);
}

function* readSearchMotion(vi: ViSession, key: string, count: number | undefined): ViSteps<ViMotion | undefined> {
  const from = vi.cursor;
  const to = yield* promptAndSearch(vi, key, count ?? 1);
  if (to) vi.marks.set("'", from);
  return to && exclusiveMotion(to);
}

/** Reads a mark's name. A quote moves to the mark's line, and a backtick to its exact position. */
function* readMarkMotion(vi: ViSession, key: string): ViSteps<ViMotion | undefined> {
  const { name } = yield;
  const mark = vi.marks.get(name === "`" ? "'" : name);
  if (!mark || mark.line >= vi.lines.length) return undefined;
  vi.markJump();
  return key === "'" ? linewiseMotion(vi.firstNonBlank(mark.line)) : exclusiveMotion(vi.clampToCharacter(mark));
}

/** `ge`: goes back two words, and then advances to the last word end before the cursor. */
function toPreviousWordEnd({ lines, cursor }: ViSession): ViMotion | undefined {
  const begin = wordBack(lines, wordBack(lines, cursor, SMALL_WORD), SMALL_WORD);
  let to = wordEnd(lines, { ...begin, column: begin.column - 1 }, SMALL_WORD);
  let next = wordEnd(lines, to, SMALL_WORD);
  while (isBefore(next, cursor) && isBefore(to, next)) {
    to = next;
    next = wordEnd(lines, to, SMALL_WORD);
  }
  return isBefore(to, cursor) ? inclusiveMotion(to) : undefined;
}

/**
 * Reads the motion that starts with this key. Returns undefined if the keys are not a motion, or if the cursor cannot
 * move that way. Throws ViError or RegexError.
 */
export function* readMotion(vi: ViSession, key: string, count: number | undefined): ViSteps<ViMotion | undefined> {
  if (Object.hasOwn(MOVES, key)) return MOVES[key](vi, count);
  if (/^[fFtT]$/.test(key)) return yield* readCharacterMotion(vi, key, count);
  if (key === "/" || key === "?") return yield* readSearchMotion(vi, key, count);
  if (key === "'" || key === "`") return yield* readMarkMotion(vi, key);
  if (key !== "g") return undefined;

  const { name } = yield;
  if (name === "g") return toLine(vi, (count ?? 1) - 1);
  if (name === "j" || name === "k") return MOVES[name](vi, count);
  return name === "e" ? toPreviousWordEnd(vi) : undefined;
}
