/**
 * Parses Go's regular expressions into a syntax tree, in one pass with a stack of open groups. Errors have Go's text. A
 * rune is a Unicode code point, and `RuneRanges` is a flat list of inclusive low and high runes. Source:
 * regexp/syntax/parse.go with the flags of regexp.Compile.
 */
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

/** Thrown for a pattern that regexp.Compile rejects, or that would block the process for too long. */
export class RegExpError extends Error {
  override name = "RegExpError";
  constructor(reason: string, part?: string) {
    super(part === undefined ? reason : `error parsing regexp: ${reason}: \`${part}\``);
  }
}

const MAX_NESTING = 1000;
const MAX_REPEAT = 1000;
/** The maximum number of instructions in a compiled pattern: 128 MiB at 40 bytes each. */
const MAX_SIZE = Math.floor((128 << 20) / 40);

const ANY: RuneRanges = [0, MAX_RUNE];
const ANY_BUT_NEWLINE: RuneRanges = [0, 9, 11, MAX_RUNE];
const ESCAPES: Readonly<Record<string, number>> = { a: 7, f: 12, n: 10, r: 13, t: 9, v: 11 };
const ASSERTIONS: Readonly<Record<string, RegExpAssertion>> = { A: "begin", z: "end", b: "word", B: "notWord" };

/**
 * The flags `i` (`fold`: ignore case), `m` (`lines`: `^` and `$` match on each line), `s` (`dotAll`: `.` matches a
 * newline) and `U` (`lazy`: swap greedy and lazy repetition).
 */
interface RegExpFlags {
  readonly fold: boolean;
  readonly lines: boolean;
  readonly dotAll: boolean;
  readonly lazy: boolean;
}
const FLAG_BY_LETTER: Readonly<Record<string, keyof RegExpFlags>> = { i: "fold", m: "lines", s: "dotAll", U: "lazy" };

/** An open group, or the whole pattern. */
interface RegExpGroup {
  /** The alternatives that a `|` has already ended. */
  readonly branches: RegExpNode[];
  /** The nodes of the current alternative. */
  items: RegExpNode[];
  /** The flags to restore when the group closes. */
  readonly flags: RegExpFlags;
}

interface RegExpRepeatBounds {
  readonly min: number;
  /** Infinity for no limit. */
  readonly max: number;
}

const BOUNDS_BY_OPERATOR: Readonly<Record<string, RegExpRepeatBounds>> = {
  "*": { min: 0, max: Number.POSITIVE_INFINITY },
  "+": { min: 1, max: Number.POSITIVE_INFINITY },
  "?": { min: 0, max: 1 },
};

/** The largest finite count of a repetition. */
const finiteCount = ({ min, max }: RegExpRepeatBounds): number => (max === Number.POSITIVE_INFINITY ? min : max);

const collapse = (subs: readonly RegExpNode[], op: "concat" | "alternate"): RegExpNode =>
  subs.length === 1 ? subs[0] : { op, subs };

/** Returns the largest product of nested repeat counts in a node. For example, `(a{2}){3}` gives 6. */
function maxRepeatCount(node: RegExpNode): number {
  if (node.op === "class" || node.op === "place") return 1;
  if (node.op !== "repeat") return Math.max(1, ...node.subs.map(maxRepeatCount));
  return node.max === 0 ? 1 : Math.max(1, finiteCount(node)) * maxRepeatCount(node.sub);
}

/**
 * Estimates the number of compiled instructions. A counted repetition is unrolled, and each optional copy adds a
 * branch.
 */
function programSize(node: RegExpNode): number {
  if (node.op === "class" || node.op === "place") return 1;
  if (node.op === "repeat") {
    const sub = programSize(node.sub);
    return node.max === Number.POSITIVE_INFINITY
      ? Math.max(1, node.min) * sub + 2
      : Math.max(1, node.max * (sub + 1) - node.min);
  }
  return Math.max(
    1,
    node.subs.reduce((sum, sub) => sum + programSize(sub) + (node.op === "alternate" ? 1 : 0), 0),
  );
}

class RegExpParser {
  private position = 0;
  private flags: RegExpFlags = { fold: false, lines: false, dotAll: false, lazy: false };
  private readonly outerGroups: RegExpGroup[] = [];
  private group: RegExpGroup = { branches: [], items: [], flags: this.flags };

  constructor(private readonly text: string) {}

  private readRune(): number {
    const rune = this.text.codePointAt(this.position) as number;
    this.position += rune > 0xffff ? 2 : 1;
    return rune;
  }

  /** Adds the case variants of a set's characters, if the `i` flag is on. */
  private applyCaseFlag(ranges: RuneRanges): RuneRanges {
    return this.flags.fold ? withCaseVariants(ranges) : ranges;
  }

