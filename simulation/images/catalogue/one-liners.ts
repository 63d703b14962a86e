/** Evaluates trivial one-line programs without an interpreter, such as `perl -e 'print "hello"'`. */

/** Computes arctan(1/x) in fixed point, multiplied by `scale`. */
function arcTangent(x: bigint, scale: bigint): bigint {
  let sum = 0n;
  let power = scale / x;
  for (let i = 1n, sign = 1n; power !== 0n; i += 2n, sign = -sign) {
    sum += (sign * power) / i;
    power /= x * x;
  }
  return sum;
}

/** The maximum number of digits of pi. It limits how long the calculation blocks the event loop. */
const MAX_DIGITS = 10_000;

/** Pi as perl's bignum prints it, with this many digits in total. Source: John Machin's formula. */
function pi(digits: number): string {
  const guardDigits = 10;
  const scale = 10n ** BigInt(digits - 1 + guardDigits);
  const value = 4n * (4n * arcTangent(5n, scale) - arcTangent(239n, scale));
  // Round half up, dropping the guard digits.
  const rounded = String((value + 5n * 10n ** BigInt(guardDigits - 1)) / 10n ** BigInt(guardDigits));
  return digits === 1 ? rounded : `${rounded[0]}.${rounded.slice(1)}`;
}

/** Matches a flag that is followed by inline code, such as `-e`, `-c` or `-wle`. */
const INLINE_CODE_FLAG = /^-\w*[ec]$|^--eval$/;
/**
 * Matches a single print statement. It captures the function's name and its argument: a double-quoted string and its
 * final `\n`, a single-quoted string, an integer, or the digit count of perl's `bpi()`.
 */
const PRINT_STATEMENT =
  /^\s*(print|puts|say|console\.log|echo)\b\s*\(?\s*(?:"([^"\\$@#{}]*)(\\n)?"|'([^'\\]*)'|(-?\d+)|bpi\((\d+)\))\s*\)?\s*;?\s*$/;

/** Whether a print function appends a newline. Those of perl and php do not, except with perl's `say` or `-l`. */
function appendsNewline(command: readonly string[], verb: string): boolean {
  const isPerlOrPhp = /(?:^|\/)(?:perl|php)[\d.]*$/.test(command[0]);
  if (!isPerlOrPhp) return true;
  return verb === "say" || command.some((word) => /^-[a-z]*l/.test(word));
}

/** The output of a recognized one-liner, or undefined if it needs a real interpreter. */
export function evaluateOneLiner(command: readonly string[]): string | undefined {
  const flagIndex = command.findIndex((word) => INLINE_CODE_FLAG.test(word));
  if (flagIndex < 1) return undefined;
  const match = PRINT_STATEMENT.exec(command[flagIndex + 1] ?? "");
  if (!match) return undefined;

  const [, verb, doubleQuoted, trailingNewline, singleQuoted, number, digits] = match;
  if (Number(digits) > MAX_DIGITS || Number(digits) === 0) return undefined;
  let output = doubleQuoted ?? singleQuoted ?? number ?? pi(Number(digits));
  if (trailingNewline) output += "\n";
  if (appendsNewline(command, verb)) output += "\n";
  return output;
}
