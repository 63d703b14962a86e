/** Compiles the PCRE patterns that mean the same in JavaScript. */
import { LimitedRegExp } from "../../../api/regexp/backtracking/index.js";

/** Escapes, groups, verbs, POSIX classes and quantifiers that JavaScript lacks or reads differently. */
const PCRE_SYNTAX =
  /\\[aceghijklmopquvyzACE-RTUVXYZ]|\\x\{|\(\?[^:=!<]|\(\*[\w:]|\[:|\[\^?\]|[*+?}]\+|\{,|\[[^[\]]*\\[wds]-[^\]]/;

/** PCRE2's messages for the mistakes that both engines reject, by V8's messages. */
const PCRE_MESSAGES: Readonly<Record<string, string>> = {
  "Unterminated group": "missing closing parenthesis",
  "Unmatched ')'": "unmatched closing parenthesis",
  "Unterminated character class": "missing terminating ] for character class",
};

/** Has neither property if the pattern is not simulated. */
interface CompiledPattern {
  readonly regex?: LimitedRegExp;
  readonly error?: string;
}

export function compilePattern(pattern: string, ignoresCase = false): CompiledPattern {
  // PCRE has two more ways to name a group.
  const source = pattern.replace(/\(\?(?:P<|')(\w+)[>']/g, "(?<$1>");
  if (PCRE_SYNTAX.test(source.replace(/\\\W/g, "_"))) return {};
  try {
    const regex = new LimitedRegExp(source, ignoresCase ? "i" : "");
    // JavaScript reads a reference to a missing group as a character code.
    return [...source.matchAll(/\\(.)/g)].some(([, digit]) => Number(digit) > regex.groupCount) ? {} : { regex };
  } catch (error) {
    const reason = /^[*+?]/.test(source)
      ? "quantifier does not follow a repeatable item"
      : PCRE_MESSAGES[String(error).replace(/^.*: /s, "")];
    return reason ? { error: `pcre2_compile() failed: ${reason} in "${pattern}"` } : {};
  }
}
