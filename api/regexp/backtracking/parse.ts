/** Finds the structure of a pattern that JavaScript has accepted. Source: ECMA-262, 22.2.1 and B.1.2. */

export type BacktrackingNode =
  /** One character, or a position such as `^`. JavaScript's engine decides what these match. */
  | { readonly kind: "character" | "anchor"; readonly source: string; readonly flags: string }
  | { readonly kind: "sequence" | "choice"; readonly nodes: readonly BacktrackingNode[] }
  | { readonly kind: "capture"; readonly group: number; readonly body: BacktrackingNode }
  | { readonly kind: "reference"; readonly group: number | string; readonly flags: string }
  | {
      readonly kind: "lookaround";
      readonly isBehind: boolean;
      readonly isNegated: boolean;
      readonly body: BacktrackingNode;
    }
  | {
      readonly kind: "repeat";
      readonly min: number;
      readonly max: number;
      readonly isGreedy: boolean;
      readonly body: BacktrackingNode;
      /** The numbers of the groups in the body. */
      readonly groups: readonly [from: number, end: number];
    };

/** PCRE's default limit. It keeps the recursion over the tree shallow. */
const MAX_DEPTH = 250;

const GROUP_START = /\((?:\?(?:(?<look><?[=!])|<(?<name>[^>]+)>|(?<added>[ims]*)-?(?<removed>[ims]*):))?/y;
const QUANTIFIER = /(?:(?<symbol>[*+?])|\{(?<min>\d+)(?:,(?<max>\d*))?\})(?<lazy>\?)?/y;
const SYMBOL_BOUNDS: Readonly<Record<string, readonly number[]>> = {
  "*": [0, Infinity],
  "+": [1, Infinity],
  "?": [0, 1],
};
const UNICODE_CHARACTER = /\\[pPu]\{[^}]*\}|\\u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|[^\0-\uffff]/uy;
const CODE_ESCAPE = /\\(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|c[a-zA-Z]|[0-3][0-7]{0,2}|[4-7][0-7]?)/y;
const CHARACTER = /\[(?:\\.|[^\]\\])*\]|\\[^c]|./sy;

/** Lists the name of each group, starting with the whole match. Escapes and classes are skipped. */
function findGroupNames(source: string): (string | undefined)[] {
  const tokens = [...source.matchAll(/\\.|\[(?:\\.|[^\]\\])*\]|\((?!\?)|\(\?<(?![=!])([^>]+)>/gs)];
  return [undefined, ...tokens.filter(([text]) => text.startsWith("(")).map(([, name]) => name)];
}

export class BacktrackingParser {
  /** Known in advance, because they decide whether `\2` and `\k` are references or characters. */
  readonly groupNames: readonly (string | undefined)[];
  private readonly hasNames: boolean;
  private offset = 0;
  private nextGroup = 1;

  constructor(private readonly source: string) {
    this.groupNames = findGroupNames(source);
    this.hasNames = this.groupNames.some(Boolean);
  }

  /** Parses up to the end of the pattern or of the current group. */
  parse(flags: string, depth = 0): BacktrackingNode {
    if (depth > MAX_DEPTH) throw new SyntaxError("parentheses are too deeply nested");
    const branches: BacktrackingNode[][] = [[]];
    while (!this.accept(/\)|$/y)) {
      if (this.accept(/\|/y)) branches.push([]);
      else branches[branches.length - 1].push(this.parseTerm(flags, depth));
    }
    const nodes = branches.map(
      (terms): BacktrackingNode => (terms.length === 1 ? terms[0] : { kind: "sequence", nodes: terms }),
    );
    return nodes.length === 1 ? nodes[0] : { kind: "choice", nodes };
  }

  private accept(token: RegExp): RegExpExecArray | null {
    token.lastIndex = this.offset;
    const match = token.exec(this.source);
    if (match) this.offset = token.lastIndex;
    return match;
  }

  private parseTerm(flags: string, depth: number): BacktrackingNode {
    const firstGroup = this.nextGroup;
    const body = this.parseGroup(flags, depth + 1) ?? this.parseReference(flags) ?? this.parseLeaf(flags);
    const quantifier = this.accept(QUANTIFIER)?.groups;
    if (!quantifier) return body;
    const { symbol, min: lower, max: upper = lower, lazy } = quantifier;
    const [min, max] = symbol ? SYMBOL_BOUNDS[symbol] : [Number(lower), Number(upper || Infinity)];
    return { kind: "repeat", min, max, isGreedy: !lazy, body, groups: [firstGroup, this.nextGroup] };
  }

  private parseGroup(flags: string, depth: number): BacktrackingNode | undefined {
    const start = this.accept(GROUP_START)?.groups;
    if (!start) return undefined;
    const { look, added, removed } = start;
    if (look) {
      const body = this.parse(flags, depth);
      return { kind: "lookaround", isBehind: look.startsWith("<"), isNegated: look.endsWith("!"), body };
    }
    if (added === undefined) return { kind: "capture", group: this.nextGroup++, body: this.parse(flags, depth) };
    const innerFlags = [...new Set(flags + added)].filter((flag) => !removed.includes(flag));
    return this.parse(innerFlags.join(""), depth);
  }

  private parseReference(flags: string): BacktrackingNode | undefined {
    const named = this.hasNames && this.accept(/\\k<([^>]+)>/y);
    if (named) return { kind: "reference", group: named[1], flags };
    const numbered = this.accept(/\\([1-9]\d*)/y);
    if (!numbered) return undefined;
    const group = Number(numbered[1]);
    if (group < this.groupNames.length) return { kind: "reference", group, flags };
    // Without such a group, the digits are an octal code.
    this.offset = numbered.index;
    return undefined;
  }

  private parseLeaf(flags: string): BacktrackingNode {
    const anchor = this.accept(/[$^]|\\[bB]/y);
    if (anchor) return { kind: "anchor", source: anchor[0], flags };
    const unicode = flags.includes("u") ? this.accept(UNICODE_CHARACTER) : null;
    const [source] = unicode ?? this.accept(CODE_ESCAPE) ?? this.accept(CHARACTER) ?? [""];
    // The backslash of a `\c` without a letter stands for itself.
    return { kind: "character", source: source === "\\" ? "\\\\" : source, flags };
  }
}
