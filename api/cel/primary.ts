/**
 * The innermost rules of CEL's grammar: names, calls, lists, maps, messages and literals. All bare numbers are opaque
 * state IDs of ANTLR's generated parser, which error recovery uses to match cel-go (see recovery.ts). `match` consumes
 * a token, `sync` checks the next token before a choice, and `follow` holds the tokens that may come after a rule.
 */
import type { Expr, FieldEntry, MapEntry } from "./ast.js";
import { type CelToken, type CelTokenKind, tokenize } from "./lexer.js";
import { decodeTextLiteral, parseIntegerLiteral } from "./literals.js";
import { expandMacro, type MacroSet } from "./macros.js";
import { Recovery, type TokenSet, tokenSet } from "./recovery.js";
import type { CelSource } from "./source.js";

// The tokens that can start each construct. `OPT_` adds the `?` of optional syntax, and "epsilon" means that the rule
// may end.
const LITERAL = tokenSet("-", "NUM_INT", "NUM_UINT", "NUM_FLOAT", "STRING", "BYTES", "true", "false", "null");
export const PRIMARY = tokenSet("[", "{", "(", ".", "IDENTIFIER", LITERAL);
export const EXPR = tokenSet(PRIMARY, "!");
export const OPT_EXPR = tokenSet(EXPR, "?");
export const FIELD = tokenSet("IDENTIFIER", "ESC_IDENTIFIER");
export const OPT_FIELD = tokenSet(FIELD, "?");
export const END = tokenSet("epsilon");
const COMMA_OR_END = tokenSet(",", "epsilon");
const CLOSES_CALL = tokenSet(")");
const NAME = tokenSet(".", "IDENTIFIER");
const OPENS_CALL = tokenSet("(");

/** The grammar states at the start of an argument list and at its closing bracket, and the tokens that may follow. */
export interface ArgumentStates {
  readonly sync: number;
  readonly close: number;
  readonly follow: TokenSet;
}
const FUNCTION_ARGUMENTS: ArgumentStates = { sync: 141, close: 143, follow: END };

/** The grammar states of a name with an optional leading dot, and the tokens that may follow the name. */
const NAME_STATES = {
  ident: { sync: 132, dot: 131, identifier: 134, after: END },
  call: { sync: 136, dot: 135, identifier: 138, after: OPENS_CALL },
} as const;

/** Reserved words, which the grammar accepts as identifiers but the parser rejects. */
const RESERVED = new Set(
  "as break const continue else false for function if import in let loop package namespace null return true var void while".split(
    " ",
  ),
);

export const isNumber = (type: CelTokenKind): boolean => type === "NUM_INT" || type === "NUM_FLOAT";

export abstract class PrimaryParser extends Recovery {
  /**
   * The offsets and messages of errors in grammatically valid input, such as an invalid literal. They are reported only
   * if parsing is not aborted.
   */
  protected readonly errors: [number, string][] = [];

  constructor(
    source: CelSource,
    private readonly macros: MacroSet,
  ) {
    super(source, tokenize(source));
  }

  protected errorNode = (): Expr => ({ kind: "error", offset: this.peekToken().offset });

  protected reportError(offset: number, message: string): Expr {
    this.errors.push([offset, message]);
    return { kind: "error", offset };
  }

  /** Builds a call node, or the macro's expansion if the call matches a macro. */
  protected buildCall(offset: number, name: string, args: readonly Expr[], target?: Expr): Expr {
    const expanded = expandMacro(this.macros, { offset, name, target, args });
    if (expanded === undefined) return { kind: "call", offset, name, ...(target ? { target } : {}), args };
    return "error" in expanded ? this.reportError(expanded.offset, expanded.error) : expanded;
  }

  protected abstract parseExpr(state: number, follow: TokenSet): Expr;

