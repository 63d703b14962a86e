/** Parses Go's regular expressions, with Go's errors. Source: regexp/syntax, with the flags of regexp.Compile. */
import { PatternCursor, readCharacterSet, runeSet } from "./characters.js";
import { RegExpError } from "./error.js";
import { MAX_RUNE, negateRanges, type RuneRanges } from "./ranges.js";

/** An assertion about a position between two characters. */
export type RegExpAssertion = "begin" | "end" | "lineBegin" | "lineEnd" | "word" | "notWord";

/**
 * A syntax tree node. A `class` matches one character from a set, and a literal character is a class with one member. A
 * `place` is a zero-width assertion.
 */
export type RegExpNode =
  | { readonly op: "class"; readonly ranges: RuneRanges }
  | { readonly op: "place"; readonly assertion: RegExpAssertion }
  | { readonly op: "concat" | "alternate"; readonly subs: readonly RegExpNode[] }
  /** `max` is Infinity for no limit. */
  | {
      readonly op: "repeat";
      readonly sub: RegExpNode;
      readonly min: number;
      readonly max: number;
      readonly greedy: boolean;
    };

const MAX_OPEN_GROUPS = 999;
const MAX_COUNT = 1000;
const MAX_COUNT_BRACES_LENGTH = 10_000;
const MAX_SIZE = 3_355_443;

const ANY_CHARACTER = [0, MAX_RUNE];
const NOT_NEWLINE = negateRanges([0x0a, 0x0a]);

/** Each assertion's meaning, and its meaning under the flag `m` if that differs. */
const ASSERTIONS: Readonly<Record<string, readonly [RegExpAssertion, RegExpAssertion?]>> = {
  "^": ["begin", "lineBegin"],
  $: ["end", "lineEnd"],
  "\\A": ["begin"],
  "\\z": ["end"],
  "\\b": ["word"],
  "\\B": ["notWord"],
};

/** A subtree with the two measures that Go limits. */
interface MeasuredRegExp {
  readonly node: RegExpNode;
  /** The largest product of nested repetition counts. */
  readonly weight: number;
  /** An estimate of the number of instructions. */
  readonly size: number;
}

const leaf = (node: RegExpNode): MeasuredRegExp => ({ node, weight: 1, size: 1 });
const classLeaf = (ranges: RuneRanges): MeasuredRegExp => leaf({ op: "class", ranges });

function join(op: "concat" | "alternate", members: readonly MeasuredRegExp[]): MeasuredRegExp {
  if (members.length === 1) return members[0];
  const size = members.reduce((sum, member) => sum + member.size, op === "alternate" ? members.length : 0);
  return {
    node: { op, subs: members.map(({ node }) => node) },
    weight: members.reduce((largest, { weight }) => Math.max(largest, weight), 1),
    size: Math.max(1, size),
  };
}

interface RepetitionOperator {
  readonly written: string;
  readonly min: number;
  readonly max: number;
  readonly isLazy: boolean;
}

const REPETITION = /([*+?]|\{(0|[1-9]\d*)(?:,(0|[1-9]\d*|))?\})(\??)/y;
/** The bounds of the short operators, as braces would spell them. */
const SHORT_BOUNDS: Readonly<Record<string, readonly string[]>> = { "*": ["0", ""], "+": ["1", ""], "?": ["0", "1"] };

function readRepetition(cursor: PatternCursor): RepetitionOperator | undefined {
  const match = cursor.take(REPETITION);
  if (!match) return undefined;
  const [written, operator, first, second, lazyMark] = match;
  if (operator.length > MAX_COUNT_BRACES_LENGTH) {
    cursor.offset = match.index;
    return undefined;
  }
  const bounds = SHORT_BOUNDS[operator] ?? [first, second ?? first];
  const [min, max] = bounds.map((digits) => (digits === "" ? Number.POSITIVE_INFINITY : Number(digits)));
  if (min > max || (Number.isFinite(max) ? max : min) > MAX_COUNT)
    throw new RegExpError("invalid repeat count", operator);
  return { written, min, max, isLazy: lazyMark === "?" };
}

