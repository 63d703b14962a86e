import { refuse } from "../../../lib/command-line/options.js";
import { parseBinaryOperators } from "../../../lib/text/precedence.js";
import { type AwkLexer, type AwkToken, RESERVED_FUNCTION, type TokenKind } from "./tokens.js";
import type { AwkExpression, AwkTarget } from "./tree.js";

const RELATIONS = new Set(["<", "<=", "==", "!=", ">=", ">"]);
const ASSIGNMENTS = new Set(["=", "+=", "-=", "*=", "/=", "%=", "^="]);
const ARITHMETIC_LEVELS = [
  ["+", "-"],
  ["*", "/", "%"],
];
const OPERAND_TOKENS: readonly TokenKind[] = ["number", "string", "name", "function"];
const MAX_DEPTH = 500;

const isAssignable = (node: AwkExpression): node is AwkTarget =>
  node.kind === "name" || node.kind === "element" || node.kind === "field";

/** Parses expressions, from the lowest precedence to the highest. */
export class ExpressionParser {
  protected token: AwkToken;
  private depth = 0;
  /**
   * True while the arguments of `print` are parsed, outside parentheses. In that position, `>` redirects the output
   * instead of comparing.
   */
  private isInPrint = false;

  constructor(private readonly lexer: AwkLexer) {
    this.token = this.lexer.next();
  }

  protected fail(message = this.token.kind === "end" ? "Unexpected end of string" : "Unexpected token"): never {
    return this.lexer.fail(message, this.token.location);
  }

  protected advance(): AwkToken {
    const { token } = this;
    this.token = this.lexer.next();
    return token;
  }

  /** Whether the source text after the current token matches `pattern`. */
  protected isFollowedBy(pattern: RegExp): boolean {
    return this.lexer.isFollowedBy(pattern);
  }

  /** Whether the current token is one of these operators ("mark") or keywords ("word"). */
  protected isAt(...texts: readonly string[]): boolean {
    return (this.token.kind === "mark" || this.token.kind === "word") && texts.includes(this.token.text);
  }

  protected accept(...texts: readonly string[]): boolean {
    const matches = this.isAt(...texts);
    if (matches) this.advance();
    return matches;
  }

  protected expect(text: string): void {
    if (!this.accept(text)) this.fail();
  }

  protected expectName(...kinds: readonly TokenKind[]): string {
    const acceptedKinds = kinds.length > 0 ? kinds : ["name"];
    if (!acceptedKinds.includes(this.token.kind)) this.fail();
    return this.advance().text;
  }

  protected skipNewlines(): void {
    while (this.token.kind === "newline") this.advance();
  }

  protected parseList(end: string): AwkExpression[] {
    const items: AwkExpression[] = [];
    this.skipNewlines();
    while (!this.isAt(end)) {
      items.push(this.parseExpression());
      this.skipNewlines();
      if (!this.accept(",")) break;
      this.skipNewlines();
    }
    this.expect(end);
    return items;
  }

  /** Parses the arguments of `print` or `printf`. */
  protected parsePrintItems(): readonly AwkExpression[] {
    if (this.token.kind === "newline" || this.token.kind === "end" || this.isAt(";", "}", ">", ">>", "|")) return [];
    this.isInPrint = true;
    const items: AwkExpression[] = [];
    do {
      this.skipNewlines();
      items.push(this.parseExpression());
    } while (this.accept(","));
    this.isInPrint = false;
    const [firstItem] = items;
    return items.length === 1 && firstItem.kind === "list" ? firstItem.items : items;
  }

  protected parseExpression(): AwkExpression {
    if (++this.depth > MAX_DEPTH) this.lexer.fail("Too many levels of parentheses");
    const left = this.parseConditional();
    let result = left;
    if (this.token.kind === "mark" && ASSIGNMENTS.has(this.token.text)) {
      if ("right" in left || left.kind === "match" || left.kind === "unary") refuse("an assignment after an operator");
      const operator = this.advance().text;
      this.skipNewlines();
      result = { kind: "assign", operator, target: this.toAssignable(left), value: this.parseExpression() };
    }
    this.depth--;
    return result;
  }