  /** Parses the arguments and the closing bracket. Builds the call even if the bracket is missing. */
  protected parseArguments(open: CelToken, name: string, { sync, close, follow }: ArgumentStates, target?: Expr): Expr {
    this.sync(sync, tokenSet(EXPR, ")"));
    const args: Expr[] = [];
    if (EXPR.has(this.peekType())) {
      const parseList = (): void => {
        args.push(this.parseExpr(186, COMMA_OR_END));
        this.sync(191, COMMA_OR_END);
        while (this.peekType() === ",") {
          this.match(187, ",", EXPR);
          args.push(this.parseExpr(188, COMMA_OR_END));
          this.sync(193, COMMA_OR_END);
        }
      };
      this.rule("exprList", sync - 1, CLOSES_CALL, parseList, () => undefined);
    }

    let call: Expr;
    try {
      this.match(close, ")", follow);
    } finally {
      call = this.buildCall(open.offset, name, args, target);
    }
    return call;
  }

  protected parseFieldName(state: number, follow: TokenSet): string | undefined {
    return this.rule<string | undefined>(
      "escapeIdent",
      state,
      follow,
      () => {
        this.sync(235, FIELD);
        if (this.peekType() === "IDENTIFIER") return this.match(233, "IDENTIFIER", END).text;
        if (this.peekType() !== "ESC_IDENTIFIER") throw this.noViableAlternative(1);
        const token = this.match(234, "ESC_IDENTIFIER", END);
        this.reportError(token.offset, "unsupported syntax: '`'");
        return "";
      },
      () => undefined,
    );
  }

  /** Looks ahead to decide whether an identifier, a call or a message literal follows. */
  private predictAlternative(): "ident" | "call" | "message" {
    const first = this.peekType() === "." ? 2 : 1;
    if (this.peekType(first) !== "IDENTIFIER") throw this.noViableAlternative(first);
    if (this.peekType(first + 1) === "(") return "call";
    let i = first + 1;
    while (this.peekType(i) === "." && this.peekType(i + 1) === "IDENTIFIER") i += 2;
    return this.peekType(i) === "{" ? "message" : "ident";
  }

  protected parsePrimary(state: number, follow: TokenSet): Expr {
    // An empty list, map or message, which is returned if its contents fail to parse.
    let partial: Expr | undefined;
    const setPartial = (expr: Expr): void => {
      partial = expr;
    };
    this.enterRule("primary", state, follow);
    try {
      this.sync(184, PRIMARY);
      const type = this.peekType();
      if (type === "(") {
        this.match(144, "(", EXPR);
        const inner = this.parseExpr(145, CLOSES_CALL);
        this.match(146, ")", END);
        return inner;
      }
      if (type === "[") return this.parseList(setPartial);
      if (type === "{") return this.parseMap(setPartial);
      if (LITERAL.has(type)) return this.parseLiteral(183);
      const choice = this.predictAlternative();
      return choice === "message" ? this.parseMessage(setPartial) : this.parseIdentOrCall(choice);
    } catch (error) {
      this.recoverFrom(error);
      return partial ?? this.errorNode();
    } finally {
      this.exitRule();
    }
  }

  private parseIdentOrCall(choice: "ident" | "call"): Expr {
    const states = NAME_STATES[choice];
    const offset = this.peekToken().offset;
    const hasLeadingDot = this.peekType() === ".";
    this.sync(states.sync, NAME);
    if (hasLeadingDot) this.match(states.dot, ".", tokenSet("IDENTIFIER"));
    const name = this.match(states.identifier, "IDENTIFIER", states.after);

    const text = (hasLeadingDot ? "." : "") + name.text;
    const reservedWordError = RESERVED.has(name.text) ? `reserved identifier: ${name.text}` : undefined;
    if (choice === "ident")
      return reservedWordError
        ? this.reportError(offset, reservedWordError)
        : { kind: "ident", offset: name.offset, name: text };

    const open = this.match(139, "(", tokenSet(EXPR, ")"));
    if (!reservedWordError) return this.parseArguments(open, text, FUNCTION_ARGUMENTS);
    this.reportError(offset, reservedWordError);
    return this.parseArguments(open, "", FUNCTION_ARGUMENTS);
  }

