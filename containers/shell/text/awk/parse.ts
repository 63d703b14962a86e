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
      if (this.accept("BEGIN")) this.begin.push(this.block());
      else if (this.accept("END")) this.end.push(this.block());
      else if (this.accept("function", "func")) this.function();
      else this.rule();
    }
    const { begin, rules, end, functions } = this;
    return { begin, rules, end, functions };
  }

  private skipTerminators(): void {
    while (this.token.kind === "newline" || this.isAt(";")) this.advance();
  }

  private function(): void {
    const name = this.expectName("name", "function");
    this.expect("(");
    const parameters: string[] = [];
    while (!this.accept(")")) {
      parameters.push(this.expectName());
      if (this.accept(",")) this.skipNewlines();
    }
    this.skipNewlines();
    this.functions.set(name, { parameters, body: this.block() });
  }

  private rule(): void {
    const patterns: AwkExpression[] = [];
    if (!this.isAt("{")) {
      patterns.push(this.parseExpression());
      if (this.accept(",")) {
        this.skipNewlines();
        patterns.push(this.parseExpression());
      }
    }
    this.rules.push({ patterns, body: this.isAt("{") ? this.block() : DEFAULT_ACTION });
  }

  private block(): AwkStatement {
    this.expect("{");
    const statements: AwkStatement[] = [];
    for (this.skipTerminators(); !this.accept("}"); this.skipTerminators()) statements.push(this.statement());
    return { kind: "block", statements };
  }

  /** Parses a statement, with the semicolon or newline after it. */
  private statement(): AwkStatement {
    if (this.isAt("{")) return this.block();
    if (this.accept(";")) return { kind: "block", statements: [] };
    if (this.accept("if")) return this.parseIf();
    if (this.accept("while")) {
      const condition = this.condition();
      return { kind: "loop", condition, body: this.accept(";") ? { kind: "block", statements: [] } : this.body() };
    }
    if (this.accept("do")) {
      const body = this.body();
      this.skipTerminators();
      this.expect("while");
      const condition = this.condition();
      this.endStatement();
      return { kind: "loop", condition, body, isDoWhile: true };
    }
    if (this.accept("for")) return this.loop();
    const statement = this.simple();
    this.endStatement();
    return statement;
  }

  private endStatement(): void {
    if (this.token.kind === "newline" || this.isAt(";")) this.advance();
    else if (this.token.kind !== "end" && !this.isAt("}")) this.fail();
  }

  private condition(): AwkExpression {
    this.expect("(");
    const condition = this.parseExpression();
    this.expect(")");
    return condition;
  }

  private body(): AwkStatement {
    this.skipNewlines();
    return this.statement();
  }

  private parseIf(): AwkStatement {
    const condition = this.condition();
    const whenTrue = this.body();
    // an `else` may be on a later line
    this.skipTerminators();
    if (!this.accept("else")) return { kind: "if", condition, whenTrue: whenTrue };
    return { kind: "if", condition, whenTrue: whenTrue, whenFalse: this.body() };
  }

  private loop(): AwkStatement {
    this.expect("(");
    // `for (key in array)`
    if (this.token.kind === "name" && this.isFollowedBy(/\s*in\s+[A-Za-z_]\w*\s*\)/y)) {
      const name = this.expectName();
      this.expect("in");
      const array = this.expectName();
      this.expect(")");
      return { kind: "each", name, array, body: this.body() };
    }
    const parseClause = <T>(end: string, read: () => T): T | undefined => {
      const found = this.isAt(end) ? undefined : read();
      this.expect(end);
      if (end === ";") this.skipNewlines();
      return found;
    };
    const first = parseClause(";", () => this.simple());
    const condition = parseClause(";", () => this.parseExpression());
    const step = parseClause(")", () => this.simple());
    return {
      kind: "loop",
      init: first,
      condition,
      step,
      body: this.accept(";") ? { kind: "block", statements: [] } : this.body(),
    };
  }

  private simple(): AwkStatement {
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
