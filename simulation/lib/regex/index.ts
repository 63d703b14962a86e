/**
 * POSIX regular expressions for binary strings (see bytes.ts). JavaScript's engine can take exponential time, so it is
 * used only if the estimated backtracking is small. Otherwise, a linear-time matcher runs. That matcher does not
 * support back references, so an expression that has them runs in the backtracking matcher, which has a limit.
 */

import { isUtf8 } from "node:buffer";
import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { countWork, withWorkLimit } from "../../../api/machinery/work.js";
import { LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { countMatchSteps } from "../../../api/regexp/limit.js";
import { refuse } from "../command-line/options.js";
import { childNodes, expandedSize, getTextLimit, isAmbiguous } from "./cost.js";
import { toJavaScriptSource } from "./javascript.js";
import { PikeVm } from "./linear.js";
import { RegexError, type RegexNode, RegexParser, type RegexSyntax } from "./parse.js";
import { ANY } from "./sets.js";

export { RegexError, type RegexSyntax } from "./parse.js";

export interface RegexMatch {
  readonly start: number;
  readonly end: number;
  /** The whole match, then each group. Undefined for a group that did not participate. */
  readonly groups: readonly (string | undefined)[];
}

/** How many backtracking attempts JavaScript's engine can make without a noticeable delay. */
const MAX_ATTEMPTS = 10_000_000;
/** The size limit for an expression, far above that of any practical pattern. */
const MAX_EXPRESSION_SIZE = 20_000;

/** In a larger expression, one attempt takes longer, so fewer are allowed. */
const ORDINARY_EXPRESSION_SIZE = 200;
/** The estimate leaves out the time to compare a back reference, which grows with the text. */
const MAX_BACK_REFERENCE_TEXT = 1000;

/** Compiling examines a set of 256 bytes for each byte of the source. */
const STEPS_PER_SOURCE_BYTE = 256;
/** Even on an empty text, a search has a cost, which adds up in a list of expressions. */
const STEPS_PER_SEARCH = 100;

/** Estimates the bytes that a compiled expression holds. */
export const compiledSize = (sourceLength: number): number => 1000 + 50 * sourceLength;

/** Puts several searches under one limit. Throws RegexError. */
export const withRegexLimit = <T>(search: () => T): T => withWorkLimit("command", search, RegexError);

const hasBackReference = (node: RegexNode): boolean => node.kind === "back" || childNodes(node).some(hasBackReference);

/** Whether the expression begins with `.*`, so that a failed match need not be retried at later positions. */
const startsWithDotStar = (node: RegexNode): boolean => {
  if (node.kind === "all") return node.nodes.length > 0 && startsWithDotStar(node.nodes[0]);
  if (node.kind === "group") return startsWithDotStar(node.node);
  return (
    node.kind === "repeat" &&
    node.node.kind === "set" &&
    node.node.set === ANY &&
    node.min === 0 &&
    node.max === Number.POSITIVE_INFINITY
  );
};

/** Whether these match a letter outside ASCII depends on the locale's tables. */
const LETTER_CLASS = /\\[bBwW<>]|\[:(?!space|blank|x?digit|cntrl)/;

export class Regex {
  /** The number of groups. */
  readonly groupCount: number;
  private readonly expression: RegExp;
  /** The length of the longest text that JavaScript's engine may search. */
  private readonly maxFastLength: number;
  /** Whether JavaScript's first match could differ from the longest match, which POSIX requires. */
  private readonly isAmbiguous: boolean;
  private readonly node: RegexNode;
  private readonly hasBackReference: boolean;
  private linear: PikeVm | undefined;
  /** Compiled when a text outside ASCII needs it. */
  private forUtf8: Regex | undefined;
  private lastText: { readonly text: string; readonly regex: Regex | undefined } | undefined;
  private backtracking: LimitedRegExp | undefined;

  /** Compiles an expression. Throws RegexError if it is invalid. */
  constructor(
    private readonly source: string,
    private readonly syntax: RegexSyntax = {},
  ) {
    if (source.length > MAX_EXPRESSION_SIZE) throw new RegexError("Regular expression too big");
    countWork((source.length + 1) * STEPS_PER_SOURCE_BYTE);
    const parser = new RegexParser(source, syntax);
    const node = resultOrError(RegexError, () => parser.parse());
    if (node instanceof RegexError) throw new RegexError(`bad regex '${source}': ${node.message}`);
    this.node = node;
    const size = expandedSize(this.node);
    if (size > MAX_EXPRESSION_SIZE) throw new RegexError("Regular expression too big");

    this.groupCount = parser.groupCount;
    this.hasBackReference = hasBackReference(this.node);
    this.isAmbiguous = !this.hasBackReference && isAmbiguous(this.node);
    const isAnchored = !this.hasBackReference && startsWithDotStar(this.node);
    const textLimit = getTextLimit(this.node, isAnchored, MAX_ATTEMPTS / Math.max(1, size / ORDINARY_EXPRESSION_SIZE));
    this.maxFastLength = this.hasBackReference ? Math.min(textLimit, MAX_BACK_REFERENCE_TEXT) : textLimit;

    // The sticky flag `y` tries only one start position.
    const searchFlag = isAnchored ? "y" : "g";
    const caseFlag = this.hasBackReference && syntax.ignoreCase ? "i" : "";
    this.expression = new RegExp(toJavaScriptSource(this.node), searchFlag + caseFlag);
  }

  /** In a UTF-8 locale, returns the slower expression that a text with characters outside ASCII needs. */
  private variantFor(text: string): Regex | undefined {
    if (this.lastText?.text === text) return this.lastText.regex;
    const isAscii = !/[\x80-\xff]/.test(text);
    if (!isAscii) {
      const bytes = Buffer.from(text, "latin1");
      const needsLetters = LETTER_CLASS.test(this.source) || this.syntax.matchWhole === "word";
      if (isUtf8(bytes) ? needsLetters && /(?![\0-\x7f])\p{L}/u.test(bytes.toString()) : /[.[\\]/.test(this.source))
        refuse("this pattern for characters outside ASCII");
      // The capitals of these two letters are in ASCII.
      if (this.syntax.ignoreCase && /[ıſ]/.test(bytes.toString())) refuse("ignoring the case of ı and ſ");
      this.forUtf8 ??= new Regex(this.source, { ...this.syntax, hasUtf8Locale: false, isUtf8: true });
    }
    this.lastText = { text, regex: isAscii ? undefined : this.forUtf8 };
    return this.lastText.regex;
  }

  test(text: string): boolean {
    if (this.syntax.hasUtf8Locale && this.variantFor(text)) return this.find(text) !== undefined;
    if (text.length > this.maxFastLength) return this.findWithinLimit(text, 0) !== undefined;
    this.countFastSearch(text);
    this.expression.lastIndex = 0;
    return this.expression.test(text);
  }

  /** Finds the leftmost-longest match at or after `from`. `^` still matches only at the start of the string. */
  find(text: string, from = 0): RegexMatch | undefined {
    if (this.syntax.hasUtf8Locale && this.variantFor(text)) return this.forUtf8?.find(text, from);
    if (this.isAmbiguous || text.length > this.maxFastLength) return this.findWithinLimit(text, from);
    // The estimate covers all start positions, and so the later searches of the same text.
    if (from === 0) this.countFastSearch(text);
    this.expression.lastIndex = from;
    const match = this.expression.exec(text);
    return match ? { start: match.index, end: match.index + match[0].length, groups: match } : undefined;
  }

  private countFastSearch(text: string): void {
    countMatchSteps(STEPS_PER_SEARCH + Math.ceil((MAX_ATTEMPTS * text.length) / this.maxFastLength));
  }

  private findWithinLimit(text: string, from: number): RegexMatch | undefined {
    return withRegexLimit(() =>
      this.hasBackReference ? this.backtrackingMatcher().find(text, from) : this.findWithLinearMatcher(text, from),
    );
  }

  private findWithLinearMatcher(text: string, from: number): RegexMatch | undefined {
    this.linear ??= new PikeVm(this.node, this.groupCount);
    const offsets = this.linear.find(text, from);
    if (!offsets) return undefined;
    // `offsets` has a start and an end for each group. The end is negative if the group did not participate.
    const groups = Array.from({ length: this.groupCount + 1 }, (_, i) =>
      offsets[2 * i + 1] < 0 ? undefined : text.slice(offsets[2 * i], offsets[2 * i + 1]),
    );
    return { start: offsets[0], end: offsets[1], groups };
  }

  private backtrackingMatcher(): LimitedRegExp {
    try {
      this.backtracking ??= new LimitedRegExp(this.expression.source, this.expression.ignoreCase ? "i" : "");
      return this.backtracking;
    } catch (error) {
      throw error instanceof SyntaxError ? new RegexError("Regular expression too big") : error;
    }
  }
}
