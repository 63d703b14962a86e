/**
 * Evaluates `$((…))` with C's operators on 64-bit integers. A recursive descent parser compiles the text to closures. A
 * variable's value can itself be an expression; `lookupDepth` counts how deeply such evaluations are nested.
 */

import { countWork, STEPS_PER_ITEM } from "../../../api/machinery/work.js";
import { memoizeRecent } from "../../lib/text/memoize.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { withShellWorkLimit } from "./extglob.js";

/** An array subscript. Associative arrays use its text, and indexed arrays its numeric value. */
export interface ArrayIndex {
  readonly text: string;
  number(): bigint;
}

export interface ArithmeticContext {
  /** Dash has no `++`, `**` or comma, and does not evaluate variables as expressions. */
  readonly isDash: boolean;
  /** Ash evaluates even the operands that `&&`, `||` and, in some versions, `?:` should skip. */
  readonly isAsh: boolean;
  get(name: string, index?: ArrayIndex): string | undefined;
  set(name: string, value: string, index?: ArrayIndex): void;
}

type ArithmeticExpression = (context: ArithmeticContext) => bigint;
interface ArithmeticVariable {
  readonly get: ArithmeticExpression;
  readonly set: (context: ArithmeticContext, value: bigint) => bigint;
}

/** The binary operators, from lowest to highest precedence. */
const PRECEDENCE_LEVELS: readonly (readonly string[])[] = [
  ["||"],
  ["&&"],
  ["|"],
  ["^"],
  ["&"],
  ["==", "!="],
  ["<=", ">=", "<", ">"],
  ["<<", ">>"],
  ["+", "-"],
  ["*", "/", "%"],
];
// Both patterns match one token, and capture it as a number, a name or an operator.
const DASH_TOKEN =
  /\s*(?:(0[xX][0-9a-fA-F]+|0[0-7]*|[1-9]\d*)|([A-Za-z_]\w*)|(<<=|>>=|&&|\|\||[-+*/%&^|<>=!]=|<<|>>|[-+*/%&^|<>=!~?:()]))/y;
