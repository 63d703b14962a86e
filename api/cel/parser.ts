/**
 * A recursive descent parser for CEL. Each `parse…` method implements a part of the grammar. The numbers passed to
 * `match`, `sync` and those methods are opaque state IDs of ANTLR's generated parser. They make error recovery and
 * messages match cel-go's. `match` consumes a token, `sync` checks the next token before a choice, and `follow` holds
 * the tokens that may come after a rule (see recovery.ts). Source: cel-go parser/gen/CEL.g4, parser/parser.go.
 */
import { type Expr, OPERATORS } from "./ast.js";
import type { CelToken, CelTokenKind } from "./lexer.js";
import type { MacroSet } from "./macros.js";
import {
  type ArgumentStates,
  END,
  EXPR,
  FIELD,
  isNumber,
  OPT_EXPR,
  OPT_FIELD,
  PRIMARY,
  PrimaryParser,
} from "./primary.js";
import { type TokenSet, tokenSet } from "./recovery.js";
import type { CelSource } from "./source.js";

const RELATIONS = ["<", "<=", ">=", ">", "==", "!=", "in"] as const;
const AFTER_RELATION = tokenSet(...RELATIONS, "epsilon");
const AFTER_CALC = tokenSet("*", "/", "%", "+", "-", "epsilon");
const AFTER_MEMBER = tokenSet(".", "[", "epsilon");
const METHOD_ARGUMENTS: ArgumentStates = { sync: 115, close: 117, follow: AFTER_MEMBER };
const AFTER_CONDITION = tokenSet("?", "epsilon");
const AFTER_TERM = { "||": tokenSet("||", "epsilon"), "&&": tokenSet("&&", "epsilon") } as const;
/** The grammar states of the rules conditionalOr and conditionalAnd. */
const LOGICAL_STATES = {
  "||": { firstTerm: 45, loopEntry: 50, operator: 46, nextTerm: 47, loopBack: 52 },
  "&&": { firstTerm: 53, loopEntry: 58, operator: 54, nextTerm: 55, loopBack: 60 },
} as const;
const MEMBER_START = tokenSet(".", "[");
const PRECEDENCE: Partial<Record<CelTokenKind, number>> = { "*": 3, "/": 3, "%": 3, "+": 2, "-": 2 };

class CelParser extends PrimaryParser {
  start(): Expr {
    let result: Expr = this.errorNode();
    const completed = this.tryParse(() => {
      this.rule(
        "start",
        0,
        tokenSet(),
        () => {
          result = this.parseExpr(34, tokenSet("EOF"));
          this.match(35, "EOF", tokenSet());
        },
        () => undefined,
      );
    });
    if (completed) {
      for (const [offset, message] of this.errors) this.source.reportError(offset, message);
    }
    return result;
  }

  protected parseExpr(state: number, follow: TokenSet): Expr {
    this.enterRule("expr", state, follow);
    try {
      const condition = this.parseLogical("||", 37, AFTER_CONDITION);
      this.sync(43, AFTER_CONDITION);
      if (this.peekType() !== "?") return condition;
      const op = this.match(38, "?", EXPR);
      const whenTrue = this.parseLogical("||", 39, tokenSet(":"));
      this.match(40, ":", EXPR);
      return this.buildCall(op.offset, "_?_:_", [condition, whenTrue, this.parseExpr(41, END)]);
    } catch (error) {
      this.recoverFrom(error);
      return this.errorNode();
    } finally {
      this.exitRule();
    }
  }

  /** Parses a chain of `||` or `&&` terms into a balanced tree (the rules conditionalOr and conditionalAnd). */
  private parseLogical(op: "||" | "&&", state: number, follow: TokenSet): Expr {
    const states = LOGICAL_STATES[op];
    this.enterRule(op, state, follow);
    try {
      const afterTerm = AFTER_TERM[op];
      const parseTerm = (termState: number): Expr =>
        op === "||" ? this.parseLogical("&&", termState, afterTerm) : this.parseRelation(termState, 0, afterTerm);
      const terms = [parseTerm(states.firstTerm)];
      const operatorOffsets: number[] = [];
      this.sync(states.loopEntry, afterTerm);
      while (this.peekType() === op) {
        operatorOffsets.push(this.match(states.operator, op, EXPR).offset);
        terms.push(parseTerm(states.nextTerm));
        this.sync(states.loopBack, afterTerm);
      }
      return this.buildBalancedTree(`_${op}_`, terms, operatorOffsets, 0, operatorOffsets.length - 1);
    } catch (error) {
      this.recoverFrom(error);
      return this.errorNode();
    } finally {
      this.exitRule();
    }
  }

