import { CommandError } from "../../options.js";
import {
  ANY,
  type ByteSet,
  CLASSES,
  createByteSet,
  foldCase,
  inverse,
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
  | { readonly kind: "place"; readonly place: RegexAnchor }
  | { readonly kind: "back"; readonly group: number }
  | { readonly kind: "group"; readonly group: number; readonly node: RegexNode }
  | { readonly kind: "repeat"; readonly node: RegexNode; readonly min: number; readonly max: number }
  | { readonly kind: "all"; readonly nodes: readonly RegexNode[] }
  | { readonly kind: "either"; readonly nodes: readonly RegexNode[] };

export interface Syntax {
  /** Extended syntax: `+ ? | ( ) { }` are special without a backslash. */
  readonly extended?: boolean;
  readonly ignoreCase?: boolean;
  /**
   * Enables escapes for control characters, such as `\n` and `\t`. With "awk", a backslash also escapes any other
   * character inside `[…]`.
   */
  readonly escapes?: "sed" | "awk";
  /** `^` and `$` match at every line of the text. */
  readonly lines?: boolean;
  /** Requires a match to span the whole text, or a whole word. */
  readonly whole?: "text" | "word";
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

/** Parses a basic or extended regular expression, with GNU's additions. */
export class RegexParser {
  groups = 0;
  private position = 0;
  private depth = 0;
  private readonly closedGroups = new Set<number>();

  constructor(
    private readonly source: string,
    private readonly syntax: Syntax,
  ) {}

  parse(): RegexNode {
    const node = this.parseAlternation();
    if (this.position < this.source.length) throw new RegexError("Unmatched ) or \\)");
    const { whole } = this.syntax;
    if (!whole) return node;
    const [before, after]: readonly [RegexAnchor, RegexAnchor] =
      whole === "text" ? ["start", "end"] : ["no word before", "no word after"];
    return { kind: "all", nodes: [{ kind: "place", place: before }, node, { kind: "place", place: after }] };
  }

  /** Whether `operator` comes next. In basic syntax, operators are written with a leading backslash. */
  private isAt(operator: string): boolean {
    return this.source.startsWith(this.syntax.extended ? operator : `\\${operator}`, this.position);
  }

  private accept(operator: string): boolean {
    const matches = this.isAt(operator);
    if (matches) this.position += this.syntax.extended ? 1 : 2;
    return matches;
  }

  private parseAlternation(): RegexNode {
    if (++this.depth > MAX_DEPTH) throw new RegexError("Regular expression too big");
    const nodes = [this.parseConcatenation()];
    while (this.accept("|")) nodes.push(this.parseConcatenation());
    this.depth--;
    return nodes.length === 1 ? nodes[0] : { kind: "either", nodes };
  }

  private parseConcatenation(): RegexNode {
    const nodes: RegexNode[] = [];
    while (this.position < this.source.length && !this.isAt("|") && !this.isAt(")")) {
      const node = this.parseAtom(nodes.length === 0);
      if (node) nodes.push(this.parseQuantifiers(node));
    }
    return nodes.length === 1 ? nodes[0] : { kind: "all", nodes };
  }

  private parseQuantifiers(node: RegexNode): RegexNode {
    // In basic syntax, an anchor takes no quantifier. For example, the star in `^*` is literal.
    if (node.kind === "place" && !this.syntax.extended) return node;
    let result = node;
    for (;;) {
      let min = 0;
      let max = Number.POSITIVE_INFINITY;
      if (this.source[this.position] === "*") this.position++;
      else if (this.accept("+")) min = 1;
      else if (this.accept("?")) max = 1;
      else if (this.isAt("{")) {
        const bounds = this.parseBounds();
        if (!bounds) return result;
        [min, max] = bounds;
      } else return result;
      // repetitions of an anchor have no effect
      if (node.kind !== "place") result = { kind: "repeat", node: result, min, max };
    }
  }

  /** Parses `{n}`, `{n,}`, `{,m}` or `{n,m}` into the minimum and maximum counts. */
  private parseBounds(): [number, number] | undefined {
    const pattern = this.syntax.extended ? /\{(\d*)(,?)(\d*)\}/y : /\\\{(\d*)(,?)(\d*)\\\}/y;
    pattern.lastIndex = this.position;
    const match = pattern.exec(this.source);
    if (!match || (match[1] === "" && match[2] === "")) {
      // in extended expressions, a brace without a count is a plain character
      if (this.syntax.extended) return undefined;
      throw new RegexError(
        this.source.indexOf("\\}", this.position) < 0 ? "Unmatched \\{" : "Invalid content of \\{\\}",
      );
    }
    const [, minText, comma, maxText] = match;
    const min = Number(minText || 0);
    const max = maxText !== "" ? Number(maxText) : comma ? Number.POSITIVE_INFINITY : min;
    if (min > max) throw new RegexError("Invalid content of \\{\\}");
    if (Math.max(min, Number.isFinite(max) ? max : 0) > MAX_REPEATS) throw new RegexError("Regular expression too big");
    this.position = pattern.lastIndex;
    return [min, max];
  }

  private parseAtom(isFirst: boolean): RegexNode | undefined {
    const { extended, escapes } = this.syntax;
    if (this.accept("(")) {
      const group = ++this.groups;
      const node = this.parseAlternation();
      if (!this.accept(")")) throw new RegexError("Unmatched ( or \\(");
      this.closedGroups.add(group);
      return { kind: "group", group, node };
    }
    const char = this.source[this.position++];
    if (char === ".") return { kind: "set", set: ANY };
    if (char === "[") return this.setNode(this.parseBracketExpression());
    if (char === "^" && (extended || isFirst))
      return { kind: "place", place: this.syntax.lines ? "line start" : "start" };
    if (char === "$" && (extended || this.position === this.source.length || this.isAt(")") || this.isAt("|")))
      return { kind: "place", place: this.syntax.lines ? "line end" : "end" };
    // A leading quantifier has nothing to repeat. Extended syntax ignores it, and basic syntax reads it as a literal
    // character.
    if (isFirst && extended && /[*+?]/.test(char)) return undefined;
    if (char !== "\\") return this.charNode(char);
    const escaped = this.source[this.position++];
    if (escaped === undefined) throw new RegexError("Trailing backslash");
    if (/[1-9]/.test(escaped) && escapes !== "awk") {
      if (!this.closedGroups.has(Number(escaped))) throw new RegexError("Invalid back reference");
      return { kind: "back", group: Number(escaped) };
    }
    if (escapes && Object.hasOwn(ESCAPES, escaped)) return this.charNode(ESCAPES[escaped]);
    if (Object.hasOwn(SETS, escaped)) return { kind: "set", set: SETS[escaped] };
    if (Object.hasOwn(ANCHORS, escaped)) return { kind: "place", place: ANCHORS[escaped] };
    return this.charNode(escaped);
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
    let set = createByteSet(() => false);
    for (let isFirst = true; isFirst || this.source[this.position] !== "]"; isFirst = false) {
      const posixClass = /\[:(\w*):\]/y;
      posixClass.lastIndex = this.position;
      const name = posixClass.exec(this.source)?.[1];
      if (name !== undefined) {
        if (!Object.hasOwn(CLASSES, name)) throw new RegexError("Invalid character class name");
        set = union(set, createByteSet(CLASSES[name]));
        this.position = posixClass.lastIndex;
        continue;
      }
      const from = this.parseBracketChar();
      let to = from;
      if (
        this.source[this.position] === "-" &&
        this.source[this.position + 1] !== "]" &&
        this.position + 1 < this.source.length
      ) {
        this.position++;
        to = this.parseBracketChar();
        if (to < from) throw new RegexError("Invalid range end");
      }
      set = union(
        set,
        createByteSet((code) => code >= from && code <= to),
      );
    }
    this.position++;
    // Add the other case before inverting the set, so that `[^a]` also excludes `A`.
    const foldedSet = this.syntax.ignoreCase ? foldCase(set) : set;
    return isInverse ? inverse(foldedSet) : foldedSet;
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
    if (
      source[this.position] === "\\" &&
      next !== undefined &&
      this.syntax.escapes &&
      (Object.hasOwn(ESCAPES, next) || this.syntax.escapes === "awk")
    ) {
      this.position += 2;
      return (ESCAPES[next] ?? next).charCodeAt(0);
    }
    return source.charCodeAt(this.position++);
  }
}