  /**
   * Returns the characters of a named class, such as `\d`, `\pL` or `[:alpha:]`. Case variants are added before
   * negating.
   */
  private namedClass(ranges: RuneRanges, isNegated: boolean): RuneRanges {
    const foldedRanges = this.applyCaseFlag(ranges);
    return isNegated ? negateRanges(foldedRanges) : foldedRanges;
  }

  private addLiteral(rune: number): void {
    this.addClass(this.applyCaseFlag([rune, rune]));
  }
  private addClass(ranges: RuneRanges): void {
    this.group.items.push({ op: "class", ranges });
  }
  private consumeAssertion(assertion: RegExpAssertion, length: number): void {
    this.group.items.push({ op: "place", assertion });
    this.position += length;
  }

  run(): RegExpNode {
    const { text } = this;
    /** The offset of the previous token, if it was a repetition operator. */
    let previousRepeatOffset: number | undefined;
    while (this.position < text.length) {
      const from = this.position;
      const bounds = this.readRepeatOperator();
      if (bounds) this.repeatLastItem(bounds, from, previousRepeatOffset);
      else this.parseToken();
      previousRepeatOffset = bounds ? from : undefined;
    }

    if (this.outerGroups.length > 0) throw new RegExpError("missing closing )", text);
    const root = this.finishGroup(this.group);
    if (programSize(root) > MAX_SIZE) throw new RegExpError("expression too large", text);
    return root;
  }

  /** Parses any token other than a repetition operator. */
  private parseToken(): void {
    switch (this.text[this.position]) {
      case "(":
        this.parseGroupStart();
        break;
      case "|":
        this.group.branches.push(collapse(this.group.items, "concat"));
        this.group.items = [];
        this.position++;
        break;
      case ")":
        this.closeGroup();
        break;
      case "^":
        this.consumeAssertion(this.flags.lines ? "lineBegin" : "begin", 1);
        break;
      case "$":
        this.consumeAssertion(this.flags.lines ? "lineEnd" : "end", 1);
        break;
      case ".":
        this.addClass(this.flags.dotAll ? ANY : ANY_BUT_NEWLINE);
        this.position++;
        break;
      case "[":
        this.addClass(this.parseBracketClass());
        break;
      case "\\":
        this.parseEscape();
        break;
      default:
        this.addLiteral(this.readRune());
    }
  }

  private finishGroup(group: RegExpGroup): RegExpNode {
    return collapse([...group.branches, collapse(group.items, "concat")], "alternate");
  }

  private pushGroup(): void {
    this.outerGroups.push(this.group);
    if (this.outerGroups.length >= MAX_NESTING) throw new RegExpError("expression nests too deeply", this.text);
    this.group = { branches: [], items: [], flags: this.flags };
  }

  private closeGroup(): void {
    const outer = this.outerGroups.pop();
    if (!outer) throw new RegExpError("unexpected )", this.text);
    outer.items.push(this.finishGroup(this.group));
    this.flags = this.group.flags;
    this.group = outer;
    this.position++;
  }

