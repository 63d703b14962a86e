import { parseLevels } from "../../levels.js";
import { Regex } from "../regex.js";
import { AwkLexer, type AwkToken, type TokenKind } from "./tokens.js";
import type { AwkExpression, AwkTarget } from "./tree.js";

const RELATIONS = new Set(["<", "<=", "==", "!=", ">=", ">"]);
const ASSIGNMENTS = new Set(["=", "+=", "-=", "*=", "/=", "%=", "^="]);
const SUMS = [
  ["+", "-"],
  ["*", "/", "%"],
];
const DEEPEST = 500;

/** Parses expressions, from the lowest precedence to the highest. */
export class ExpressionParser {
  protected token: AwkToken;
  private readonly tokens: AwkLexer;
  private depth = 0;
  /** In the items of `print`, outside of parentheses, `>` writes to a file. */
  private isPrinted = false;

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

  protected sees(...texts: readonly string[]): boolean {
    return (this.token.kind === "mark" || this.token.kind === "word") && texts.includes(this.token.text);
  }

  protected takes(...texts: readonly string[]): boolean {
    const isThere = this.sees(...texts);
    if (isThere) this.advance();
    return isThere;
  }

  protected need(text: string): void {
    if (!this.takes(text)) this.fail();
  }

  protected needName(...kinds: readonly TokenKind[]): string {
    if (!(kinds.length > 0 ? kinds : ["name"]).includes(this.token.kind)) this.fail();
    return this.advance().text;
  }

  protected skipLines(): void {
    while (this.token.kind === "newline") this.advance();
  }

  protected items(end: string): AwkExpression[] {
    const items: AwkExpression[] = [];
    this.skipLines();
    while (!this.sees(end)) {
      items.push(this.expression());
      this.skipLines();
      if (!this.takes(",")) break;
      this.skipLines();
    }
    this.need(end);
    return items;
  }

  /** The items of `print`. */
  protected printed(): readonly AwkExpression[] {
    if (this.token.kind === "newline" || this.token.kind === "end" || this.sees(";", "}", ">", ">>", "|")) return [];
    this.isPrinted = true;
    const items: AwkExpression[] = [];
    do {
      this.skipLines();
      items.push(this.expression());
    } while (this.takes(","));
    this.isPrinted = false;
    const [only] = items;
    return items.length === 1 && only.kind === "list" ? only.items : items;
  }

  protected expression(): AwkExpression {
    if (++this.depth > DEEPEST) this.tokens.fail("Too many levels of parentheses");
    const left = this.choice();
    let result = left;
    if (this.token.kind === "mark" && ASSIGNMENTS.has(this.token.text)) {
      const operator = this.advance().text;
      this.skipLines();
      result = { kind: "assign", operator, to: this.target(left), value: this.expression() };
    }
    this.depth--;
    return result;
  }

  /** The target of `print`: a concatenation without comparisons. */
  protected destination(): AwkExpression {
    return this.joined();
  }

  private target(node: AwkExpression): AwkTarget {
    if (node.kind === "name" || node.kind === "element" || node.kind === "field") return node;
    return this.fail();
  }

  private choice(): AwkExpression {
    const condition = this.logical();
    if (!this.takes("?")) return condition;
    this.skipLines();
    const yes = this.expression();
    this.skipLines();
    this.need(":");
    this.skipLines();
    return { kind: "choice", condition, yes, no: this.expression() };
  }

  private operator(texts: readonly string[]): string | undefined {
    return this.sees(...texts) ? this.advance().text : undefined;
  }

