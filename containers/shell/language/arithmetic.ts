/** `$((…))`: integers of 64 bits, as in C. */
import { memoize } from "../memoize.js";
import { ShellError } from "./errors.js";

/** An element of an array, by key or by number. */
interface ArrayIndex {
  readonly text: string;
  number(): bigint;
}

export interface ArithmeticContext {
  /** Dash has no `++`, `**` or comma, and does not evaluate variables as expressions. */
  readonly isDash: boolean;
  get(name: string, index?: ArrayIndex): string | undefined;
  set(name: string, value: string, index?: ArrayIndex): void;
}

type ArithmeticExpression = (numbers: ArithmeticContext) => bigint;
interface ArithmeticVariable {
  readonly get: ArithmeticExpression;
  readonly set: (numbers: ArithmeticContext, value: bigint) => bigint;
}

const LEVELS: readonly (readonly string[])[] = [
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
const DASH_TOKEN =
  /\s*(?:(0[xX][0-9a-fA-F]+|0[0-7]*|[1-9]\d*)|([A-Za-z_]\w*)|(<<=|>>=|&&|\|\||[-+*/%&^|<>=!]=|<<|>>|[-+*/%&^|<>=!~?:()]))/y;
const TOKEN =
  /\s*(?:(\d+#[\w@]+|0[xX][0-9a-fA-F]+|\d+)|([A-Za-z_]\w*)|(<<=|>>=|\*\*|\+\+|--|&&|\|\||[-+*/%&^|<>=!]=|<<|>>|[-+*/%&^|<>=!~?:,()[\]]))/y;
const DEEPEST = 100;
/** How deep values of variables are evaluated as expressions. */
const MOST_LOOKUPS = 100;

/** An error in an expression, with its position. */
class Mistake extends Error {
  constructor(
    readonly words: readonly [dash: string, ash: string, bash: string],
    readonly from: number,
  ) {
    super(words[1]);
  }
}

const SYNTAX = "arithmetic syntax error";
const wrap = (value: bigint): bigint => BigInt.asIntN(64, value);
const truth = (value: boolean): bigint => (value ? 1n : 0n);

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
  "==": (a, b) => truth(a === b),
  "!=": (a, b) => truth(a !== b),
  "<": (a, b) => truth(a < b),
  ">": (a, b) => truth(a > b),
  "<=": (a, b) => truth(a <= b),
  ">=": (a, b) => truth(a >= b),
};

function combine(operator: string, a: bigint, b: bigint, from: number): bigint {
  if (b === 0n && (operator === "/" || operator === "%"))
    throw new Mistake(["division by zero", "divide by zero", "division by 0"], from);
  if (b < 0n && operator === "**") throw new Mistake(["", "exponent less than 0", "exponent less than 0"], from);
  return wrap(OPERATIONS[operator](a, b));
}

function power(base: bigint, exponent: bigint): bigint {
  let result = 1n;
  let [square, left] = [base, exponent];
  for (; left > 0n; left >>= 1n) {
    if (left & 1n) result = wrap(result * square);
    square = wrap(square * square);
  }
  return result;
}

/** `10`, `0x1f`, `017`, `2#101`; undefined when it is not a number. */
function literal(text: string): bigint | undefined {
  // a fast path: most expressions begin with a name, not a digit
  if (text.charCodeAt(0) > 57) return undefined;
  const [, base, digits] = /^(\d+)#(\w+)$/.exec(text) ?? [];
  if (base === undefined) {
    if (/^0[0-7]+$/.test(text)) return wrap(BigInt(`0o${text.slice(1)}`));
    return /^(?:0[xX][0-9a-fA-F]+|0|[1-9]\d*)$/.test(text) ? wrap(BigInt(text)) : undefined;
  }
  let value = 0n;
  for (const digit of Number(base) <= 36 ? digits.toLowerCase() : digits) {
    const worth = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ@_".indexOf(digit);
    if (worth < 0 || worth >= Number(base)) return undefined;
    value = wrap(value * BigInt(base) + BigInt(worth));
  }
  return value;
}

class ArithmeticParser {
  private at = 0;
  private next: string | undefined;
  private from = 0;
  private before = 0;
  private depth = 0;

  constructor(
    private readonly text: string,
    private readonly isDash: boolean,
    private readonly lookups: number,
  ) {
    this.advance();
  }

  /** The error for an unexpected token. */
  private wrong(dash = "expecting primary", bash = "syntax error: operand expected"): Mistake {
    return new Mistake([dash, SYNTAX, bash], this.next === undefined ? this.before : this.from);
  }

  read(): ArithmeticExpression {
    if (this.next === undefined) return () => 0n;
    const result = this.comma();
    if (this.next !== undefined) throw this.wrong("expecting EOF", "syntax error in expression");
    return result;
  }

  private advance(): void {
    this.before = this.from;
    this.from = this.at + (/^\s*/.exec(this.text.slice(this.at, this.at + 100))?.[0].length ?? 0);
    const token = this.isDash ? DASH_TOKEN : TOKEN;
    token.lastIndex = this.at;
    const found = token.exec(this.text);
    if (!found && this.text.slice(this.at).trim() !== "")
      throw new Mistake(["expecting EOF", SYNTAX, "syntax error: invalid arithmetic operator"], this.from);
    this.next = found?.[1] ?? found?.[2] ?? found?.[3];
    if (found) this.at = token.lastIndex;
  }

  private take(token: string): boolean {
    if (this.next !== token) return false;
    this.advance();
    return true;
  }

  private comma(): ArithmeticExpression {
    if (++this.depth > DEEPEST) throw this.wrong();
    let result = this.choice();
    while (this.take(",")) {
      const [first, second] = [result, this.choice()];
      result = (numbers) => {
        first(numbers);
        return second(numbers);
      };
    }
    this.depth--;
    return result;
  }

  private choice(): ArithmeticExpression {
    const test = this.binary(0);
    if (!this.take("?")) return test;
    const yes = this.comma();
    if (!this.take(":")) throw this.wrong();
    if (++this.depth > DEEPEST) throw this.wrong();
    const no = this.choice();
    this.depth--;
    return (numbers) => (test(numbers) !== 0n ? yes(numbers) : no(numbers));
  }

  private binary(level: number): ArithmeticExpression {
    if (level === LEVELS.length) return this.raised();
    let left = this.binary(level + 1);
    for (let operator = this.next; operator !== undefined && LEVELS[level].includes(operator); operator = this.next) {
      this.advance();
      const { from } = this;
      const [a, b, by] = [left, this.binary(level + 1), operator];
      if (by === "&&") left = (numbers) => truth(a(numbers) !== 0n && b(numbers) !== 0n);
      else if (by === "||") left = (numbers) => truth(a(numbers) !== 0n || b(numbers) !== 0n);
      else left = (numbers) => combine(by, a(numbers), b(numbers), from);
    }
    return left;
  }

  private raised(): ArithmeticExpression {
    const base = this.unary();
    if (!this.take("**")) return base;
    const { from } = this;
    const exponent = this.raised();
    return (numbers) => combine("**", base(numbers), exponent(numbers), from);
  }

  private unary(): ArithmeticExpression {
    const operator = this.next;
    if (operator === undefined || !["-", "+", "!", "~", "++", "--"].includes(operator)) return this.primary();
    if (++this.depth > DEEPEST) throw this.wrong();
    this.advance();
    if (operator === "++" || operator === "--") {
      const place = this.place();
      const step = operator === "++" ? 1n : -1n;
      this.depth--;
      return (numbers) => place.set(numbers, wrap(place.get(numbers) + step));
    }
    const value = this.unary();
    this.depth--;
    if (operator === "-") return (numbers) => wrap(-value(numbers));
    if (operator === "!") return (numbers) => truth(value(numbers) === 0n);
    return operator === "~" ? (numbers) => ~value(numbers) : value;
  }

  private primary(): ArithmeticExpression {
    if (this.take("(")) {
      const inside = this.comma();
      if (!this.take(")")) throw this.wrong();
      return inside;
    }
    if (this.next !== undefined && /^\d/.test(this.next)) {
      const value = literal(this.next);
      if (value === undefined)
        throw new Mistake(["expecting EOF", SYNTAX, `${this.next}: value too great for base`], this.from);
      this.advance();
      return () => value;
    }
    const place = this.place();
    const sign = this.next;
    if (sign === "++" || sign === "--") {
      this.advance();
      return (numbers) => {
        const value = place.get(numbers);
        place.set(numbers, wrap(value + (sign === "++" ? 1n : -1n)));
        return value;
      };
    }
    if (sign === undefined || !/^(?:[-+*/%&^|]|<<|>>)?=$/.test(sign)) return place.get;
    this.advance();
    if (++this.depth > DEEPEST) throw this.wrong();
    const { from } = this;
    const value = this.choice();
    this.depth--;
    if (sign === "=") return (numbers) => place.set(numbers, value(numbers));
    return (numbers) => place.set(numbers, combine(sign.slice(0, -1), place.get(numbers), value(numbers), from));
  }

  private place(): ArithmeticVariable {
    const name = this.next;
    if (name === undefined || !/^[A-Za-z_]/.test(name)) throw this.wrong();
    this.advance();
    let index: ((numbers: ArithmeticContext) => ArrayIndex) | undefined;
    if (this.take("[")) {
      const { from } = this;
      const value = this.comma();
      const text = this.text.slice(from, this.from).trim();
      if (!this.take("]")) throw this.wrong();
      index = (numbers) => ({ text, number: () => value(numbers) });
    }
    return {
      get: (numbers) => numberIn(numbers.get(name, index?.(numbers)), numbers, this.lookups),
      set: (numbers, value) => {
        numbers.set(name, String(value), index?.(numbers));
        return value;
      },
    };
  }
}

function numberIn(text: string | undefined, numbers: ArithmeticContext, lookups: number): bigint {
  const trimmed = text?.trim() ?? "";
  if (trimmed === "") return 0n;
  const value = literal(trimmed);
  if (value !== undefined) return value;
  if (numbers.isDash && lookups > 0) throw new ShellError(`Illegal number: ${text}`);
  if (lookups === MOST_LOOKUPS) throw new ShellError("expression recursion loop detected");
  return evaluated(trimmed, numbers, lookups + 1);
}

const [parsed, parsedByDash] = [false, true].map((isDash) =>
  memoize((text) => new ArithmeticParser(text, isDash, 1).read()),
);

function evaluated(text: string, numbers: ArithmeticContext, lookups: number): bigint {
  try {
    if (lookups === 1) return (numbers.isDash ? parsedByDash : parsed)(text)(numbers);
    return new ArithmeticParser(text, numbers.isDash, lookups).read()(numbers);
  } catch (error) {
    if (!(error instanceof Mistake)) throw error;
    const [dash, ash, bash] = error.words;
    const message = bash.includes("too great") ? bash : `${text}: ${bash}`;
    throw new ShellError([
      `arithmetic expression: ${dash}: "${text}"`,
      ash,
      `${message} (error token is "${text.slice(error.from)}")`,
    ]);
  }
}

/** Throws ShellError. */
export const calculate = (text: string, numbers: ArithmeticContext): bigint => numberIn(text, numbers, 0);