function repeat(body: MeasuredRegExp | undefined, operator: RepetitionOperator, flags: string): MeasuredRegExp {
  const { written, min, max, isLazy } = operator;
  if (!body) throw new RegExpError("missing argument to repetition operator", written);
  const node: RegExpNode = { op: "repeat", sub: body.node, min, max, greedy: isLazy === flags.includes("U") };
  if (max === 0) return leaf(node);

  const isLimited = Number.isFinite(max);
  const copies = isLimited ? max : Math.max(1, min);
  const weight = copies * body.weight;
  if (weight > MAX_COUNT) throw new RegExpError("invalid repeat count", written);
  return { node, weight, size: copies * body.size + (isLimited ? max - min : 2) };
}

/** Reads the start of a group, or `(?flags)`, and returns the flags that hold after it. */
function readOpening(cursor: PatternCursor, flags: string): { readonly flags: string; readonly isGroup: boolean } {
  const named = cursor.take(/\(\?P?<(?!$)([^>]*>?)/y);
  if (named && !/^\w+>$/.test(named[1])) throw new RegExpError("invalid named capture", named[0]);
  if (named || cursor.take(/\((?!\?)/y)) return { flags, isGroup: true };

  const [written, on, off = "", end] = cursor.take(/\(\?([imsU]*)(-[imsU]*)?(.?)/suy) as RegExpExecArray;
  if (off === "-" || (end !== ":" && end !== ")")) throw new RegExpError("invalid or unsupported Perl syntax", written);
  const active = [...new Set(flags + on)].filter((flag) => !off.includes(flag));
  return { flags: active.join(""), isGroup: end === ":" };
}

/** Reads one leaf, or the characters of `\Q…\E`. */
function readLeaves(cursor: PatternCursor, flags: string): MeasuredRegExp[] {
  const ignoresCase = flags.includes("i");
  const special = cursor.take(/[.^$]|\\[AzbB]|\\Q(.*?)(?:\\E|$)/sy);
  if (!special) return [classLeaf(readCharacterSet(cursor, ignoresCase))];

  const [written, quoted] = special;
  if (quoted !== undefined)
    return Array.from(quoted, (char) => classLeaf(runeSet(char.codePointAt(0) as number, ignoresCase)));
  if (written === ".") return [classLeaf(flags.includes("s") ? ANY_CHARACTER : NOT_NEWLINE)];
  const [usual, multiline = usual] = ASSERTIONS[written];
  return [leaf({ op: "place", assertion: flags.includes("m") ? multiline : usual })];
}

/** A group, or the whole pattern, while it is being read. Its flags carry over from one alternative to the next. */
interface OpenRegExpGroup {
  readonly depth: number;
  flags: string;
}

function readSequence(cursor: PatternCursor, group: OpenRegExpGroup): MeasuredRegExp {
  const items: MeasuredRegExp[] = [];
  while (!cursor.take(/(?=[|)]|$)/y)) {
    const operator = readRepetition(cursor);
    if (operator) {
      items.push(repeat(items.pop(), operator, group.flags));
      const second = readRepetition(cursor);
      if (second) throw new RegExpError("invalid nested repetition operator", operator.written + second.written);
    } else if (cursor.text[cursor.offset] === "(") {
      const { flags, isGroup } = readOpening(cursor, group.flags);
      if (isGroup) items.push(readGroup(cursor, { depth: group.depth + 1, flags }));
      else group.flags = flags;
    } else {
      for (const item of readLeaves(cursor, group.flags)) items.push(item);
    }
  }
  return join("concat", items);
}

function readGroup(cursor: PatternCursor, group: OpenRegExpGroup): MeasuredRegExp {
  if (group.depth > MAX_OPEN_GROUPS) throw new RegExpError("expression nests too deeply", cursor.text);
  const alternatives = [readSequence(cursor, group)];
  while (cursor.take(/\|/y)) alternatives.push(readSequence(cursor, group));
  if (group.depth > 0 && !cursor.take(/\)/y)) throw new RegExpError("missing closing )", cursor.text);
  return join("alternate", alternatives);
}

/** Parses a pattern. Throws RegExpError. */
export function parseRegExp(text: string): RegExpNode {
  const cursor = new PatternCursor(text);
  const { node, size } = readGroup(cursor, { depth: 0, flags: "" });
  if (!cursor.isAtEnd) throw new RegExpError("unexpected )", text);
  if (size > MAX_SIZE) throw new RegExpError("expression too large", text);
  return node;
}
