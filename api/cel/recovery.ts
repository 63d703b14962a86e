/**
 * ANTLR's error recovery: it drops one token, adds one, or skips tokens up to one that may follow. After a report it
 * stays silent until a token fits again. Source: antlr4 runtime error_strategy.go.
 */

import { type CelToken, type CelTokenKind, TOKENS } from "./lexer.js";
import type { CelSource } from "./source.js";

/** The tokens that may come next in a state of the grammar; "epsilon" when the rule may end there. */
export type Next = ReadonlySet<CelTokenKind | "epsilon">;
type GrammarSymbol = CelTokenKind | "epsilon" | Next;
const union = (...of: readonly GrammarSymbol[]): Set<CelTokenKind | "epsilon"> =>
  new Set(of.flatMap((x) => (typeof x === "string" ? [x] : [...x])));

/** The sets of all states, by their members: the grammar has a limited number. */
const sets = new Map<string, Next>();
const setNames = new Map<Next, string>();

export function next(...of: readonly GrammarSymbol[]): Next {
  let name = "";
  for (const part of of) name += ` ${typeof part === "string" ? part : setNames.get(part)}`;
  let set = sets.get(name);
  if (!set) {
    set = union(...of);
    sets.set(name, set);
    setNames.set(set, name);
  }
  return set;
}

/** The states in which ANTLR looks ahead. The two kinds recover in different ways. */
type LookaheadPoint = "block" | "loopBack";

const RULE_DEPTH = 250;
const RECOVERIES = 30;
const LOOKAHEAD = 256;
const SYNTAX_ERRORS = 100;

/** No alternative of a rule fits: the parser leaves the rule, and its caller continues after the skipped tokens. */
class Mismatch extends Error {
  constructor(
    readonly offending: CelToken,
    readonly text: string,
  ) {
    super(text);
  }
}
/** The parser gives up. */
class GiveUp extends Error {}

const order = (type: CelTokenKind): number => (type === "EOF" ? -1 : TOKENS.indexOf(type));
const display = (type: CelTokenKind): string => (type === "EOF" ? "<EOF>" : /^[A-Z]/.test(type) ? type : `'${type}'`);
const quoted = (text: string): string =>
  `'${text.replaceAll("\t", "\\t").replaceAll("\n", "\\n").replaceAll("\r", "\\r")}'`;
const shown = (token: CelToken): string => quoted(token.type === "EOF" ? "<EOF>" : token.text);

function verbose(set: ReadonlySet<CelTokenKind>): string {
  const names = [...set].sort((a, b) => order(a) - order(b)).map(display);
  return names.length === 1 ? names[0] : `{${names.join(", ")}}`;
}

export class Recovery {
  private index = 0;
  private readonly follows: Next[] = [];
  private readonly callers: [name: string, place: number][] = [];
  private readonly depths = new Map<string, number>();
  /** The state of the grammar, by a number of mockube's own; only its identity matters. */
  protected place = 0;
  private recovering = false;
  private lastErrorIndex = -1;
  private readonly lastErrorPlaces = new Set<number>();
  private recoveries = 0;
  private syntaxErrors = 0;

  constructor(
    protected readonly source: CelSource,
    private readonly tokens: readonly CelToken[],
  ) {}

  /** Runs `read`; false when the parser gave up. */
  protected attempt(read: () => void): boolean {
    try {
      read();
      return true;
    } catch (e) {
      if (e instanceof GiveUp) return false;
      throw e;
    }
  }

  protected peek(n = 1): CelTokenKind {
    return this.token(n).type;
  }

  protected token(n = 1): CelToken {
    return this.tokens[Math.min(this.index + n - 1, this.tokens.length - 1)];
  }

  private consume(): void {
    if (this.index < this.tokens.length - 1) this.index++;
  }

  /** Enters a rule, after which the caller may continue with `follow`; every `enter` needs a `leave`. */
  protected enter(name: string, place: number, follow: Next): void {
    const depth = (this.depths.get(name) ?? 0) + 1;
    this.depths.set(name, depth);
    this.place = place;
    this.follows.push(follow);
    this.callers.push([name, place]);
    if (depth > RULE_DEPTH) this.giveUp(`expression recursion limit exceeded: ${RULE_DEPTH}`);
  }

  protected leave(): void {
    const [name, place] = this.callers.pop() as [string, number];
    this.depths.set(name, (this.depths.get(name) ?? 1) - 1);
    this.follows.pop();
    this.place = place;
  }

  /** Handles an error in a rule: after a Mismatch it skips tokens and continues. */
  protected skip(e: unknown): void {
    if (!(e instanceof Mismatch)) throw e;
    if (!this.recovering) {
      this.recovering = true;
      this.syntaxError(e.offending, e.text);
    }
    this.recover();
  }

  /**
   * Parses a rule. `broken` is its value when no alternative fits. Deeply nested rules do the same without this
   * function, to save stack.
   */
  protected rule<T>(name: string, place: number, follow: Next, read: () => T, broken: () => T): T {
    this.enter(name, place, follow);
    try {
      return read();
    } catch (e) {
      this.skip(e);
      return broken();
    } finally {
      this.leave();
    }
  }

