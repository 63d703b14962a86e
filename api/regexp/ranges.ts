/**
 * Character sets for regular expressions. A set is a flat, sorted list of inclusive code point ranges: `[low, high,
 * low, high, …]`. Source: Go's regexp/syntax/parse.go, perl_groups.go, unicode.
 */

import { unlessThrows } from "../machinery/unless-throws.js";

export type RuneRanges = readonly number[];

export const MAX_RUNE = 0x10ffff;

/** Sorts the ranges and merges overlaps. */
export function normalizeRanges(ranges: RuneRanges): RuneRanges {
  // With the starts and the ends sorted separately, the set has a gap wherever an end falls short of the next start.
  const lows = ranges.filter((_, i) => i % 2 === 0).sort((a, b) => a - b);
  const highs = ranges.filter((_, i) => i % 2 === 1).sort((a, b) => a - b);
  const bounds = lows.slice(0, 1);
  for (let i = 1; i < lows.length; i++) {
    if (highs[i - 1] + 1 < lows[i]) bounds.push(highs[i - 1], lows[i]);
  }
  return bounds.concat(highs.slice(-1));
}

/** Returns the complement of a set. */
export function negateRanges(ranges: RuneRanges): RuneRanges {
  // Each bound moves outward by one, and becomes the bound of a gap. Only the first and the last gap can be empty.
  const gaps = [0, ...ranges.map((bound, i) => (i % 2 === 0 ? bound - 1 : bound + 1)), MAX_RUNE];
  return gaps.slice(ranges[0] === 0 ? 2 : 0, ranges.at(-1) === MAX_RUNE ? -2 : undefined);
}

/**
 * Whether a set contains a code point. Uses a binary search, in which range `n` is at the indexes `2n` and `2n + 1`.
 */
export function containsRune(ranges: RuneRanges, rune: number): boolean {
  if (ranges.length === 2) return rune >= ranges[0] && rune <= ranges[1];
  let low = 0;
  let high = ranges.length >> 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (rune > ranges[2 * middle + 1]) low = middle + 1;
    else if (rune < ranges[2 * middle]) high = middle;
    else return true;
  }
  return false;
}

const DIGIT = [0x30, 0x39];
const SPACE = [0x9, 0xa, 0xc, 0xd, 0x20, 0x20];
export const WORD_RANGES = [0x30, 0x39, 0x41, 0x5a, 0x5f, 0x5f, 0x61, 0x7a];

/** Perl character classes, such as `\d`. */
export const PERL_CLASSES: Readonly<Record<string, RuneRanges>> = {
  d: DIGIT,
  s: SPACE,
  w: WORD_RANGES,
};

/** Classes with names such as `[:alpha:]`. */
export const POSIX_CLASSES: Readonly<Record<string, RuneRanges>> = {
  alnum: [0x30, 0x39, 0x41, 0x5a, 0x61, 0x7a],
  alpha: [0x41, 0x5a, 0x61, 0x7a],
  ascii: [0, 0x7f],
  blank: [0x9, 0x9, 0x20, 0x20],
  cntrl: [0, 0x1f, 0x7f, 0x7f],
  digit: DIGIT,
  graph: [0x21, 0x7e],
  lower: [0x61, 0x7a],
  print: [0x20, 0x7e],
  punct: [0x21, 0x2f, 0x3a, 0x40, 0x5b, 0x60, 0x7b, 0x7e],
  space: [0x9, 0xd, 0x20, 0x20],
  upper: [0x41, 0x5a],
  word: WORD_RANGES,
  xdigit: [0x30, 0x39, 0x41, 0x46, 0x61, 0x66],
};

/** Maps a code point to all of its case variants. The table is built when a non-ASCII character first needs it. */
let caseFoldTable: ReadonlyMap<number, readonly number[]> | undefined;

/** Returns the code point of a one-character string, or `otherwise` for a longer one, such as "SS" from "ß". */
const singleCodePoint = (text: string, otherwise: number): number => {
  const rune = text.codePointAt(0) as number;
  return text.length === (rune > 0xffff ? 2 : 1) ? rune : otherwise;
};

function* codePointsIn(ranges: RuneRanges): Generator<number> {
  for (let i = 0; i < ranges.length; i += 2) {
    for (let rune = ranges[i]; rune <= ranges[i + 1]; rune++) yield rune;
  }
}

/** Builds the case-folding table, by grouping the characters that have the same lowercase form after uppercasing. */
function buildCaseFoldTable(): ReadonlyMap<number, readonly number[]> {
  const groups = new Map<number, number[]>();
  const cased = scanProperty("\\p{Changes_When_Casemapped}+") as RuneRanges;
  for (const rune of codePointsIn(cased)) {
    // Go does not case-fold the Turkish dotted I and dotless i.
    if (rune === 0x130 || rune === 0x131) continue;
    const upper = singleCodePoint(String.fromCodePoint(rune).toUpperCase(), rune);
    const lower = singleCodePoint(String.fromCodePoint(upper).toLowerCase(), upper);
    const group = groups.get(lower);
    if (!group) groups.set(lower, lower === rune ? [rune] : [lower, rune]);
    else if (!group.includes(rune)) group.push(rune);
  }
  return new Map([...groups.values()].flatMap((group) => group.map((rune) => [rune, group])));
}

/** The non-ASCII case variants of ASCII letters: the Kelvin sign for `k`, and the long s for `s`. */
const NON_ASCII_FOLDS: ReadonlyMap<number, number> = new Map([
  [0x6b, 0x212a],
  [0x73, 0x17f],
]);