const TOKEN =
  /\s*(?:(\d+#[\w@]*|0[xX][0-9a-fA-F]+|\d+)|([A-Za-z_]\w*)|(<<=|>>=|\*\*|(?<=(?:[A-Za-z_]\w*|\])\s*)(?:\+\+|--)|(?:\+\+|--)(?=\s*[A-Za-z_])|&&|\|\||[-+*/%&^|<>=!]=|<<|>>|[-+*/%&^|<>=!~?:,()[\]]))/y;
/** Matches `=`, and compound operators such as `+=` and `<<=`. */
const ASSIGNMENT_OPERATOR = /^(?:[-+*/%&^|]|<<|>>)?=$/;
/** Matches an assignment in an operand that may be skipped. */
const CONDITIONAL_ASSIGNMENT = /^[^&|?]*(?:&&|\|\||\?).*(?:\+\+|--|[^=!<>]=(?!=))/s;
const DIGIT_NINE = "9".charCodeAt(0);
/** The limit for nested parentheses and operators in one expression. */
const MAX_DEPTH = 100;
/** The recursion limit for variables whose values are themselves expressions. */
const MAX_LOOKUP_DEPTH = 100;

/** An error in an expression, with its position. */
class ArithmeticError extends Error {
  constructor(
    readonly messages: readonly [dash: string, ash: string, bash: string],
    readonly tokenStart: number,
  ) {
    super(messages[1]);
  }
}

const ASH_SYNTAX_ERROR = "arithmetic syntax error";
const toInt64 = (value: bigint): bigint => BigInt.asIntN(64, value);
const fromBoolean = (value: boolean): bigint => (value ? 1n : 0n);

export const OPERATIONS: Readonly<Record<string, (a: bigint, b: bigint) => bigint>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
  "**": power,
  "<<": (a, b) => a << (b & 63n),
  ">>": (a, b) => a >> (b & 63n),
  "&": (a, b) => a & b,
  "|": (a, b) => a | b,
  "^": (a, b) => a ^ b,
  "==": (a, b) => fromBoolean(a === b),
  "!=": (a, b) => fromBoolean(a !== b),
  "<": (a, b) => fromBoolean(a < b),
  ">": (a, b) => fromBoolean(a > b),
  "<=": (a, b) => fromBoolean(a <= b),
  ">=": (a, b) => fromBoolean(a >= b),
};

function applyOperator(operator: string, a: bigint, b: bigint, tokenStart: number): bigint {
  if (b === 0n && (operator === "/" || operator === "%"))
    throw new ArithmeticError(["division by zero", "divide by zero", "division by 0"], tokenStart);
  if (b < 0n && operator === "**")
    throw new ArithmeticError(["", "exponent less than 0", "exponent less than 0"], tokenStart);
  return toInt64(OPERATIONS[operator](a, b));
}

/** Exponentiation by squaring, wrapping at 64 bits. */
function power(base: bigint, exponent: bigint): bigint {
  let result = 1n;
  let square = base;
  let remainingBits = exponent;
  for (; remainingBits > 0n; remainingBits >>= 1n) {
    if (remainingBits & 1n) result = toInt64(result * square);
    square = toInt64(square * square);
  }
  return result;
}

/** Returns undefined if a digit is invalid in this base. Up to base 36, letters are case-insensitive. */
function parseDigitsInBase(digits: string, base: string): bigint | undefined {
  let value = 0n;
  for (const digit of Number(base) <= 36 ? digits.toLowerCase() : digits) {
    const digitValue = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ@_".indexOf(digit);
    if (digitValue < 0 || digitValue >= Number(base)) return undefined;
    value = toInt64(value * BigInt(base) + BigInt(digitValue));
  }
  return value;
}

/** Parses an integer literal such as `10`, `0x1f`, `017` or `2#101`. Returns undefined if it is invalid. */
function parseLiteral(text: string): bigint | undefined {
  // Fast path: letters and `_` have higher character codes than digits, so this rejects names without running a regex.
  if (text.charCodeAt(0) > DIGIT_NINE) return undefined;
  const [, base, digits] = /^([1-9]\d*)#([\w@]+)$/.exec(text) ?? [];
  if (base !== undefined) return parseDigitsInBase(digits, base);

  const isOctal = /^0[0-7]+$/.test(text);
  if (isOctal) return toInt64(BigInt(`0o${text.slice(1)}`));
  const isHexOrDecimal = /^(?:0[xX][0-9a-fA-F]+|0|[1-9]\d*)$/.test(text);
  return isHexOrDecimal ? toInt64(BigInt(text)) : undefined;
}

const stepOf = (operator: string): bigint => (operator === "++" ? 1n : -1n);
function increment({ get, set }: ArithmeticVariable, operator: string): ArithmeticExpression {
  return (context) => set(context, toInt64(get(context) + stepOf(operator)));
}

class ArithmeticParser {
  private position = 0;
  private token: string | undefined;
  private tokenStart = 0;
  private previousTokenStart = 0;
  private depth = 0;

  constructor(
    private readonly text: string,
    private readonly isDash: boolean,
    private readonly lookupDepth: number,
  ) {
    this.advance();
  }

  /** Creates the error for an unexpected token. The arguments are the messages of dash and bash. */
  private unexpectedToken(dash = "expecting primary", bash = "syntax error: operand expected"): ArithmeticError {
    return new ArithmeticError(
      [dash, ASH_SYNTAX_ERROR, bash],
      this.token === undefined ? this.previousTokenStart : this.tokenStart,
    );
  }

  parse(): ArithmeticExpression {
    if (this.token === undefined) return () => 0n;
    const result = this.parseComma();
    if (this.token !== undefined) throw this.unexpectedToken("expecting EOF", "syntax error in expression");
    return result;
  }

  private advance(): void {
    this.previousTokenStart = this.tokenStart;
    const leadingSpace = /^\s*/.exec(this.text.slice(this.position, this.position + 100))?.[0] ?? "";
    this.tokenStart = this.position + leadingSpace.length;

    const tokenPattern = this.isDash ? DASH_TOKEN : TOKEN;
    tokenPattern.lastIndex = this.position;
    const match = tokenPattern.exec(this.text);
    if (!match && this.text.slice(this.position).trim() !== "")
      throw new ArithmeticError(
        ["expecting EOF", ASH_SYNTAX_ERROR, "syntax error: invalid arithmetic operator"],
        this.tokenStart,
      );
    this.token = match?.[1] ?? match?.[2] ?? match?.[3];
    if (match) this.position = tokenPattern.lastIndex;
  }

  private accept(token: string): boolean {
    if (this.token !== token) return false;
    this.advance();
    return true;
  }

  private increaseDepth(): void {
    this.depth++;
    if (this.depth > MAX_DEPTH) throw this.unexpectedToken();
  }

  private parseComma(): ArithmeticExpression {
    this.increaseDepth();
    let result = this.parseConditional();
    while (this.accept(",")) {
      const first = result;
      const second = this.parseConditional();
      result = (context) => {
        first(context);
        return second(context);
      };
    }
    this.depth--;
    return result;
  }

  private parseConditional(): ArithmeticExpression {
    const test = this.parseBinary(0);
    if (!this.accept("?")) return test;
    const whenTrue = this.parseComma();
    if (!this.accept(":")) throw this.unexpectedToken();
    this.increaseDepth();
    const whenFalse = this.parseConditional();
    this.depth--;
    return (context) => (test(context) !== 0n ? whenTrue(context) : whenFalse(context));
  }

  private parseBinary(level: number): ArithmeticExpression {
    if (level === PRECEDENCE_LEVELS.length) return this.parseExponentiation();
    let left = this.parseBinary(level + 1);
    while (this.token !== undefined && PRECEDENCE_LEVELS[level].includes(this.token)) {
      const operator = this.token;
      this.advance();
      const { tokenStart } = this;
      const a = left;
      const b = this.parseBinary(level + 1);
      if (operator === "&&") left = (context) => fromBoolean(a(context) !== 0n && b(context) !== 0n);
      else if (operator === "||") left = (context) => fromBoolean(a(context) !== 0n || b(context) !== 0n);
      else left = (context) => applyOperator(operator, a(context), b(context), tokenStart);
    }
    return left;
  }

  private parseExponentiation(): ArithmeticExpression {
    const base = this.parseUnary();
    if (!this.accept("**")) return base;
    const { tokenStart } = this;
    const exponent = this.parseExponentiation();
    return (context) => applyOperator("**", base(context), exponent(context), tokenStart);
  }

  private parseUnary(): ArithmeticExpression {
    const operator = this.token;
    if (operator === undefined || !["-", "+", "!", "~", "++", "--"].includes(operator)) return this.parsePrimary();
    this.increaseDepth();
    this.advance();
    const value = operator.length === 2 ? increment(this.parseVariable(), operator) : this.parseUnary();
    this.depth--;
    if (operator === "-") return (context) => toInt64(-value(context));
    if (operator === "!") return (context) => fromBoolean(value(context) === 0n);
    return operator === "~" ? (context) => ~value(context) : value;
  }

  private parsePrimary(): ArithmeticExpression {
    if (this.accept("(")) {
      const inside = this.parseComma();
      if (!this.accept(")")) throw this.unexpectedToken();
      return inside;
    }
    if (this.token !== undefined && /^\d/.test(this.token)) return this.parseNumber(this.token);

    const variable = this.parseVariable();
    const nextOperator = this.token;
    if (nextOperator === "++" || nextOperator === "--") {
      this.advance();
      const update = increment(variable, nextOperator);
      return (context) => toInt64(update(context) - stepOf(nextOperator));
    }
    const isAssignment = nextOperator !== undefined && ASSIGNMENT_OPERATOR.test(nextOperator);
    return isAssignment ? this.parseAssignment(variable, nextOperator) : variable.get;
  }

  private parseNumber(token: string): ArithmeticExpression {
    // That is 0 in ash and before bash 5.1, and an error since.
    if (token.endsWith("#")) throw unsimulatedError(`the base ${token} without digits`);
    const value = parseLiteral(token);
    if (value === undefined)
      throw new ArithmeticError(
        ["expecting EOF", ASH_SYNTAX_ERROR, `${token}: value too great for base`],
        this.tokenStart,
      );
    this.advance();
    return () => value;
  }

  private parseAssignment(variable: ArithmeticVariable, operator: string): ArithmeticExpression {
    this.advance();
    this.increaseDepth();
    const { tokenStart } = this;
    const value = this.parseConditional();
    this.depth--;
    if (operator === "=") return (context) => variable.set(context, value(context));

    // The subscript would be evaluated twice.
    if (/\[[^\]]*(?:\+\+|--)/.test(this.text)) throw unsimulatedError(`${operator} with ++ or -- in a subscript`);
    const binaryOperator = operator.slice(0, -1);
    return (context) =>
      variable.set(context, applyOperator(binaryOperator, variable.get(context), value(context), tokenStart));
  }

  /** The key of an associative array can be any text, so a subscript is parsed only when its number is needed. */
  private readSubscript(): (context: ArithmeticContext) => ArrayIndex {
    const start = ++this.position;
    for (let depth = 1; depth > 0; this.position++) {
      if (this.position === this.text.length) throw this.unexpectedToken();
      depth += Number(this.text[this.position] === "[") - Number(this.text[this.position] === "]");
    }
    const text = this.text.slice(start, this.position - 1);
    return (context) => ({ text, number: () => evaluateValue(text, context, this.lookupDepth) });
  }

  private parseVariable(): ArithmeticVariable {
    const name = this.token;
    if (name === undefined || !/^[A-Za-z_]/.test(name)) throw this.unexpectedToken();
    const index = this.text[this.position] === "[" && !this.isDash ? this.readSubscript() : undefined;
    this.advance();
    return {
      get: (context) => evaluateValue(context.get(name, index?.(context)), context, this.lookupDepth),
      set: (context, value) => {
        context.set(name, String(value), index?.(context));
        return value;
      },
    };
  }
}

function evaluateValue(text: string | undefined, context: ArithmeticContext, lookupDepth: number): bigint {
  const trimmed = text?.trim() ?? "";
  if (trimmed === "") return 0n;
  const value = context.isDash && trimmed.includes("#") ? undefined : parseLiteral(trimmed);
  if (value !== undefined) return value;
  if (context.isDash && lookupDepth > 0 && !/^[-+]\d+$/.test(trimmed)) throw new ShellError(`Illegal number: ${text}`);
  // With a condition, the recursion may end within the higher limit of bash.
  if (lookupDepth === MAX_LOOKUP_DEPTH)
    throw /&&|\|\||\?/.test(trimmed)
      ? unsimulatedError("deep recursion")
      : new ShellError("expression recursion loop detected");
  if (lookupDepth > 0 && trimmed.includes("$(")) throw unsimulatedError("a substitution in a subscript");
  if (trimmed.includes("$'")) throw unsimulatedError("$'…' in arithmetic");
  // Variables that each name the next one twice take exponential time.
  return withShellWorkLimit(() => {
    countWork(trimmed.length * STEPS_PER_ITEM);
    return evaluateExpression(trimmed, context, lookupDepth + 1);
  });
}

const compileCached = memoizeRecent((text) => new ArithmeticParser(text, false, 1).parse());
const compileCachedForDash = memoizeRecent((text) => new ArithmeticParser(text, true, 1).parse());

function compile(text: string, isDash: boolean, lookupDepth: number): ArithmeticExpression {
  // Only top-level expressions are cached, because a compiled expression captures its lookup depth.
  if (lookupDepth === 1) return isDash ? compileCachedForDash(text) : compileCached(text);
  return new ArithmeticParser(text, isDash, lookupDepth).parse();
}

function evaluateExpression(text: string, context: ArithmeticContext, lookupDepth: number): bigint {
  if (context.isAsh && CONDITIONAL_ASSIGNMENT.test(text)) throw unsimulatedError("a conditional assignment in ash");
  try {
    const expression = compile(text, context.isDash, lookupDepth);
    return expression(context);
  } catch (error) {
    if (!(error instanceof ArithmeticError)) throw error;
    const [dash, ash, bash] = error.messages;
    const message = bash.includes("too great") ? bash : `${text}: ${bash}`;
    throw new ShellError([
      `arithmetic expression: ${dash}: "${text}"`,
      ash,
      `${message} (error token is "${text.slice(error.tokenStart)}")`,
    ]);
  }
}

/** Evaluates an arithmetic expression. Throws ShellError. */
export const evaluateArithmetic = (text: string, context: ArithmeticContext): bigint => evaluateValue(text, context, 0);
