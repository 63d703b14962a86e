import { CommandError, refuse } from "../command-line/options.js";
import {
  ANY,
  type ByteSet,
  createByteSet,
  foldCase,
  inverse,
  POSIX_CLASSES,
  SPACE,
  singleByteSet,
  union,
  WORD,
} from "./sets.js";

/** A syntax error in a POSIX regular expression, with libc's message. */
export class RegexError extends CommandError {}

export type RegexAnchor =
  | "start"
  | "end"
  | "word start"
  | "word end"
  | "boundary"
  | "inside"
  | "no word before"
  | "no word after"
  | "line start"
  | "line end";

/**
 * A syntax tree node. `set` matches one byte, `place` is an anchor, `back` a backreference, `all` a concatenation and
 * `either` an alternation.
 */
export type RegexNode =
  | { readonly kind: "set"; readonly set: ByteSet }
  | { readonly kind: "place"; readonly anchor: RegexAnchor }
  | { readonly kind: "back"; readonly group: number }
  | { readonly kind: "group"; readonly group: number; readonly node: RegexNode }
  | { readonly kind: "repeat"; readonly node: RegexNode; readonly min: number; readonly max: number }
  | { readonly kind: "all"; readonly nodes: readonly RegexNode[] }
  | { readonly kind: "either"; readonly nodes: readonly RegexNode[] };

export interface RegexSyntax {
  /** Extended syntax: `+ ? | ( ) { }` are special without a backslash. */
  readonly extended?: boolean;
  readonly ignoreCase?: boolean;
  /** Rejects some likely mistakes that other programs accept, as GNU's grep and sed do. */
  readonly isStrict?: boolean;
  /**
   * Enables escapes for control characters, such as `\n` and `\t`. With "awk", a backslash also escapes any other
   * character inside `[…]`.
   */
  readonly escapes?: "sed" | "awk";
  /** `\w`, `\<` and the like are plain characters, and `\b` is a backspace. */
  readonly lacksGnuEscapes?: boolean;
  /** With awk's escapes, a backslash in `[…]` is a member of the set, unless it begins a control character. */
  readonly keepsBackslashInSets?: boolean;
  /** Limits a brace in extended syntax to one of its two meanings. */
  readonly braces?: "intervals" | "plain";
  /** `^` and `$` match at every line of the text. */
  readonly multiline?: boolean;
  /** Requires a match to span the whole text, or a whole word. */
  readonly matchWhole?: "text" | "word";
  /** `.` and the like match a whole UTF-8 character. `Regex` sets `isUtf8` only for the texts that need it. */
  readonly hasUtf8Locale?: boolean;
  readonly isUtf8?: boolean;
}

interface RepeatBounds {
  readonly min: number;
  readonly max: number;
}

/** The largest number in `{}`, as in C libraries. */
const MAX_REPEATS = 32_767;
const MAX_DEPTH = 200;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", f: "\f", v: "\v", a: "\x07" };
const ANCHORS: Readonly<Record<string, RegexAnchor>> = {
  "<": "word start",
  ">": "word end",
  b: "boundary",
  B: "inside",
  "`": "start",
  "'": "end",
};
const SETS: Readonly<Record<string, ByteSet>> = { w: WORD, W: inverse(WORD), s: SPACE, S: inverse(SPACE) };

const byteRange = (from: number, to: number): RegexNode => ({
  kind: "set",
  set: createByteSet((code) => code >= from && code <= to),
});
/** A character outside ASCII, in a text that is valid UTF-8. */
const MULTIBYTE_FORMS = [0xdf, 0xef, 0xf4].map((lastLead, i): RegexNode => {
  const rest: RegexNode = { kind: "repeat", node: byteRange(0x80, 0xbf), min: i + 1, max: i + 1 };
  return { kind: "all", nodes: [byteRange([0xc2, 0xe0, 0xf0][i], lastLead), rest] };
});

/** Decodes GNU sed's `\xHH`, `\oNNN`, `\dNNN` and `\cX`, and awk's `\NNN`, given without the backslash. */
export function decodeCharacterCode(code: string): string {
  if (code[0] === "c") return String.fromCharCode(code.toUpperCase().charCodeAt(1) ^ 64);
  return String.fromCharCode(Number.parseInt(code.replace(/^\D/, ""), { x: 16, d: 10 }[code[0]] ?? 8) & 255);
}
export const SED_CHARACTER_CODE = /x[\dA-Fa-f]{1,2}|o[0-7]{1,3}|d\d{1,3}|c[^\\]/y;
const AWK_CHARACTER_CODE = /x[\dA-Fa-f]{1,2}|[0-7]{1,3}/y;

