import { parseBinaryOperators } from "../precedence.js";
import type { ShellSyntaxError } from "./errors.js";
import type { ShellWord, TestExpression } from "./tree.js";

export interface TestWords {
  /** Returns the next word or operator without consuming it. */
  peek(): ShellWord | string;
  take(): void;
  /** Reads the regular expression after `=~`. */
  readRegex(): ShellWord;
  syntaxError(): ShellSyntaxError;
}

const BINARY_OPERATORS = new Set([
  "=",
  "==",
  "!=",
  "=~",
  "-eq",
  "-ne",
  "-lt",
  "-le",
  "-gt",
  "-ge",
  "-nt",
  "-ot",
  "-ef",
]);
/** Returns a word's text if it is an unquoted literal, and so could be an operator. */
function unquotedText(word: ShellWord | string): string | undefined {
  if (typeof word === "string") return word;
  const [part] = word.parts;
  return word.parts.length === 1 && part.kind === "text" && !part.isQuoted ? part.text : undefined;
}

/** Reads the content of `[[ ]]`, and the closing brackets. */
export function parseTestExpression(words: TestWords): TestExpression {
  const takeWord = (): ShellWord => {
    const word = words.peek();
    if (typeof word === "string") throw words.syntaxError();
    words.take();
    return word;
  };
  const parseLogical = (): TestExpression =>
    parseBinaryOperators<TestExpression>([["||"], ["&&"]], {
      acceptOperator(operators) {
        const word = words.peek();
        if (typeof word !== "string" || !operators.includes(word)) return undefined;
        words.take();
        return word;
      },
      parseOperand: parsePrimary,
      createNode: (operator, left, right) => ({ kind: operator === "||" ? "or" : "and", left, right }),
    });

  const parsePrimary = (): TestExpression => {
    if (words.peek() === "(") {
      words.take();
      const test = parseLogical();
      if (words.peek() !== ")") throw words.syntaxError();
      words.take();
      return test;
    }
    const left = takeWord();
    const text = unquotedText(left);
    if (text === "!") return { kind: "not", test: parsePrimary() };
    const following = unquotedText(words.peek());
    if (text !== undefined && /^-[a-zA-Z]$/.test(text) && following !== "]]" && !BINARY_OPERATORS.has(following ?? ""))
      return { kind: "unary", operator: text, word: takeWord() };
    // A word on its own tests for a non-empty string.
    if (following === undefined || !(BINARY_OPERATORS.has(following) || following === "<" || following === ">"))
      return { kind: "unary", operator: "-n", word: left };
    words.take();
    return { kind: "binary", operator: following, left, right: following === "=~" ? words.readRegex() : takeWord() };
  };
  const test = parseLogical();
  if (unquotedText(words.peek()) !== "]]") throw words.syntaxError();
  words.take();
  return test;
}
