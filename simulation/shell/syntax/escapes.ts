import { C_ESCAPE_SEQUENCES, C_ESCAPES } from "../../../api/machinery/escapes.js";
import { byteText, encode, mergeEscapedBytes } from "../../lib/text/encoding.js";
import type { Dialect } from "./dialect.js";

const SIMPLE: Readonly<Record<string, string>> = { ...C_ESCAPES, e: "\x1b", E: "\x1b" };

/**
 * Matches an escape, and captures the digits of `\x`, `\u`, `\U` or an octal escape, or else the character. `\c` has no
 * group, and consumes the rest of the text.
 */
const SEQUENCE = /\\(?:x([0-9A-Fa-f]{1,2})|u([0-9A-Fa-f]{1,4})|U([0-9A-Fa-f]{1,8})|(0?[0-7]{1,3})|c(?:.*)|(.))/gs;

/**
 * Selects the syntax of escapes: "echo" is for `echo` (`\0101`), "argument" for `%b` (also `\101`), "quotes" for
 * `$'…'` (`\101`, `\'`), and "format" for `printf` formats (`\101`, `\"`).
 */
type ShellEscapeContext = "echo" | "argument" | "quotes" | "format";

const MAX_CODE_POINT = 0x10ffff;

// Each of the following decoders returns undefined if the shell does not recognize the escape.

function decodeUnicode(digits: string, dialect: Dialect): string | undefined {
  const code = Number.parseInt(digits, 16);
  return dialect === "bash" && code <= MAX_CODE_POINT ? String.fromCodePoint(code) : undefined;
}

function decodeOctal(octal: string, context: ShellEscapeContext, dialect: Dialect): string | undefined {
  if (context === "echo" && dialect === "bash" && !octal.startsWith("0")) return undefined;
  // Only `echo` accepts the four-digit form `\0nnn`. Elsewhere, the fourth digit is ordinary text.
  const usesAllDigits = context === "echo" || context === "argument" || !octal.startsWith("0") || octal.length < 4;
  return usesAllDigits
    ? byteText(Number.parseInt(octal, 8) & 0xff)
    : byteText(Number.parseInt(octal.slice(0, 3), 8)) + octal.slice(3);
}

function decodeCharacter(char: string, context: ShellEscapeContext, dialect: Dialect): string | undefined {
  const isBash = dialect === "bash";
  if (Object.hasOwn(SIMPLE, char) && (isBash || char !== "E")) return SIMPLE[char];
  return /['"?]/.test(char) && (context === "quotes" || context === "format") && isBash ? char : undefined;
}

/** Bash's `$'…'` for a text with control characters or invalid bytes. Undefined for any other text. */
export function quoteControlCharacters(text: string): string | undefined {
  if (!/[\p{Cc}\p{Cs}]/u.test(text)) return undefined;
  const toOctal = (char: string): string =>
    Array.from(encode(char), (byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
  const special: Readonly<Record<string, string>> = { "'": "\\'", "\x1b": "\\E" };
  return `$'${text.replace(/[\\'\p{Cc}\p{Cs}]/gu, (char) => special[char] ?? C_ESCAPE_SEQUENCES.get(char) ?? toOctal(char))}'`;
}

/** Expands backslash escapes, and keeps unknown ones as they are. `isStopped` is set if `\c` ended the output. */
export function expandEscapes(
  text: string,
  context: ShellEscapeContext,
  dialect: Dialect = "bash",
): { readonly text: string; readonly isStopped: boolean } {
  if (!text.includes("\\")) return { text, isStopped: false };
  let isStopped = false;
  const result = text.replace(SEQUENCE, (match: string, ...groups: (string | undefined)[]) => {
    const [hex, unicode16, unicode32, octal, char] = groups;
    const unicode = unicode16 ?? unicode32;
    if (isStopped) return "";
    if (hex) return dialect === "dash" ? match : byteText(Number.parseInt(hex, 16));
    if (unicode) return decodeUnicode(unicode, dialect) ?? match;
    if (octal) return decodeOctal(octal, context, dialect) ?? match;
    if (char) return decodeCharacter(char, context, dialect) ?? match;

    // No group matched, so this is `\c`.
    if (context === "quotes") return decodeControlEscape(match);
    isStopped = true;
    return "";
  });
  return { text: mergeEscapedBytes(result), isStopped };
}

/**
 * Expands text that starts with a control escape such as `\cA`, for `$'…'`. The control character's code is the low
 * five bits of the letter.
 */
const decodeControlEscape = (text: string): string =>
  text.length < 3 ? text : String.fromCharCode(text.charCodeAt(2) & 31) + expandEscapes(text.slice(3), "quotes").text;
