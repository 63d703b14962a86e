/**
 * Parses CEL by working off an agenda: the stack of grammar terms that the rest of the text has to match. Nothing
 * recurses, and after an error the agenda tells which tokens were expected and where parsing can resume.
 * Source: cel-go parser/gen/CEL.g4; the messages are ANTLR's.
 */
import type { Expr } from "./ast.js";
import {
  alternativesByToken,
  CEL_GRAMMAR,
  type CelChoice,
  type CelGrammarRule,
  type CelTerm,
  firstTokens,
} from "./grammar.js";
import { type CelToken, type CelTokenKind, TOKENS, tokenize } from "./lexer.js";
import type { MacroSet } from "./macros.js";
import type { CelPhrase, CelPhraseContext } from "./phrases.js";
import type { CelSource } from "./source.js";

const MAX_CODE_POINTS = 100_000;
const MAX_NESTING = 250;
const MAX_SKIPPED_TOKENS = 256;
const MAX_REPAIRS = 30;
const MAX_SYNTAX_ERRORS = 100;

const RULE_END: CelTerm = { kind: "ruleEnd" };

/** Thrown when a limit stops the parser. */
class CelParseLimit {
  constructor(
    readonly message: string,
    readonly offset?: number,
  ) {}
}

const escapeWhitespace = (text: string): string =>
  text.replaceAll("\t", "\\t").replaceAll("\n", "\\n").replaceAll("\r", "\\r");

const showToken = ({ type, text }: CelToken): string => (type === "EOF" ? "'<EOF>'" : `'${escapeWhitespace(text)}'`);

function showKinds(kinds: readonly CelTokenKind[]): string {
  const names = TOKENS.filter((kind) => kind !== "EOF" && kinds.includes(kind)).map((kind): string =>
    /^[A-Z]/.test(kind) ? kind : `'${kind}'`,
  );
  if (kinds.includes("EOF")) names.unshift("<EOF>");
  return names.length === 1 ? names[0] : `{${names.join(", ")}}`;
}

/** The time from a syntax error to the next accepted token. Errors in it are consequences, and go unreported. */
interface CelQuietPeriod {
  readonly failedTerms: Set<CelTerm>;
  skippedFrom?: number;
}

class CelAgendaParser implements CelPhraseContext {
  private readonly tokens: readonly CelToken[];
  private position = 0;
  /** The next term is the last. */
  private readonly agenda: CelTerm[] = [CEL_GRAMMAR];
  private readonly openPhrases: (CelPhrase & { readonly ruleName: string })[] = [];
  private readonly nesting = new Map<string, number>();
  private tree: Expr | undefined;

  private readonly rejections: [offset: number, message: string][] = [];
  private quiet: CelQuietPeriod | undefined;
  private repairs = 0;
  private syntaxErrors = 0;

  constructor(
    private readonly source: CelSource,
    readonly macros: MacroSet,
  ) {
    this.tokens = tokenize(source);
  }

  run(): Expr {
    for (let term = this.agenda.pop(); term; term = this.agenda.pop()) this.process(term);
    for (const [offset, message] of this.rejections) this.source.reportError(offset, message);
    return this.tree as Expr;
  }

  reject(offset: number, message: string): Expr {
    this.rejections.push([offset, message]);
    return { kind: "error", offset };
  }

  private get next(): CelToken {
    return this.tokens[this.position];
  }

  private get afterNext(): CelToken {
    return this.tokens[this.position + 1] ?? this.next;
  }

  private get phrase(): CelPhrase {
    return this.openPhrases[this.openPhrases.length - 1];
  }

  private advance(): void {
    if (this.next.type !== "EOF") this.position++;
  }

  private process(term: CelTerm): void {
    switch (term.kind) {
      case "rule":
        this.openPhrase(term);
        break;
      case "ruleEnd":
        this.closePhrase();
        break;
      case "choice":
        this.choose(term);
        break;
      case "token":
        this.takeToken(term);
        break;
      case "build":
        this.phrase.node = term.builder(this.phrase, this) ?? this.phrase.node;
        break;
      default:
        term.expected ??= this.expectedInRule(this.agenda.length);
        if (!this.quiet) this.checkNextToken(term, term.expected);
    }
  }

  private schedule(terms: readonly CelTerm[]): void {
    for (let i = terms.length - 1; i >= 0; i--) this.agenda.push(terms[i]);
  }

  private openPhrase({ name, terms }: CelGrammarRule): void {
    this.changeNesting(name, 1);
    this.openPhrases.push({
      ruleName: name,
      offset: this.next.offset,
      tokens: [],
      parts: [],
      node: undefined,
      openCall: undefined,
    });
    this.agenda.push(RULE_END);
    this.schedule(terms);
  }

  private closePhrase(): void {
    const finished = this.openPhrases[this.openPhrases.length - 1];
    this.openPhrases.pop();
    this.changeNesting(finished.ruleName, -1);
    finished.node ??= finished.parts[0]?.node;
    if (this.openPhrases.length > 0) this.phrase.parts.push(finished);
    else this.tree = finished.node;
  }

  private changeNesting(ruleName: string, change: number): void {
    const depth = (this.nesting.get(ruleName) ?? 0) + change;
    if (depth > MAX_NESTING) throw new CelParseLimit(`expression recursion limit exceeded: ${MAX_NESTING}`);
    this.nesting.set(ruleName, depth);
  }