  private parseGroupStart(): void {
    const rest = this.text.slice(this.position);
    if (!rest.startsWith("(?")) {
      this.pushGroup();
      this.position++;
      return;
    }
    // A named group starts with `(?P<name>` or `(?<name>`.
    const namedGroup = /^\(\?P?</.exec(rest);
    if (namedGroup && rest.length > namedGroup[0].length) {
      const end = rest.indexOf(">");
      if (end < 0) throw new RegExpError("invalid named capture", rest);
      if (!/^[A-Za-z0-9_]+$/.test(rest.slice(namedGroup[0].length, end)))
        throw new RegExpError("invalid named capture", rest.slice(0, end + 1));
      this.pushGroup();
      this.position += end + 1;
      return;
    }
    this.parseFlags(this.position);
  }

  /** Reads flags such as `(?i)` or `(?s-m:`. */
  private parseFlags(from: number): void {
    this.position += 2;
    let flags = this.flags;
    // Flags after a `-` are turned off, and at least one must follow it.
    let isEnabling = true;
    let hasSeenFlag = false;
    while (this.position < this.text.length) {
      const char = String.fromCodePoint(this.readRune());
      const flag = FLAG_BY_LETTER[char];
      if (flag !== undefined) {
        flags = { ...flags, [flag]: isEnabling };
        hasSeenFlag = true;
      } else if (char === "-" && isEnabling) {
        isEnabling = false;
        hasSeenFlag = false;
      } else if ((char === ":" || char === ")") && (isEnabling || hasSeenFlag)) {
        if (char === ":") this.pushGroup();
        this.flags = flags;
        return;
      } else break;
    }
    throw new RegExpError("invalid or unsupported Perl syntax", this.text.slice(from, this.position));
  }

  /** Reads a repetition operator, if one comes next. */
  private readRepeatOperator(): RegExpRepeatBounds | undefined {
    const char = this.text[this.position];
    if (char === "{") return this.readRepeatCounts();
    const bounds = BOUNDS_BY_OPERATOR[char];
    if (bounds) this.position++;
    return bounds;
  }

  /** Reads `{n}`, `{n,}` or `{n,m}`. Returns undefined if the brace is a literal character instead. */
  private readRepeatCounts(): RegExpRepeatBounds | undefined {
    const from = this.position;
    const counts = /^\{(0|[1-9]\d*)(,(0|[1-9]\d*)?)?\}/.exec(this.text.slice(from, from + 10_000));
    if (!counts) return undefined;
    this.position += counts[0].length;

    const [, minText, commaPart, maxText] = counts;
    const min = Number(minText);
    let max = Number.POSITIVE_INFINITY;
    if (!commaPart) max = min;
    else if (maxText !== undefined) max = Number(maxText);
    if (min > MAX_REPEAT || (Number.isFinite(max) && (max > MAX_REPEAT || min > max)))
      throw new RegExpError("invalid repeat count", this.text.slice(from, this.position));
    return { min, max };
  }

  /** Applies the repetition operator at `from` to the preceding item. Also reads a `?` that follows the operator. */
  private repeatLastItem(
    { min, max }: RegExpRepeatBounds,
    from: number,
    previousRepeatOffset: number | undefined,
  ): void {
    let greedy = !this.flags.lazy;
    if (this.text[this.position] === "?") {
      greedy = !greedy;
      this.position++;
    }

    if (previousRepeatOffset !== undefined)
      throw new RegExpError("invalid nested repetition operator", this.text.slice(previousRepeatOffset, this.position));
    const sub = this.group.items.pop();
    if (!sub) throw new RegExpError("missing argument to repetition operator", this.text.slice(from, this.position));
    const node: RegExpNode = { op: "repeat", sub, min, max, greedy };
    if (finiteCount(node) >= 2 && maxRepeatCount(node) > MAX_REPEAT)
      throw new RegExpError("invalid repeat count", this.text.slice(from, this.position));
    this.group.items.push(node);
  }

  private parseEscape(): void {
    const from = this.position;
    const next = this.text[from + 1] ?? "";
    if (next in ASSERTIONS) {
      this.consumeAssertion(ASSERTIONS[next], 2);
      return;
    }
    if (next === "C") throw new RegExpError("invalid escape sequence", "\\C");
    // Everything between `\Q` and `\E` is literal.
    if (next === "Q") {
      const end = this.text.indexOf("\\E", from + 2);
      const stop = end < 0 ? this.text.length : end;
      this.position += 2;
      while (this.position < stop) this.addLiteral(this.readRune());
      if (end >= 0) this.position += 2;
      return;
    }
    const classRanges = this.parseEscapedClass();
    if (classRanges) this.addClass(classRanges);
    else this.addLiteral(this.parseEscapedRune());
  }

  /** Reads a class such as `\pL` or `\d`. */
  private parseEscapedClass(): RuneRanges | undefined {
    if (this.text[this.position] !== "\\") return undefined;
    const letter = this.text[this.position + 1] ?? "";
    if (letter in PERL_CLASSES) {
      this.position += 2;
      // An uppercase letter, as in `\D`, negates the class.
      const isNegated = letter < "a";
      return this.namedClass(PERL_CLASSES[letter.toLowerCase()], isNegated);
    }
    return letter === "p" || letter === "P" ? this.parseUnicodeClass(letter) : undefined;
  }

  /** Reads a class such as `\pL` or `\P{Greek}`. Returns undefined if the pattern ends before the name. */
  private parseUnicodeClass(letter: "p" | "P"): RuneRanges | undefined {
    const from = this.position;
    if (from + 2 >= this.text.length) return undefined;
    this.position += 2;

    let name = String.fromCodePoint(this.readRune());
    if (name === "{") {
      const end = this.text.indexOf("}", from);
      if (end < 0) throw new RegExpError("invalid character class range", this.text.slice(from));
      name = this.text.slice(this.position, end);
      this.position = end + 1;
    }
    const ranges = unicodeClass(name.replace(/^\^/, ""));
    if (!ranges) throw new RegExpError("invalid character class range", this.text.slice(from, this.position));
    // `\P` and `^` each negate the class, so together they cancel out.
    const isNegated = (letter === "P") !== name.startsWith("^");
    return this.namedClass(ranges, isNegated);
  }

  /** Reads one escaped character. */
  private parseEscapedRune(): number {
    const from = this.position++;
    const invalidEscape = (): RegExpError =>
      new RegExpError("invalid escape sequence", this.text.slice(from, this.position));
    if (this.position >= this.text.length) throw new RegExpError("trailing backslash at end of expression", "");

    // An octal escape has up to three digits. A single digit counts only if it is 0.
    const octal = /^(?:0[0-7]{0,2}|[1-7][0-7]{1,2})/.exec(this.text.slice(this.position, this.position + 3));
    if (octal) {
      this.position += octal[0].length;
      return Number.parseInt(octal[0], 8);
    }

    const char = String.fromCodePoint(this.readRune());
    if (char === "x") {
      const rune = this.readHexRune();
      if (rune !== undefined) return rune;
      this.position += this.invalidEscapeLength();
      throw invalidEscape();
    }
    if (char in ESCAPES) return ESCAPES[char];
    // Any ASCII character other than a letter or digit stands for itself.
    if (char < "\x80" && !/[A-Za-z0-9]/.test(char)) return char.charCodeAt(0);
    throw invalidEscape();
  }

  /** Reads the code point after `\x`, such as `41` or `{1F600}`. Reads nothing if it is invalid. */
  private readHexRune(): number | undefined {
    const hex = /^(?:([0-9A-Fa-f]{2})|\{([0-9A-Fa-f]+)\})/.exec(this.text.slice(this.position, this.position + 1000));
    if (!hex) return undefined;
    const [hexText, twoDigits, bracedDigits] = hex;
    const rune = Number.parseInt(twoDigits ?? bracedDigits, 16);
    if (rune > MAX_RUNE) return undefined;
    this.position += hexText.length;
    return rune;
  }

  /** Returns the number of characters after an invalid `\x` that Go includes in its error message. */
  private invalidEscapeLength(): number {
    const rest = this.text.slice(this.position);
    if (!rest.startsWith("{")) return Math.min(2, rest.length);
    let rune = 0;
    for (let i = 1; i < rest.length; i++) {
      const digit = Number.parseInt(rest[i], 16);
      rune = rune * 16 + digit;
      if (Number.isNaN(digit) || rune > MAX_RUNE) return i + 1;
    }
    return rest.length;
  }

  /** Reads a class in brackets. */
  private parseBracketClass(): RuneRanges {
    const from = this.position++;
    const isNegated = this.text[this.position] === "^";
    if (isNegated) this.position++;

    const ranges: number[] = [];
    // A `]` in first position is a literal.
    do {
      const itemRanges = this.parsePosixClass() ?? this.parseEscapedClass() ?? this.parseClassRange(from);
      for (const rune of itemRanges) ranges.push(rune);
    } while (this.text[this.position] !== "]");
    this.position++;

    const merged = normalizeRanges(ranges);
    return isNegated ? negateRanges(merged) : merged;
  }

  /** Reads one character, or a range such as `a-z`, in the bracket class that starts at `from`. */
  private parseClassRange(from: number): RuneRanges {
    const start = this.position;
    const low = this.parseClassRune(from);
    let high = low;
    if (
      this.text[this.position] === "-" &&
      this.position + 1 < this.text.length &&
      this.text[this.position + 1] !== "]"
    ) {
      this.position++;
      high = this.parseClassRune(from);
      if (high < low) throw new RegExpError("invalid character class range", this.text.slice(start, this.position));
    }
    return this.applyCaseFlag([low, high]);
  }

  private parseClassRune(from: number): number {
    if (this.position >= this.text.length) throw new RegExpError("missing closing ]", this.text.slice(from));
    return this.text[this.position] === "\\" ? this.parseEscapedRune() : this.readRune();
  }

  /** Reads a class such as `[:alpha:]` or its negation `[:^alpha:]`, if one comes next. */
  private parsePosixClass(): RuneRanges | undefined {
    if (!this.text.startsWith("[:", this.position)) return undefined;
    const end = this.text.indexOf(":]", this.position + 2);
    if (end < 0) return undefined;
    const name = this.text.slice(this.position + 2, end);
    const baseName = name.replace(/^\^/, "");
    const ranges = Object.hasOwn(POSIX_CLASSES, baseName) ? POSIX_CLASSES[baseName] : undefined;
    if (!ranges) throw new RegExpError("invalid character class range", this.text.slice(this.position, end + 2));
    this.position = end + 2;
    return this.namedClass(ranges, name.startsWith("^"));
  }
}

/** Parses a pattern. Throws RegExpError. */
export const parseRegExp = (text: string): RegExpNode => new RegExpParser(text).run();
