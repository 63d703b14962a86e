import { ExpressionParser } from "./expressions.js";
import type { AwkExpression, AwkFunction, AwkProgram, AwkRule, AwkStatement } from "./tree.js";

const DEFAULT_ACTION: AwkStatement = { kind: "print", items: [] };

/** Parses a program. Throws CommandError. */
export class AwkParser extends ExpressionParser {
  private readonly begin: AwkStatement[] = [];
  private readonly rules: AwkRule[] = [];
  private readonly end: AwkStatement[] = [];
  private readonly functions = new Map<string, AwkFunction>();

  parse(): AwkProgram {
    for (this.skipTerminators(); this.token.kind !== "end"; this.skipTerminators()) {
      if (this.accept("BEGIN")) this.begin.push(this.parseBlock());
      else if (this.accept("END")) this.end.push(this.parseBlock());
      else if (this.accept("function", "func")) this.parseFunction();
      else this.parseRule();
    }
    const { begin, rules, end, functions } = this;
    return { begin, rules, end, functions };
  }

  private skipTerminators(): void {
    while (this.token.kind === "newline" || this.isAt(";")) this.advance();
  }

  private parseFunction(): void {
    const name = this.expectName("name", "function");
    this.expect("(");
    const parameters: string[] = [];
    while (!this.accept(")")) {
      parameters.push(this.expectName());
      if (this.accept(",")) this.skipNewlines();
    }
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
    for (this.skipTerminators(); !this.accept("}"); this.skipTerminators()) statements.push(this.parseStatement());
    return { kind: "block", statements };
  }

  /** Parses a statement, with the semicolon or newline after it. */
  private parseStatement(): AwkStatement {
    if (this.isAt("{")) return this.parseBlock();
    if (this.accept(";")) return { kind: "block", statements: [] };
    if (this.accept("if")) return this.parseIf();
    if (this.accept("while")) {
      const condition = this.parseCondition();
      return { kind: "loop", condition, body: this.accept(";") ? { kind: "block", statements: [] } : this.parseBody() };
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
    // an `else` may be on a later line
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
    const parseClause = <T>(end: string, read: () => T): T | undefined => {
      const clause = this.isAt(end) ? undefined : read();
      this.expect(end);
      if (end === ";") this.skipNewlines();
      return clause;
    };
    const first = parseClause(";", () => this.parseSimpleStatement());
    const condition = parseClause(";", () => this.parseExpression());
    const step = parseClause(")", () => this.parseSimpleStatement());
    return {
      kind: "loop",
      init: first,
      condition,
      step,
      body: this.accept(";") ? { kind: "block", statements: [] } : this.parseBody(),
    };
  }

  private parseSimpleStatement(): AwkStatement {
    if (this.isAt("print", "printf")) {
      const kind = this.advance().text as "print" | "printf";
      const items = this.parsePrintItems();
      if (!this.isAt(">", ">>", "|")) return { kind, items };
      return { kind, items, to: { operator: this.advance().text as ">", target: this.parseRedirectTarget() } };
    }
    if (this.isAt("next", "nextfile", "break", "continue")) return { kind: this.advance().text as "next" };
    if (this.isAt("exit", "return")) {
      const kind = this.advance().text as "exit";
      return {
        kind,
        value:
          this.token.kind === "newline" || this.token.kind === "end" || this.isAt(";", "}")
            ? undefined
            : this.parseExpression(),
      };
    }
    if (this.accept("delete")) {
      const name = this.expectName();
      return { kind: "delete", name, ...(this.accept("[") && { keys: this.parseList("]") }) };
    }
    return { kind: "expression", operand: this.parseExpression() };
  }
}
