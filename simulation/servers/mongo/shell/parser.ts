/**
 * A recursive descent parser for the JavaScript subset that mongosh scripts use. Scripts are interpreted by run.ts, and
 * never passed to Node.
 */
import {
  hasOpenBrackets,
  type MongoshToken,
  ScriptSyntaxError,
  tokenize,
  UnsupportedSyntaxError,
  unescapeString,
} from "./tokens.js";
import type { DeclarationKeyword, ScriptNode, ScriptStatement } from "./tree.js";

/** The binary operators, from the lowest precedence to the highest. */
const PRECEDENCE_LEVELS = [
  ["??"],
  ["||"],
  ["&&"],
  ["==", "!=", "===", "!=="],
  ["<", ">", "<=", ">="],
  ["+", "-"],
  ["*", "/", "%"],
];
const LITERALS: Readonly<Record<string, boolean | null | undefined>> = {
  true: true,
  false: false,
  null: null,
  undefined,
};
/** Keywords of unsupported language features. */
const UNSUPPORTED_KEYWORDS =
  /^(?:do|break|continue|switch|class|async|await|yield|import|export|delete|void|instanceof|in|finally|this|with|arguments)$/;
/** The maximum nesting depth of expressions. */
const MAX_DEPTH = 100;

class MongoshParser {
  private position = 0;
  private depth = 0;

  constructor(private readonly tokens: readonly MongoshToken[]) {}

  private get token(): MongoshToken {
    return this.tokens[this.position] ?? { kind: "end", text: "end of the script", startsLine: true };
  }
  private isAt = (text: string): boolean =>
    this.token.text === text && (this.token.kind === "sign" || this.token.kind === "name");
  /** Consumes the current token if it is this keyword or punctuation, and returns whether it did. */
  private accept(text: string): boolean {
    if (!this.isAt(text)) return false;
    this.position++;
    return true;
  }
  private fail(): never {
    const { kind, text } = this.token;
    if (kind === "name" && UNSUPPORTED_KEYWORDS.test(text)) throw new UnsupportedSyntaxError(`'${text}' in scripts`);
    // An operator or an opening bracket can belong to JavaScript that this parser lacks, such as a regular expression.
    if (kind === "template" || (kind === "sign" && !")]};:".includes(text)))
      throw new UnsupportedSyntaxError(`'${text}' at this place is a syntax error, or`);
    throw new ScriptSyntaxError(`Unexpected token: ${text}`, kind === "end");
  }
  private expect(text: string): void {
    if (!this.accept(text)) this.fail();
  }
  private expectName(): string {
    if (this.token.kind !== "name") this.fail();
    return this.tokens[this.position++].text;
  }

  parseStatements(): readonly ScriptStatement[] {
    const statements: ScriptStatement[] = [];
    while (this.token.kind !== "end") {
      if (!this.accept(";")) statements.push(this.parseStatement());
    }
    return statements;
  }

  /** Parses what is embedded in a template literal. */
  parseOnlyExpression(): ScriptNode {
    const node = this.parseExpression();
    return this.token.kind === "end" ? node : this.fail();
  }

  private parseBlock(): ScriptStatement {
    const body: ScriptStatement[] = [];
    this.expect("{");
    while (!this.accept("}")) {
      if (!this.accept(";")) body.push(this.parseStatement());
    }
    return { kind: "block", body };
  }

  private parseStatement(): ScriptStatement {
    if (this.accept(";")) return { kind: "block", body: [] };
    if (this.isAt("{")) return this.parseBlock();
    if (this.accept("if")) {
      const test = this.parseParenthesized();
      const consequent = this.parseStatement();
      this.accept(";");
      return { kind: "if", test, consequent, ...(this.accept("else") ? { alternate: this.parseStatement() } : {}) };
    }
    if (this.accept("while")) return { kind: "while", test: this.parseParenthesized(), body: this.parseStatement() };
    if (this.accept("for")) return this.parseFor();
    if (this.accept("try")) return this.parseTry();
    if (this.accept("function"))
      return { kind: "declare", keyword: "function", name: this.expectName(), value: this.parseParametersAndBody() };

    const statement = this.parseSimpleStatement();
    // A statement ends at a semicolon, a closing brace or a line break.
    if (!this.accept(";") && !this.isAt("}") && !this.token.startsLine) this.fail();
    return statement;
  }

  /** Parses what follows `try`: a block, and then either `finally` or `catch`. */
  private parseTry(): ScriptStatement {
    const body = this.parseBlock();
    if (this.accept("finally")) return { kind: "finally", body, cleanup: this.parseBlock() };
    this.expect("catch");
    const name = this.accept("(") ? this.expectName() : undefined;
    if (name !== undefined) this.expect(")");
    return { kind: "try", body, ...(name === undefined ? {} : { name }), catchBody: this.parseBlock() };
  }