  /** Parses the target of an output redirection, which may be a concatenation but not a comparison. */
  protected parseRedirectTarget(): AwkExpression {
    return this.parseConcatenation();
  }

  private toAssignable(node: AwkExpression): AwkTarget {
    return isAssignable(node) ? node : this.fail();
  }

  private parseConditional(): AwkExpression {
    const condition = this.parseLogical();
    if (!this.accept("?")) return condition;
    this.skipNewlines();
    const whenTrue = this.parseExpression();
    this.skipNewlines();
    this.expect(":");
    this.skipNewlines();
    return { kind: "choice", condition, whenTrue, whenFalse: this.parseExpression() };
  }

  private acceptOperator(texts: readonly string[]): string | undefined {
    return this.isAt(...texts) ? this.advance().text : undefined;
  }

  private parseLogical(): AwkExpression {
    return parseBinaryOperators<AwkExpression>([["||"], ["&&"]], {
      acceptOperator: (operators) => {
        const operator = this.acceptOperator(operators);
        if (operator) this.skipNewlines();
        return operator;
      },
      parseOperand: () => this.parseMembership(),
      createNode: (operator, left, right) => ({ kind: operator === "||" ? "or" : "and", left, right }),
    });
  }

  private parseMembership(): AwkExpression {
    let left = this.parseMatch();
    while (this.accept("in"))
      left = { kind: "in", keys: left.kind === "list" ? left.items : [left], name: this.expectName() };
    return left;
  }

  private parseMatch(): AwkExpression {
    let left = this.parseRelation();
    while (this.isAt("~", "!~")) {
      const isInverse = this.advance().text === "!~";
      const matchNode: AwkExpression = { kind: "match", text: left, pattern: this.parseRelation() };
      left = isInverse ? { kind: "unary", operator: "!", operand: matchNode } : matchNode;
    }
    return left;
  }

  private parseRelation(): AwkExpression {
    const left = this.parsePipedGetline(this.parseConcatenation());
    if (!this.isAtRelation()) return left;
    const operator = this.advance().text;
    const right = this.parsePipedGetline(this.parseConcatenation());
    if (this.isAtRelation()) refuse("a chain of comparisons");
    return { kind: "binary", operator, left, right };
  }

  private isAtRelation(): boolean {
    const { kind, text } = this.token;
    return kind === "mark" && RELATIONS.has(text) && !(this.isInPrint && text === ">");
  }

  /** Parses `COMMAND | getline`. */
  private parsePipedGetline(command: AwkExpression): AwkExpression {
    let result = command;
    while (this.isAt("|") && this.isFollowedBy(/[ \t]*getline\b/y)) {
      // Consume `|` and `getline`.
      this.advance();
      this.advance();
      result = { kind: "getline", from: { kind: "command", source: result }, target: this.parseOptionalTarget() };
      if (this.beginsOperand() || this.isAt(..."+-*/%^")) refuse("a calculation with getline without parentheses");
    }
    return result;
  }

  /** Parses adjacent operands, which awk concatenates. The tree shows this as the operator " ". */
  private parseConcatenation(): AwkExpression {
    let left = this.parseArithmetic();
    while (this.beginsOperand()) left = { kind: "binary", operator: " ", left, right: this.parseArithmetic() };
    return left;
  }

  private beginsOperand(): boolean {
    return OPERAND_TOKENS.includes(this.token.kind) || this.isAt("$", "(", "++", "--");
  }

  private parseArithmetic(): AwkExpression {
    return parseBinaryOperators<AwkExpression>(ARITHMETIC_LEVELS, {
      acceptOperator: (operators) => this.acceptOperator(operators),
      parseOperand: () => this.parseUnary(),
      createNode: (operator, left, right) => ({ kind: "binary", operator, left, right }),
    });
  }

