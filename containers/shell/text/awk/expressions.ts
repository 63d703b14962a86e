import { parseBinaryOperators } from "../../precedence.js";
import { Regex } from "../regex.js";
import { AwkLexer, type AwkToken, type TokenKind } from "./tokens.js";
import type { AwkExpression, AwkTarget } from "./tree.js";

const RELATIONS = new Set(["<", "<=", "==", "!=", ">=", ">"]);
const ASSIGNMENTS = new Set(["=", "+=", "-=", "*=", "/=", "%=", "^="]);
const SUMS = [
  ["+", "-"],
  ["*", "/", "%"],
];
const MAX_DEPTH = 500;

/** Parses expressions, from the lowest precedence to the highest. */
export class ExpressionParser {
  protected token: AwkToken;
  private readonly tokens: AwkLexer;
  private depth = 0;
  /** In the items of `print`, outside of parentheses, `>` writes to a file. */
  private isInPrint = false;

  constructor(source: string) {
    this.tokens = new AwkLexer(source);
    this.token = this.tokens.next();
  }

  protected fail(): never {
    return this.tokens.fail(
      this.token.kind === "end" ? "Unexpected end of string" : "Unexpected token",
      this.token.line,
    );
  }

  protected advance(): AwkToken {
    const { token } = this;
    this.token = this.tokens.next();
    return token;
  }