function caseVariants(rune: number): readonly number[] {
  if (rune >= 0x80) {
    caseFoldTable ??= buildCaseFoldTable();
    return caseFoldTable.get(rune) ?? [];
  }
  // In ASCII, the bit 0x20 turns an uppercase letter into a lowercase one (a to z are 0x61 to 0x7a).
  const lower = rune | 0x20;
  if (lower < 0x61 || lower > 0x7a) return [];
  const nonAsciiVariant = NON_ASCII_FOLDS.get(lower);
  return nonAsciiVariant === undefined ? [lower, lower - 0x20] : [lower, lower - 0x20, nonAsciiVariant];
}

/** About the number of characters that have case variants. */
const CASED_CHARACTERS = 3000;

/** Goes through the set or through the case-folding table, whichever is shorter. */
function possiblyCasedMembers(set: RuneRanges): Iterable<number> {
  const size = set.reduce((sum, bound, i) => (i % 2 === 0 ? sum - bound : sum + bound + 1), 0);
  if (size <= CASED_CHARACTERS) return codePointsIn(set);
  // A set of all characters has nothing to gain.
  if (size > MAX_RUNE) return [];
  caseFoldTable ??= buildCaseFoldTable();
  return [...caseFoldTable.keys()].filter((rune) => containsRune(set, rune));
}

/** Adds every case variant of a set's characters. */
export function withCaseVariants(ranges: RuneRanges): RuneRanges {
  const set = normalizeRanges(ranges);
  const added: number[] = [];
  for (const rune of possiblyCasedMembers(set)) {
    for (const variant of caseVariants(rune)) {
      if (!containsRune(set, variant)) added.push(variant, variant);
    }
  }
  return added.length === 0 ? set : normalizeRanges(set.concat(added));
}

/** Unicode's general categories, as `abbreviation:name` pairs. */
const CATEGORIES =
  "L:letter LC:casedletter Lu:uppercaseletter Ll:lowercaseletter Lt:titlecaseletter Lm:modifierletter Lo:otherletter M:mark M:combiningmark Mn:nonspacingmark Mc:spacingmark Me:enclosingmark N:number Nd:decimalnumber Nd:digit Nl:letternumber No:othernumber P:punctuation P:punct Pc:connectorpunctuation Pd:dashpunctuation Ps:openpunctuation Pe:closepunctuation Pi:initialpunctuation Pf:finalpunctuation Po:otherpunctuation S:symbol Sm:mathsymbol Sc:currencysymbol Sk:modifiersymbol So:othersymbol Z:separator Zs:spaceseparator Zl:lineseparator Zp:paragraphseparator C:other Cc:control Cc:cntrl Cf:format Cs:surrogate Co:privateuse Cn:unassigned";
const CATEGORY_BY_NAME = new Map(
  CATEGORIES.split(" ").flatMap((entry) => {
    const [abbreviation, long] = entry.split(":") as [string, string];
    return [
      [abbreviation.toLowerCase(), abbreviation],
      [long, abbreviation],
    ];
  }),
);

const rangesByProperty = new Map<string, RuneRanges | undefined>();

const BLOCK_SIZE = 0x800;
/**
 * The code point at which a normal scan skips ahead. Above it, Unicode has only variation selectors, and private use
 * and unassigned code points.
 */
const SPARSE_PLANES_START = 0x40000;
const SELECTORS_BLOCK_START = 0xe0000;

/**
 * Returns the characters that match a JavaScript pattern such as `\p{gc=Lu}+`. It finds them by running the pattern
 * over blocks of consecutive code points. Returns undefined if JavaScript does not know the Unicode property.
 */
function scanProperty(source: string, scansAllPlanes = false): RuneRanges | undefined {
  const pattern = unlessThrows(() => new RegExp(source, "gu"));
  if (!pattern) return undefined;

  const result: number[] = [];
  for (let first = 0; first < MAX_RUNE; first += BLOCK_SIZE) {
    // Skip the block of surrogates.
    if (first === 0xd800) continue;
    if (first === SPARSE_PLANES_START && !scansAllPlanes) first = SELECTORS_BLOCK_START;
    const text = String.fromCodePoint(...Array.from({ length: BLOCK_SIZE }, (_, i) => first + i));
    const utf16Width = first > 0xffff ? 2 : 1;
    for (const match of text.matchAll(pattern)) {
      const low = first + match.index / utf16Width;
      const count = match[0].length / utf16Width;
      result.push(low, low + count - 1);
    }
    if (first === SELECTORS_BLOCK_START && !scansAllPlanes) break;
  }
  return normalizeRanges(result);
}

/** Returns the characters of a category or a script, such as `L`, `Lu` or `Greek`, or undefined for an unknown name. */
export function unicodeClass(name: string): RuneRanges | undefined {
  const normalizedName = name.replace(/[_ -]/g, "").toLowerCase();
  if (normalizedName === "any") return [0, MAX_RUNE];
  if (normalizedName === "ascii") return [0, 0x7f];
  if (normalizedName === "assigned") return negateRanges(unicodeClass("Cn") as RuneRanges);
  if (!/^[a-z]+$/.test(normalizedName)) return undefined;
  if (!rangesByProperty.has(normalizedName)) {
    const category = CATEGORY_BY_NAME.get(normalizedName);
    const script = normalizedName.charAt(0).toUpperCase() + normalizedName.slice(1);
    // The "C" categories include private use and unassigned code points, so they need a scan of all planes.
    rangesByProperty.set(
      normalizedName,
      scanProperty(category ? `\\p{gc=${category}}+` : `\\p{sc=${script}}+`, category?.startsWith("C")),
    );
  }
  return rangesByProperty.get(normalizedName);
}
