/**
 * Implements ANTLR's error recovery, which deletes a token, inserts a token, or skips ahead to a valid token. After an
 * error, further errors are suppressed until a token matches. Source: antlr4 runtime error_strategy.go.
 */

import { type CelToken, type CelTokenKind, TOKENS } from "./lexer.js";
import type { CelSource } from "./source.js";

/** The tokens that may come next in a state of the grammar; "epsilon" when the rule may end there. */
export type TokenSet = ReadonlySet<CelTokenKind | "epsilon">;
type GrammarSymbol = CelTokenKind | "epsilon" | TokenSet;
const union = (...symbols: readonly GrammarSymbol[]): Set<CelTokenKind | "epsilon"> =>
  new Set(symbols.flatMap((symbol) => (typeof symbol === "string" ? [symbol] : [...symbol])));

/**
 * Caches the token sets by their symbols. The cache needs no size limit, because the grammar uses a fixed number of
 * sets.
 */
const tokenSetCache = new Map<string, TokenSet>();
/** The cache key of each set, for building the key of another set that includes it. */
const setNames = new Map<TokenSet, string>();

/** Returns the union of tokens and other sets. */
export function tokenSet(...symbols: readonly GrammarSymbol[]): TokenSet {
  let name = "";
  for (const part of symbols) name += ` ${typeof part === "string" ? part : setNames.get(part)}`;
  let set = tokenSetCache.get(name);
  if (!set) {
    set = union(...symbols);
    tokenSetCache.set(name, set);
    setNames.set(set, name);
  }
  return set;
}

/**
 * The kind of choice that `sync` guards. "block" chooses between alternatives, and recovers by deleting one token.
 * "loopBack" decides whether to repeat, and recovers by skipping tokens.
 */
type LookaheadPoint = "block" | "loopBack";

const MAX_RULE_DEPTH = 250;
const MAX_RECOVERIES = 30;
const MAX_LOOKAHEAD = 256;
const MAX_SYNTAX_ERRORS = 100;

/** Thrown when no alternative of a rule matches. The parser skips tokens and resumes in the calling rule. */
class Mismatch extends Error {
  constructor(
    readonly offending: CelToken,
    readonly text: string,
  ) {
    super(text);
  }
}
class ParseAborted extends Error {}

const tokenOrder = (type: CelTokenKind): number => (type === "EOF" ? -1 : TOKENS.indexOf(type));
const displayTokenKind = (type: CelTokenKind): string => {
  if (type === "EOF") return "<EOF>";
  // Named kinds, such as IDENTIFIER, are not quoted.
  return /^[A-Z]/.test(type) ? type : `'${type}'`;
};
const quoted = (text: string): string =>
  `'${text.replaceAll("\t", "\\t").replaceAll("\n", "\\n").replaceAll("\r", "\\r")}'`;
const displayToken = (token: CelToken): string => quoted(token.type === "EOF" ? "<EOF>" : token.text);

function formatTokenSet(set: ReadonlySet<CelTokenKind>): string {
  const names = [...set].sort((a, b) => tokenOrder(a) - tokenOrder(b)).map(displayTokenKind);
  return names.length === 1 ? names[0] : `{${names.join(", ")}}`;
}

/** The parser's base class, which reads tokens and recovers from syntax errors. */
export class Recovery {
  private index = 0;
  /** For each active rule, the tokens that may come after it. */
  private readonly follows: TokenSet[] = [];
  /** For each active rule, its name and the state that it was called from. */
  private readonly callers: [name: string, state: number][] = [];
  /** How deeply each rule is currently nested in itself, by rule name. */
  private readonly depths = new Map<string, number>();
  /** The current grammar state. The number is only compared for equality. */
  protected state = 0;
  private isRecovering = false;
  private lastErrorIndex = -1;
  private readonly lastErrorStates = new Set<number>();
  private recoveryCount = 0;
  private syntaxErrorCount = 0;

  constructor(
    protected readonly source: CelSource,
    private readonly tokens: readonly CelToken[],
  ) {}

  /** Runs `read`, and returns false if parsing was aborted. */
  protected tryParse(read: () => void): boolean {
    try {
      read();
      return true;
    } catch (error) {
      if (error instanceof ParseAborted) return false;
      throw error;
    }
  }

  protected peekType(lookahead = 1): CelTokenKind {
    return this.peekToken(lookahead).type;
  }

