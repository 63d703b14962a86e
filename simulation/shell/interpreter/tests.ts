/** Evaluates `[[ … ]]`. */

import { isNotSimulatedError } from "../../kernel/unsimulated.js";
import { fromBytes, toBytes } from "../../lib/io/bytes.js";
import { Regex, RegexError } from "../../lib/regex/index.js";
import { decode, encode } from "../../lib/text/encoding.js";
import { memoizeRecent } from "../../lib/text/memoize.js";
import { FATAL_STATUS, ShellError, unsimulatedError } from "../errors.js";
import { matchesPattern, withShellWorkLimit, yieldIfDue } from "../expansion/extglob.js";
import { elementOf } from "../expansion/parameters.js";
import { expandTilde, expandToNumber, expandToPattern, expandToString, resolveSubscript } from "../expansion/words.js";
import { isOptionOn } from "../state/options.js";
import type { Shell } from "../state/shell.js";
import { elementsOf } from "../state/variables.js";
import type { Steps } from "../steps.js";
import type { ShellWord, TestExpression } from "../syntax/tree.js";
import { COMPARISONS, NUMBER_COMPARISONS, UNARY_TESTS } from "./test-operators.js";

function lookUpOperator<T>(tests: Readonly<Record<string, T>>, operator: string): T {
  if (!Object.hasOwn(tests, operator)) throw new ShellError(`${operator}: unknown operand`);
  return tests[operator];
}

/** `-v`: whether a variable, or an element of an array, has a value. */
export function variableHasValue(shell: Shell, text: string): boolean {
  const [, name, key] = /^(\w+)\[(.*)\]$/.exec(text) ?? [];
  if (name === undefined) return shell.get(text) !== undefined;
  if (key === "@" || key === "*") return elementsOf(shell.variables.find(name)).size > 0;
  return elementOf(shell, name, resolveSubscript(shell, name, key)) !== undefined;
}

/** With these, a missing operand leads to the same branch as an empty one. */
const TOLERANT_OPERATORS = new Set(["-z", "=", "==", "=~"]);

/** In ash, `[[` is an ordinary command, so an unquoted value may become several words, or none. */
function* expandOperand(shell: Shell, word: ShellWord, operator: string): Steps<string> {
  const text = yield* expandToString(shell, word);
  const isUnquoted = word.parts.every((part) => part.kind === "parameter" || part.kind === "output");
  const isSplit = text === "" ? !TOLERANT_OPERATORS.has(operator) : /\S\s+\S/.test(text) && operator !== "-z";
  if (shell.dialect === "ash" && isUnquoted && isSplit)
    throw unsimulatedError("what ash makes of an unquoted value that is not one word in [[ ]]");
  return text;
}

/** Undefined stands for an invalid regular expression, which is false with the status 2. */
type TestResult = boolean | undefined;

export function* evaluateTest(shell: Shell, test: TestExpression): Steps<TestResult> {
  switch (test.kind) {
    case "not":
      return !(yield* evaluateTest(shell, test.test));
    case "and":
      return (yield* evaluateTest(shell, test.left)) && (yield* evaluateTest(shell, test.right));
    case "or":
      return (yield* evaluateTest(shell, test.left)) || (yield* evaluateTest(shell, test.right));
    case "unary": {
      const text = yield* expandOperand(shell, test.word, test.operator);
      if (test.operator === "-v") return variableHasValue(shell, text);
      if (test.operator === "-o") return isOptionOn(shell, text);
      return lookUpOperator(UNARY_TESTS, test.operator)(shell.process, text);
    }
    case "binary":
      return yield* evaluateComparison(shell, test.operator, test.left, test.right);
  }
}

function* evaluateComparison(shell: Shell, operator: string, left: ShellWord, right: ShellWord): Steps<TestResult> {
  if (Object.hasOwn(NUMBER_COMPARISONS, operator))
    return NUMBER_COMPARISONS[operator](yield* expandToNumber(shell, left), yield* expandToNumber(shell, right));
  if (shell.dialect === "ash" && (operator === "<" || operator === ">"))
    throw unsimulatedError(`the redirection that ash makes of ${operator} in [[ ]]`);
  const text = yield* expandOperand(shell, left, operator);
  if (operator === "=~") return yield* matchesRegex(shell, text, right);
  if (operator === "=" || operator === "==" || operator === "!=") {
    const isMatch = yield* matchesPattern(shell, yield* expandToPattern(shell, right), text, true);
    return operator === "!=" ? !isMatch : isMatch;
  }
  return lookUpOperator(COMPARISONS, operator)(shell.process, text, yield* expandToString(shell, right), true);
}

const [compileRegex, compileCaselessRegex] = [false, true].map((ignoreCase) =>
  memoizeRecent((source) => new Regex(fromBytes(encode(source)), { extended: true, ignoreCase })),
);

/** Implements `=~`. Quoted parts of the pattern match literally. The captured groups are stored in BASH_REMATCH. */
function* matchesRegex(shell: Shell, text: string, word: ShellWord): Steps<TestResult> {
  let source = "";
  for (const part of expandTilde(shell, word.parts)) {
    const isQuoted = part.kind === "quotes" || (part.kind === "text" && part.isQuoted);
    const value = part.kind === "text" ? part.text : yield* expandToString(shell, { parts: [part] });
    source += isQuoted ? value.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&") : value;
  }
  // The C library rejects a repetition of nothing, as in `*.txt`.
  if (/^[*+?{]/.test(source)) return undefined;
  yield* yieldIfDue(shell);
  try {
    const compile = shell.shoptOptions.has("nocasematch") ? compileCaselessRegex : compileRegex;
    const match = withShellWorkLimit(() => compile(source).find(fromBytes(encode(text))));
    const groups = Array.from(match?.groups ?? [], (group, i) => [String(i), decode(toBytes(group ?? ""))] as const);
    shell.variables.setItems("BASH_REMATCH", new Map(groups));
    return match !== undefined;
  } catch (error) {
    if (!(error instanceof RegexError)) throw error;
    if (isNotSimulatedError(error.message)) throw new ShellError(error.message, FATAL_STATUS);
    return undefined;
  }
}