  /** Whether the text after the current token matches. */
  protected follows(pattern: RegExp): boolean {
    return this.tokens.follows(pattern);
  }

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
    if (!(kinds.length > 0 ? kinds : ["name"]).includes(this.token.kind)) this.fail();
    return this.advance().text;
  }

  protected skipLines(): void {
    while (this.token.kind === "newline") this.advance();
  }

  protected items(end: string): AwkExpression[] {
    const items: AwkExpression[] = [];
    this.skipLines();
    while (!this.isAt(end)) {
      items.push(this.expression());
      this.skipLines();
      if (!this.accept(",")) break;
      this.skipLines();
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
      this.skipLines();
      items.push(this.expression());
    } while (this.accept(","));
    this.isInPrint = false;
    const [only] = items;
    return items.length === 1 && only.kind === "list" ? only.items : items;
  }

  protected expression(): AwkExpression {
    if (++this.depth > MAX_DEPTH) this.tokens.fail("Too many levels of parentheses");
    const left = this.conditional();
    let result = left;
    if (this.token.kind === "mark" && ASSIGNMENTS.has(this.token.text)) {
      const operator = this.advance().text;
      this.skipLines();
      result = { kind: "assign", operator, to: this.target(left), value: this.expression() };
    }
    this.depth--;
    return result;
  }

  /** Parses the target of an output redirection, which may be a concatenation but not a comparison. */
  protected destination(): AwkExpression {
    return this.concatenation();
  }

  private target(node: AwkExpression): AwkTarget {
    if (node.kind === "name" || node.kind === "element" || node.kind === "field") return node;
    return this.fail();
  }

  private conditional(): AwkExpression {
    const condition = this.logical();
    if (!this.accept("?")) return condition;
    this.skipLines();
    const yes = this.expression();
    this.skipLines();
    this.expect(":");
    this.skipLines();
    return { kind: "choice", condition, yes, no: this.expression() };
  }

  private operator(texts: readonly string[]): string | undefined {
    return this.isAt(...texts) ? this.advance().text : undefined;
  }

  private logical(): AwkExpression {
    return parseBinaryOperators<AwkExpression>([["||"], ["&&"]], {
      take: (operators) => {
        const operator = this.operator(operators);
        if (operator) this.skipLines();
        return operator;
      },
      operand: () => this.membership(),
      join: (operator, left, right) => ({ kind: operator === "||" ? "or" : "and", left, right }),
    });
  }

  private membership(): AwkExpression {
    let left = this.match();
    while (this.accept("in"))
      left = { kind: "in", keys: left.kind === "list" ? left.items : [left], name: this.expectName() };
    return left;
  }

  private match(): AwkExpression {
    let left = this.relation();
    while (this.isAt("~", "!~")) {
      const isInverse = this.advance().text === "!~";
      const found: AwkExpression = { kind: "match", text: left, pattern: this.relation() };
      left = isInverse ? { kind: "unary", operator: "!", of: found } : found;
    }
    return left;
  }

  private relation(): AwkExpression {
    const left = this.parsePipedGetline(this.concatenation());
    if (this.token.kind !== "mark" || !RELATIONS.has(this.token.text) || (this.isInPrint && this.token.text === ">"))
      return left;
    return { kind: "binary", operator: this.advance().text, left, right: this.parsePipedGetline(this.concatenation()) };
  }

  /** Parses `COMMAND | getline`. */
  private parsePipedGetline(command: AwkExpression): AwkExpression {
    let result = command;
    while (this.isAt("|") && this.follows(/[ \t]*getline\b/y)) {
      this.advance();
      this.advance();
      result = { kind: "getline", from: { kind: "command", source: result }, to: this.optionalTarget() };
    }
    return result;
  }

  private concatenation(): AwkExpression {
    let left = this.sum();
    while (this.beginsOperand()) left = { kind: "binary", operator: " ", left, right: this.sum() };
    return left;
  }

  private beginsOperand(): boolean {
    const { kind } = this.token;
    return (
      kind === "number" ||
      kind === "string" ||
      kind === "name" ||
      kind === "function" ||
      this.isAt("$", "(", "++", "--")
    );
  }

  private sum(): AwkExpression {
    return parseBinaryOperators<AwkExpression>(SUMS, {
      take: (operators) => this.operator(operators),
      operand: () => this.unary(),
      join: (operator, left, right) => ({ kind: "binary", operator, left, right }),
    });
  }

  private unary(): AwkExpression {
    if (!this.isAt("!", "-", "+")) return this.power();
    if (++this.depth > MAX_DEPTH) this.tokens.fail("Too many levels of parentheses");
    const operator = this.advance().text;
    const of = this.unary();
    this.depth--;
    return { kind: "unary", operator, of };
  }

  private power(): AwkExpression {
    const left = this.increment();
    if (!this.accept("^")) return left;
    // exponentiation is right-associative, and the exponent may have a sign
    const right = this.isAt("-", "+", "!") ? this.unary() : this.power();
    return { kind: "binary", operator: "^", left, right };
  }

  private increment(): AwkExpression {
    if (this.isAt("++", "--")) {
      const by = this.advance().text === "++" ? 1 : -1;
      return { kind: "step", by, isBefore: true, to: this.target(this.primary()) };
    }
    const node = this.primary();
    if (!this.isAt("++", "--") || !(node.kind === "name" || node.kind === "element" || node.kind === "field"))
      return node;
    return { kind: "step", by: this.advance().text === "++" ? 1 : -1, isBefore: false, to: node };
  }

  private optionalTarget(): AwkTarget | undefined {
    return this.token.kind === "name" || this.isAt("$") ? this.target(this.primary()) : undefined;
  }

  private primary(): AwkExpression {
    const { token } = this;
    if (token.kind === "number") return { kind: "constant", value: Number(this.advance().text) };
    if (token.kind === "string") return { kind: "constant", value: this.advance().text };
    if (token.kind === "name") {
      const name = this.advance().text;
      if (this.accept("[")) return { kind: "element", name, keys: this.items("]") };
      return name === "length" ? { kind: "call", name, args: [], line: token.line } : { kind: "name", name };
    }
    if (token.kind === "function") {
      const name = this.advance().text;
      this.advance();
      return { kind: "call", name, args: this.parenthesized(() => this.items(")")), line: token.line };
    }
    if (this.isAt("/", "/=")) {
      const source = this.tokens.regex(token);
      this.token = this.tokens.next();
      return { kind: "regex", regex: new Regex(source, { extended: true, escapes: "awk" }) };
    }
    if (this.accept("$")) return { kind: "field", of: this.isAt("++", "--", "-") ? this.unary() : this.primary() };
    if (this.accept("(")) {
      const items = this.parenthesized(() => this.items(")"));
      if (items.length === 0) this.fail();
      return items.length > 1 ? { kind: "list", items } : items[0];
    }
    if (this.accept("getline")) {
      const to = this.optionalTarget();
      return {
        kind: "getline",
        to,
        ...(this.accept("<") && { from: { kind: "file" as const, source: this.primary() } }),
      };
    }
    return this.fail();
  }

  /** Parses the inside of parentheses, where `>` is a comparison even in a `print` statement. */
  private parenthesized<T>(read: () => T): T {
    const before = this.isInPrint;
    this.isInPrint = false;
    const result = read();
    this.isInPrint = before;
    return result;
  }
}