  /** Returns an upcoming token without consuming it. A lookahead of 1 is the next token. */
  protected peekToken(lookahead = 1): CelToken {
    return this.tokens[Math.min(this.index + lookahead - 1, this.tokens.length - 1)];
  }

  private consume(): void {
    if (this.index < this.tokens.length - 1) this.index++;
  }

  /** Enters a grammar rule. `follow` holds the tokens that may come after it. Must be paired with `exitRule`. */
  protected enterRule(name: string, state: number, follow: TokenSet): void {
    const depth = (this.depths.get(name) ?? 0) + 1;
    this.depths.set(name, depth);
    this.state = state;
    this.follows.push(follow);
    this.callers.push([name, state]);
    if (depth > MAX_RULE_DEPTH) this.abort(`expression recursion limit exceeded: ${MAX_RULE_DEPTH}`);
  }

  protected exitRule(): void {
    const [name, state] = this.callers.pop() as [string, number];
    this.depths.set(name, (this.depths.get(name) ?? 1) - 1);
    this.follows.pop();
    this.state = state;
  }

  /** Reports a Mismatch and skips tokens to recover. Rethrows other errors. */
  protected recoverFrom(error: unknown): void {
    if (!(error instanceof Mismatch)) throw error;
    if (!this.isRecovering) {
      this.isRecovering = true;
      this.reportSyntaxError(error.offending, error.text);
    }
    this.recover();
  }

  /**
   * Parses a grammar rule with `read`. If no alternative matches, recovers and returns the result of `fallback`. Rules
   * that can recurse deeply repeat this code instead of calling it, to save stack space.
   */
  protected rule<T>(name: string, state: number, follow: TokenSet, read: () => T, fallback: () => T): T {
    this.enterRule(name, state, follow);
    try {
      return read();
    } catch (error) {
      this.recoverFrom(error);
      return fallback();
    } finally {
      this.exitRule();
    }
  }

  private abort(text: string): never {
    this.source.reportError(undefined, text);
    throw new ParseAborted(text);
  }

  private reportSyntaxError(token: CelToken, text: string): void {
    // For `true`, `false` or `null` used as a name, cel-go keeps the error message of its older grammar.
    const message = text.replace(
      /^no viable alternative at input '.(true|false|null)'/,
      "mismatched input '$1' expecting IDENTIFIER",
    );
    this.syntaxErrorCount++;
    if (this.syntaxErrorCount > MAX_SYNTAX_ERRORS) {
      this.source.reportError(token.offset, `Syntax error: More than ${MAX_SYNTAX_ERRORS} syntax errors`);
      throw new ParseAborted(text);
    }
    this.source.reportError(token.offset, `Syntax error: ${message}`);
  }

  /**
   * Returns the tokens that may come next. If the current rule may end here, the result includes the tokens that may
   * follow the rule.
   */
  private expectedTokens(acceptedHere: TokenSet): Set<CelTokenKind> {
    const result = new Set(acceptedHere);
    // While the rule may end here ("epsilon"), replace that marker with the tokens that follow the rule, moving
    // outward.
    for (let i = this.follows.length - 1; i >= 0 && result.has("epsilon"); i--) {
      result.delete("epsilon");
      for (const type of this.follows[i]) result.add(type);
    }
    result.delete("epsilon");
    return result as Set<CelTokenKind>;
  }

  /** Returns the tokens at which any of the active rules could resume. */
  private recoverySet(): Set<CelTokenKind> {
    const result = union(...this.follows);
    result.delete("epsilon");
    return result as Set<CelTokenKind>;
  }

  private skipTo(set: ReadonlySet<CelTokenKind>): void {
    for (let skipped = 0; this.peekType() !== "EOF" && !set.has(this.peekType()); skipped++) {
      if (skipped >= MAX_LOOKAHEAD) this.abort(`error recovery token lookahead limit exceeded: ${MAX_LOOKAHEAD}`);
      this.consume();
    }
  }

  private countRecovery(): void {
    this.recoveryCount++;
    if (this.recoveryCount <= MAX_RECOVERIES) return;
    const text = `error recovery attempt limit exceeded: ${MAX_RECOVERIES}`;
    this.reportSyntaxError(this.peekToken(), text);
    throw new ParseAborted(text);
  }

  private recover(): void {
    this.countRecovery();
    // If the error repeats at the same state and token, skip a token to avoid an infinite loop.
    if (this.lastErrorIndex === this.index && this.lastErrorStates.has(this.state)) this.consume();
    this.lastErrorIndex = this.index;
    this.lastErrorStates.add(this.state);
    this.skipTo(this.recoverySet());
  }

