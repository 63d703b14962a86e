/**
 * Matches shell patterns: `*`, `?`, `[a-z]` and backslash escapes. A pattern is split into segments at each `*`. No
 * backtracking is needed, because a segment's earliest match leaves the most room for the later segments.
 */
import { countMatchSteps } from "../../../api/regexp/limit.js";
import { memoizeRecent } from "../text/memoize.js";

/** Matches one character, by equality or with a predicate. Undefined matches any character. */
export type PatternCharacter = string | ((char: string) => boolean) | undefined;

interface Segment {
  /** The segment as a string, if it has only literal characters. */
  readonly text?: string;
  readonly units: readonly PatternCharacter[];
}

export interface GlobPattern {
  /** The parts between the stars. */
  readonly segments: readonly Segment[];
  /** For extglob patterns: the end positions of all matches that start at `from`. */
  readonly findMatchEnds?: (text: string, from: number) => ReadonlySet<number>;
}

const CLASSES: Readonly<Record<string, RegExp>> = {
  alnum: /[\p{L}\p{N}]/u,
  alpha: /\p{L}/u,
  blank: /[ \t]/,
  cntrl: /\p{Cc}/u,
  digit: /[0-9]/,
  graph: /[^\s\p{Cc}]/u,
  lower: /\p{Ll}/u,
  print: /[^\p{Cc}]/u,
  punct: /[!-/:-@[-`{-~]/,
  space: /\s/,
  upper: /\p{Lu}/u,
  xdigit: /[0-9A-Fa-f]/,
};

/** How many characters are examined for a named class such as `[:alpha:]`. */
const MAX_CLASS_LENGTH = 12;
const NO_LATER_MATCH = -2;

/** Parses one character, which a backslash may escape. */
function parseLiteral(text: string, index: number): { readonly unit: string; readonly end: number } {
  const from = text[index] === "\\" && index + 1 < text.length ? index + 1 : index;
  const literal = String.fromCodePoint(text.codePointAt(from) ?? 0);
  return { unit: literal, end: from + literal.length };
}

/** Parses one item between brackets: a named class such as `[:alpha:]`, a range such as `a-z`, or a character. */
function parseBracketItem(
  text: string,
  index: number,
): { readonly test: (char: string) => boolean; readonly end: number } {
  const namedClass = /^\[:([a-z]+):\]/.exec(text.slice(index, index + MAX_CLASS_LENGTH));
  if (namedClass) {
    const [match, name] = namedClass;
    // An unknown class matches no character.
    const classPattern = Object.hasOwn(CLASSES, name) ? CLASSES[name] : /$^/;
    return { test: (char) => classPattern.test(char), end: index + match.length };
  }

  const first = parseLiteral(text, index);
  const afterHyphen = first.end + 1;
  const isRange = text[first.end] === "-" && text[afterHyphen] !== "]" && afterHyphen < text.length;
  if (!isRange) return { test: (char) => char === first.unit, end: first.end };

  const last = parseLiteral(text, afterHyphen);
  const low = first.unit.codePointAt(0) ?? 0;
  const high = last.unit.codePointAt(0) ?? 0;
  const isInRange = (char: string): boolean => {
    const code = char.codePointAt(0) ?? 0;
    return code >= low && code <= high;
  };
  return { test: isInRange, end: last.end };
}

/** Parses `[…]`. Returns undefined if the closing bracket is missing. */
function parseBracketExpression(
  text: string,
  from: number,
): { readonly unit: PatternCharacter; readonly end: number } | undefined {
  let index = from + 1;
  const isNegated = text[index] === "!" || text[index] === "^";
  if (isNegated) index++;

  const tests: ((char: string) => boolean)[] = [];
  // The first item is always read, because a `]` in that position is a literal.
  do {
    if (index >= text.length) return undefined;
    const { test, end } = parseBracketItem(text, index);
    tests.push(test);
    index = end;
  } while (text[index] !== "]");
  const unit = (char: string): boolean => {
    countMatchSteps(tests.length);
    return tests.some((test) => test(char)) !== isNegated;
  };
  return { unit, end: index + 1 };
}

/** Parses a pattern element that matches one character. */
export function parsePatternCharacter(
  text: string,
  index: number,
): { readonly unit: PatternCharacter; readonly end: number } {
  const char = text[index];
  if (char === "?") return { unit: undefined, end: index + 1 };
  const bracketExpression = char === "[" ? parseBracketExpression(text, index) : undefined;
  return bracketExpression ?? parseLiteral(text, index);
}

export const compileGlob = memoizeRecent((text): GlobPattern => {
  const segments: PatternCharacter[][] = [[]];
  for (let index = 0; index < text.length;) {
    if (text[index] === "*") {
      segments.push([]);
      index++;
      continue;
    }
    const { unit, end } = parsePatternCharacter(text, index);
    segments[segments.length - 1].push(unit);
    index = end;
  }
  return {
    segments: segments.map((units) =>
      units.every((unit) => typeof unit === "string") ? { units, text: units.join("") } : { units },
    ),
  };
});

/** Matches a segment at a position. Returns the end of the match, or -1. */
function matchSegment(segment: Segment, text: string, index: number): number {
  countMatchSteps(1 + segment.units.length);
  if (segment.text !== undefined) return text.startsWith(segment.text, index) ? index + segment.text.length : -1;
  let end = index;
  for (const unit of segment.units) {
    if (end >= text.length) return -1;
    const char = String.fromCodePoint(text.codePointAt(end) as number);
    if (typeof unit === "string" && unit !== char) return -1;
    if (typeof unit === "function" && !unit(char)) return -1;
    end += char.length;
  }
  return end;
}

/** Finds the first or last match at or after `from`. */
function findSegment(
  segment: Segment,
  text: string,
  from: number,
  occurrence: "first" | "last",
): { readonly index: number; readonly end: number } | undefined {
  const isLast = occurrence === "last";
  if (segment.text !== undefined) {
    const index = isLast ? text.lastIndexOf(segment.text) : text.indexOf(segment.text, from);
    return index < from ? undefined : { index, end: index + segment.text.length };
  }
  for (let i = from; i <= text.length; i++) {
    const index = isLast ? text.length + from - i : i;
    const end = matchSegment(segment, text, index);
    if (end >= 0) return { index, end };
  }
  return undefined;
}

/**
 * Returns the end of the longest or shortest match that starts at `from`. Returns -1 if there is none, and -2 if no
 * later start can match either.
 */
export function prefixEnd(
  { segments, findMatchEnds }: GlobPattern,
  text: string,
  from: number,
  isLongest: boolean,
): number {
  if (findMatchEnds) {
    const matchEnds = [...findMatchEnds(text, from)];
    if (matchEnds.length === 0) return -1;
    return isLongest ? Math.max(...matchEnds) : Math.min(...matchEnds);
  }
  let end = matchSegment(segments[0], text, from);
  if (end < 0) return -1;
  for (let i = 1; i < segments.length; i++) {
    const found = findSegment(segments[i], text, end, isLongest && i === segments.length - 1 ? "last" : "first");
    if (!found) return NO_LATER_MATCH;
    end = found.end;
  }
  return end;
}

/** Finds the start of a matching suffix, or returns -1. */
export function suffixStart({ segments, findMatchEnds }: GlobPattern, text: string, isLongest: boolean): number {
  if (findMatchEnds) {
    const starts = Array.from({ length: text.length + 1 }, (_, i) => (isLongest ? i : text.length - i));
    return starts.find((start) => findMatchEnds(text, start).has(text.length)) ?? -1;
  }

  const lastSegment = segments[segments.length - 1];
  let start: number;
  if (lastSegment.text !== undefined)
    start = text.endsWith(lastSegment.text) ? text.length - lastSegment.text.length : -1;
  else start = matchAtEnd(lastSegment, text);
  if (start < 0) return -1;

  // Match the other segments from right to left, each as late as possible. For the longest suffix, the first segment
  // matches as early as possible instead.
  for (let i = segments.length - 2; i >= 0; i--) {
    const head = text.slice(0, start);
    const found = findSegment(segments[i], head, 0, isLongest && i === 0 ? "first" : "last");
    if (!found) return -1;
    start = found.index;
  }
  return start;
}

/** Returns the start of the segment if it matches at the end of the text, or -1. */
function matchAtEnd(segment: Segment, text: string): number {
  let start = text.length;
  for (const _ of segment.units) {
    if (start <= 0) return -1;
    // Step back one code point, which is two code units for a surrogate pair.
    start -= start > 1 && (text.codePointAt(start - 2) as number) > 0xffff ? 2 : 1;
  }
  return matchSegment(segment, text, start) === text.length ? start : -1;
}

export function matchesGlob(pattern: GlobPattern, text: string): boolean {
  const { segments, findMatchEnds } = pattern;
  if (findMatchEnds) return findMatchEnds(text, 0).has(text.length);
  if (segments.length === 1) return matchSegment(segments[0], text, 0) === text.length;
  // Match the last segment at the end of the text, and the other segments from its start. The two matches must not
  // overlap.
  const start = suffixStart({ segments: segments.slice(-1) }, text, false);
  if (start < 0) return false;
  const end = prefixEnd({ segments: segments.slice(0, -1) }, text, 0, false);
  return end >= 0 && end <= start;
}

/** Whether a string has unescaped glob metacharacters. */
export function hasGlobCharacters(text: string): boolean {
  if (!/[*?\]]/.test(text)) return false;
  const lastBracket = text.lastIndexOf("]");
  for (let index = 0; index < text.length; index++) {
    const char = text[index];
    if (char === "\\") index++;
    else if (char === "*" || char === "?") return true;
    // A `[` without a later `]` is literal, as in the `[` command.
    else if (char === "[" && lastBracket > index + 1) return true;
  }
  return false;
}

/** A part of a text that splits no escape. One `replace` with millions of matches would need hundreds of megabytes. */
const PORTION = /(?:\\.|.){1,4096}/gs;

/** Escapes glob metacharacters with backslashes. */
export const escapeGlob = (text: string): string =>
  /[\\*?[\]!^()|-]/.test(text) ? text.replace(PORTION, (part) => part.replace(/[\\*?[\]!^()|-]/g, "\\$&")) : text;
/** Removes the backslash escapes from a pattern. */
export const unescapeGlob = (text: string): string =>
  text.includes("\\") ? text.replace(PORTION, (part) => part.replace(/\\(.)/gs, "$1")) : text;