  /**
   * Builds a balanced tree from the operators at the indexes `low` to `high`. `operatorOffsets[i]` is the source
   * position of the operator after `terms[i]`.
   */
  private buildBalancedTree(
    name: string,
    terms: readonly Expr[],
    operatorOffsets: readonly number[],
    low: number,
    high: number,
  ): Expr {
    if (high < low) return terms[low];
    const mid = (low + high + 1) >> 1;
    const args = [
      this.buildBalancedTree(name, terms, operatorOffsets, low, mid - 1),
      this.buildBalancedTree(name, terms, operatorOffsets, mid + 1, high),
    ];
    return { kind: "call", offset: operatorOffsets[mid], name, args };
  }

  private buildBinary(op: CelToken, left: Expr, right: Expr): Expr {
    return this.buildCall(op.offset, OPERATORS[op.type], [left, right]);
  }

  /**
   * Parses a chain of comparisons. The recursive call for the right operand passes precedence 2, which stops that call
   * before the next comparison operator. This makes comparisons left-associative.
   */
  private parseRelation(state: number, precedence: number, follow: TokenSet): Expr {
    this.enterRule("relation", state, follow);
    try {
      let left = this.parseArithmetic(62, 0, AFTER_RELATION);
      this.sync(69, AFTER_RELATION);
      while (precedence <= 1 && AFTER_RELATION.has(this.peekType())) {
        const op = this.take();
        left = this.buildBinary(op, left, this.parseRelation(66, 2, AFTER_RELATION));
        this.sync(71, AFTER_RELATION);
      }
      return left;
    } catch (error) {
      this.recoverFrom(error);
      return this.errorNode();
    } finally {
      this.exitRule();
    }
  }

  /** Parses arithmetic by precedence climbing, consuming operators of at least `precedence`. */
  private parseArithmetic(state: number, precedence: number, follow: TokenSet): Expr {
    this.enterRule("calc", state, follow);
    try {
      let left = this.parseUnary(73, AFTER_CALC);
      this.sync(83, AFTER_CALC);
      for (;;) {
        const operatorPrecedence = PRECEDENCE[this.peekType()];
        if (operatorPrecedence === undefined || operatorPrecedence < precedence) return left;
        const op = this.take();
        const operandState = operatorPrecedence === PRECEDENCE["*"] ? 77 : 80;
        left = this.buildBinary(op, left, this.parseArithmetic(operandState, operatorPrecedence + 1, AFTER_CALC));
        this.sync(85, AFTER_CALC);
      }
    } catch (error) {
      this.recoverFrom(error);
      return this.errorNode();
    } finally {
      this.exitRule();
    }
  }

  /** Throws unless an operand can start at this position. Position 1 is the next token. */
  private requireOperandAt(position: number): void {
    if (!PRIMARY.has(this.peekType(position))) throw this.noViableAlternative(position);
  }

  private matchNotOperators(): CelToken[] {
    const ops: CelToken[] = [];
    this.sync(88, tokenSet("!"));
    do {
      ops.push(this.match(87, "!", tokenSet("!", PRIMARY)));
      this.sync(90, tokenSet("!", PRIMARY), "loopBack");
    } while (this.peekType() === "!");
    return ops;
  }

  /** Consumes a run of minus signs. A repeated minus is always an operator, even before a number. */
  private matchMinusOperators(): CelToken[] {
    const ops: CelToken[] = [];
    this.sync(94, tokenSet("-"));
    do {
      ops.push(this.match(93, "-", PRIMARY));
      this.sync(96, PRIMARY, "loopBack");
      this.requireOperandAt(1);
      if (this.peekType() === "-") this.requireOperandAt(2);
    } while (this.peekType() === "-");
    return ops;
  }

