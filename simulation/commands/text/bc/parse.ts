import { CommandError, refuse } from "../../../lib/command-line/options.js";
import { parseBinaryOperators } from "../../../lib/text/precedence.js";
import { TokenScanner } from "../scanner.js";

export type BcExpression =
  | { readonly kind: "number"; readonly text: string }
  | { readonly kind: "name"; readonly name: string; readonly index?: BcExpression }
  | {
      readonly kind: "assign";
      readonly operator: string;
      readonly target: Extract<BcExpression, { kind: "name" }>;
      readonly value: BcExpression;
    }
  | {
      readonly kind: "step";
      readonly delta: number;
      readonly isPrefix: boolean;
      readonly target: Extract<BcExpression, { kind: "name" }>;
    }
  | { readonly kind: "binary"; readonly operator: string; readonly left: BcExpression; readonly right: BcExpression }
  | { readonly kind: "unary"; readonly operator: string; readonly operand: BcExpression }
  | { readonly kind: "call"; readonly name: string; readonly args: readonly BcExpression[] };

/** A statement. `show` is a bare expression, whose value is printed unless it is an assignment. */
export type BcStatement =
  | { readonly kind: "show"; readonly operand: BcExpression }
  | { readonly kind: "print"; readonly items: readonly (string | BcExpression)[] }
  | { readonly kind: "block"; readonly statements: readonly BcStatement[] }
  | {
      readonly kind: "if";
      readonly condition: BcExpression;
      readonly whenTrue: BcStatement;
      readonly whenFalse?: BcStatement;
    }
  | {
      readonly kind: "loop";
      readonly init?: BcExpression;
      readonly condition?: BcExpression;
      readonly step?: BcExpression;
      readonly body: BcStatement;
    }
  | {
      readonly kind: "define";
      readonly name: string;
      readonly parameters: readonly string[];
      readonly locals: readonly string[];
      readonly body: BcStatement;
    }
  | { readonly kind: "return"; readonly value?: BcExpression }
  | { readonly kind: "break" | "continue" | "quit" };

/**
 * Skips blanks, line continuations and comments, then captures a string, a number, a name, an operator, any other
 * character, or "" at the end.
 */
