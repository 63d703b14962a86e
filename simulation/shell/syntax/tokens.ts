/** The shell's lexer. It reads one token at a time, because a character's meaning depends on the parser's context. */

import { TextBuilder } from "../../lib/io/builder.js";
import { ShellSyntaxError } from "../errors.js";
import type { Dialect } from "./dialect.js";
import { createWord, joinLiteralParts, ShellScanner } from "./scanner.js";
import { unquotedText } from "./test-words.js";
import type { Redirection, ShellWord } from "./tree.js";

/** `offset` is the token's offset in the script. */
export type ShellToken =
  | { readonly kind: "word"; readonly word: ShellWord; readonly offset: number }
  /** A "sign" is a control operator such as `&&`, a line break (`newline`), or the end of the input (`end`). */
  | { readonly kind: "sign"; readonly sign: string; readonly offset: number }
  | {
      readonly kind: "redirection";
      readonly operator: string;
      /** The file descriptor before the operator, as in `2>`. */
      readonly fd?: number;
      /** The name in `{name}>`. */
      readonly fdVariable?: string;
      readonly offset: number;
    };

/** Words that begin a compound command. */
export const OPENERS: ReadonlySet<string> = new Set(["{", "[[", "if", "while", "until", "for", "case", "function"]);
/** Words that end a list of commands. */
export const CLOSERS: ReadonlySet<string> = new Set(["then", "else", "elif", "fi", "do", "done", "esac", "}"]);
const RESERVED: ReadonlySet<string> = new Set([...OPENERS, ...CLOSERS, "!", "in", "time"]);
/** Reserved words that dash does not have. */
const NON_DASH_RESERVED: ReadonlySet<string> = new Set(["[[", "function", "time"]);
export const isReservedWord = (word: string, isDash: boolean): boolean =>
  RESERVED.has(word) && !(isDash && NON_DASH_RESERVED.has(word));
/** Words of bash's grammar that mockube lacks. */
const UNSIMULATED_KEYWORDS: ReadonlySet<string> = new Set(["coproc", "select"]);
const CONTROL_OPERATORS = /&&|\|\||;;|[;&|()]/y;
const BASH_CONTROL_OPERATORS = /&&|\|\||\|&|;;&|;;|;&|[;&|()]/y;
/** An optional file descriptor, then the operator. */
const REDIRECTIONS: Readonly<Record<Dialect, RegExp>> = {
  dash: /(\d)?(<<-|<<|<&|<>|<|>>|>&|>\||>)/y,
  ash: /(\d+)?(<<-|<<|<&|<>|<|>>|>&|>\||>|&>)/y,
  // The second group is a `{variable}`, and the fourth `&>` or `&>>`.
  bash: /(?:(\d+)|\{([A-Za-z_]\w*)\})?(<<<|<<-|<<|<&|<>|<|>>|>&|>\||>)|(&>>?)/y,
};

// Values for a syntax error's `isUnfinished`.
/** The input ended in the middle of a command, so more input could make it valid. */
const UNFINISHED_INPUT = true;
/** The input is invalid, whatever follows. */
const INVALID_INPUT = false;

interface ShellLanguage {
  readonly dialect: Dialect;
  readonly aliases?: ReadonlyMap<string, string>;
  readonly isInInteractiveSession?: boolean;
  /** The options of `shopt` that are set. */
  readonly shoptOptions?: ReadonlySet<string>;
}

export abstract class ShellLexer extends ShellScanner {
  /** The token that `peek` has read ahead, until it is consumed. */
  protected token: ShellToken | undefined;
  /** Here-documents whose text begins on the next line. */
  protected pendingHereDocs: { readonly redirection: Redirection; readonly stripsTabs: boolean }[] = [];
  /** The offset after the last line break that was neither quoted nor escaped. */
  private lineStart = 0;

  constructor(
    text: string,
    protected readonly language: ShellLanguage,
    firstLine = 1,
  ) {
    super(text, language.dialect);
    this.line = firstLine;
  }

  /** Whether words may contain extended glob groups such as `@(a|b)`: after `shopt -s extglob`. */
  protected override get hasGroups(): boolean {
    return this.language.shoptOptions?.has("extglob") === true;
  }