  /** Parses an operand that may be preceded by several `!` or several `-`. Pairs of these operators cancel out. */
  private parseUnary(state: number, follow: TokenSet): Expr {
    this.enterRule("unary", state, follow);
    try {
      this.sync(99, EXPR);
      if (this.peekType() === "!") {
        const ops = this.matchNotOperators();
        const operand = this.parseMember(92, END);
        return ops.length % 2 === 0 ? operand : this.buildCall(ops[0].offset, "!_", [operand]);
      }
      // A single minus before a number is the sign of the literal, and not an operator.
      if (this.peekType() === "-" && !isNumber(this.peekType(2))) {
        this.requireOperandAt(2);
        const ops = this.matchMinusOperators();
        const operand = this.parseMember(98, END);
        return ops.length % 2 === 0 ? operand : this.buildCall(ops[0].offset, "-_", [operand]);
      }
      this.requireOperandAt(1);
      return this.parseMember(86, END);
    } catch (error) {
      this.recoverFrom(error);
      return this.errorNode();
    } finally {
      this.exitRule();
    }
  }

  private parseMember(state: number, follow: TokenSet): Expr {
    let result: Expr | undefined;
    this.enterRule("member", state, follow);
    try {
      result = this.parsePrimary(102, AFTER_MEMBER);
      this.sync(128, AFTER_MEMBER);
      while (this.peekType() === "." || this.peekType() === "[") {
        this.sync(126, MEMBER_START);
        const target: Expr = result;
        if (this.peekType() === "[") result = this.parseIndex(target);
        else if (this.peekType(2) === "IDENTIFIER" && this.peekType(3) === "(") {
          this.match(111, ".", tokenSet("IDENTIFIER"));
          const name = this.match(112, "IDENTIFIER", tokenSet("("));
          const open = this.match(113, "(", tokenSet(EXPR, ")"));
          result = this.parseArguments(open, name.text, METHOD_ARGUMENTS, target);
        } else if (OPT_FIELD.has(this.peekType(2))) result = this.parseSelect(target);
        else throw this.noViableAlternative(2);
        this.sync(130, AFTER_MEMBER);
      }
      return result;
    } catch (error) {
      this.recoverFrom(error);
      return result ?? this.errorNode();
    } finally {
      this.exitRule();
    }
  }

  private parseSelect(operand: Expr): Expr {
    const op = this.match(105, ".", OPT_FIELD);
    this.sync(107, OPT_FIELD);
    const optional = this.peekType() === "?";
    if (optional) this.match(106, "?", FIELD);
    const offset = this.peekToken().offset;
    const field = this.parseFieldName(109, AFTER_MEMBER);
    if (field === undefined) this.reportError(offset, "unsupported ident kind");
    if (!optional) return { kind: "select", offset: op.offset, operand, field: field ?? "", testOnly: false };
    const name: Expr = { kind: "literal", offset, type: "string", value: field ?? "" };
    return { kind: "call", offset: op.offset, name: "_?._", args: [operand, name] };
  }

  private parseIndex(target: Expr): Expr {
    const op = this.match(119, "[", OPT_EXPR);
    this.sync(121, OPT_EXPR);
    const optional = this.peekType() === "?";
    if (optional) this.match(120, "?", EXPR);
    const index = this.parseExpr(123, tokenSet("]"));
    this.match(124, "]", AFTER_MEMBER);
    return this.buildCall(op.offset, optional ? "_[?_]" : "_[_]", [target, index]);
  }
}

const MAX_CODE_POINTS = 100_000;

/** Parses an expression into a syntax tree, and reports errors to `source`. */
export function parse(source: CelSource, macros: MacroSet): Expr {
  if (source.chars.length <= MAX_CODE_POINTS) return new CelParser(source, macros).start();
  source.reportError(
    undefined,
    `expression code point size exceeds limit: size: ${source.chars.length}, limit ${MAX_CODE_POINTS}`,
  );
  return { kind: "error", offset: 0 };
}