  private logical(): AwkExpression {
    return parseLevels<AwkExpression>([["||"], ["&&"]], {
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
    while (this.takes("in"))
      left = { kind: "in", keys: left.kind === "list" ? left.items : [left], name: this.needName() };
    return left;
  }

  private match(): AwkExpression {
    let left = this.relation();
    while (this.sees("~", "!~")) {
      const isInverse = this.advance().text === "!~";
      const found: AwkExpression = { kind: "match", text: left, pattern: this.relation() };
      left = isInverse ? { kind: "unary", operator: "!", of: found } : found;
    }
    return left;
  }

  private relation(): AwkExpression {
    const left = this.piped(this.joined());
    if (this.token.kind !== "mark" || !RELATIONS.has(this.token.text) || (this.isPrinted && this.token.text === ">"))
      return left;
    return { kind: "binary", operator: this.advance().text, left, right: this.piped(this.joined()) };
  }

  /** `COMMAND | getline` */
  private piped(command: AwkExpression): AwkExpression {
    let result = command;
    while (this.sees("|") && this.follows(/[ \t]*getline\b/y)) {
      this.advance();
      this.advance();
      result = { kind: "getline", from: { kind: "command", source: result }, to: this.optionalTarget() };
    }
    return result;
  }

  private joined(): AwkExpression {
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
      this.sees("$", "(", "++", "--")
    );
  }

  private sum(): AwkExpression {
    return parseLevels<AwkExpression>(SUMS, {
      take: (operators) => this.operator(operators),
      operand: () => this.unary(),
      join: (operator, left, right) => ({ kind: "binary", operator, left, right }),
    });
  }

  private unary(): AwkExpression {
    if (!this.sees("!", "-", "+")) return this.power();
    if (++this.depth > DEEPEST) this.tokens.fail("Too many levels of parentheses");
    const operator = this.advance().text;
    const of = this.unary();
    this.depth--;
    return { kind: "unary", operator, of };
  }

  private power(): AwkExpression {
    const left = this.stepped();
    if (!this.takes("^")) return left;
    // powers are evaluated from the right, and may have a sign
    const right = this.sees("-", "+", "!") ? this.unary() : this.power();
    return { kind: "binary", operator: "^", left, right };
  }

  private stepped(): AwkExpression {
    if (this.sees("++", "--")) {
      const by = this.advance().text === "++" ? 1 : -1;
      return { kind: "step", by, isBefore: true, to: this.target(this.primary()) };
    }
    const node = this.primary();
    if (!this.sees("++", "--") || !(node.kind === "name" || node.kind === "element" || node.kind === "field"))
      return node;
    return { kind: "step", by: this.advance().text === "++" ? 1 : -1, isBefore: false, to: node };
  }

  private optionalTarget(): AwkTarget | undefined {
    return this.token.kind === "name" || this.sees("$") ? this.target(this.primary()) : undefined;
  }

  private primary(): AwkExpression {
    const { token } = this;
    if (token.kind === "number") return { kind: "constant", value: Number(this.advance().text) };
    if (token.kind === "string") return { kind: "constant", value: this.advance().text };
    if (token.kind === "name") {
      const name = this.advance().text;
      if (this.takes("[")) return { kind: "element", name, keys: this.items("]") };
      return name === "length" ? { kind: "call", name, args: [], line: token.line } : { kind: "name", name };
    }
    if (token.kind === "function") {
      const name = this.advance().text;
      this.advance();
      return { kind: "call", name, args: this.inside(() => this.items(")")), line: token.line };
    }
    if (this.sees("/", "/=")) {
      const source = this.tokens.regex(token);
      this.token = this.tokens.next();
      return { kind: "regex", regex: new Regex(source, { extended: true, escapes: "awk" }) };
    }
    if (this.takes("$")) return { kind: "field", of: this.sees("++", "--", "-") ? this.unary() : this.primary() };
    if (this.takes("(")) {
      const items = this.inside(() => this.items(")"));
      if (items.length === 0) this.fail();
      return items.length > 1 ? { kind: "list", items } : items[0];
    }
    if (this.takes("getline")) {
      const to = this.optionalTarget();
      return {
        kind: "getline",
        to,
        ...(this.takes("<") && { from: { kind: "file" as const, source: this.primary() } }),
      };
    }
    return this.fail();
  }

  /** Within parentheses, all operators have their usual meaning. */
  private inside<T>(read: () => T): T {
    const before = this.isPrinted;
    this.isPrinted = false;
    const result = read();
    this.isPrinted = before;
    return result;
  }
}