  /** Parses `for (const item of items)` or a C-style for loop. */
  private parseFor(): ScriptStatement {
    this.expect("(");
    const afterName = this.tokens[this.position + 2];
    if (afterName?.kind === "name" && afterName.text === "of") {
      const keyword = this.acceptDeclaration() ?? this.fail();
      const name = this.expectName();
      this.expect("of");
      const list = this.parseExpression();
      this.expect(")");
      return { kind: "each", keyword, name, list, body: this.parseStatement() };
    }
    const initializer = this.parseForClause(() => this.parseSimpleStatement(), ";");
    const test = this.parseForClause(() => this.parseExpression(), ";");
    const step = this.parseForClause(() => this.parseExpression(), ")");
    return { kind: "block", body: [initializer, { kind: "while", test, step, body: this.parseStatement() }] };
  }

  private parseForClause<Clause>(parse: () => Clause, end: string): Clause {
    const clause = this.isAt(end) ? undefined : parse();
    if (!clause || this.isAt("of")) throw new UnsupportedSyntaxError("this form of 'for'");
    this.expect(end);
    return clause;
  }

  private acceptDeclaration(): DeclarationKeyword | undefined {
    return (["var", "let", "const"] as const).find((keyword) => this.accept(keyword));
  }

  private parseSimpleStatement(): ScriptStatement {
    const keyword = this.acceptDeclaration();
    if (keyword) {
      const name = this.expectName();
      return { kind: "declare", keyword, name, ...(this.accept("=") ? { value: this.parseExpression() } : {}) };
    }
    if (this.accept("throw")) return { kind: "throw", value: this.parseExpression() };
    if (!this.accept("return")) return { kind: "expression", value: this.parseExpression() };
    return {
      kind: "return",
      value:
        this.isAt(";") || this.isAt("}") || this.token.startsLine
          ? { kind: "value", value: undefined }
          : this.parseExpression(),
    };
  }

  private parseParenthesized(): ScriptNode {
    this.expect("(");
    const inner = this.parseExpression();
    this.expect(")");
    return inner;
  }

  parseExpression(): ScriptNode {
    if (++this.depth > MAX_DEPTH) throw new ScriptSyntaxError("the script is too deep");
    const left = this.tryParseArrow() ?? this.parseConditional();
    this.depth--;

    const isAssignable = left.kind === "name" || left.kind === "member";
    if (!isAssignable) return left;
    if (this.accept("=")) return { kind: "assign", target: left, value: this.parseExpression() };
    // `x += y` and `x -= y` become plain assignments.
    for (const operator of ["+", "-"]) {
      if (this.accept(`${operator}=`))
        return {
          kind: "assign",
          target: left,
          value: { kind: "binary", operator, left, right: this.parseExpression() },
        };
      if (this.accept(operator + operator)) return { kind: "postfix", operator, target: left };
    }
    return left;
  }

  /**
   * Parses an arrow function, if one starts here. It is recognized by a `=>` after the current name or after a list of
   * names. Otherwise consumes nothing and returns undefined.
   */
  private tryParseArrow(): ScriptNode | undefined {
    let end = this.position;
    if (this.isAt("(")) {
      do end++;
      while (this.tokens[end]?.kind === "name" || this.tokens[end]?.text === ",");
      if (this.tokens[end]?.text !== ")") return undefined;
    }
    const next = this.tokens[end + 1];
    if (next?.kind !== "sign" || next.text !== "=>") return undefined;
    const names = this.isAt("(") ? this.parseParameters() : [this.expectName()];
    this.expect("=>");
    return this.functionNode(
      names,
      this.isAt("{") ? this.parseBlock() : { kind: "return", value: this.parseExpression() },
    );
  }

  private parseParameters(): readonly string[] {
    this.expect("(");
    const names: string[] = [];
    while (!this.accept(")")) {
      names.push(this.expectName());
      if (!this.isAt(")")) this.expect(",");
    }
    return names;
  }

  private functionNode = (params: readonly string[], body: ScriptStatement): ScriptNode => ({
    kind: "function",
    params,
    body,
  });
  private parseParametersAndBody = (): ScriptNode => this.functionNode(this.parseParameters(), this.parseBlock());

  private parseConditional(): ScriptNode {
    const test = this.parseBinary(0);
    if (!this.accept("?")) return test;
    const consequent = this.parseExpression();
    this.expect(":");
    return { kind: "choice", test, consequent, alternate: this.parseExpression() };
  }