  private parseList(setPartial: (expr: Expr) => void): Expr {
    const open = this.match(148, "[", tokenSet(OPT_EXPR, ",", "]"));
    setPartial({ kind: "list", offset: open.offset, elements: [], optionalIndices: new Set() });
    this.sync(150, tokenSet(OPT_EXPR, ",", "]"));
    const elements: Expr[] = [];
    const optionalIndices = new Set<number>();
    const parseElement = (state: number): void => {
      const [expr, isOptional] = this.parseOptionalExpr(state, COMMA_OR_END);
      if (isOptional) optionalIndices.add(elements.length);
      elements.push(expr);
    };
    if (OPT_EXPR.has(this.peekType()))
      this.rule(
        "listInit",
        149,
        tokenSet(",", "]"),
        () => {
          parseElement(194);
          this.sync(199, COMMA_OR_END);
          while (this.peekType() === "," && OPT_EXPR.has(this.peekType(2))) {
            this.match(195, ",", OPT_EXPR);
            parseElement(196);
            this.sync(201, COMMA_OR_END);
          }
        },
        () => undefined,
      );
    this.matchClosingBracket(153, 152, 155, "]");
    return { kind: "list", offset: open.offset, elements, optionalIndices };
  }

  /** Consumes an optional trailing comma and the closing bracket. */
  private matchClosingBracket(sync: number, commaState: number, state: number, bracket: "]" | "}"): void {
    this.sync(sync, tokenSet(",", bracket));
    if (this.peekType() === ",") this.match(commaState, ",", tokenSet(bracket));
    this.match(state, bracket, END);
  }

  /** Parses an expression that may be preceded by `?`. */
  private parseOptionalExpr(state: number, follow: TokenSet): [expr: Expr, isOptional: boolean] {
    let optional = false;
    const expr = this.rule(
      "optExpr",
      state,
      follow,
      () => {
        this.sync(238, OPT_EXPR);
        if (this.peekType() === "?") {
          this.match(237, "?", EXPR);
          optional = true;
        }
        return this.parseExpr(240, END);
      },
      this.errorNode,
    );
    return [expr, optional];
  }

  private parseMap(setPartial: (expr: Expr) => void): Expr {
    const open = this.match(156, "{", tokenSet(OPT_EXPR, ",", "}"));
    setPartial({ kind: "map", offset: open.offset, entries: [] });
    this.sync(158, tokenSet(OPT_EXPR, ",", "}"));
    const entries: MapEntry[] = [];
    const parseEntry = (state: number): void => {
      const [key, optional] = this.parseOptionalExpr(state, tokenSet(":"));
      this.match(state + 1, ":", EXPR);
      entries.push({ key, value: this.parseExpr(state + 2, COMMA_OR_END), optional });
    };
    if (OPT_EXPR.has(this.peekType()))
      this.rule(
        "mapInitializerList",
        157,
        tokenSet(",", "}"),
        () => {
          parseEntry(220);
          this.sync(230, COMMA_OR_END);
          while (this.peekType() === "," && OPT_EXPR.has(this.peekType(2))) {
            this.match(223, ",", OPT_EXPR);
            parseEntry(224);
            this.sync(232, COMMA_OR_END);
          }
        },
        () => undefined,
      );
    this.matchClosingBracket(161, 160, 163, "}");
    return { kind: "map", offset: open.offset, entries };
  }

  /** Parses the dotted type name of a message literal. */
  private parseMessageName(): string {
    let name = "";
    this.sync(165, tokenSet(".", "IDENTIFIER"));
    if (this.peekType() === ".") name += this.match(164, ".", tokenSet("IDENTIFIER")).text;
    name += this.match(167, "IDENTIFIER", tokenSet(".", "{")).text;
    this.sync(172, tokenSet(".", "{"));
    while (this.peekType() === ".") {
      name += this.match(168, ".", tokenSet("IDENTIFIER")).text;
      name += this.match(169, "IDENTIFIER", tokenSet(".", "{")).text;
      this.sync(174, tokenSet(".", "{"), "loopBack");
    }
    return name;
  }

