/** Reads the words of a script: quotes, parameters and substitutions. */
import type { Dialect } from "./dialect.js";
import { ShellSyntaxError } from "./errors.js";
import { unescaped } from "./escapes.js";
import type { CommandList, Parameter, ShellWord, WordPart } from "./tree.js";

/** Characters that end a word without quotes. */
const WORD_DELIMITERS = new Set(" \t\n;&|<>()");
const NAME = /[A-Za-z_][A-Za-z0-9_]*/y;
const SPECIAL = /[0-9@*#?$!-]/y;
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
  readonly end: string | undefined;
  /** Parse as within double quotes, where single quotes and most backslashes are literal. */
  readonly isQuoted: boolean;
}

/** Collects the parts of a word, merging adjacent characters into quoted or unquoted text. */
export class PartCollector {
  private readonly parts: WordPart[] = [];
  private text = "";

  constructor(private readonly isQuoted: boolean) {}

  get isEmpty(): boolean {
    return this.text === "" && this.parts.length === 0;
  }

  addText(text: string): void {
    this.text += text;
  }

  add(...parts: readonly WordPart[]): void {
    if (this.text !== "") this.parts.push({ kind: "text", text: this.text, isQuoted: this.isQuoted });
    this.text = "";
    this.parts.push(...parts);
  }

  done(): WordPart[] {
    this.add();
    return this.parts;
  }
}

export abstract class ShellScanner {
  protected at = 0;
  protected line = 1;
  private depth = 0;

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
  /** Reads the commands up to a closing parenthesis, and the parenthesis. */
  protected abstract inner(): CommandList;
  protected abstract parse(text: string): CommandList;

  /** Creates a syntax error. `message` uses dash's wording. */
  syntaxError(message: string, isUnfinished = false, bash = `syntax error: ${message}`): ShellSyntaxError {
    const words = [
      `Syntax error: ${message}`,
      `syntax error: ${message[0].toLowerCase()}${message.slice(1)}`,
      bash,
    ] as const;
    return new ShellSyntaxError(words, this.line, isUnfinished);
  }

  /** The error for a quote or bracket that is not closed. */
  private unterminatedError(message: string, end: string): ShellSyntaxError {
    return this.syntaxError(message, true, `unexpected EOF while looking for matching \`${end}'`);
  }

  /** Calls `read` under a nesting limit, so that a script cannot overflow the JavaScript stack. */
  protected nested<T>(read: () => T): T {
    if (++this.depth > MAX_DEPTH) throw this.syntaxError("Nested too deeply");
    const result = read();
    this.depth--;
    return result;
  }

  protected starts(text: string): boolean {
    return this.text.startsWith(text, this.at);
  }

  protected skip(text: string): boolean {
    if (!this.starts(text)) return false;
    this.at += text.length;
    return true;
  }

