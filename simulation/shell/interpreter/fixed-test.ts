/** Recognizes a test whose result no program can change, because it compares only fixed values. Pure. */
import type { ShellCommand, ShellWord, TestExpression, WordPart } from "../syntax/tree.js";

/** Returns a variable's value, unless a program may have had a part in it. */
type LookUpFixedValue = (name: string) => string | undefined;

/** The operators that look at a file, a terminal, or the state of the shell. */
const OUTSIDE_OPERATOR = /^-(?:[a-mo-yA-Z]|nt|ot|ef)$/;

/** Returns undefined if a part is not fixed. */
function expand(parts: readonly WordPart[], lookUp: LookUpFixedValue): string | undefined {
  const values = parts.map((part) => {
    if (part.kind === "text") return part.text;
    if (part.kind === "quotes") return expand(part.parts, lookUp);
    return part.kind === "parameter" && !part.operator && !part.index ? lookUp(part.name) : undefined;
  });
  return values.includes(undefined) ? undefined : values.join("");
}

function isFixedWord({ parts }: ShellWord, lookUp: LookUpFixedValue): boolean {
  const value = expand(parts, lookUp);
  // An unquoted value may be split into an operator and its operand, or be a pattern for file names.
  return (
    value !== undefined && !/[*?]|\[.*\]/.test(value) && !value.split(/\s/).some((word) => OUTSIDE_OPERATOR.test(word))
  );
}

function isFixedExpression(test: TestExpression, lookUp: LookUpFixedValue): boolean {
  if (test.kind === "not") return isFixedExpression(test.test, lookUp);
  if (test.kind === "unary") return !OUTSIDE_OPERATOR.test(test.operator) && isFixedWord(test.word, lookUp);
  if (test.kind !== "binary") return [test.left, test.right].every((side) => isFixedExpression(side, lookUp));
  // In `[[ count -gt 1 ]]`, a bare name is a variable.
  const isOperand = (word: ShellWord): boolean =>
    test.operator.startsWith("-") ? /^\d+$/.test(expand(word.parts, lookUp) ?? "") : isFixedWord(word, lookUp);
  return !OUTSIDE_OPERATOR.test(test.operator) && [test.left, test.right].every(isOperand);
}

/** `command` must be `test`, `[` or `[[`. */
export function isFixedTest(command: ShellCommand, lookUp: LookUpFixedValue): boolean {
  if (command.redirections.length > 0) return false;
  if (command.kind === "test") return isFixedExpression(command.test, lookUp);
  return command.kind === "simple" && command.words.every((word) => isFixedWord(word, lookUp));
}