  private parseBinary(level: number): ScriptNode {
    if (level === PRECEDENCE_LEVELS.length) return this.parseUnary();
    let left = this.parseBinary(level + 1);
    for (;;) {
      const operator = this.token.text;
      if (this.token.kind !== "sign" || !PRECEDENCE_LEVELS[level].includes(operator)) return left;
      this.position++;
      left = { kind: "binary", operator, left, right: this.parseBinary(level + 1) };
    }
  }

  private parseUnary(): ScriptNode {
    if (this.accept("!")) return { kind: "not", of: this.parseUnary() };
    if (this.accept("-")) return { kind: "minus", of: this.parseUnary() };
    if (this.accept("typeof")) return { kind: "typeof", of: this.parseUnary() };
    let isNew = this.accept("new");
    let node = this.parsePrimary();
    // Apply the member accesses and calls that follow.
    for (;;) {
      const isOptional = this.isAt("?.");
      if (this.accept(".") || this.accept("?."))
        node = {
          kind: "member",
          operand: node,
          name: { kind: "value", value: this.expectName() },
          ...(isOptional ? { isOptional } : {}),
        };
      else if (this.accept("[")) {
        node = { kind: "member", operand: node, name: this.parseExpression() };
        this.expect("]");
      } else if (this.accept("(")) {
        node = { kind: "call", isNew, callee: node, args: this.parseExpressionList(")") };
        isNew = false;
      } else return isNew ? { kind: "call", isNew, callee: node, args: [] } : node;
    }
  }

  private parseExpressionList(end: string): readonly ScriptNode[] {
    const items: ScriptNode[] = [];
    while (!this.accept(end)) {
      items.push(this.parseExpression());
      if (!this.isAt(end)) this.expect(",");
    }
    return items;
  }

  private parsePrimary(): ScriptNode {
    const { kind, text } = this.token;
    if (this.isAt("(")) return this.parseParenthesized();
    if (kind === "end" || (kind === "name" && UNSUPPORTED_KEYWORDS.test(text))) return this.fail();
    this.position++;
    if (kind === "number")
      return {
        kind: "value",
        value: /^0[0-7]+$/.test(text) ? Number.parseInt(text, 8) : Number(text.replaceAll("_", "")),
      };
    if (kind === "text") return { kind: "value", value: text };
    if (kind === "template") return parseTemplate(text);
    if (kind === "name" && text === "function") {
      if (this.token.kind === "name") throw new UnsupportedSyntaxError("a named function expression");
      return this.parseParametersAndBody();
    }
    if (kind === "name")
      return Object.hasOwn(LITERALS, text) ? { kind: "value", value: LITERALS[text] } : { kind: "name", name: text };
    if (text === "[") return { kind: "list", items: this.parseExpressionList("]") };
    if (text === "{") return { kind: "object", entries: this.parseObjectEntries() };
    this.position--;
    return this.fail();
  }

  private parseObjectEntries(): readonly (readonly [string, ScriptNode])[] {
    const entries: [string, ScriptNode][] = [];
    while (!this.accept("}")) {
      const { kind, text } = this.token;
      if (kind === "sign" || kind === "end") this.fail();
      this.position++;
      entries.push([text, this.accept(":") ? this.parseExpression() : { kind: "name", name: text }]);
      if (!this.isAt("}")) this.expect(",");
    }
    return entries;
  }
}

/** Parses a template literal into a chain of `+`. After the split, the odd parts are the embedded expressions. */
function parseTemplate(text: string): ScriptNode {
  // The split cannot handle an escaped or nested brace.
  if (/\\\$\{|\$\{[^{}]*\{/.test(text)) throw new UnsupportedSyntaxError("a nested brace in a template");
  const parts = text
    .replaceAll("\r\n", "\n")
    .split(/\$\{([^}]*)\}/)
    .map(
      (part, i): ScriptNode =>
        i % 2 === 0
          ? { kind: "value", value: unescapeString(part) }
          : new MongoshParser(tokenize(part)).parseOnlyExpression(),
    );
  return parts.reduce((left, right) => ({ kind: "binary", operator: "+", left, right }));
}

/** Parses a mongosh script. Throws ScriptSyntaxError. */
export function parseScript(text: string): readonly ScriptStatement[] {
  try {
    return new MongoshParser(tokenize(text)).parseStatements();
  } catch (error) {
    if (!(error instanceof UnsupportedSyntaxError)) throw error;
    // The remaining lines of a refused statement must not run as statements of their own.
    throw new ScriptSyntaxError(error.message, hasOpenBrackets(text));
  }
}
