import { compareValues } from "../../../api/machinery/compare.js";
import type { Program } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { withErrorExitCode } from "../../lib/command-line/complain.js";
import { CommandError } from "../../lib/command-line/options.js";
import { fromBinaryString, toBinaryString } from "../../lib/io/bytes.js";
import { Regex } from "../../lib/regex/index.js";
import { parseBinaryOperators } from "../../lib/text/precedence.js";
import { OPERATIONS } from "../../shell/expansion/arithmetic.js";
import { COMPARISON_OPERATORS } from "./order.js";

/** Operators, from the lowest precedence to the highest. */
const LEVELS: readonly (readonly string[])[] = [
  ["|"],
  ["&"],
  Object.keys(COMPARISON_OPERATORS),
  ["+", "-"],
  ["*", "/", "%"],
  [":"],
];
const isInteger = (text: string): boolean => /^-?\d+$/.test(text);
const isFalse = (text: string): boolean => text === "" || /^-?0+$/.test(text);

/**
 * Matches `pattern` at the start of `text`. Returns the first capture group if the pattern has one, and otherwise the
 * length of the match.
 */
function matchPrefix(text: string, pattern: string): string {
  const regex = new Regex(pattern.startsWith("^") ? pattern : `^${pattern}`);
  const match = regex.find(text);
  if (regex.groupCount > 0) return match?.groups[1] ?? "";
  return String(match?.end ?? 0);
}

/** Compares two operands as numbers if both are integers, and otherwise as text. */
function compareOperands(left: string, right: string): number {
  const areIntegers = isInteger(left) && isInteger(right);
  return areIntegers ? compareValues(BigInt(left), BigInt(right)) : compareValues(left, right);
}

function calculate(operator: string, left: string, right: string): string {
  if (!isInteger(left) || !isInteger(right)) throw new CommandError("non-numeric argument");
  if (BigInt(right) === 0n && /[/%]/.test(operator)) throw new CommandError("division by zero");
  return String(BigInt.asIntN(64, OPERATIONS[operator](BigInt(left), BigInt(right))));
}

function applyOperator(operator: string, left: string, right: string): string {
  if (operator === ":") return matchPrefix(left, right);
  if (operator === "|") {
    if (!isFalse(left)) return left;
    return isFalse(right) ? "0" : right;
  }
  if (operator === "&") return isFalse(left) || isFalse(right) ? "0" : left;
  if (Object.hasOwn(COMPARISON_OPERATORS, operator))
    return COMPARISON_OPERATORS[operator](compareOperands(left, right)) ? "1" : "0";
  return calculate(operator, left, right);
}

/** Parses and evaluates the arguments of `expr`. Each argument is one token. */
class ExprEvaluator {
  private position = 0;

  constructor(private readonly words: readonly string[]) {}

  evaluate(): string {
    const value = this.parseExpression();
    if (this.position < this.words.length) throw new CommandError("syntax error");
    return value;
  }

  private next(): string {
    const word = this.words[this.position++];
    if (word === undefined) throw new CommandError("syntax error");
    return word;
  }

  private parseExpression(): string {
    return parseBinaryOperators(LEVELS, {
      acceptOperator: (operators) => (operators.includes(this.words[this.position]) ? this.next() : undefined),
      parseOperand: () => this.parsePrimary(),
      createNode: applyOperator,
    });
  }

  private parsePrimary(): string {
    const word = this.next();
    if (word === "(") {
      const value = this.parseExpression();
      if (this.next() !== ")") throw new CommandError("syntax error");
      return value;
    }
    if (word === "quote") return this.next();
    if (word === "length") return String(this.parsePrimary().length);
    if (word === "match") return matchPrefix(this.parsePrimary(), this.parsePrimary());
    if (word === "index") {
      const text = this.parsePrimary();
      const chars = this.parsePrimary();
      return String([...text].findIndex((char) => chars.includes(char)) + 1);
    }
    if (word === "substr") {
      const text = this.parsePrimary();
      const from = Number(this.parsePrimary());
      const length = Number(this.parsePrimary());
      return from > 0 && length > 0 ? text.slice(from - 1, from - 1 + length) : "";
    }
    if (word === ")") throw new CommandError("syntax error");
    return word;
  }
}

export const expr: Program = withErrorExitCode(2, async (process) => {
  const words = process.args.slice(process.args[1] === "--" ? 2 : 1).map(toBinaryString);
  if (words.length === 0) throw new CommandError("too few arguments");
  // BusyBox takes such a word for a string, which is true.
  if (words.some((word) => /^(?:-0+|00+)$/.test(word)) && words.some((word) => word === "|" || word === "&"))
    refuseInApplet(process, "a zero with a sign or several digits");
  const value = new ExprEvaluator(words).evaluate();
  await process.stdout.write(`${fromBinaryString(value)}\n`);
  return isFalse(value) ? 1 : 0;
});
