import { ExpressionParser } from "./expressions.js";
import type { AwkExpression, AwkFunction, AwkProgram, AwkRule, AwkStatement } from "./tree.js";

const PRINT: AwkStatement = { kind: "print", items: [] };

/** Parses a program. Throws CommandError. */
export class AwkParser extends ExpressionParser {
  private readonly begin: AwkStatement[] = [];
  private readonly rules: AwkRule[] = [];
  private readonly end: AwkStatement[] = [];
  private readonly functions = new Map<string, AwkFunction>();

  parse(): AwkProgram {
    for (this.skipEnds(); this.token.kind !== "end"; this.skipEnds()) {
      if (this.takes("BEGIN")) this.begin.push(this.block());
      else if (this.takes("END")) this.end.push(this.block());
      else if (this.takes("function", "func")) this.function();
      else this.rule();
    }
    const { begin, rules, end, functions } = this;
    return { begin, rules, end, functions };
  }

  private skipEnds(): void {
    while (this.token.kind === "newline" || this.sees(";")) this.advance();
  }

  private function(): void {
    const name = this.needName("name", "function");
    this.need("(");
    const parameters: string[] = [];
    while (!this.takes(")")) {
      parameters.push(this.needName());
      if (this.takes(",")) this.skipLines();
    }
    this.skipLines();
    this.functions.set(name, { parameters, body: this.block() });
  }

  private rule(): void {
    const patterns: AwkExpression[] = [];
    if (!this.sees("{")) {
      patterns.push(this.expression());
      if (this.takes(",")) {
        this.skipLines();
        patterns.push(this.expression());
      }
    }
    this.rules.push({ patterns, body: this.sees("{") ? this.block() : PRINT });
  }

  private block(): AwkStatement {
    this.need("{");
    const statements: AwkStatement[] = [];
    for (this.skipEnds(); !this.takes("}"); this.skipEnds()) statements.push(this.statement());
    return { kind: "block", statements };
  }

  /** Parses a statement, with the semicolon or newline after it. */
  private statement(): AwkStatement {
    if (this.sees("{")) return this.block();
    if (this.takes(";")) return { kind: "block", statements: [] };
    if (this.takes("if")) return this.choices();
    if (this.takes("while")) {
      const condition = this.condition();
      return { kind: "loop", condition, body: this.takes(";") ? { kind: "block", statements: [] } : this.body() };
    }
    if (this.takes("do")) {
      const body = this.body();
      this.skipEnds();
      this.need("while");
      const condition = this.condition();
      this.close();
      return { kind: "loop", condition, body, isAfter: true };
    }
    if (this.takes("for")) return this.loop();
    const statement = this.simple();
    this.close();
    return statement;
  }

  private close(): void {
    if (this.token.kind === "newline" || this.sees(";")) this.advance();
    else if (this.token.kind !== "end" && !this.sees("}")) this.fail();
  }

  private condition(): AwkExpression {
    this.need("(");
    const condition = this.expression();
    this.need(")");
    return condition;
  }

  private body(): AwkStatement {
    this.skipLines();
    return this.statement();
  }

  private choices(): AwkStatement {
    const condition = this.condition();
    const yes = this.body();
    // an `else` may be on a later line
    this.skipEnds();
    if (!this.takes("else")) return { kind: "if", condition, yes };
    return { kind: "if", condition, yes, no: this.body() };
  }

  private loop(): AwkStatement {
    this.need("(");
    if (this.token.kind === "name" && this.follows(/\s*in\s+[A-Za-z_]\w*\s*\)/y)) {
      const name = this.needName();
      this.need("in");
      const array = this.needName();
      this.need(")");
      return { kind: "each", name, array, body: this.body() };
    }
    const part = <T>(end: string, read: () => T): T | undefined => {
      const found = this.sees(end) ? undefined : read();
      this.need(end);
      if (end === ";") this.skipLines();
      return found;
    };
    const first = part(";", () => this.simple());
    const condition = part(";", () => this.expression());
    const step = part(")", () => this.simple());
    return {
      kind: "loop",
      first,
      condition,
      step,
      body: this.takes(";") ? { kind: "block", statements: [] } : this.body(),
    };
  }

  private simple(): AwkStatement {
    if (this.sees("print", "printf")) {
      const kind = this.advance().text as "print" | "printf";
      const items = this.printed();
      if (!this.sees(">", ">>", "|")) return { kind, items };
      return { kind, items, to: { how: this.advance().text as ">", target: this.destination() } };
    }
    if (this.sees("next", "nextfile", "break", "continue")) return { kind: this.advance().text as "next" };
    if (this.sees("exit", "return")) {
      const kind = this.advance().text as "exit";
      return {
        kind,
        value:
          this.token.kind === "newline" || this.token.kind === "end" || this.sees(";", "}")
            ? undefined
            : this.expression(),
      };
    }
    if (this.takes("delete")) {
      const name = this.needName();
      return { kind: "delete", name, ...(this.takes("[") && { keys: this.items("]") }) };
    }
    return { kind: "expression", of: this.expression() };
  }
}