  protected match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text)?.[0];
    if (found) this.at += found.length;
    return found || undefined;
  }

  /** Reads one word. With `isRegex`, it is a regular expression after `=~`, and may contain parentheses and `|`. */
  protected word(isRegex = false): ShellWord {
    const parts = new PartCollector(false);
    const { hasGroups } = this;
    let unterminatedError = 0;
    for (;;) {
      const char = this.text[this.at];
      if (char === undefined) break;
      if (hasGroups && this.text[this.at + 1] === "(" && /[?*+@!]/.test(char)) {
        unterminatedError++;
        parts.addText(`${char}(`);
        this.at += 2;
        continue;
      }
      if (WORD_DELIMITERS.has(char)) {
        if (unterminatedError > 0 ? /[|() ]/.test(char) : isRegex && /[|(]/.test(char)) {
          unterminatedError += char === "(" ? 1 : char === ")" ? -1 : 0;
          parts.addText(char);
          this.at++;
          continue;
        }
        if (!this.isDash && (char === "<" || char === ">") && this.text[this.at + 1] === "(") {
          this.at += 2;
          parts.add({ kind: "stream", isRead: char === "<", body: this.nested(() => this.inner()) });
          continue;
        }
        break;
      }
      const part = this.quotation(char) ?? (char === "$" || char === "`" ? this.expansion(false) : undefined);
      if (part) parts.add(...part);
      else {
        parts.addText(char);
        this.at++;
      }
    }
    return wordOf(parts.done());
  }

  /** Reads a backslash escape or quoted string. Returns undefined if `char` starts neither. */
  private quotation(char: string): WordPart[] | undefined {
    if (char === "\\") {
      const next = this.text[this.at + 1];
      if (next === undefined) throw this.syntaxError("Unexpected end of file", true);
      this.at += 2;
      if (next !== "\n") return [{ kind: "text", text: next, isQuoted: true }];
      this.line++;
      return [];
    }
    if (char === "'") return [{ kind: "text", text: this.readSingleQuoted(this.at + 1), isQuoted: true }];
    if (char === '"') {
      this.at++;
      return [{ kind: "quotes", parts: this.nested(() => this.parts({ end: '"', isQuoted: true })) }];
    }
    if (char === "$" && this.text[this.at + 1] === "'" && !this.isDash)
      return [{ kind: "text", text: this.readAnsiCQuoted(), isQuoted: true }];
    if (char === "$" && this.text[this.at + 1] === '"' && this.isBash) {
      this.at++;
      return this.quotation('"');
    }
    return undefined;
  }

  private readSingleQuoted(from: number): string {
    const end = this.text.indexOf("'", from);
    if (end < 0) throw this.unterminatedError("Unterminated quoted string", "'");
    const text = this.text.slice(from, end);
    this.advance(end + 1);
    return text;
  }

  private readAnsiCQuoted(): string {
    let end = this.at + 2;
    while (end < this.text.length && this.text[end] !== "'") end += this.text[end] === "\\" ? 2 : 1;
    if (end >= this.text.length) throw this.unterminatedError("Unterminated quoted string", "'");
    const text = this.text.slice(this.at + 2, end);
    this.advance(end + 1);
    return unescaped(text, "quotes").text;
  }

  /** Advances the position, and updates the line number. */
  private advance(to: number): void {
    for (let i = this.text.indexOf("\n", this.at); i >= 0 && i < to; i = this.text.indexOf("\n", i + 1)) this.line++;
    this.at = to;
  }

  /** Reads word parts up to and including the closing delimiter. */
  protected parts({ end, isQuoted }: QuoteContext): WordPart[] {
    const parts = new PartCollector(isQuoted);
    for (;;) {
      const char = this.text[this.at];
      if (char === undefined) {
        if (end === undefined) break;
        throw this.unterminatedError(end === '"' ? "Unterminated quoted string" : "Missing '}'", end);
      }
      if (char === end) {
        this.at++;
        break;
      }
      let part: WordPart[] | undefined;
      if (isQuoted && char === "\\") {
        const next = this.text[this.at + 1];
        const isSpecial =
          next === "$" || next === "`" || next === "\\" || next === "\n" || (next === end && next !== undefined);
        if (next === "\n") this.line++;
        else parts.addText(isSpecial ? next : "\\");
        this.at += isSpecial ? 2 : 1;
        continue;
      }
      if (char === "$" || char === "`")
        part = (isQuoted ? undefined : this.quotation(char)) ?? this.expansion(isQuoted);
      else if (!isQuoted || (char === '"' && end === "}") || ((char === '"' || char === "'") && end === "]"))
        part = this.quotation(char);
      if (part) parts.add(...part);
      else {
        if (char === "\n") this.line++;
        parts.addText(char);
        this.at++;
      }
    }
    return parts.done();
  }

  /** Reads an expansion that starts with `$` or a backquote. Returns undefined for a literal `$`. */
  private expansion(isQuoted: boolean): WordPart[] | undefined {
    if (this.text[this.at] === "`") return [{ kind: "output", body: this.backquoted(isQuoted) }];
    if (this.starts("$((")) {
      const number = this.arithmetic();
      if (number) return [number];
    }
    if (this.isBash && this.starts("$[")) return [this.oldArithmetic()];
    if (this.skip("$(")) return [{ kind: "output", body: this.nested(() => this.inner()) }];
    if (this.skip("${")) return [this.nested(() => this.readBracedParameter(isQuoted))];
    this.at++;
    const name = this.match(NAME) ?? this.match(SPECIAL);
    if (name !== undefined) return [{ kind: "parameter", name }];
    this.at--;
    return undefined;
  }

  private backquoted(isQuoted: boolean): CommandList {
    let end = this.at + 1;
    let text = "";
    for (; this.text[end] !== "`"; end++) {
      if (this.text[end] === undefined) throw this.unterminatedError("EOF in backquote substitution", "`");
      const next = this.text[end + 1];
      if (this.text[end] === "\\" && (next === "`" || next === "\\" || next === "$" || (isQuoted && next === '"')))
        end++;
      text += this.text[end];
    }
    this.advance(end + 1);
    return this.nested(() => this.parse(text));
  }

  /** Reads `$((…))`. Returns undefined if it turns out to be a subshell inside `$( … )`. */
  private arithmetic(): WordPart | undefined {
    const { at, line } = this;
    this.at += 3;
    const expression = this.expression("))");
    if (expression) return { kind: "number", expression };
    this.at = at;
    this.line = line;
    return undefined;
  }

  /** Reads `$[…]`, bash's legacy syntax for arithmetic expansion. */
  private oldArithmetic(): WordPart {
    this.at += 2;
    const expression = this.expression("]");
    if (!expression) throw this.unterminatedError("Missing ']'", "]");
    return { kind: "number", expression };
  }

  /** Reads an arithmetic expression up to the delimiter `end`. Returns undefined if its parentheses are unbalanced. */
  protected expression(end: string): ShellWord | undefined {
    let unterminatedError = 0;
    const parts = new PartCollector(true);
    for (;;) {
      const char = this.text[this.at];
      if (char === undefined) throw this.unterminatedError("Missing '))'", ")");
      if (unterminatedError === 0 && this.skip(end)) break;
      if (char === (end === "]" ? "]" : ")") && unterminatedError-- === 0) return undefined;
      if (char === (end === "]" ? "[" : "(")) unterminatedError++;
      if (char === "\n") this.line++;
      const part = char === "$" || char === "`" ? this.expansion(true) : undefined;
      if (part) parts.add(...part);
      else {
        // quotes have no meaning here
        if (char !== '"') parts.addText(char);
        this.at++;
      }
    }
    return wordOf(parts.done());
  }

  /** Reads the part after `${`. */
  private readBracedParameter(isQuoted: boolean): Parameter {
    // In `${#}` and `${!}`, the character is the parameter's name, not a prefix operator.
    const from = this.at;
    const prefix = this.match(
      this.isBash ? /#(?=[A-Za-z0-9_@*]|[#?$!-]\})|!(?=[A-Za-z0-9_]|[#@*]\})/y : /#(?=[A-Za-z0-9_@*]|[#?$!-]\})/y,
    );
    const operator = prefix === "#" ? "length" : prefix;
    const name = this.match(NAME) ?? this.match(/\d+/y) ?? this.match(SPECIAL);
    if (name === undefined) return this.badSubstitution(from, isQuoted);
    const index = this.isBash && this.skip("[") ? wordOf(this.parts({ end: "]", isQuoted: true })) : undefined;
    // `${!prefix*}` stands for names of variables
    if (operator === "!" && this.match(/[@*]\}/y)) return { kind: "parameter", name, operator: "!*" };
    if (this.skip("}")) return { kind: "parameter", name, index, operator };
    if (operator === "length") return this.badSubstitution(from, isQuoted);
    const until = (end: string): ShellWord => wordOf(this.parts({ end, isQuoted }));
    const found = this.match(OPERATORS[this.dialect]);
    if (found === undefined) return this.badSubstitution(from, isQuoted);
    const parameter = { kind: "parameter", name, index, operator: (operator ?? "") + found } as const;
    if (/^[#%]/.test(found)) return { ...parameter, word: this.patternWord() };
    if (found.startsWith("/")) {
      // `${x/#/y}` adds a prefix; `${x///y}` replaces a slash
      const word = this.patternWord("/", found.length === 2 && found !== "//");
      return this.text[this.at - 1] === "/" ? { ...parameter, word, second: until("}") } : { ...parameter, word };
    }
    if (found === ":") {
      const [word, more] = this.slice();
      return { ...parameter, word, second: more };
    }
    return { ...parameter, word: until("}") };
  }

  /** Handles an invalid `${…}`. Busybox reports it while parsing, and other shells when it is expanded. */
  private badSubstitution(from: number, isQuoted: boolean): Parameter {
    this.parts({ end: "}", isQuoted });
    if (this.dialect === "ash") throw this.syntaxError("Bad substitution");
    return { kind: "parameter", name: this.text.slice(from, this.at - 1), operator: "wrong" };
  }

  /** Reads a pattern up to `}` or `end`. Quotes in a pattern take effect even inside double quotes. */
  private patternWord(end?: string, mayBeEmpty = false): ShellWord {
    const parts = new PartCollector(false);
    for (;;) {
      const char = this.text[this.at];
      if (char === undefined) throw this.unterminatedError("Missing '}'", "}");
      if (char === "}" || (char === end && (!parts.isEmpty || mayBeEmpty))) {
        this.at++;
        return wordOf(parts.done());
      }
      const part = this.quotation(char) ?? (char === "$" || char === "`" ? this.expansion(false) : undefined);
      if (part) parts.add(...part);
      else {
        parts.addText(char);
        this.at++;
      }
    }
  }

  /** Parses the `offset:length}` of a substring expansion. */
  private slice(): [ShellWord, ShellWord | undefined] {
    const parts = [new PartCollector(true)];
    let unterminatedError = 0;
    for (;;) {
      const char = this.text[this.at];
      if (char === undefined) throw this.unterminatedError("Missing '}'", "}");
      if (char === "}") break;
      const part = char === "$" || char === "`" ? this.expansion(true) : undefined;
      if (part) {
        parts.at(-1)?.add(...part);
        continue;
      }
      this.at++;
      unterminatedError +=
        char === "(" || char === "?" ? 1 : char === ")" || (char === ":" && unterminatedError > 0) ? -1 : 0;
      if (char === ":" && unterminatedError === 0 && parts.length === 1) parts.push(new PartCollector(true));
      else parts.at(-1)?.addText(char);
    }
    this.at++;
    return [wordOf(parts[0].done()), parts[1] && wordOf(parts[1].done())];
  }
}

/** Characters that are special when unquoted. */
const SPECIAL_CHARACTERS = /[*?[~\\]|[+@!]\(/;

export function wordOf(parts: readonly WordPart[]): ShellWord {
  let plain = "";
  for (const part of parts) {
    const inside = part.kind === "quotes" ? part.parts : [part];
    for (const innerPart of inside) {
      if (innerPart.kind !== "text" || (!innerPart.isQuoted && SPECIAL_CHARACTERS.test(innerPart.text)))
        return { parts };
      plain += innerPart.text;
    }
  }
  return { parts, plain };
}