  private choose(choice: CelChoice): void {
    const { type } = this.next;
    const candidates = alternativesByToken(choice).get(type);
    if (!candidates && choice.isChecked && !this.quiet) {
      // The choice is tried again if the rule survives the checkpoint.
      this.agenda.push(choice);
      this.checkNextToken(choice, firstTokens([choice]));
    } else if (choice.pair?.first === type && !choice.pair.successors.includes(this.afterNext.type)) {
      this.failChoice(choice, this.afterNext);
    } else {
      const chosen = candidates?.find(({ when }) => !when || when(this.tokens, this.position));
      if (chosen) this.schedule(chosen.terms);
      else if (!choice.isOptional) this.failChoice(choice, this.next);
    }
  }

  private takeToken(term: CelTerm & { kind: "token" }): void {
    const { type } = term;
    if (this.next.type === type) {
      this.phrase.tokens.push(this.next);
      this.quiet = undefined;
      this.advance();
      return;
    }

    this.countRepair();
    const isOmitted = this.afterNext.type !== type && firstTokens(this.agenda.toReversed()).includes(this.next.type);
    if (isOmitted) {
      this.report(`missing ${showKinds([type])} at ${showToken(this.next)}`);
      this.phrase.tokens.push({ type, text: "", offset: this.next.offset });
    } else {
      this.agenda.push(term);
      this.checkNextToken(term, [type]);
    }
  }

  /** If the next token is unexpected, gets rid of either that token or the innermost rule. */
  private checkNextToken(term: CelTerm, expected: readonly CelTokenKind[]): void {
    if (expected.includes(this.next.type)) return;
    const complaint = `input ${showToken(this.next)} expecting ${showKinds(expected)}`;
    if (term.kind === "lenientCheckpoint") {
      this.report(`extraneous ${complaint}`);
      this.skipTo(expected);
    } else if (expected.includes(this.afterNext.type)) {
      this.report(`extraneous ${complaint}`);
      this.quiet = undefined;
      this.advance();
    } else {
      this.abandonRule(term, `mismatched ${complaint}`, this.next);
    }
  }

  private failChoice(choice: CelChoice, offender: CelToken): void {
    const end = offender.offset + [...offender.text].length;
    const text =
      this.next.type === "EOF" ? "<EOF>" : escapeWhitespace(this.source.sliceWithoutDropped(this.next.offset, end));
    const keyword = /^.(true|false|null)$/s.exec(text)?.[1];
    const message = keyword
      ? `mismatched input '${keyword}' expecting IDENTIFIER`
      : `no viable alternative at input '${text}'`;
    this.abandonRule(choice, message, offender);
  }

  /** Strikes the rest of the innermost rule from the agenda, and skips the tokens that no open rule can use. */
  private abandonRule(term: CelTerm, message: string, offender: CelToken): void {
    const quiet = this.report(message, offender);
    this.countRepair();
    this.agenda.length = this.agenda.lastIndexOf(RULE_END) + 1;

    const isStuck = quiet.skippedFrom === this.position && quiet.failedTerms.has(term);
    if (isStuck) this.advance();
    quiet.failedTerms.add(term);
    quiet.skippedFrom = this.position;
    this.skipTo([]);
    this.phrase.node ??= { kind: "error", offset: this.next.offset };
  }

  /** Returns the tokens that can start the terms below a height of the agenda, as far as their rule goes. */
  private expectedInRule(height: number): CelTokenKind[] {
    const ruleEnd = this.agenda.lastIndexOf(RULE_END, height - 1);
    return firstTokens(this.agenda.slice(ruleEnd + 1, height).reverse());
  }

  /** Skips to an expected token, or to one that can follow an open rule. */
  private skipTo(expected: readonly CelTokenKind[]): void {
    const resumeTokens = this.agenda.flatMap((term, height) => (term === RULE_END ? this.expectedInRule(height) : []));
    const stops = new Set(["EOF", ...expected, ...resumeTokens]);
    const start = this.position;
    while (!stops.has(this.next.type)) this.advance();
    if (this.position - start > MAX_SKIPPED_TOKENS)
      throw new CelParseLimit(`error recovery token lookahead limit exceeded: ${MAX_SKIPPED_TOKENS}`);
  }

  private countRepair(): void {
    if (++this.repairs > MAX_REPAIRS)
      throw new CelParseLimit(`Syntax error: error recovery attempt limit exceeded: ${MAX_REPAIRS}`, this.next.offset);
  }

  /** Reports a syntax error and begins a quiet period, unless one has begun. Returns the period. */
  private report(message: string, { offset }: CelToken = this.next): CelQuietPeriod {
    if (this.quiet) return this.quiet;
    if (++this.syntaxErrors > MAX_SYNTAX_ERRORS)
      throw new CelParseLimit(`Syntax error: More than ${MAX_SYNTAX_ERRORS} syntax errors`, offset);
    this.source.reportError(offset, `Syntax error: ${message}`);
    this.quiet = { failedTerms: new Set() };
    return this.quiet;
  }
}

/** Parses an expression into a syntax tree, and reports errors to `source`. */
export function parse(source: CelSource, macros: MacroSet): Expr {
  try {
    const size = source.chars.length;
    if (size > MAX_CODE_POINTS)
      throw new CelParseLimit(`expression code point size exceeds limit: size: ${size}, limit ${MAX_CODE_POINTS}`);
    return new CelAgendaParser(source, macros).run();
  } catch (error) {
    if (!(error instanceof CelParseLimit)) throw error;
    source.reportError(error.offset, error.message);
    return { kind: "error", offset: 0 };
  }
}