  private parseUnary(): AwkExpression {
    if (!this.isAt("!", "-", "+")) return this.parsePower();
    if (++this.depth > MAX_DEPTH) this.lexer.fail("Too many levels of parentheses");
    const operator = this.advance().text;
    const operand = this.parseUnary();
    this.depth--;
    return { kind: "unary", operator, operand };
  }

  private parsePower(): AwkExpression {
    const left = this.parseIncrement();
    if (!this.accept("^")) return left;
    // Exponentiation is right-associative, and the exponent may have a sign.
    const right = this.isAt("-", "+", "!") ? this.parseUnary() : this.parsePower();
    return { kind: "binary", operator: "^", left, right };
  }

  private parseIncrement(): AwkExpression {
    if (this.isAt("++", "--")) {
      const delta = this.advance().text === "++" ? 1 : -1;
      return { kind: "step", delta, isPrefix: true, target: this.toAssignable(this.parsePrimary()) };
    }
    const node = this.parsePrimary();
    if (!this.isAt("++", "--") || !isAssignable(node)) return node;
    if (node.kind === "field" && this.isFollowedBy(/\+\+|--/y)) refuse("a second increment of a field");
    return { kind: "step", delta: this.advance().text === "++" ? 1 : -1, isPrefix: false, target: node };
  }

  private parseOptionalTarget(): AwkTarget | undefined {
    return this.token.kind === "name" || this.isAt("$") ? this.toAssignable(this.parsePrimary()) : undefined;
  }

  private parsePrimary(): AwkExpression {
    const { token } = this;
    const { location } = token;
    if (token.kind === "number") return { kind: "constant", value: Number(this.advance().text) };
    if (token.kind === "string") return { kind: "constant", value: this.advance().text };
    if (token.kind === "name") return this.parseVariable();
    if (token.kind === "function") {
      const name = this.advance().text;
      // Consume the opening parenthesis.
      this.advance();
      return { kind: "call", name, args: this.parenthesized(() => this.parseList(")")), location };
    }
    if (this.isAt("/", "/=")) {
      const regex = this.lexer.readRegex(token);
      this.token = this.lexer.next();
      return { kind: "regex", regex };
    }
    if (this.accept("$"))
      return {
        kind: "field",
        operand: this.isAt("++", "--", "+", "-") ? this.parseUnary() : this.parsePrimary(),
        location,
      };
    if (this.accept("(")) {
      const items = this.parenthesized(() => this.parseList(")"));
      if (items.length === 0) this.fail("Empty sequence");
      return items.length > 1 ? { kind: "list", items } : items[0];
    }
    if (this.accept("getline")) return this.parseGetline();
    return this.fail();
  }

  private parseVariable(): AwkExpression {
    if (RESERVED_FUNCTION.test(this.token.text) && this.token.text !== "length") this.fail();
    const { text: name, location } = this.advance();
    if (this.accept("[")) return { kind: "element", name, keys: this.parseList("]") };
    // `length` can be called without parentheses.
    return name === "length" ? { kind: "call", name, args: [], location } : { kind: "name", name };
  }

  /** Parses the rest of `getline [VARIABLE] [< FILE]`. */
  private parseGetline(): AwkExpression {
    const target = this.parseOptionalTarget();
    if (!this.accept("<")) return { kind: "getline", target };
    const source = this.parsePrimary();
    if (OPERAND_TOKENS.includes(this.token.kind)) refuse("a concatenation after getline's <, without parentheses");
    return { kind: "getline", target, from: { kind: "file", source } };
  }

  /** Parses the inside of parentheses, where `>` is a comparison even in a `print` statement. */
  private parenthesized<T>(read: () => T): T {
    const wasInPrint = this.isInPrint;
    this.isInPrint = false;
    const result = read();
    this.isInPrint = wasInPrint;
    return result;
  }
}
