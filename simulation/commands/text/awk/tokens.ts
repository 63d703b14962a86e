/** The lexer for awk programs. */

import { C_ESCAPES } from "../../../../api/machinery/escapes.js";
import { CommandError, refuse } from "../../../lib/command-line/options.js";
import type { Regex } from "../../../lib/regex/index.js";
import { TextScanner } from "../scanner.js";
import type { AwkDialect } from "./dialect.js";

/** A `word` is a keyword, a `mark` is punctuation, and a `function` is a name directly before `(`. */
export type TokenKind = "number" | "string" | "name" | "function" | "word" | "mark" | "newline" | "end";
export interface AwkToken {
  readonly kind: TokenKind;
  readonly text: string;
  readonly offset: number;
  /** For messages, such as `cmd. line:1`. */
  readonly location: string;
}

const KEYWORDS = new Set(
  "BEGIN END function func if else while for do break continue next nextfile exit return delete in getline print printf switch case default".split(
    " ",
  ),
);
const PUNCTUATION = /&&|\|\||\+\+|--|\*\*=|\*\*|[-+*/%^!=<>]=|>>|!~|[-+*/%^!=<>{}()[\];,?:~$|]/y;
/** The common built-in functions. They may have blanks before their parenthesis, and their names are reserved. */
export const RESERVED_FUNCTION =
  /^(?:length|substr|index|split|g?sub|match|sprintf|int|tolower|toupper|system|close|fflush|sin|cos|atan2|exp|log|sqrt|s?rand)$/;
const DECIMAL = /(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?/y;
const REGEX_TEXT = /(?:[^\\\n[/]|\\[^\r\n]|\[\^?\]?(?:\[:\w+:\]|\\[^\n]|[^\]\\\n])*\])*/y;
const ESCAPES: Readonly<Record<string, string>> = { ...C_ESCAPES, '"': '"', "\n": "" };

/** Decodes escape sequences. Only mawk keeps the backslash of an unknown one. */
export const decodeAwkEscapes = (text: string, { isMawk }: AwkDialect): string =>
  text.replace(
    /\\(?:([0-7]{1,3})|x([0-9a-fA-F]{1,2})|([\s\S]))/g,
    (sequence, octal?: string, hex?: string, char = "") => {
      if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8) & 255);
      if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
      return ESCAPES[char] ?? (isMawk ? sequence : char);
    },
  );

/**
 * Splits a program into tokens, one at a time: only the parser knows whether a slash divides or begins a regular
 * expression.
 */
export class AwkLexer extends TextScanner {
  private line = 1;

  constructor(
    source: string,
    private readonly origin: string,
    private readonly dialect: AwkDialect,
  ) {
    super(source);
  }

  fail(text: string, location = `${this.origin}:${this.line}`): never {
    throw new CommandError(`${location}: ${text}`);
  }

  next(): AwkToken {
    const from = this.position;
    const token = this.readToken();
    const text = this.source.slice(from, this.position);
    if (this.dialect.unsimulatedTokens?.test(text))
      refuse(`this awk's reading of ${JSON.stringify(text.trim() || text)}`);
    if (token.kind === "number" && this.dialect.isBusybox && this.isFollowedBy(/[xX.]/y)) refuse("a malformed number");
    return token;
  }

  private readToken(): AwkToken {
    // Skip blanks, line continuations and comments.
    this.match(/(?:[ \t\r]|\\\r?\n|#[^\n]*)*/y);
    const { source, position: offset, origin, line } = this;
    const token = (kind: TokenKind, text: string): AwkToken => ({ kind, text, offset, location: `${origin}:${line}` });
    if (offset >= source.length) return token("end", "");
    if (this.match(/\n/y)) return token("newline", "\n");

    // mawk has no hexadecimal and octal constants.
    const integer = this.dialect.isMawk ? "" : this.match(/0[xX][\da-fA-F]+|0[0-7]+(?![\d.eE])/y);
    const number = integer.replace(/^0(?=\d)/, "0o") || this.match(DECIMAL);
    if (number) return token("number", number);

    const name = this.match(/[A-Za-z_]\w*/y);
    if (KEYWORDS.has(name)) return token("word", name);
    if (RESERVED_FUNCTION.test(name)) this.match(/[ \t]+(?=\()/y);
    if (name) return token(source[this.position] === "(" ? "function" : "name", name);

    if (source[offset] === '"') {
      const text = this.match(/"(?:[^"\\\n]|\\[\s\S])*"/y);
      if (!text && source.includes("\\\r\n", offset)) refuse("a string that continues after CRLF");
      if (!text) this.fail("Unexpected end of string");
      return token("string", decodeAwkEscapes(text.slice(1, -1), this.dialect));
    }

    const mark = this.match(PUNCTUATION);
    if (!mark) return source[offset] === "@" ? refuse("gawk's @") : this.fail("Unexpected token");
    // `**` and `**=` are other spellings of `^` and `^=`.
    return token("mark", mark.replace("**", "^"));
  }

  /** Reads a regular expression, up to the next slash that is neither escaped nor, except in BusyBox, inside `[…]`. */
  readRegex(slash: AwkToken): Regex {
    this.position = slash.offset + 1;
    const text = this.match(this.dialect.isBusybox ? /(?:[^\\\n/]|\\[^\r\n])*/y : REGEX_TEXT);
    if (this.isFollowedBy(/\\[\r\n]/y)) refuse("a regular expression of several lines");
    if (this.source[this.position] !== "/") this.fail("Unexpected end of string");
    this.position++;
    // In a literal, every awk reads `\b` as a backspace. BusyBox also decodes octal escapes, even into operators.
    const early = this.dialect.isBusybox ? /^\\[b0-7]/ : /^\\b/;
    const decode = (sequence: string) => (early.test(sequence) ? decodeAwkEscapes(sequence, this.dialect) : sequence);
    return this.dialect.toRegex(text.replace(/\\(?:[0-7]{1,3}|.)/g, decode));
  }

  isFollowedBy(pattern: RegExp): boolean {
    pattern.lastIndex = this.position;
    return pattern.test(this.source);
  }

  protected override match(pattern: RegExp): string {
    const found = super.match(pattern);
    if (found.includes("\n")) this.line += found.split("\n").length - 1;
    return found;
  }
}