const TOKEN =
  /(?:[ \t\r]|\\\n|#[^\n]*|\/\*[\s\S]*?\*\/)*("[^"]*"|[0-9A-F]*\.?[0-9A-F]+|[0-9A-F]+\.?|[a-z][a-z0-9_]*|[-+*/%^]=|\+\+|--|==|<=|>=|!=|&&|\|\||[\s\S]|$)/y;
/** Operators, from the lowest precedence to the highest. */
const PRECEDENCE_LEVELS: readonly (readonly string[])[] = [
  ["||"],
  ["&&"],
  ["==", "<=", ">=", "!=", "<", ">"],
  ["+", "-"],
  ["*", "/", "%"],
];
const isNumber = (token: string): boolean => /^[0-9A-F.]*[0-9A-F][0-9A-F.]*$/.test(token);
const isName = (token: string): boolean => /^[a-z]/.test(token);

/** Parses a program, statement by statement. */
export class BcParser extends TokenScanner {
  constructor(source: string) {
    super(source);
    this.advance();
  }

  /** Parses the next statement, or returns undefined at EOF. Throws CommandError. */
  next(): BcStatement | undefined {
    this.skipSeparators();
    if (this.token === "") return undefined;
    const statement = this.parseStatement();
    if (this.token !== "" && !this.accept("\n", ";"))
      throw new CommandError(`bad statement terminator at '${this.token}'`);
    return statement;
  }

  protected advance(): string {
    const { token } = this;
    TOKEN.lastIndex = this.position;
    this.token = TOKEN.exec(this.source)?.[1] ?? "";
    this.position = TOKEN.lastIndex || this.source.length;
    return token;
  }

  protected fail(): never {
    throw new CommandError(`bad token '${this.token.trim()}'`);
  }

  private skipSeparators(): void {
    while (this.accept("\n", ";"));
  }

  /** Parses statements up to the closing brace. */
  private parseBlock(): BcStatement {
    const statements: BcStatement[] = [];
    for (;;) {
      this.skipSeparators();
      if (this.accept("}")) return { kind: "block", statements };
      if (this.token === "") throw new CommandError("unexpected end of file");
      statements.push(this.parseStatement());
    }
  }

  private parseStatement(): BcStatement {
    if (this.accept("{")) return this.parseBlock();
    if (this.token.startsWith('"')) return { kind: "print", items: [this.advance().slice(1, -1)] };
    if (this.accept("print")) return this.parsePrint();
    if (this.accept("if")) return this.parseIf();
    if (this.accept("while")) return { kind: "loop", condition: this.parseCondition(), body: this.parseBody() };
    if (this.accept("for")) return this.parseFor();
    if (this.accept("define")) return this.parseFunctionDefinition();
    if (this.accept("return"))
      return { kind: "return", value: ["\n", ";", "}", ""].includes(this.token) ? undefined : this.parseExpression() };
    const word = this.accept("break", "continue", "quit", "halt");
    if (word) return { kind: word === "halt" ? "quit" : (word as "quit") };
    return { kind: "show", operand: this.parseExpression() };
  }

  private parsePrint(): BcStatement {
    const items = [this.parsePrintItem()];
    while (this.accept(",")) items.push(this.parsePrintItem());
    return { kind: "print", items };
  }

  private parsePrintItem(): string | BcExpression {
    if (!this.token.startsWith('"')) return this.parseExpression();
    return this.advance().slice(1, -1).replaceAll("\\n", "\n").replaceAll("\\t", "\t");
  }

  private parseIf(): BcStatement {
    const condition = this.parseCondition();
    const whenTrue = this.parseBody();
    if (!this.accept("else")) return { kind: "if", condition, whenTrue };
    return { kind: "if", condition, whenTrue, whenFalse: this.parseBody() };
  }

  private parseCondition(): BcExpression {
    this.expect("(");
    const condition = this.parseExpression();
    this.expect(")");
    return condition;
  }

  private parseBody(): BcStatement {
    this.accept("\n");
    return this.parseStatement();
  }

  private parseFor(): BcStatement {
    const parseClause = (end: string): BcExpression | undefined => {
      const found = this.token === end ? undefined : this.parseExpression();
      this.expect(end);
      return found;
    };
    this.expect("(");
    const init = parseClause(";");
    const condition = parseClause(";");
    const step = parseClause(")");
    return { kind: "loop", init, condition, step, body: this.parseBody() };
  }

  private parseFunctionDefinition(): BcStatement {
    const name = this.advance();
    if (name === "void" && isName(this.token)) refuse("a void function");
    const parseNames = (end: readonly string[]): string[] => {
      const found: string[] = [];
      while (!this.accept(...end)) {
        if (this.token === "[") refuse("an array as a parameter or local variable");
        found.push(this.advance());
        this.accept(",");
        if (this.token === "") throw new CommandError("bad function definition");
      }
      return found;
    };
    this.expect("(");
    const parameters = parseNames([")"]);
    while (this.accept("\n"));
    this.expect("{");
    this.skipSeparators();
    const locals = this.accept("auto") ? parseNames(["\n", ";"]) : [];
    return { kind: "define", name, parameters, locals, body: this.parseBlock() };
  }

  private parseExpression(): BcExpression {
    const left = this.parseBinary();
    const operator = this.accept("=", "+=", "-=", "*=", "/=", "%=", "^=");
    if (!operator) return left;
    if (left.kind !== "name") throw new CommandError("bad assignment");
    return { kind: "assign", operator, target: left, value: this.parseExpression() };
  }

  private parseBinary(): BcExpression {
    return parseBinaryOperators<BcExpression>(PRECEDENCE_LEVELS, {
      acceptOperator: (operators) => this.accept(...operators),
      parseOperand: () => this.parseUnaryOrPower(),
      createNode: (operator, left, right) => ({ kind: "binary", operator, left, right }),
    });
  }

  private parseUnaryOrPower(): BcExpression {
    if (this.accept("!")) return { kind: "unary", operator: "!", operand: this.parseUnaryOrPower() };
    const left = this.parseSigned();
    return this.accept("^") ? { kind: "binary", operator: "^", left, right: this.parseUnaryOrPower() } : left;
  }

  /** A sign binds more tightly than `^`, so `-2^2` is 4. */
  private parseSigned(): BcExpression {
    return this.accept("-") ? { kind: "unary", operator: "-", operand: this.parseSigned() } : this.parseIncrement();
  }

  private parseIncrement(): BcExpression {
    const prefixOperator = this.accept("++", "--");
    const operand = this.parsePrimary();
    if (operand.kind !== "name") return operand;
    if (prefixOperator)
      return { kind: "step", delta: prefixOperator === "++" ? 1 : -1, isPrefix: true, target: operand };
    const postfixOperator = this.accept("++", "--");
    return postfixOperator
      ? { kind: "step", delta: postfixOperator === "++" ? 1 : -1, isPrefix: false, target: operand }
      : operand;
  }

  private parsePrimary(): BcExpression {
    if (this.accept("(")) {
      const inner = this.parseExpression();
      this.expect(")");
      return inner;
    }
    if (this.accept(".")) return { kind: "name", name: "last" };
    if (isNumber(this.token)) return { kind: "number", text: this.advance() };
    if (/^[G-Z]/.test(this.token)) refuse("a digit above F");
    if (!isName(this.token)) throw new CommandError(`bad expression at '${this.token.trim()}'`);
    const name = this.advance();
    if (this.accept("[")) {
      const index = this.parseExpression();
      this.expect("]");
      return { kind: "name", name, index };
    }
    if (!this.accept("(")) return { kind: "name", name };
    const args: BcExpression[] = [];
    while (!this.accept(")")) {
      args.push(this.parseExpression());
      this.accept(",");
    }
    return { kind: "call", name, args };
  }
}