/** Parses a basic or extended regular expression, with GNU's additions. */
export class RegexParser {
  /** The number of capture groups so far. */
  groupCount = 0;
  private position = 0;
  private depth = 0;
  /** The groups that a back reference may name, one bit each. */
  private closedGroups = 0;

  constructor(
    private readonly source: string,
    private readonly syntax: RegexSyntax,
  ) {}

  parse(): RegexNode {
    const node = this.parseAlternation();
    if (this.position < this.source.length) throw new RegexError("Unmatched ) or \\)");
    const { matchWhole } = this.syntax;
    if (!matchWhole) return node;
    const [before, after]: readonly [RegexAnchor, RegexAnchor] =
      matchWhole === "text" ? ["start", "end"] : ["no word before", "no word after"];
    return { kind: "all", nodes: [{ kind: "place", anchor: before }, node, { kind: "place", anchor: after }] };
  }

  /** Whether `operator` comes next. In basic syntax, operators are written with a leading backslash. */
  private isAt(operator: string): boolean {
    return this.source.startsWith(this.syntax.extended ? operator : `\\${operator}`, this.position);
  }

  private isAtEndOfAlternative(): boolean {
    // In extended syntax, a parenthesis that closes nothing is a plain character.
    const mayClose = this.depth > 1 || !this.syntax.extended;
    return this.position >= this.source.length || this.isAt("|") || (mayClose && this.isAt(")"));
  }

  private accept(operator: string): boolean {
    const matches = this.isAt(operator);
    if (matches) this.position += this.syntax.extended ? 1 : 2;
    return matches;
  }

  private parseAlternation(): RegexNode {
    if (++this.depth > MAX_DEPTH) throw new RegexError("Regular expression too big");
    const nodes: RegexNode[] = [];
    const earlierGroups = this.closedGroups;
    let allGroups = 0;
    do {
      // An alternative cannot refer to the groups of another.
      this.closedGroups = earlierGroups;
      nodes.push(this.parseConcatenation());
      allGroups |= this.closedGroups;
    } while (this.accept("|"));
    this.closedGroups = allGroups;
    this.depth--;
    return nodes.length === 1 ? nodes[0] : { kind: "either", nodes };
  }

  private parseConcatenation(): RegexNode {
    const nodes: RegexNode[] = [];
    while (!this.isAtEndOfAlternative()) {
      const node = this.parseAtom(nodes.length === 0);
      if (node) nodes.push(this.parseRepetitionsOf(this.syntax.isUtf8 ? this.toWholeCharacter(node) : node));
    }
    return nodes.length === 1 ? nodes[0] : { kind: "all", nodes };
  }

  /** Extends a first byte to its character, and a set with all bytes above ASCII to all such characters. */
  private toWholeCharacter(node: RegexNode): RegexNode {
    if (node.kind !== "set" || !node.set.includes(1, 0x80)) return node;
    if (!node.set.includes(0, 0x80)) {
      const ascii: RegexNode = { kind: "set", set: node.set.map((has, code) => (code < 0x80 ? has : 0)) };
      return { kind: "either", nodes: [ascii, ...MULTIBYTE_FORMS] };
    }
    if (this.syntax.ignoreCase || this.source[this.position - 1] === "]")
      refuse("a set or the other case of a character outside ASCII");
    const nodes: RegexNode[] = [node];
    while (/[\x80-\xbf]/.test(this.source.charAt(this.position)))
      nodes.push(this.charNode(this.source[this.position++]));
    return { kind: "all", nodes };
  }

  private parseRepetitionsOf(node: RegexNode): RegexNode {
    // In basic syntax, an anchor takes no quantifier. For example, the star in `^*` is literal.
    if (node.kind === "place" && !this.syntax.extended) return node;
    let result = node;
    for (let bounds = this.parseQuantifier(); bounds; bounds = this.parseQuantifier()) {
      // Repetitions of an anchor have no effect.
      if (node.kind !== "place") result = { kind: "repeat", node: result, ...bounds };
      else if (this.syntax.escapes === "awk") refuse("a repeated anchor");
    }
    return result;
  }

