/** Evaluates `[[ … ]]`. */
import { fromBytes, toBytes } from "../../lib/io/bytes.js";
import { Regex, RegexError } from "../../lib/regex/index.js";
import { decode, encode } from "../../lib/text/encoding.js";
import { memoizeRecent } from "../../lib/text/memoize.js";
import { ShellError } from "../errors.js";
import { matchesPattern, withShellWorkLimit, yieldIfDue } from "../expansion/extglob.js";
import { expandToNumber, expandToPattern, expandToString, resolveSubscript } from "../expansion/words.js";
import type { Shell } from "../state/shell.js";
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
  const variable = shell.variables.find(name);
  if (key === "@" || key === "*") return (variable?.items?.size ?? 0) > 0 || variable?.value !== undefined;
  return variable?.items?.has(resolveSubscript(shell, name, key)) ?? false;
}

export function* evaluateTest(shell: Shell, test: TestExpression): Steps<boolean> {
  switch (test.kind) {
    case "not":
      return !(yield* evaluateTest(shell, test.test));
    case "and":
      return (yield* evaluateTest(shell, test.left)) && (yield* evaluateTest(shell, test.right));
    case "or":
      return (yield* evaluateTest(shell, test.left)) || (yield* evaluateTest(shell, test.right));
    case "unary": {
      const text = yield* expandToString(shell, test.word);
      if (test.operator === "-v") return variableHasValue(shell, text);
      if (test.operator === "-o") return shell.options.has(text as never);
      return lookUpOperator(UNARY_TESTS, test.operator)(shell.process, text);
    }
    case "binary":
      return yield* evaluateComparison(shell, test.operator, test.left, test.right);
  }
}

function* evaluateComparison(shell: Shell, operator: string, left: ShellWord, right: ShellWord): Steps<boolean> {
  if (Object.hasOwn(NUMBER_COMPARISONS, operator))
    return NUMBER_COMPARISONS[operator](yield* expandToNumber(shell, left), yield* expandToNumber(shell, right));
  const text = yield* expandToString(shell, left);
  if (operator === "=~") return yield* matchesRegex(shell, text, right);
  if (operator === "=" || operator === "==" || operator === "!=") {
    const isMatch = yield* matchesPattern(shell, yield* expandToPattern(shell, right), text, true);
    return operator === "!=" ? !isMatch : isMatch;
  }
  return lookUpOperator(COMPARISONS, operator)(shell.process, text, yield* expandToString(shell, right), true);
}

const compileRegex = memoizeRecent(
  (source) => new Regex(fromBytes(encode(source)), { extended: true, ignoreCase: false }),
);
const compileCaselessRegex = memoizeRecent(
  (source) => new Regex(fromBytes(encode(source)), { extended: true, ignoreCase: true }),
);

/** Implements `=~`. Quoted parts of the pattern match literally. The captured groups are stored in BASH_REMATCH. */
function* matchesRegex(shell: Shell, text: string, word: ShellWord): Steps<boolean> {
  let source = "";
  for (const part of word.parts) {
    const isQuoted = part.kind === "quotes" || (part.kind === "text" && part.isQuoted);
    const value = part.kind === "text" ? part.text : yield* expandToString(shell, { parts: [part] });
    source += isQuoted ? value.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&") : value;
  }
  yield* yieldIfDue(shell);
  try {
    const compile = shell.shoptOptions.has("nocasematch") ? compileCaselessRegex : compileRegex;
    const match = withShellWorkLimit(() => compile(source).find(fromBytes(encode(text))));
    const groups = Array.from(match?.groups ?? [], (group, i) => [String(i), decode(toBytes(group ?? ""))] as const);
    shell.variables.setItems("BASH_REMATCH", new Map(groups));
    return match !== undefined;
  } catch (error) {
    if (!(error instanceof RegexError)) throw error;
    throw new ShellError(`invalid regular expression '${source}'`);
  }
}