  /** Parses a field name that may be preceded by `?`. `key` is undefined after a syntax error. */
  private parseOptionalField(state: number): { key: string | undefined; optional: boolean } {
    let optional = false;
    const key = this.rule<string | undefined>(
      "optField",
      state,
      tokenSet(":"),
      () => {
        this.sync(216, OPT_FIELD);
        if (this.peekType() === "?") {
          this.match(215, "?", FIELD);
          optional = true;
        }
        return this.parseFieldName(218, END);
      },
      () => undefined,
    );
    return { key, optional };
  }

  private parseMessage(setPartial: (expr: Expr) => void): Expr {
    const name = this.parseMessageName();
    const open = this.match(175, "{", tokenSet(OPT_FIELD, ",", "}"));
    setPartial({ kind: "struct", offset: open.offset, name, fields: [] });
    this.sync(177, tokenSet(OPT_FIELD, ",", "}"));

    const fields: FieldEntry[] = [];
    const start = this.peekToken().offset;
    const parseField = (state: number): void => {
      const { key, optional } = this.parseOptionalField(state);
      const colon = this.match(state + 1, ":", EXPR);
      const value = this.parseExpr(state + 2, COMMA_OR_END);
      if (key === undefined) this.reportError(start, "unsupported ident kind");
      fields.push({ offset: colon.offset, name: key ?? "", value, optional });
    };
    if (OPT_FIELD.has(this.peekType()))
      this.rule(
        "fieldInitializerList",
        176,
        tokenSet(",", "}"),
        () => {
          parseField(202);
          this.sync(212, COMMA_OR_END);
          while (this.peekType() === "," && OPT_FIELD.has(this.peekType(2))) {
            this.match(205, ",", OPT_FIELD);
            parseField(206);
            this.sync(214, COMMA_OR_END);
          }
        },
        () => undefined,
      );
    this.matchClosingBracket(180, 179, 182, "}");
    return { kind: "struct", offset: open.offset, name, fields };
  }

  private parseLiteral(state: number): Expr {
    return this.rule(
      "literal",
      state,
      END,
      () => {
        this.sync(256, LITERAL);
        const offset = this.peekToken().offset;
        const negative = this.peekType() === "-";
        if (negative && !isNumber(this.peekType(2))) throw this.noViableAlternative(2);
        if (negative) this.take();
        const { type, text } = this.take();
        return this.buildLiteral(offset, type, text, negative);
      },
      this.errorNode,
    );
  }

  private buildIntegerLiteral(offset: number, type: "int" | "uint", digits: string, negative: boolean): Expr {
    const value = parseIntegerLiteral(digits, negative, type === "uint");
    if (value === undefined) return this.reportError(offset, `invalid ${type} literal`);
    return { kind: "literal", offset, type, value };
  }

  private buildTextLiteral(offset: number, type: "string" | "bytes", quotedText: string): Expr {
    const result = decodeTextLiteral(quotedText, type === "bytes");
    if ("error" in result) return this.reportError(offset, result.error);
    return { kind: "literal", offset, type, value: result.value };
  }

  private buildLiteral(offset: number, type: CelTokenKind, text: string, negative: boolean): Expr {
    switch (type) {
      case "NUM_INT":
        return this.buildIntegerLiteral(offset, "int", text, negative);
      case "NUM_UINT":
        // Drop the suffix `u`.
        return this.buildIntegerLiteral(offset, "uint", text.slice(0, -1), negative);
      case "NUM_FLOAT": {
        const value = negative ? -Number(text) : Number(text);
        return Number.isFinite(value)
          ? { kind: "literal", offset, type: "double", value }
          : this.reportError(offset, "invalid double literal");
      }
      case "STRING":
        return this.buildTextLiteral(offset, "string", text);
      case "BYTES":
        // Drop the prefix `b`.
        return this.buildTextLiteral(offset, "bytes", text.slice(1));
      case "null":
        return { kind: "literal", offset, type: "null", value: null };
      default:
        return { kind: "literal", offset, type: "bool", value: type === "true" };
    }
  }
}