  /** The text that is not read yet. */
  get rest(): string {
    return this.text.slice(this.position);
  }

  get currentLine(): number {
    return this.line;
  }

  protected peek(): ShellToken {
    this.token ??= this.read();
    return this.token;
  }

  protected advanceToken(): ShellToken {
    const token = this.peek();
    this.token = undefined;
    return token;
  }

  /** Whether the next token is the given control operator, such as `&&`, "newline" or "end". */
  protected isSign(sign: string): boolean {
    const token = this.peek();
    return token.kind === "sign" && token.sign === sign;
  }

  protected acceptSign(sign: string): boolean {
    if (!this.isSign(sign)) return false;
    this.advanceToken();
    return true;
  }

  protected skipBlanks(): void {
    for (;;) {
      const char = this.text[this.position];
      if (char === " " || char === "\t") this.position++;
      else if (char === "\\" && this.text[this.position + 1] === "\n") {
        this.position += 2;
        this.line++;
      } else if (char === "#") this.match(/#[^\n]*/y);
      else return;
    }
  }

  protected read(): ShellToken {
    this.skipBlanks();
    const offset = this.position;
    if (offset >= this.text.length) {
      if (this.mayHaveMoreInput && offset > this.lineStart && this.text.endsWith("\\\n"))
        throw this.syntaxError("end of file unexpected", UNFINISHED_INPUT);
      this.readHereDocs();
      return { kind: "sign", sign: "end", offset };
    }
    if (this.text[offset] === "\n") {
      this.position++;
      this.line++;
      this.readHereDocs();
      this.lineStart = this.position;
      return { kind: "sign", sign: "newline", offset };
    }

    if (this.text[offset + 1] === "\\" && this.match(/[&|;<>]\\\n[&|;<>]/y))
      throw this.unsimulatedError("a line break inside an operator");
    const { isBash, isDash } = this;
    const redirection = REDIRECTIONS[this.language.dialect];
    redirection.lastIndex = offset;
    const match = redirection.exec(this.text);
    // `<(` and `>(` start a process substitution, which is a word.
    const isProcessSubstitution = !isDash && match?.[0].length === 1 && this.text[offset + 1] === "(";
    if (match && !isProcessSubstitution) {
      this.position += match[0].length;
      const [, fileDescriptor] = match;
      const [variable, operator] = isBash ? [match[2], match[3] ?? match[4]] : [undefined, match[2]];
      return {
        kind: "redirection",
        operator,
        fdVariable: variable,
        offset,
        ...(fileDescriptor === undefined ? {} : { fd: Number(fileDescriptor) }),
      };
    }

    const controlOperator = isProcessSubstitution
      ? undefined
      : this.match(isBash ? BASH_CONTROL_OPERATORS : CONTROL_OPERATORS);
    if (controlOperator) return { kind: "sign", sign: controlOperator, offset };
    return { kind: "word", word: this.readWord(), offset };
  }

  /** Returns a token's text if it is an unquoted literal word. */
  protected literalText(token = this.peek()): string | undefined {
    return token.kind === "word" ? unquotedText(token.word) : undefined;
  }

  protected peekReservedWord(): string | undefined {
    const literal = this.literalText();
    return literal !== undefined && isReservedWord(literal, this.isDash) ? literal : undefined;
  }

  /** Refuses a command that bash has and mockube does not. */
  protected rejectUnsimulated(): void {
    const literal = this.isBash ? this.literalText() : undefined;
    if (literal !== undefined && UNSIMULATED_KEYWORDS.has(literal)) throw this.unsimulatedError(literal);
  }

  protected accept(word: string): boolean {
    if (this.peekReservedWord() !== word) return false;
    this.advanceToken();
    return true;
  }

  protected expect(word: string): void {
    if (!this.accept(word)) throw this.unexpectedTokenError(word);
  }

  /** Names the current token as the syntax errors of dash and ash do. */
  private describeToken(): string {
    const token = this.peek();
    const names: Readonly<Record<string, string>> = { end: "end of file", newline: "newline" };
    if (token.kind === "redirection") return "redirection";
    if (token.kind === "sign") return names[token.sign] ?? `"${token.sign}"`;
    const reservedWord = this.peekReservedWord();
    return reservedWord === undefined ? "word" : `"${reservedWord}"`;
  }

  /** Builds the syntax error for the current token, with one message each for dash, ash and bash. */
  protected unexpectedTokenError(expected?: string): ShellSyntaxError {
    const token = this.peek();
    const isEnd = token.kind === "sign" && token.sign === "end";
    const name = this.describeToken();
    const hint = expected === undefined ? "" : ` (expecting "${expected}")`;
    const line = token.kind === "sign" && token.sign === "newline" ? this.line - 1 : this.line;
    const sourceText = this.text.slice(token.offset, this.position).trim() || "newline";
    const bashMessage = isEnd
      ? "syntax error: unexpected end of file"
      : `syntax error near unexpected token \`${sourceText}'`;
    const messages = [
      `Syntax error: ${name} unexpected${hint}`,
      `syntax error: unexpected ${name}${hint}`,
      bashMessage,
    ] as const;

    if (isEnd) {
      // Bash reports an unexpected EOF on the line after the last.
      const reportedLine = this.isBash && !this.text.endsWith("\n") ? line + 1 : line;
      return new ShellSyntaxError(messages, reportedLine, UNFINISHED_INPUT);
    }
    const start = this.text.lastIndexOf("\n", token.offset - 1) + 1;
    return new ShellSyntaxError(messages, line, INVALID_INPUT, this.text.slice(start).split("\n", 1)[0]);
  }

  protected skipNewlines(): void {
    while (this.isSign("newline")) this.advanceToken();
  }

  /** Reads the bodies of here-documents, which begin after the current line. */
  protected readHereDocs(): void {
    for (const { redirection, stripsTabs } of this.pendingHereDocs.splice(0)) {
      const isQuoted = redirection.target.parts.some((part) => part.kind !== "text" || part.isQuoted);
      const delimiter = redirection.target.parts
        .map((part) => {
          if (part.kind === "text") return part.text;
          if (part.kind === "quotes") return joinLiteralParts(part.parts);
          throw this.unsimulatedError("an expansion in the delimiter of a here-document");
        })
        .join("");
      const text = this.readHereDocText(delimiter, { stripsTabs, isQuoted });
      redirection.target = isQuoted
        ? createWord([{ kind: "quotes", parts: [{ kind: "text", text, isQuoted: true }] }])
        : this.parseHereDocBody(text);
    }
  }

  /** Reads lines up to the delimiter. `stripsTabs` stands for `<<-`, which removes leading tabs. */
  private readHereDocText(delimiter: string, { stripsTabs = false, isQuoted = false }): string {
    const text = new TextBuilder();
    let isContinued = false;
    let joined = "";
    while (this.position < this.text.length) {
      const newlineIndex = this.text.indexOf("\n", this.position);
      let line = this.text.slice(this.position, newlineIndex < 0 ? this.text.length : newlineIndex);
      this.position = newlineIndex < 0 ? this.text.length : newlineIndex + 1;
      this.line++;
      if (stripsTabs && !isContinued) line = line.replace(/^\t+/, "");
      if (line === delimiter && !isContinued) return text.toString();
      // Bash joins continued lines before it looks for the delimiter.
      joined = isContinued ? joined.slice(0, -1) + line : line;
      if (this.isBash && joined === delimiter)
        throw this.unsimulatedError("a line break in the end of a here-document");
      isContinued = !isQuoted && endsInEscape(line);
      text.add(newlineIndex < 0 ? line : `${line}\n`);
    }
    // If no more text can follow, the end of the script also ends the here-document, as in real shells.
    if (this.mayHaveMoreInput) throw this.unterminatedError("end of file unexpected", "<<");
    return text.toString();
  }

  /** Parses the body of a here-document with an unquoted delimiter. */
  abstract parseHereDocBody(text: string): ShellWord;
}

/** Whether a line ends in a backslash that is not itself escaped. */
export function endsInEscape(line: string): boolean {
  let count = 0;
  while (line[line.length - 1 - count] === "\\") count++;
  return count % 2 === 1;
}