  private giveUp(text: string): never {
    this.source.report(undefined, text);
    throw new GiveUp(text);
  }

  private syntaxError(token: CelToken, text: string): void {
    // A reserved word in place of a name has the error of an older grammar, which did not know these words.
    const reserved = text.replace(
      /^no viable alternative at input '.(true|false|null)'/,
      "mismatched input '$1' expecting IDENTIFIER",
    );
    if (++this.syntaxErrors > SYNTAX_ERRORS) {
      this.source.report(token.at, `Syntax error: More than ${SYNTAX_ERRORS} syntax errors`);
      throw new GiveUp(text);
    }
    this.source.report(token.at, `Syntax error: ${reserved}`);
  }

  /** The tokens that may come next, including those after the rules that may end here. */
  private expected(local: Next): Set<CelTokenKind> {
    const out = new Set(local);
    for (let i = this.follows.length - 1; out.delete("epsilon") && i >= 0; i--)
      for (const type of this.follows[i]) out.add(type);
    return out as Set<CelTokenKind>;
  }

  private recoverySet(): Set<CelTokenKind> {
    const out = union(...this.follows);
    out.delete("epsilon");
    return out as Set<CelTokenKind>;
  }

  private skipTo(set: ReadonlySet<CelTokenKind>): void {
    for (let skipped = 0; this.peek() !== "EOF" && !set.has(this.peek()); skipped++) {
      if (skipped >= LOOKAHEAD) this.giveUp(`error recovery token lookahead limit exceeded: ${LOOKAHEAD}`);
      this.consume();
    }
  }

  private countRecovery(): void {
    if (this.recoveries++ < RECOVERIES) return;
    const text = `error recovery attempt limit exceeded: ${RECOVERIES}`;
    this.syntaxError(this.token(), text);
    throw new GiveUp(text);
  }

  private recover(): void {
    this.countRecovery();
    // An error at the same state and token again: one token must be skipped, or recovery would never end.
    if (this.lastErrorIndex === this.index && this.lastErrorPlaces.has(this.place)) this.consume();
    this.lastErrorIndex = this.index;
    this.lastErrorPlaces.add(this.place);
    this.skipTo(this.recoverySet());
  }

  private fits(): void {
    this.recovering = false;
    this.lastErrorIndex = -1;
    this.lastErrorPlaces.clear();
  }

  private unwanted(local: Next): void {
    if (this.recovering) return;
    this.recovering = true;
    this.syntaxError(
      this.token(),
      `extraneous input ${shown(this.token())} expecting ${verbose(this.expected(local))}`,
    );
  }

  private dropOne(local: Next): boolean {
    if (!this.expected(local).has(this.peek(2))) return false;
    this.unwanted(local);
    this.consume();
    this.fits();
    return true;
  }

  protected mismatch(local: Next): Mismatch {
    return new Mismatch(
      this.token(),
      `mismatched input ${shown(this.token())} expecting ${verbose(this.expected(local))}`,
    );
  }

  /** No alternative fits: the error shows the text from the first token of the choice to the one that decided. */
  protected noViable(n: number): Mismatch {
    const last = this.token(n);
    const input =
      this.peek() === "EOF" ? "<EOF>" : this.source.kept(this.token().at, last.at + Array.from(last.text).length);
    return new Mismatch(last, `no viable alternative at input ${quoted(input)}`);
  }

  /** Checks that the next token fits at a choice or a loop. */
  protected sync(place: number, local: Next, kind: LookaheadPoint = "block"): void {
    this.place = place;
    if (this.recovering || local.has("epsilon") || local.has(this.peek())) return;
    if (kind === "loopBack") {
      this.unwanted(local);
      this.skipTo(new Set([...this.expected(local), ...this.recoverySet()]));
    } else if (!this.dropOne(local)) throw this.mismatch(local);
  }

  /**
   * Takes a token of one type. `after` has the tokens that may follow: if one of them comes instead, the missing token
   * is added.
   */
  protected match(place: number, type: CelTokenKind, after: Next): CelToken {
    this.place = place;
    const token = this.token();
    if (token.type === type) {
      this.fits();
      this.consume();
      return token;
    }
    this.countRecovery();
    const local = next(type);
    if (this.dropOne(local)) {
      const found = this.token();
      this.consume();
      return found;
    }
    if (!this.expected(after).has(this.peek())) throw this.mismatch(local);
    if (!this.recovering) {
      this.recovering = true;
      this.syntaxError(token, `missing ${verbose(this.expected(local))} at ${shown(token)}`);
    }
    const before = this.tokens[this.index - 1];
    return { type, text: `<missing ${display(type)}>`, at: token.type === "EOF" && before ? before.at : token.at };
  }

  /** Takes the next token, whatever its type. */
  protected take(): CelToken {
    const token = this.token();
    this.fits();
    this.consume();
    return token;
  }
}
