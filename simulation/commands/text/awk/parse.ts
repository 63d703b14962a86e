import { refuse } from "../../../lib/command-line/options.js";
import { ExpressionParser } from "./expressions.js";
import { RESERVED_FUNCTION } from "./tokens.js";
import type { AwkExpression, AwkFunction, AwkProgram, AwkRule, AwkStatement } from "./tree.js";

const DEFAULT_ACTION: AwkStatement = { kind: "print", items: [] };

/** Parses a program. Throws CommandError. */
export class AwkParser extends ExpressionParser {
  private readonly begin: AwkStatement[] = [];
  private readonly rules: AwkRule[] = [];
  private readonly end: AwkStatement[] = [];
  private readonly functions = new Map<string, AwkFunction>();

  parse(): AwkProgram {
    this.skipTerminators();
    while (this.token.kind !== "end") {
      if (this.accept("BEGIN")) this.begin.push(this.parseBlock());
      else if (this.accept("END")) this.end.push(this.parseBlock());
      else if (this.accept("function", "func")) this.parseFunction();
      else this.parseRule();
      this.skipTerminators();
    }
    const { begin, rules, end, functions } = this;
    return { begin, rules, end, functions };
  }

  private skipTerminators(): void {
    while (this.token.kind === "newline" || this.isAt(";")) this.advance();
  }

  private parseFunction(): void {
    if (RESERVED_FUNCTION.test(this.token.text)) this.fail();
    // A name that is directly followed by `(` has the token kind "function".
    const name = this.expectName("name", "function");
    this.expect("(");
    const parameters: string[] = [];
    while (!this.accept(")")) {
      if (parameters.length > 0) this.expect(",");
      this.skipNewlines();
      parameters.push(this.expectName());
    }
    if (new Set([name, ...parameters]).size <= parameters.length) refuse("a parameter whose name is in use");
    if (parameters.some((parameter) => /^(?:F?NR|NF|O?[FR]S|gensub)$/.test(parameter)))
      refuse("a built-in name as a parameter");
    this.skipNewlines();
    this.functions.set(name, { parameters, body: this.parseBlock() });
  }

  private parseRule(): void {
    const patterns: AwkExpression[] = [];
    if (!this.isAt("{")) {
      patterns.push(this.parseExpression());
      if (this.accept(",")) {
        this.skipNewlines();
        patterns.push(this.parseExpression());
      }
    }
    this.rules.push({ patterns, body: this.isAt("{") ? this.parseBlock() : DEFAULT_ACTION });
  }

  private parseBlock(): AwkStatement {
    this.expect("{");
    const statements: AwkStatement[] = [];
    this.skipTerminators();
    while (!this.accept("}")) {
      statements.push(this.parseStatement());
      this.skipTerminators();
    }
    return { kind: "block", statements };
  }

  /** Parses a statement, with the semicolon or newline after it. */
  private parseStatement(): AwkStatement {
    if (this.isAt("{")) return this.parseBlock();
    if (this.accept(";")) return { kind: "block", statements: [] };
    if (this.accept("if")) return this.parseIf();
    if (this.accept("while")) {
      const condition = this.parseCondition();
      return { kind: "loop", condition, body: this.parseBody() };
    }
    if (this.accept("do")) {
      const body = this.parseBody();
      this.skipTerminators();
      this.expect("while");
      const condition = this.parseCondition();
      this.endStatement();
      return { kind: "loop", condition, body, isDoWhile: true };
    }
    if (this.accept("for")) return this.parseFor();
    const statement = this.parseSimpleStatement();
    this.endStatement();
    return statement;
  }

  private endStatement(): void {
    if (this.token.kind === "newline" || this.isAt(";")) this.advance();
    else if (this.token.kind !== "end" && !this.isAt("}")) this.fail();
  }

  private parseCondition(): AwkExpression {
    this.expect("(");
    const condition = this.parseExpression();
    this.expect(")");
    return condition;
  }

  private parseBody(): AwkStatement {
    this.skipNewlines();
    return this.parseStatement();
  }

  private parseIf(): AwkStatement {
    const condition = this.parseCondition();
    const whenTrue = this.parseBody();
    // An `else` may be on a later line.
    this.skipTerminators();
    if (!this.accept("else")) return { kind: "if", condition, whenTrue };
    return { kind: "if", condition, whenTrue, whenFalse: this.parseBody() };
  }

  private parseFor(): AwkStatement {
    this.expect("(");
    // `for (key in array)`
    if (this.token.kind === "name" && this.isFollowedBy(/\s*in\s+[A-Za-z_]\w*\s*\)/y)) {
      const name = this.expectName();
      this.expect("in");
      const array = this.expectName();
      this.expect(")");
      return { kind: "each", name, array, body: this.parseBody() };
    }

    const init = this.parseForClause(";", () => this.parseSimpleStatement());
    const condition = this.parseForClause(";", () => this.parseExpression());
    const step = this.parseForClause(")", () => this.parseSimpleStatement());
    return { kind: "loop", init, condition, step, body: this.parseBody() };
  }

  /** Parses one of the three clauses of a `for` loop, which may be empty, and the `end` symbol after it. */
  private parseForClause<T>(end: string, read: () => T): T | undefined {
    if (this.isAt("print", "printf")) refuse("printing in the head of a for loop");
    const clause = this.isAt(end) ? undefined : read();
    this.expect(end);
    if (end === ";") this.skipNewlines();
    return clause;
  }

  private parseSimpleStatement(): AwkStatement {
    if (this.isAt("print", "printf")) {
      const kind = this.advance().text as "print" | "printf";
      const items = this.parsePrintItems();
      if (kind === "printf" && items.length === 0) refuse("printf without a format");
      if (!this.isAt(">", ">>", "|")) return { kind, items };
      const operator = this.advance().text as ">" | ">>" | "|";
      return { kind, items, redirect: { operator, target: this.parseRedirectTarget() } };
    }
    const { location } = this.token;
    if (this.isAt("next", "nextfile", "break", "continue")) return { kind: this.advance().text as "next", location };
    if (this.isAt("exit", "return")) {
      const kind = this.advance().text as "exit";
      const isAtStatementEnd = this.token.kind === "newline" || this.token.kind === "end" || this.isAt(";", "}");
      return { kind, value: isAtStatementEnd ? undefined : this.parseExpression() };
    }
    if (this.accept("delete")) {
      if (this.isAt("}", ";")) this.fail("Too few arguments");
      const name = this.expectName();
      if (!this.accept("[")) return { kind: "delete", name };
      return { kind: "delete", name, keys: this.parseList("]") };
    }
    return { kind: "expression", operand: this.parseExpression() };
  }
}
