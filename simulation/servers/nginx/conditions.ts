/** Parses the condition of `if`. Source: nginx.org/r/if. */

interface Condition {
  /** A variable, or the path of a file test. */
  readonly subject: string;
  /** Without its `!`. It is empty for a bare variable. */
  readonly operator: string;
  readonly operand: string;
  readonly isNegated: boolean;
}

/** Returns undefined if the condition is malformed, or is not simulated. */
export function parseCondition(args: readonly string[]): Condition | undefined {
  const words = [...args];
  // A parenthesis is a word of its own, or part of its neighbour.
  words.splice(0, 1, ...(words[0] === "(" ? [] : [words[0].slice(1)]));
  const last = words.pop() ?? "";
  if (last !== ")") words.push(last.slice(0, -1));

  const isFileTest = words.length === 2 && /^!?-[fde]$/.test(words[0]);
  const [subject = "", sign = "", operand = ""] = isFileTest ? words.toReversed() : words;
  const isComparison = words.length === 3 && /^!?(?:=|~\*?)$/.test(sign);
  if (!isFileTest && !(/^\$\w+$/.test(subject) && (isComparison || words.length === 1))) return undefined;
  return { subject, operator: sign.replace("!", ""), operand, isNegated: sign.startsWith("!") };
}
