import { LimitedRegExp } from "../../api/regexp/backtracking/index.js";
import { POSIX_CLASSES } from "../../api/regexp/ranges.js";
import { CorefileError } from "./directive.js";

/** Builds a character class such as `0-9A-Za-z` from a flat list of range bounds. */
const formatCharClass = (ranges: readonly number[]): string =>
  ranges.map((code, i) => `${i % 2 === 0 ? "" : "-"}\\x${code.toString(16).padStart(2, "0")}`).join("");

const ANCHORS: Readonly<Record<string, string>> = { "\\A": "^", "\\z": "$" };

/** Syntax that JavaScript reads differently from RE2, or that RE2 does not have. */
const UNSUPPORTED_SYNTAX: readonly [RegExp, string][] = [
  [/\(\?<?[=!]/, "invalid or unsupported Perl syntax"],
  [/\\[1-9]/, "invalid escape sequence"],
  [/\\[kcu]/, "invalid escape sequence"],
  [/\\[QECpP]/, "is not supported"],
  [/\(\?[imsU-]+:/, "flags for a part are not supported"],
];

/**
 * Converts a Go regular expression (RE2) to JavaScript. Throws a CorefileError for `line` if the syntax has no
 * equivalent.
 */
export function compileGoRegexp(text: string, line: number): LimitedRegExp {
  const parseError = (reason: string): CorefileError =>
    new CorefileError(line, `error parsing regexp: ${reason}: \`${text}\``);

  // Split off a leading flag group such as `(?i)`.
  const [, flags = "", rest = ""] = /^(?:\(\?([ims]+)\))?(.*)$/s.exec(text) ?? [];

  // Escaped backslashes are removed for this check, so that they are not mistaken for the start of an escape.
  const withoutEscapedBackslashes = rest.replace(/\\\\/g, "");
  for (const [pattern, reason] of UNSUPPORTED_SYNTAX) {
    if (pattern.test(withoutEscapedBackslashes)) throw parseError(reason);
  }
  if (/\(\?[imsU-]+\)/.test(rest)) throw parseError("flags that do not stand first are not supported");

  // Translate Go's named groups, POSIX classes such as `[:alpha:]`, and the start and end anchors.
  const source = rest
    .replace(/\(\?P</g, "(?<")
    .replace(/\[:(\^?)(\w+):\]/g, (match, negation: string, name: string) => {
      if (negation || !Object.hasOwn(POSIX_CLASSES, name)) throw parseError(`invalid character class range ${match}`);
      return formatCharClass(POSIX_CLASSES[name]);
    })
    // Match every escape sequence, so that an escaped backslash is consumed whole.
    .replace(/\\./g, (sequence) => ANCHORS[sequence] ?? sequence);
  try {
    return new LimitedRegExp(source, `${flags.replace("m", "")}${flags.includes("m") ? "m" : ""}`);
  } catch (error) {
    throw parseError((error as Error).message.replace(/^Invalid regular expression: /, ""));
  }
}