  /** Parses `*`, `+`, `?` or `{…}`. Returns undefined if none follows. */
  private parseQuantifier(): RepeatBounds | undefined {
    if (this.source[this.position] === "*") {
      this.position++;
      return { min: 0, max: Number.POSITIVE_INFINITY };
    }
    if (this.accept("+")) return { min: 1, max: Number.POSITIVE_INFINITY };
    if (this.accept("?")) return { min: 0, max: 1 };
    return this.isAt("{") && this.syntax.braces !== "plain" ? this.parseBounds() : undefined;
  }

  /** Parses `{n}`, `{n,}`, `{,m}` or `{n,m}` into the minimum and maximum counts. */
  private parseBounds(): RepeatBounds | undefined {
    const pattern = this.syntax.extended ? /\{(\d*)(,?)(\d*)\}/y : /\\\{(\d*)(,?)(\d*)\\\}/y;
    pattern.lastIndex = this.position;
    const [, minText, comma, maxText] = pattern.exec(this.source) ?? [];
    if (!minText && !comma) {
      // In extended syntax, a brace without a count is a plain character.
      if (this.syntax.extended && !(this.syntax.isStrict && minText === "")) return undefined;
      const isClosed = this.syntax.extended || this.source.includes("\\}", this.position);
      throw new RegexError(isClosed ? "Invalid content of \\{\\}" : "Unmatched \\{");
    }

    const min = Number(minText || 0);
    const defaultMax = comma ? Number.POSITIVE_INFINITY : min;
    const max = maxText ? Number(maxText) : defaultMax;
    if (min > max) throw new RegexError("Invalid content of \\{\\}");
    if (Math.max(min, Number.isFinite(max) ? max : 0) > MAX_REPEATS) throw new RegexError("Regular expression too big");
    this.position = pattern.lastIndex;
    return { min, max };
  }

