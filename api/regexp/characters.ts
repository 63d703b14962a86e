/**
 * Reads the parts of a pattern that stand for one character: literals, escapes, named classes and brackets.
 * Source: Go's regexp/syntax, with the flags of regexp.Compile.
 */
import { RegExpError } from "./error.js";
import {
  MAX_RUNE,
  negateRanges,
  normalizeRanges,
  PERL_CLASSES,
  POSIX_CLASSES,
  type RuneRanges,
  unicodeClass,
  withCaseVariants,
} from "./ranges.js";

const BAD_CLASS = "invalid character class range";
const BAD_ESCAPE = "invalid escape sequence";
const MAX_HEX_BRACES_LENGTH = 1000;
const CONTROL_ESCAPES: Readonly<Record<string, number>> = { a: 7, f: 12, n: 10, r: 13, t: 9, v: 11 };

/** A position in a pattern. */
export class PatternCursor {
  offset = 0;
  /** Saves searching the rest of the pattern for `:]` at each `[:`. */
  readonly lastPosixEnd: number;

  constructor(readonly text: string) {
    this.lastPosixEnd = text.lastIndexOf(":]");
  }

  get isAtEnd(): boolean {
    return this.offset >= this.text.length;
  }

  /** Consumes what a sticky expression matches here. */
  take(syntax: RegExp): RegExpExecArray | null {
    syntax.lastIndex = this.offset;
    const match = syntax.exec(this.text);
    if (match) this.offset = syntax.lastIndex;
    return match;
  }

  since(start: number): string {
    return this.text.slice(start, this.offset);
  }
}

const runeOf = (char: string): number => char.codePointAt(0) as number;

function bracedHex([written, digits, end]: RegExpExecArray): number {
  const rune = Number.parseInt(digits, 16);
  if (rune > MAX_RUNE) {
    // The error ends at the digit that makes the value too large: the sixth significant one, or the seventh after `10`.
    throw new RegExpError(BAD_ESCAPE, /^\\x\{0*(?:10.{5}|.{6})/.exec(written)?.[0]);
  }
  if (digits === "" || end !== "}" || digits.length + 2 > MAX_HEX_BRACES_LENGTH)
    throw new RegExpError(BAD_ESCAPE, written);
  return rune;
}

/** The ways to write one character. */
const SPELLINGS: readonly (readonly [syntax: RegExp, decode: (match: RegExpExecArray) => number])[] = [
  [/[^\\]/uy, ([char]) => runeOf(char)],
  [/\\([^0-9A-Za-z\x80-\uffff])/y, ([, char]) => runeOf(char)],
  [/\\([afnrtv])/y, ([, letter]) => CONTROL_ESCAPES[letter]],
  [/\\([0-7]{2,3}|0)/y, ([, digits]) => Number.parseInt(digits, 8)],
  [/\\x([\da-fA-F]{2})/y, ([, digits]) => Number.parseInt(digits, 16)],
  [/\\x\{([\da-fA-F]*)(.?)/sy, bracedHex],
];

function readRune(cursor: PatternCursor): number {
  for (const [syntax, decode] of SPELLINGS) {
    const match = cursor.take(syntax);
    if (match) return decode(match);
  }
  const bad = cursor.take(/\\x.{0,2}/sy) ?? cursor.take(/\\./suy);
  throw bad ? new RegExpError(BAD_ESCAPE, bad[0]) : new RegExpError("trailing backslash at end of expression", "");
}

/** A set as it is written. Case variants have to be added before it is negated. */
interface WrittenRuneSet {
  readonly ranges: RuneRanges;
  readonly isNegated?: boolean;
}

/** Named classes are large and shared, so what is derived from them is remembered. */
function cachedIfLarge(derive: (ranges: RuneRanges) => RuneRanges): (ranges: RuneRanges) => RuneRanges {
  const cache = new WeakMap<RuneRanges, RuneRanges>();
  return (ranges) => {
    if (ranges.length <= 2) return derive(ranges);
    const derived = cache.get(ranges) ?? derive(ranges);
    cache.set(ranges, derived);
    return derived;
  };
}
const caselessSet = cachedIfLarge(withCaseVariants);
const complement = cachedIfLarge(negateRanges);

function resolveSet({ ranges, isNegated }: WrittenRuneSet, ignoresCase: boolean): RuneRanges {
  const members = ignoresCase ? caselessSet(ranges) : ranges;
  return isNegated ? complement(members) : members;
}

export const runeSet = (rune: number, ignoresCase: boolean): RuneRanges =>
  resolveSet({ ranges: [rune, rune] }, ignoresCase);

function readClassEscape(cursor: PatternCursor): WrittenRuneSet | undefined {
  const match = cursor.take(/\\(?:([dswDSW])|[pP](?:\{(\^?)([^}]*)\}|([^{])|.+))/suy);
  if (!match) return undefined;
  const [written, perlLetter, caret, longName, shortName = ""] = match;
  const ranges = perlLetter ? PERL_CLASSES[perlLetter.toLowerCase()] : unicodeClass(longName ?? shortName);
  if (!ranges) throw new RegExpError(BAD_CLASS, written);
  return { ranges, isNegated: /[A-Z]/.test(written[1]) !== (caret === "^") };
}

function readPosixClass(cursor: PatternCursor): WrittenRuneSet | undefined {
  const match = cursor.offset < cursor.lastPosixEnd && cursor.take(/\[:(\^?)(.*?):\]/sy);
  if (!match) return undefined;
  const [written, caret, name] = match;
  if (!Object.hasOwn(POSIX_CLASSES, name)) throw new RegExpError(BAD_CLASS, written);
  return { ranges: POSIX_CLASSES[name], isNegated: caret === "^" };
}

function readRange(cursor: PatternCursor): WrittenRuneSet {
  const start = cursor.offset;
  const low = readRune(cursor);
  const high = cursor.take(/-(?=[^\]])/y) ? readRune(cursor) : low;
  if (high < low) throw new RegExpError(BAD_CLASS, cursor.since(start));
  return { ranges: [low, high] };
}

/** Reads the syntax for one character, and returns the characters that it matches. */
export function readCharacterSet(cursor: PatternCursor, ignoresCase: boolean): RuneRanges {
  const bracket = cursor.take(/\[\^?/y);
  if (!bracket) {
    const named = readClassEscape(cursor);
    return named ? resolveSet(named, ignoresCase) : runeSet(readRune(cursor), ignoresCase);
  }

  // Brackets have at least one member, so a first `]` does not close them.
  const members = new Set<RuneRanges>();
  do {
    if (cursor.isAtEnd) throw new RegExpError("missing closing ]", cursor.since(bracket.index));
    members.add(resolveSet(readPosixClass(cursor) ?? readClassEscape(cursor) ?? readRange(cursor), ignoresCase));
  } while (!cursor.take(/\]/y));
  const union = normalizeRanges([...members].flat());
  return bracket[0] === "[^" ? negateRanges(union) : union;
}