  /** Leaves recovery mode after a token has matched. */
  private reportMatch(): void {
    this.isRecovering = false;
    this.lastErrorIndex = -1;
    this.lastErrorStates.clear();
  }

  private reportUnwantedToken(acceptedHere: TokenSet): void {
    if (this.isRecovering) return;
    this.isRecovering = true;
    this.reportSyntaxError(
      this.peekToken(),
      `extraneous input ${displayToken(this.peekToken())} expecting ${formatTokenSet(this.expectedTokens(acceptedHere))}`,
    );
  }

  /**
   * Recovers from one extra token: if the token after the next is acceptable, reports the next token and skips it.
   * Returns true if a token was skipped.
   */
  private trySkipExtraToken(acceptedHere: TokenSet): boolean {
    if (!this.expectedTokens(acceptedHere).has(this.peekType(2))) return false;
    this.reportUnwantedToken(acceptedHere);
    this.consume();
    this.reportMatch();
    return true;
  }

  protected mismatch(acceptedHere: TokenSet): Mismatch {
    return new Mismatch(
      this.peekToken(),
      `mismatched input ${displayToken(this.peekToken())} expecting ${formatTokenSet(this.expectedTokens(acceptedHere))}`,
    );
  }

  /**
   * Creates ANTLR's "no viable alternative" error, which quotes the tokens from the start of the choice to the
   * mismatch.
   */
  protected noViableAlternative(lookahead: number): Mismatch {
    const last = this.peekToken(lookahead);
    // Offsets count code points. The quoted input omits the characters that the lexer dropped.
    const input =
      this.peekType() === "EOF"
        ? "<EOF>"
        : this.source.sliceWithoutDropped(this.peekToken().offset, last.offset + Array.from(last.text).length);
    return new Mismatch(last, `no viable alternative at input ${quoted(input)}`);
  }

  /**
   * Checks that the next token is acceptable, before the parser chooses an alternative or repeats a loop. If it is not,
   * recovers by skipping tokens or throws a Mismatch.
   */
  protected sync(state: number, acceptedHere: TokenSet, kind: LookaheadPoint = "block"): void {
    this.state = state;
    if (this.isRecovering || acceptedHere.has("epsilon") || acceptedHere.has(this.peekType())) return;
    if (kind === "loopBack") {
      this.reportUnwantedToken(acceptedHere);
      this.skipTo(new Set([...this.expectedTokens(acceptedHere), ...this.recoverySet()]));
      return;
    }
    const hasRecovered = this.trySkipExtraToken(acceptedHere);
    if (!hasRecovered) throw this.mismatch(acceptedHere);
  }

  /**
   * Consumes a token of the given type. On a mismatch, first tries to skip one extra token. If that fails and the next
   * token is one that may follow (`after`), reports the expected token as missing and returns a synthetic one.
   * Otherwise throws a Mismatch.
   */
  protected match(state: number, type: CelTokenKind, after: TokenSet): CelToken {
    this.state = state;
    const token = this.peekToken();
    if (token.type === type) {
      this.reportMatch();
      this.consume();
      return token;
    }

    this.countRecovery();
    const acceptedHere = tokenSet(type);
    if (this.trySkipExtraToken(acceptedHere)) {
      const found = this.peekToken();
      this.consume();
      return found;
    }
    if (!this.expectedTokens(after).has(this.peekType())) throw this.mismatch(acceptedHere);
    return this.insertMissingToken(type, acceptedHere);
  }

  /** Reports that a token is missing before the next one, and returns a synthetic token in its place. */
  private insertMissingToken(type: CelTokenKind, acceptedHere: TokenSet): CelToken {
    const token = this.peekToken();
    if (!this.isRecovering) {
      this.isRecovering = true;
      this.reportSyntaxError(
        token,
        `missing ${formatTokenSet(this.expectedTokens(acceptedHere))} at ${displayToken(token)}`,
      );
    }
    const previousToken = this.tokens[this.index - 1];
    return {
      type,
      text: `<missing ${displayTokenKind(type)}>`,
      offset: token.type === "EOF" && previousToken ? previousToken.offset : token.offset,
    };
  }

  /** Takes the next token, whatever its type. */
  protected take(): CelToken {
    const token = this.peekToken();
    this.reportMatch();
    this.consume();
    return token;
  }
}