  private parseAtom(isFirst: boolean): RegexNode | undefined {
    if (this.accept("(")) {
      const group = ++this.groupCount;
      const node = this.parseAlternation();
      if (!this.accept(")")) throw new RegexError("Unmatched ( or \\(");
      if (group <= 9) this.closedGroups |= 1 << group;
      return { kind: "group", group, node };
    }

    const char = this.source[this.position++];
    if (char === ".") return { kind: "set", set: ANY };
    if (char === "[") return this.setNode(this.parseBracketExpression());
    if (char === "\\") return this.parseEscape();
    const anchor = this.anchorOf(char, isFirst);
    if (anchor) return { kind: "place", anchor };
    if (char === "{" && this.syntax.braces === "intervals") refuse("a { that begins no interval");
    // A leading quantifier has nothing to repeat. Extended syntax ignores it, and basic syntax reads it as a literal
    // character.
    if (!isFirst || !this.syntax.extended || !"*+?{".includes(char)) return this.charNode(char);
    if (/^(?:[*+?]+\)|\{[\d,]+\})/.test(this.source.slice(this.position - 1))) refuse("this repetition of nothing");
    return char === "{" ? this.charNode(char) : undefined;
  }

  /**
   * Returns the anchor that the character just read stands for, if any. In basic syntax, `^` is an anchor only at the
   * start of an alternative, and `$` only at its end.
   */
  private anchorOf(char: string, isFirst: boolean): RegexAnchor | undefined {
    const { extended, multiline } = this.syntax;
    if (char === "^" && (extended || isFirst)) return multiline ? "line start" : "start";
    if (char === "$" && (extended || this.isAtEndOfAlternative())) return multiline ? "line end" : "end";
    return undefined;
  }

  /** Parses what follows a backslash. */
  private parseEscape(): RegexNode {
    const { escapes } = this.syntax;
    const coded = this.parseCharacterCode(this.position);
    if (coded !== undefined) return this.charNode(coded);
    const escaped = this.source[this.position++];
    if (escaped === undefined) throw new RegexError("Trailing backslash");
    if (/[1-9]/.test(escaped) && escapes !== "awk") {
      if (!(this.closedGroups & (1 << Number(escaped)))) throw new RegexError("Invalid back reference");
      return { kind: "back", group: Number(escaped) };
    }
    if (escapes && Object.hasOwn(ESCAPES, escaped)) return this.charNode(ESCAPES[escaped]);
    if (this.syntax.lacksGnuEscapes) return this.charNode(escaped === "b" ? "\b" : escaped);
    if (Object.hasOwn(SETS, escaped)) return { kind: "set", set: SETS[escaped] };
    if (Object.hasOwn(ANCHORS, escaped)) return { kind: "place", anchor: ANCHORS[escaped] };
    return this.charNode(escaped);
  }

  private parseCharacterCode(from: number): string | undefined {
    if (!this.syntax.escapes) return undefined;
    const pattern = this.syntax.escapes === "sed" ? SED_CHARACTER_CODE : AWK_CHARACTER_CODE;
    pattern.lastIndex = from;
    const [code] = pattern.exec(this.source) ?? [];
    if (code !== undefined) this.position = from + code.length;
    return code && decodeCharacterCode(code);
  }

  private charNode(char: string): RegexNode {
    return this.setNode(singleByteSet(char.charCodeAt(0)));
  }

  private setNode(set: ByteSet): RegexNode {
    return { kind: "set", set: this.syntax.ignoreCase ? foldCase(set) : set };
  }

  private parseBracketExpression(): ByteSet {
    const isInverse = this.source[this.position] === "^";
    if (isInverse) this.position++;
    if (this.syntax.isStrict && /^:\w+:\]/.test(this.source.slice(this.position, this.position + 20)))
      throw new RegexError("character class syntax is [[:space:]], not [:space:]");
    let set = createByteSet(() => false);
    // A `]` that comes first is a member of the set.
    do {
      set = union(set, this.parseNamedClass() ?? this.parseCharOrRange());
    } while (this.source[this.position] !== "]");
    this.position++;
    // Add the other case before inverting the set, so that `[^a]` also excludes `A`.
    const foldedSet = this.syntax.ignoreCase ? foldCase(set) : set;
    return isInverse ? inverse(foldedSet) : foldedSet;
  }

  /** Parses a class such as `[:alpha:]`. Returns undefined if none follows. */
  private parseNamedClass(): ByteSet | undefined {
    const posixClass = /\[:(\w*):\]/y;
    posixClass.lastIndex = this.position;
    const name = posixClass.exec(this.source)?.[1];
    if (name === undefined) return undefined;
    if (!Object.hasOwn(POSIX_CLASSES, name)) throw new RegexError("Invalid character class name");
    this.position = posixClass.lastIndex;
    return createByteSet(POSIX_CLASSES[name]);
  }

  private parseCharOrRange(): ByteSet {
    const from = this.parseBracketChar();
    let to = from;
    const isAtRangeDash = (): boolean =>
      this.source[this.position] === "-" && (this.source[this.position + 1] ?? "]") !== "]";
    if (isAtRangeDash()) {
      this.position++;
      to = this.parseBracketChar();
      if (to < from && this.syntax.escapes === "awk") refuse("a descending range");
      if (to < from || (this.syntax.isStrict && isAtRangeDash())) throw new RegexError("Invalid range end");
    }
    return createByteSet((code) => code >= from && code <= to);
  }

  /** Parses one character of a bracket expression. */
  private parseBracketChar(): number {
    const { source } = this;
    if (this.position >= source.length) throw new RegexError("Unmatched [, [^, [:, [., or [=");
    // `[.x.]` and `[=x=]` both stand for the character x.
    const [collatingElement, , char] = /^\[([.=])(.)\1\]/s.exec(source.slice(this.position, this.position + 5)) ?? [];
    if (collatingElement) {
      this.position += collatingElement.length;
      return char.charCodeAt(0);
    }
    const next = source[this.position + 1];
    if (source[this.position] === "[" && /[:.=]/.test(next)) throw new RegexError("Invalid character class name");
    const coded = source[this.position] === "\\" ? this.parseCharacterCode(this.position + 1) : undefined;
    if (coded !== undefined) return coded.charCodeAt(0);
    const { escapes, keepsBackslashInSets } = this.syntax;
    const isAtBackslash = source[this.position] === "\\" && next !== undefined;
    if (isAtBackslash && keepsBackslashInSets && next === "-") refuse("\\- inside brackets");
    if (isAtBackslash && escapes && (Object.hasOwn(ESCAPES, next) || (escapes === "awk" && !keepsBackslashInSets))) {
      this.position += 2;
      return (ESCAPES[next] ?? next).charCodeAt(0);
    }
    return source.charCodeAt(this.position++);
  }
}
