import type { Process } from "../../kernel/program.js";
import { parseBinaryOperators } from "../../lib/text/precedence.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { COMPARISONS, NUMBER_COMPARISONS, UNARY_TESTS } from "../interpreter/test-operators.js";
import type { Dialect } from "../syntax/dialect.js";

/** An invalid `test` expression. */
class TestSyntaxError extends ShellError {}

function parseInteger(text: string): bigint {
  const trimmed = text.trim();
  if (!/^[-+]?\d+$/.test(trimmed))
    throw new TestSyntaxError([
      `Illegal number: ${text}`,
      text === "" ? "bad number" : `${text}: bad number`,
      `${text}: integer expression expected`,
    ]);
  return BigInt(trimmed.startsWith("+") ? trimmed.slice(1) : trimmed);
}

type IsSet = (name: string) => boolean;

/** Reads and evaluates the words of `test`. */
class TestEvaluator {
  private position = 0;

  constructor(
    private readonly process: Process,
    private readonly words: readonly string[],
    private readonly dialect: Dialect,
    private readonly isSet: IsSet | undefined,
  ) {}

  private isBinaryOperator(word: string | undefined): boolean {
    if (word === undefined || (word === "==" && this.dialect === "dash")) return false;
    return Object.hasOwn(NUMBER_COMPARISONS, word) || Object.hasOwn(COMPARISONS, word);
  }

  evaluate(): boolean {
    const [left, operator, right] = this.words;
    // With three words, a binary operator takes precedence. Source: POSIX, test.
    if (this.words.length === 3 && this.dialect === "bash" && /^-[ao]$/.test(operator))
      return operator === "-a" ? left !== "" && right !== "" : left !== "" || right !== "";
    if (this.words.length === 2 && left === "-o" && this.dialect === "bash") throw unsimulatedError("-o OPTION");
    const result = this.parseOr();
    const next = this.words.at(this.position);
    if (next !== undefined) throw this.extraWordError(next);
    return result;
  }

  /** Creates the error for a word that follows a complete expression. */
  private extraWordError(next: string): TestSyntaxError {
    const [operator, arity] = this.words.length === 2 ? [this.words[0], "unary"] : [this.words[1], "binary"];
    const bashMessage = this.words.length > 3 ? "too many arguments" : `${operator}: ${arity} operator expected`;
    return new TestSyntaxError([
      `${this.words[this.position - 1] ?? next}: unexpected operator`,
      `${next}: unknown operand`,
      bashMessage,
    ]);
  }

  /** Consumes and returns the next word if it is one of `expected`. */
  private accept(expected: readonly string[]): string | undefined {
    const word = this.words[this.position];
    if (!expected.includes(word)) return undefined;
    this.position++;
    return word;
  }

  private parseOr(): boolean {
    return parseBinaryOperators([["-o"], ["-a"]], {
      acceptOperator: (operators) => this.accept(operators),
      parseOperand: () => this.parseNegation(),
      createNode: (operator, left, right) => (operator === "-o" ? left || right : left && right),
    });
  }

  /** A `!` is an ordinary string if it is the last word or the left side of a comparison. */
  private isAtNegation(): boolean {
    return (
      this.words[this.position] === "!" &&
      this.position + 1 < this.words.length &&
      !this.isBinaryOperator(this.words[this.position + 1])
    );
  }

  private parseNegation(): boolean {
    let isNegated = false;
    while (this.isAtNegation()) {
      this.position++;
      isNegated = !isNegated;
    }
    const result = this.parsePrimary();
    return isNegated ? !result : result;
  }

  private parsePrimary(): boolean {
    const { words, position } = this;
    const word = words[position];
    const nextWord = words[position + 1];
    const right = words[position + 2];
    if (word === undefined && this.dialect === "dash") return false;
    if (word === undefined) throw new TestSyntaxError("argument expected");
    // In a longer expression, a parenthesis always opens a group. Source: POSIX, test.
    if (right !== undefined && this.isBinaryOperator(nextWord) && (word !== "(" || words.length <= 4)) {
      this.position += 3;
      if (Object.hasOwn(NUMBER_COMPARISONS, nextWord))
        return NUMBER_COMPARISONS[nextWord](parseInteger(word), parseInteger(right));
      return COMPARISONS[nextWord](this.process, word, right, this.dialect === "bash");
    }
    if (word === "(" && nextWord !== undefined) {
      this.position++;
      const result = this.parseOr();
      if (!this.accept([")"])) throw new TestSyntaxError(["closing paren expected", "`)' expected"]);
      return result;
    }
    if (nextWord !== undefined && word === "-v" && this.isSet) {
      this.position += 2;
      return this.isSet(nextWord);
    }
    if (nextWord !== undefined && Object.hasOwn(UNARY_TESTS, word) && (word !== "-a" || this.dialect === "bash")) {
      if (word === "-t" && this.dialect === "dash") parseInteger(nextWord);
      this.position += 2;
      return UNARY_TESTS[word](this.process, nextWord);
    }
    this.position++;
    return word !== "";
  }
}

/**
 * Evaluates `test` or `[`, and returns the exit status or the syntax error. `isSet` checks whether a variable is set,
 * for bash's `-v`.
 */
export function test(
  process: Process,
  args: readonly string[],
  dialect: Dialect,
  isSet?: IsSet,
): number | TestSyntaxError {
  try {
    const isBracket = args[0].endsWith("[");
    if (isBracket && args.at(-1) !== "]") throw new TestSyntaxError(["missing ]", "missing `]'"]);
    const words = args.slice(1, isBracket ? -1 : undefined);
    const isTrue = words.length > 0 && new TestEvaluator(process, words, dialect, isSet).evaluate();
    return isTrue ? 0 : 1;
  } catch (error) {
    if (error instanceof TestSyntaxError) return error;
    throw error;
  }
}
