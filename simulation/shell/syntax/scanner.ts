/**
 * Reads the words of a script into parts: text, quotes, parameters and substitutions. The kinds of substitution are
 * `output` for `$(…)`, `number` for `$((…))`, and `stream` for `<(…)` and `>(…)`.
 */

import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { TextBuilder } from "../../lib/io/builder.js";
import { ShellSyntaxError } from "../errors.js";
import type { Dialect } from "./dialect.js";
import { expandEscapes } from "./escapes.js";
import type { CommandList, Parameter, ShellWord, WordPart } from "./tree.js";

/** Characters that end a word without quotes. */
const WORD_DELIMITERS = new Set(" \t\n;&|<>()");
const NAME = /[A-Za-z_][A-Za-z0-9_]*/y;
const SPECIAL_PARAMETER = /[0-9@*#?$!-]/y;
/** The operators after a name in `${…}`. */
const OPERATORS: Readonly<Record<Dialect, RegExp>> = {
  dash: /:?[-=?+]|##?|%%?/y,
  ash: /:?[-=?+]|##?|%%?|\/[/#%]?|:/y,
  bash: /:?[-=?+]|##?|%%?|\/[/#%]?|:|\^\^?|,,?|~~?|@[A-Za-z](?=\})/y,
};
/** The deepest nesting of quotes and parentheses. */
const MAX_DEPTH = 200;

/** Where a sequence of parts ends, and which characters are special in it. */
interface QuoteContext {
  /** The closing delimiter. Undefined for a here-document, which runs to the end of the input. */
  readonly closingDelimiter: string | undefined;
  /** Parse as within double quotes, where single quotes and most backslashes are literal. */
  readonly isQuoted: boolean;
}

const UNQUOTED: QuoteContext = { closingDelimiter: undefined, isQuoted: false };
const QUOTED: QuoteContext = { closingDelimiter: undefined, isQuoted: true };

/** Inside an extglob group or a regex, some delimiters are ordinary characters of the word. */
function isLiteralDelimiter(char: string, openParentheses: number, isRegex: boolean): boolean {
  if (openParentheses > 0) return char !== "\n";
  return isRegex && /[|(]/.test(char);
}

function nestingChange(char: string, opener: string, closer: string): number {
  if (char === opener) return 1;
  return char === closer ? -1 : 0;
}

/** Even in a quoted context, `${…}` can contain double quotes, and a subscript can contain both kinds. */
function mayStartQuotation(char: string, { closingDelimiter, isQuoted }: QuoteContext): boolean {
  if (!isQuoted) return true;
  if (closingDelimiter === "}") return char === '"';
  return closingDelimiter === "]" && (char === '"' || char === "'");
}

/** Collects the parts of a word, merging adjacent characters into quoted or unquoted text. */
export class PartCollector {
  private readonly parts: WordPart[] = [];
  private text: TextBuilder | undefined;

  constructor(private readonly isQuoted: boolean) {}

  get isEmpty(): boolean {
    return !this.text && this.parts.length === 0;
  }

  addText(text: string): void {
    if (text === "") return;
    this.text ??= new TextBuilder();
    this.text.add(text);
  }

  add(...parts: readonly WordPart[]): void {
    // A line continuation has no parts, and does not interrupt the text.
    if (parts.length > 0) this.flushText();
    this.parts.push(...parts);
  }

  private flushText(): void {
    if (this.text) this.parts.push({ kind: "text", text: this.text.toString(), isQuoted: this.isQuoted });
    this.text = undefined;
  }

  finish(): WordPart[] {
    this.flushText();
    return this.parts;
  }
}

export abstract class ShellScanner {
  protected position = 0;
  protected line = 1;
  private depth = 0;
  /** More text may follow, so the end of the text is not the end of the script. */
  mayHaveMoreInput = false;

  constructor(
    protected text: string,
    private readonly dialect: Dialect,
  ) {}

  protected get isBash(): boolean {
    return this.dialect === "bash";
  }

  protected get isDash(): boolean {
    return this.dialect === "dash";
  }

  /** Whether a word may contain a pattern such as `@(a|b)`. */
  protected abstract get hasGroups(): boolean;
  /** Parses the commands inside `(...)` or `$(...)`. Starts after the `(`, and also consumes the closing `)`. */
  protected abstract parseSubshellBody(): CommandList;
  protected abstract parse(text: string): CommandList;

  /** Creates a syntax error. `message` uses dash's wording. */
  syntaxError(message: string, isUnfinished = false, bash = `syntax error: ${message}`): ShellSyntaxError {
    const messages = [
      `Syntax error: ${message}`,
      `syntax error: ${message[0].toLowerCase()}${message.slice(1)}`,
      bash,
    ] as const;
    return new ShellSyntaxError(messages, this.line, isUnfinished);
  }

  protected unsimulatedError(what: string): ShellSyntaxError {
    return new ShellSyntaxError(notSimulatedMessage(what), this.line);
  }

  /** Creates the error for a quote or bracket that is not closed. */
  protected unterminatedError(message: string, end: string): ShellSyntaxError {
    const error = this.syntaxError(message, true, `unexpected EOF while looking for matching \`${end}'`);
    error.awaited = end;
    return error;
  }

  /** Calls `read` under a nesting limit, so that a script cannot overflow the JavaScript stack. */
  protected withNestingLimit<T>(read: () => T): T {
    if (++this.depth > MAX_DEPTH) throw this.syntaxError("Nested too deeply");
    const result = read();
    this.depth--;
    return result;
  }

  protected lookingAt(text: string): boolean {
    return this.text.startsWith(text, this.position);
  }

  /** Consumes `text` if it is next. Returns whether it was. */
  protected skip(text: string): boolean {
    if (!this.lookingAt(text)) return false;
    this.position += text.length;
    return true;
  }

  /** Consumes and returns the text that a sticky pattern matches at the current position. */
  protected match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.position;
    const found = pattern.exec(this.text)?.[0];
    if (found) this.position += found.length;
    return found || undefined;
  }

  /** Reads one word. With `isRegex`, it is a regular expression after `=~`, and may contain parentheses and `|`. */
  protected readWord(isRegex = false, hasGroups = this.hasGroups): ShellWord {
    const parts = new PartCollector(false);
    let nesting = 0;
    while (this.position < this.text.length) {
      const char = this.text[this.position];
      const isBeforeParenthesis = this.text[this.position + 1] === "(";
      if (hasGroups && isBeforeParenthesis && /[?*+@!]/.test(char)) {
        nesting++;
        parts.addText(`${char}(`);
        this.position += 2;
      } else if (!WORD_DELIMITERS.has(char)) {
        this.readInContext(char, UNQUOTED, parts);
      } else if (isLiteralDelimiter(char, nesting, isRegex)) {
        nesting += nestingChange(char, "(", ")");
        parts.addText(char);
        this.position++;
      } else if (!this.isDash && (char === "<" || char === ">") && isBeforeParenthesis) {
        this.position += 2;
        parts.add({
          kind: "stream",
          isRead: char === "<",
          body: this.withNestingLimit(() => this.parseSubshellBody()),
        });
      } else break;
    }
    return createWord(parts.finish());
  }

  /** Reads a backslash escape or quoted string. Returns undefined if `char` starts neither. */
  private readQuotation(char: string): WordPart[] | undefined {
    if (char === "\\") {
      const next = this.text[this.position + 1];
      if (next === undefined && this.mayHaveMoreInput) throw this.syntaxError("Unexpected end of file", true);
      if (next === undefined) return undefined;
      this.position += 2;
      if (next !== "\n") return [{ kind: "text", text: next, isQuoted: true }];
      this.line++;
      return [];
    }
    if (char === "'") return [{ kind: "text", text: this.readSingleQuoted(this.position + 1), isQuoted: true }];
    // Bash's `$"…"` is read as an ordinary double-quoted string.
    if (this.skip('"') || (this.isBash && this.skip('$"'))) {
      const parts = this.withNestingLimit(() => this.readWordParts({ closingDelimiter: '"', isQuoted: true }));
      return [{ kind: "quotes", parts }];
    }
    if (char === "$" && this.text[this.position + 1] === "'" && !this.isDash)
      return [{ kind: "text", text: this.readAnsiCQuoted(), isQuoted: true }];
    return undefined;
  }

  private readSingleQuoted(from: number): string {
    const end = this.text.indexOf("'", from);
    if (end < 0) throw this.unterminatedError("Unterminated quoted string", "'");
    const text = this.text.slice(from, end);
    this.advance(end + 1);
    return text;
  }

  /** Reads `$'…'`, and expands its backslash escapes. */
  private readAnsiCQuoted(): string {
    let end = this.position + 2;
    while (end < this.text.length && this.text[end] !== "'") end += this.text[end] === "\\" ? 2 : 1;
    if (end >= this.text.length) throw this.unterminatedError("Unterminated quoted string", "'");
    const text = this.text.slice(this.position + 2, end);
    this.advance(end + 1);
    // A word cannot hold a NUL byte.
    return expandEscapes(text, "quotes").text.split("\0", 1)[0];
  }

  /** Advances the position, and updates the line number. */
  private advance(to: number): void {
    for (let i = this.text.indexOf("\n", this.position); i >= 0 && i < to; i = this.text.indexOf("\n", i + 1))
      this.line++;
    this.position = to;
  }

  /** Reads word parts up to and including the closing delimiter. */
  protected readWordParts(context: QuoteContext): WordPart[] {
    const { closingDelimiter, isQuoted } = context;
    const parts = new PartCollector(isQuoted);
    while (this.position < this.text.length) {
      const char = this.text[this.position];
      if (char === closingDelimiter) {
        this.position++;
        return parts.finish();
      }
      if (isQuoted && char === "\\") this.readQuotedBackslash(closingDelimiter, parts);
      else this.readInContext(char, context, parts);
    }
    if (closingDelimiter === undefined) return parts.finish();
    throw this.unterminatedError(
      closingDelimiter === '"' ? "Unterminated quoted string" : "Missing '}'",
      closingDelimiter,
    );
  }

  /** In a quoted context, a backslash escapes only a few characters, and is literal before all others. */
  private readQuotedBackslash(end: string | undefined, parts: PartCollector): void {
    const next = this.text[this.position + 1];
    const isEscape = next !== undefined && ("$`\\\n".includes(next) || next === end || (next === '"' && end === "}"));
    if (next === "\n") this.line++;
    else parts.addText(isEscape ? next : "\\");
    this.position += isEscape ? 2 : 1;
  }

  /** Adds the quotation or expansion that `char` starts to `parts`, or else the character itself. */
  private readInContext(char: string, context: QuoteContext, parts: PartCollector): void {
    const quotation = mayStartQuotation(char, context) ? this.readQuotation(char) : undefined;
    const part = quotation ?? this.readExpansion(context.isQuoted);
    if (part) parts.add(...part);
    else {
      if (char === "\n") this.line++;
      parts.addText(char);
      this.position++;
    }
  }

  /** Reads an expansion that starts with `$` or a backquote. Returns undefined if none starts here. */
  private readExpansion(isQuoted: boolean): WordPart[] | undefined {
    if (this.text[this.position] === "`") return [{ kind: "output", body: this.readBackquoted(isQuoted) }];
    if (this.text[this.position] !== "$") return undefined;
    if (this.lookingAt("$\\\n")) throw this.unsimulatedError("a line break after $");
    if (this.lookingAt("$((")) {
      const arithmeticPart = this.readArithmetic();
      if (arithmeticPart) return [arithmeticPart];
    }
    if (this.isBash && this.skip("$[")) return [this.readLegacyArithmetic()];
    if (this.skip("$(")) return [{ kind: "output", body: this.withNestingLimit(() => this.parseSubshellBody()) }];
    if (this.skip("${")) return [this.withNestingLimit(() => this.readBracedParameter(isQuoted))];

    this.position++;
    const name = this.match(NAME) ?? this.match(SPECIAL_PARAMETER);
    if (name !== undefined) return [{ kind: "parameter", name }];
    // Without a name, the `$` is literal.
    this.position--;
    return undefined;
  }

  private readBackquoted(isQuoted: boolean): CommandList {
    let end = this.position + 1;
    let text = "";
    for (; this.text[end] !== "`"; end++) {
      if (this.text[end] === undefined) throw this.unterminatedError("EOF in backquote substitution", "`");
      const next = this.text[end + 1];
      const isNextEscapable = next === "`" || next === "\\" || next === "$" || (isQuoted && next === '"');
      if (this.text[end] === "\\" && isNextEscapable) end++;
      text += this.text[end];
    }
    this.advance(end + 1);
    return this.withNestingLimit(() => this.parse(text));
  }

  /** Reads `$((…))`. Returns undefined if it turns out to be a subshell inside `$( … )`. */
  private readArithmetic(): WordPart | undefined {
    const { position, line } = this;
    this.position += 3;
    const expression = this.readArithmeticWord("))");
    if (expression) return { kind: "number", expression };
    if (!this.isBash) throw this.syntaxError(this.isDash ? "Missing '))'" : "missing '))'");
    this.position = position;
    this.line = line;
    return undefined;
  }

  /** Reads the rest of `$[…]`, bash's legacy syntax for arithmetic expansion. */
  private readLegacyArithmetic(): WordPart {
    const expression = this.readArithmeticWord("]");
    if (!expression) throw this.unterminatedError("Missing ']'", "]");
    return { kind: "number", expression };
  }

  /** Reads an arithmetic expression up to the delimiter `end`. Returns undefined if its parentheses are unbalanced. */
  protected readArithmeticWord(end: string): ShellWord | undefined {
    const [opener, closer] = end === "]" ? ["[", "]"] : ["(", ")"];
    let nesting = 0;
    const parts = new PartCollector(true);
    for (;;) {
      const char = this.text[this.position];
      if (char === undefined) throw this.unterminatedError("Missing '))'", ")");
      if (nesting === 0 && this.skip(end)) break;
      nesting += nestingChange(char, opener, closer);
      if (nesting < 0) return undefined;
      if (this.skip("\\\n")) this.line++;
      // Except in dash, double quotes are dropped in arithmetic expressions.
      else if (this.isDash || !this.skip('"')) this.readInContext(char, QUOTED, parts);
    }
    return createWord(parts.finish());
  }

  /** Reads the part after `${`. */
  private readBracedParameter(isQuoted: boolean): Parameter {
    const from = this.position;
    // Match the prefix `#` (length) or bash's `!` (indirection), if a parameter's name follows. In `${#}` and `${!}`,
    // the character is itself the name.
    const prefix = this.match(
      this.isBash ? /#(?=[A-Za-z0-9_@*]|[#?$!-]\})|!(?=[A-Za-z0-9_]|[#@*]\})/y : /#(?=[A-Za-z0-9_@*]|[#?$!-]\})/y,
    );
    const operator = prefix === "#" ? "length" : prefix;
    const name = this.match(NAME) ?? this.match(/\d+/y) ?? this.match(SPECIAL_PARAMETER);
    if (name === undefined) return this.badSubstitution(from, isQuoted);
    const index =
      this.isBash && this.skip("[")
        ? createWord(this.readWordParts({ closingDelimiter: "]", isQuoted: true }))
        : undefined;
    if (index?.parts.length === 0) return this.badSubstitution(from, isQuoted);
    // `${!prefix*}` expands to the names of all variables that start with the prefix.
    const list = operator === "!" ? this.match(/[@*]\}/y) : undefined;
    if (list) return { kind: "parameter", name, operator: "!*", index: { parts: [], plain: list[0] } };
    if (this.skip("}")) return { kind: "parameter", name, index, operator };
    if (operator === "length") return this.badSubstitution(from, isQuoted);

    const suffixOperator = this.match(OPERATORS[this.dialect]);
    if (suffixOperator === undefined || (suffixOperator === ":" && this.lookingAt("}")))
      return this.badSubstitution(from, isQuoted);
    if (name === "#" && suffixOperator.endsWith("=")) throw this.unsimulatedError("an assignment to $#");
    const operands = this.readParameterOperands(suffixOperator, isQuoted);
    return { kind: "parameter", name, index, operator: (operator ?? "") + suffixOperator, ...operands };
  }

  /** Reads the one or two words after the operator in `${…}`, and the closing brace. */
  private readParameterOperands(operator: string, isQuoted: boolean): Pick<Parameter, "word" | "second"> {
    if (/^[#%]/.test(operator)) return { word: this.readPattern() };
    if (operator.startsWith("/")) {
      // The pattern may be empty only after `/#` and `/%`: `${x/#/y}` adds a prefix, but `${x///y}` starts its pattern
      // with a slash.
      const word = this.readPattern("/", operator === "/#" || operator === "/%");
      const hasReplacement = this.text[this.position - 1] === "/";
      return hasReplacement ? { word, second: this.readPattern() } : { word };
    }
    if (operator === ":") {
      const offset = this.readSubstringOperand("offset");
      const length = this.skip(":") ? this.readSubstringOperand("length") : undefined;
      this.skip("}");
      return { word: offset, second: length };
    }
    const parts = this.readWordParts({ closingDelimiter: "}", isQuoted });
    // Bash looks for the closing brace outside single quotes, although it then keeps them.
    if (this.isBash && isQuoted && joinLiteralParts(parts).split(/(?<!\\)'/).length % 2 === 0)
      throw this.unsimulatedError("an unpaired single quote in a default value");
    return { word: createWord(parts) };
  }

  /** Handles an invalid `${…}`. Busybox reports it while parsing, and other shells when it is expanded. */
  private badSubstitution(from: number, isQuoted: boolean): Parameter {
    this.readWordParts({ closingDelimiter: "}", isQuoted });
    if (this.dialect === "ash") throw this.syntaxError("Bad substitution");
    return { kind: "parameter", name: this.text.slice(from, this.position - 1), operator: "wrong" };
  }

  /** Reads a pattern up to `}` or `end`. Quotes in a pattern take effect even inside double quotes. */
  private readPattern(end?: string, mayBeEmpty = false): ShellWord {
    const parts = new PartCollector(false);
    for (;;) {
      const char = this.text[this.position];
      if (char === undefined) throw this.unterminatedError("Missing '}'", "}");
      if (char === "}" || (char === end && (!parts.isEmpty || mayBeEmpty))) {
        this.position++;
        return createWord(parts.finish());
      }
      this.readInContext(char, UNQUOTED, parts);
    }
  }

  /** Reads an operand of `${name:offset:length}`. Stops before the colon or brace that ends the operand. */
  private readSubstringOperand(operand: "offset" | "length"): ShellWord {
    const parts = new PartCollector(true);
    let nesting = 0;
    for (;;) {
      const char = this.text[this.position];
      if (char === undefined) throw this.unterminatedError("Missing '}'", "}");
      const startsLength = operand === "offset" && char === ":" && nesting === 0;
      if (char === "}" || startsLength) return createWord(parts.finish());

      // `?` counts as nesting, so that the colon in `a ? b : c` does not start the length.
      if (char === "(" || char === "?") nesting++;
      else if (char === ")" || (char === ":" && nesting > 0)) nesting--;
      this.readInContext(char, QUOTED, parts);
    }
  }
}

export const joinLiteralParts = (parts: readonly WordPart[]): string =>
  parts.map((part) => (part.kind === "text" ? part.text : "")).join("");

/** Characters that are special when unquoted. */
const SPECIAL_CHARACTERS = /[*?[~\\]|[+@!]\(/;

export const literalWord = (text: string): ShellWord => createWord([{ kind: "text", text, isQuoted: true }]);

/** Creates a word. If it needs no expansion, `plain` is its literal text. */
export function createWord(parts: readonly WordPart[]): ShellWord {
  let literal = "";
  for (const part of parts) {
    const innerParts = part.kind === "quotes" ? part.parts : [part];
    for (const innerPart of innerParts) {
      if (innerPart.kind !== "text" || (!innerPart.isQuoted && SPECIAL_CHARACTERS.test(innerPart.text)))
        return { parts };
      literal += innerPart.text;
    }
  }
  return { parts, plain: literal };
}
