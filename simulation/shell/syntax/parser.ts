/**
 * The shell's recursive descent parser. Commands are parsed one at a time, so the lines before a syntax error still
 * run. A "sign" is an operator token, a newline or the end of the input. A chain is a series of pipelines joined by
 * `&&` or `||`.
 */

import { singleQuote } from "../../../api/machinery/single-quote.js";
import { countWork, STEPS_PER_ITEM, withWorkLimit } from "../../../api/machinery/work.js";
import { isNotSimulatedError } from "../../kernel/unsimulated.js";
import { ShellError, ShellSyntaxError } from "../errors.js";
import { expandBraces } from "../expansion/braces.js";
import { isVariableName } from "../state/variables.js";
import { createWord, literalWord } from "./scanner.js";
import { parseTestExpression, type TestWords } from "./test-words.js";
import { CLOSERS, OPENERS, ShellLexer, type ShellToken } from "./tokens.js";
import type {
  AndOrList,
  Assignment,
  CaseBranch,
  CommandList,
  Pipeline,
  Redirection,
  ShellCommand,
  ShellWord,
  WordPart,
} from "./tree.js";

const ASSIGNMENT = /^([A-Za-z_]\w*)(\+?)=/;
const ARRAY_ELEMENT_START = /^([A-Za-z_]\w*)\[/;
/** Commands whose arguments can be assignments. */
export const DECLARATION_COMMANDS = new Set(["export", "readonly", "local", "declare", "typeset"]);

/** Source: POSIX, 2.15. */
export const SPECIAL_BUILTINS: ReadonlySet<string> = new Set(
  ": . break continue eval exec exit export readonly return set shift times trap unset".split(" "),
);
const NEXT_WORD = /^(?:[ \t]|\\\n)*([^\s;&|()<>]*)/;

/** Returns a list with one text part, or an empty list if the text is empty. */
const textParts = (text: string, { isQuoted }: { isQuoted: boolean }): WordPart[] =>
  text === "" ? [] : [{ kind: "text", text, isQuoted }];

/** Whether an array item starts with an unquoted `[`, as `[key]=value` does. */
export function startsWithKey(word: ShellWord | undefined): boolean {
  const firstPart = word?.parts[0];
  return firstPart?.kind === "text" && !firstPart.isQuoted && firstPart.text.startsWith("[");
}

export class ShellParser extends ShellLexer {
  /** Parses the next line of commands, or returns undefined at the end. Throws ShellSyntaxError. */
  next(): CommandList | undefined {
    return withWorkLimit("expression", () => this.parseLine(), ShellError);
  }

  private parseLine(): CommandList | undefined {
    this.skipNewlines();
    if (this.isSign("end")) return undefined;
    const list = this.parseList("line");
    // Do not look ahead, because the current line must run before the next is read.
    if (!this.acceptSign("newline") && !this.acceptSign("end")) throw this.unexpectedTokenError();
    return list;
  }

  /** Parses the rest of the script. */
  parseAll(): CommandList {
    const lists: AndOrList[] = [];
    for (let list = this.next(); list; list = this.next()) lists.push(...list);
    return lists;
  }

  protected override parse(text: string): CommandList {
    try {
      return this.parseEnclosed(text, (inner) => inner.parseAll());
    } catch (error) {
      // Bash parses the text in backquotes only when it runs, and goes on after an error in it.
      if (!this.isBash || !(error instanceof ShellSyntaxError) || isNotSimulatedError(error.message)) throw error;
      return this.parseEnclosed(`eval ${singleQuote(text)}`, (inner) => inner.parseAll());
    }
  }

  /** Parses text whose end is known, so that no further input can complete it. */
  private parseEnclosed<T>(text: string, parse: (inner: ShellParser) => T): T {
    try {
      return parse(new ShellParser(text, this.language, this.line));
    } catch (error) {
      if (error instanceof ShellSyntaxError) error.isUnfinished = false;
      throw error;
    }
  }

  protected override parseSubshellBody(): CommandList {
    // After `$(` or `<(` there is no lookahead token, and `advanceToken` would skip the first word.
    this.token = undefined;
    const body = this.parseList();
    this.expectClosingParenthesis();
    return body;
  }

  override parseHereDocBody(text: string): ShellWord {
    const parts = this.parseEnclosed(text, (inner) =>
      inner.readWordParts({ closingDelimiter: undefined, isQuoted: true }),
    );
    return createWord([{ kind: "quotes", parts }]);
  }

  /** Parses chains up to the end of the enclosing block, or only up to the end of the line. */
  private parseList(extent: "block" | "line" = "block"): CommandList {
    const isOneLine = extent === "line";
    const chains: AndOrList[] = [];
    if (!isOneLine) this.skipNewlines();
    while (!this.isAtListEnd()) {
      const { offset } = this.peek();
      const chain = this.parseChain();
      const isBackground = this.isSign("&");
      const text = this.text.slice(offset, this.peek().offset).trim();
      chains.push({ ...chain, isBackground, text });
      if (isBackground || this.isSign(";")) this.advanceToken();
      else if (!this.isSign("newline") || isOneLine) break;
      if (!isOneLine) this.skipNewlines();
      if (["&", ";", "|", "&&", "||"].some((sign) => this.isSign(sign))) throw this.unexpectedTokenError();
    }
    return chains;
  }

  /** Whether a list of commands ends here. */
  private isAtListEnd(): boolean {
    while (this.replaceAlias(this.peek()));
    const token = this.peek();
    if (token.kind === "sign") return token.sign !== "(";
    return CLOSERS.has(this.peekReservedWord() ?? "");
  }

  private parseChain(): Pick<AndOrList, "first" | "rest"> {
    const first = this.parsePipeline();
    const rest: { isAnd: boolean; pipeline: Pipeline }[] = [];
    while (this.isSign("&&") || this.isSign("||")) {
      const isAnd = this.isSign("&&");
      this.advanceToken();
      this.skipNewlines();
      rest.push({ isAnd, pipeline: this.parsePipeline() });
    }
    return { first, rest };
  }

  private parsePipeline(): Pipeline {
    let isNegated = false;
    const isTimed = this.accept("time");
    while (this.accept("!")) {
      isNegated = !isNegated;
      if (!this.isBash && this.peekReservedWord() === "!") throw this.unexpectedTokenError();
    }
    const commands = [this.parseCommand()];
    while (this.isSign("|") || this.isSign("|&")) {
      // `a |& b` is short for `a 2>&1 | b`.
      if (this.isSign("|&")) {
        const last = commands.pop() as ShellCommand;
        const merge = { operator: ">&", fd: 2, target: literalWord("1") };
        commands.push({ ...last, redirections: [...last.redirections, merge] });
      }
      this.advanceToken();
      this.skipNewlines();
      commands.push(this.parseCommand());
    }
    return { isNegated, isTimed, commands };
  }

  private parseCommand(): ShellCommand {
    return this.withNestingLimit(() => {
      while (this.replaceAlias(this.peek()));
      const { line } = this;
      const compound = this.parseCompoundCommand(line);
      if (!compound) return this.parseSimpleCommand(line);
      const redirections = [...compound.redirections];
      while (this.peek().kind === "redirection") redirections.push(this.parseRedirection());
      return { ...compound, redirections };
    });
  }

  private parseCompoundCommand(line: number): ShellCommand | undefined {
    const common = { line, redirections: [] };
    if (this.isSign("(")) {
      const expression = this.tryParseArithmetic();
      if (expression) return { kind: "number", expression, ...common };
      return { kind: "subshell", body: this.parseSubshellBody(), ...common };
    }

    const word = this.peekReservedWord();
    if (word === undefined) {
      this.rejectUnsimulated();
      return undefined;
    }
    if (CLOSERS.has(word)) throw this.unexpectedTokenError();
    if (!OPENERS.has(word)) return undefined;

    this.advanceToken();
    if (word === "{") return { kind: "group", body: this.parseListUntil("}"), ...common };
    if (word === "[[") return { kind: "test", test: parseTestExpression(this.createTestReader()), ...common };
    if (word === "if") return { kind: "if", ...this.parseIf(), ...common };
    if (word === "case") return { kind: "case", ...this.parseCase(), ...common };
    if (word === "for") return { ...this.parseFor(), ...common };
    if (word === "function") return this.parseFunctionBody(this.parseFunctionName(), line);
    return {
      kind: "while",
      isUntil: word === "until",
      test: this.parseListUntil("do"),
      body: this.parseListUntil("done"),
      ...common,
    };
  }

  /** Tries to parse bash's `((…))`. If that fails, backtracks so that the text can be parsed as nested subshells. */
  private tryParseArithmetic(): ShellWord | undefined {
    const { offset } = this.peek();
    if (!this.isBash || this.text[offset + 1] !== "(") return undefined;
    const startLine = this.line;
    this.position = offset + "((".length;
    this.advanceToken();
    const expression = this.readArithmeticWord("))");
    if (expression) return expression;

    this.position = offset + "(".length;
    this.line = startLine;
    return undefined;
  }

  /** Parses `name` or `name()` after the keyword `function`. */
  private parseFunctionName(): string {
    const name = this.literalText();
    if (name === undefined) throw this.syntaxError("Bad function name");
    this.advanceToken();
    if (this.acceptSign("(")) this.expectClosingParenthesis();
    return name;
  }

  private expectClosingParenthesis(): void {
    if (!this.acceptSign(")")) throw this.unexpectedTokenError(")");
  }

  private expectWord(): ShellWord {
    const token = this.peek();
    if (token.kind !== "word") throw this.unexpectedTokenError();
    this.advanceToken();
    return token.word;
  }

  /** Parses a non-empty list and its closing keyword. */
  private parseListUntil(end: string): CommandList {
    const list = this.parseList();
    if (list.length === 0) throw this.unexpectedTokenError(this.isSign("end") ? end : undefined);
    this.expect(end);
    return list;
  }

  private parseIf() {
    const branches = [{ test: this.parseListUntil("then"), body: this.parseList() }];
    while (this.accept("elif")) branches.push({ test: this.parseListUntil("then"), body: this.parseList() });
    if (branches.some(({ body }) => body.length === 0)) throw this.unexpectedTokenError();
    const otherwise = this.accept("else") ? this.parseListUntil("fi") : undefined;
    if (!otherwise) this.expect("fi");
    return { branches, otherwise };
  }

  /** Parses `for name in …` or bash's `for ((start; test; step))`. The second form becomes a node of kind `count`. */
  private parseFor() {
    if (this.isBash && this.isSign("(") && this.text[this.peek().offset + 1] === "(") {
      this.position = this.peek().offset + 2;
      this.advanceToken();
      const start = this.readArithmeticWord(";");
      const test = this.readArithmeticWord(";");
      const step = this.readArithmeticWord("))");
      if (!start || !test || !step) throw this.syntaxError("Bad for loop");
      return { kind: "count", expressions: [start, test, step], body: this.parseLoopBody() } as const;
    }

    const { kind, offset: nameOffset } = this.peek();
    const name = this.literalText() ?? this.text.slice(nameOffset, this.position);
    // Bash checks the name when the loop runs.
    if (this.isBash ? kind !== "word" : !isVariableName(name)) throw this.syntaxError("Bad for loop variable");
    this.advanceToken();
    this.skipNewlines();

    let words: ShellWord[] | undefined;
    let text: string | undefined;
    if (this.accept("in")) {
      words = [];
      const { offset } = this.peek();
      for (let token = this.peek(); token.kind === "word"; token = this.peek()) {
        words.push(...this.applyBraceExpansion(token.word));
        this.advanceToken();
      }
      text = this.text.slice(offset, this.peek().offset).trim();
      if (!this.isSign(";") && !this.isSign("newline")) throw this.unexpectedTokenError();
    }
    return { kind: "for", name, words, text, body: this.parseLoopBody() } as const;
  }

  private parseLoopBody(): CommandList {
    this.acceptSign(";");
    this.skipNewlines();
    if (this.accept("{")) return this.parseListUntil("}");
    this.expect("do");
    return this.parseListUntil("done");
  }

  private parseCase() {
    const token = this.advanceToken();
    if (token.kind !== "word") throw this.unexpectedTokenError();
    const text = this.text.slice(token.offset, this.position);
    this.skipNewlines();
    this.expect("in");
    this.skipNewlines();
    const branches: CaseBranch[] = [];
    while (!this.accept("esac")) {
      branches.push(this.parseCaseBranch());
      this.skipNewlines();
    }
    return { word: token.word, text, branches };
  }

  /** Parses `pattern | pattern) commands ;;`. The last branch may omit the `;;`. */
  private parseCaseBranch(): CaseBranch {
    this.acceptSign("(");
    const patterns = [this.expectWord()];
    while (this.acceptSign("|")) patterns.push(this.expectWord());
    this.expectClosingParenthesis();

    const body = this.parseList();
    const end = [";;", ";&", ";;&"].find((sign) => this.acceptSign(sign));
    if (end === undefined && this.peekReservedWord() !== "esac") throw this.unexpectedTokenError(";;");
    return { patterns, body, terminator: end ?? ";;" };
  }

  private parseFunctionBody(name: string, line: number): ShellCommand {
    this.skipNewlines();
    const { offset } = this.peek();
    if (this.isBash && !this.isSign("(") && this.peekReservedWord() === undefined) throw this.unexpectedTokenError();
    const body = this.parseCommand();
    const text = this.text.slice(offset, this.peek().offset).trim();
    return { kind: "function", name, body, text, line, redirections: [] };
  }

  private parseSimpleCommand(line: number): ShellCommand {
    const assignments: Assignment[] = [];
    const words: ShellWord[] = [];
    const redirections: Redirection[] = [];
    for (let token = this.peek(); token.kind !== "sign"; token = this.peek()) {
      if (token.kind === "redirection") {
        redirections.push(this.parseRedirection());
        continue;
      }
      const wasAlias = words.length === 0 && this.replaceAlias(token);
      if (!wasAlias) this.addWordOrAssignment(token.word, words, assignments);
    }

    const partCount = assignments.length + words.length + redirections.length;
    if (partCount === 0) throw this.unexpectedTokenError();
    if (words.length > 0 && assignments.some(({ index, items }) => index || items))
      throw this.unsimulatedError("an array in the environment of a command");
    if (this.isBash && this.isSign("(") && (words[0]?.plain === "let" || assignments.at(-1)?.index))
      throw this.unsimulatedError("a parenthesis after let or an element's assignment");
    const isSingleWord = partCount === 1 && words.length === 1;
    if (isSingleWord && this.isSign("(")) return this.parseFunctionDefinition(words[0], line);
    return { kind: "simple", assignments, words, redirections, line };
  }

  /** Consumes the current word of a simple command, and appends it to the command's words or leading assignments. */
  private addWordOrAssignment(word: ShellWord, words: ShellWord[], assignments: Assignment[]): void {
    const isBeforeCommandName = words.length === 0;
    const mayBeAssignment = isBeforeCommandName || DECLARATION_COMMANDS.has(words[0].plain ?? "");
    const assignment = mayBeAssignment ? this.parseAssignment(word) : undefined;
    if (assignment?.index && !isBeforeCommandName) throw this.unsimulatedError("declaring an element of an array");
    // An array assignment has already consumed its tokens.
    if (!assignment?.items) this.advanceToken();
    if (!assignment) words.push(...this.applyBraceExpansion(word));
    else if (isBeforeCommandName) assignments.push(assignment);
    else words.push({ ...word, assignment });
  }

  /** Parses a function definition: `name() …`. */
  private parseFunctionDefinition(word: ShellWord, line: number): ShellCommand {
    if (word.plain === undefined && this.isBash) throw this.unsimulatedError("an expansion in a function's name");
    if (word.plain === undefined || (this.isDash && (!isVariableName(word.plain) || SPECIAL_BUILTINS.has(word.plain))))
      throw this.syntaxError("Bad function name");
    this.advanceToken();
    this.expectClosingParenthesis();
    return this.parseFunctionBody(word.plain, line);
  }

  /** For each expanded alias, how much of the script follows its text. Later expansions inside it do not change that. */
  private readonly lengthAfterAlias = new Map<string | undefined, number>();

  /** If the token is an alias, splices its text into the script, to be read next. Returns whether it did. */
  private replaceAlias(token: ShellToken): boolean {
    const { aliases, shoptOptions, isInInteractiveSession } = this.language;
    if (this.isBash && !isInInteractiveSession && !shoptOptions?.has("expand_aliases")) return false;
    const aliasName = aliases?.size ? this.literalText(token) : undefined;
    const text = aliasName === undefined ? undefined : aliases?.get(aliasName);
    // An alias is not expanded within its own text, so `alias ls='ls -l'` does not recurse. Source: POSIX, 2.3.1.
    const isWithinItself = this.text.length - token.offset > (this.lengthAfterAlias.get(aliasName) ?? Infinity);
    if (text === undefined || isWithinItself) return false;
    // A blank at the end would make the shell expand the next word too.
    const isChained = text.endsWith(" ") && aliases?.has(NEXT_WORD.exec(this.rest)?.[1] ?? "");
    if (isChained) throw this.unsimulatedError("an alias after one that ends in a blank");
    if (this.isBash && /<<.*\n/.test(text)) throw this.unsimulatedError("a here-document in an alias");
    this.lengthAfterAlias.set(aliasName, this.text.length - this.position);
    countWork(this.text.length);
    this.text = this.text.slice(0, token.offset) + text + this.text.slice(this.position);
    this.position = token.offset;
    this.advanceToken();
    return true;
  }

  private applyBraceExpansion(word: ShellWord): readonly ShellWord[] {
    countWork(STEPS_PER_ITEM);
    return this.isBash ? expandBraces(word) : [word];
  }

  /** Parses `name=value`, `name+=value`, `name[index]=value` or `name=(…)`. */
  private parseAssignment(word: ShellWord): Assignment | undefined {
    const [first, ...rest] = word.parts;
    if (first?.kind !== "text" || first.isQuoted) return undefined;
    const [head, name, plus] = ASSIGNMENT.exec(first.text) ?? [];
    // Only bash has `+=` and arrays.
    if (!this.isBash && (head === undefined || plus)) return undefined;
    if (head === undefined) return this.parseElementAssignment(word.parts, ARRAY_ELEMENT_START.exec(first.text)?.[1]);

    const valueText = first.text.slice(head.length);
    const parts: WordPart[] = valueText === "" ? rest : [{ ...first, text: valueText }, ...rest];
    const items =
      this.isBash && parts.length === 0 && this.text[this.position] === "(" ? this.parseArrayItems() : undefined;
    return { name, isAppend: plus === "+", value: createWord(parts), ...(items ? { items } : {}) };
  }

  /** Parses `name[index]=value`. The word's parts belong to the index up to the first unquoted `]=` or `]+=`. */
  private parseElementAssignment(parts: readonly WordPart[], name: string | undefined): Assignment | undefined {
    if (name === undefined) return undefined;
    const index: WordPart[] = [];
    for (const [i, part] of parts.entries()) {
      if (part.kind !== "text" || part.isQuoted) {
        index.push(part);
        continue;
      }
      const text = i === 0 ? part.text.slice(`${name}[`.length) : part.text;
      const match = /^(.*?)\](\+?)=(.*)$/s.exec(text);
      if (!match) {
        index.push({ kind: "text", text, isQuoted: true });
        continue;
      }

      const [, endOfIndex, plus, startOfValue] = match;
      if (endOfIndex.split("[").length > endOfIndex.split("]").length || (i === 0 && endOfIndex === "")) break;
      return {
        name,
        index: createWord([...index, ...textParts(endOfIndex, { isQuoted: true })]),
        isAppend: plus === "+",
        value: createWord([...textParts(startOfValue, { isQuoted: false }), ...parts.slice(i + 1)]),
      };
    }
    throw this.unsimulatedError(`this subscript of ${name}`);
  }

  /** Parses the `(…)` of an array assignment. */
  private parseArrayItems(): readonly ShellWord[] {
    this.advanceToken();
    this.position++;
    const items: ShellWord[] = [];
    for (;;) {
      this.skipNewlines();
      const token = this.advanceToken();
      if (token.kind === "sign" && token.sign === ")") return items;
      if (token.kind === "sign" && token.sign === "(") throw this.unsimulatedError("a parenthesis in an array");
      if (token.kind !== "word") {
        // Put the token back, so that the error names it.
        this.token = token;
        throw this.unexpectedTokenError(")");
      }
      items.push(...(startsWithKey(token.word) ? [token.word] : this.applyBraceExpansion(token.word)));
    }
  }

  private parseRedirection(): Redirection {
    const { operator, fd: fileDescriptor, fdVariable } = this.advanceToken() as ShellToken & { kind: "redirection" };
    const redirection: Redirection = {
      operator: operator === "<<-" ? "<<" : operator,
      fd: fileDescriptor,
      fdVariable,
      target: this.expectWord(),
    };
    if (operator === "<<" || operator === "<<-")
      this.pendingHereDocs.push({ redirection, stripsTabs: operator === "<<-" });
    return redirection;
  }

  /** Creates the token reader that the parser of `[[ ]]` uses. */
  private createTestReader(): TestWords {
    return {
      peek: () => {
        this.skipNewlines();
        const token = this.peek();
        if (token.kind === "word") return token.word;
        if (token.kind === "redirection" && token.fd === undefined && /^[<>]$/.test(token.operator))
          return token.operator;
        if (token.kind === "sign" && token.sign !== "end") return token.sign;
        throw this.unexpectedTokenError("]]");
      },
      take: () => void this.advanceToken(),
      readPattern: (isRegex) => {
        this.skipBlanks();
        const word = this.readWord(isRegex, this.isBash);
        if (word.parts.length === 0) throw this.unexpectedTokenError();
        return word;
      },
      syntaxError: () => this.unexpectedTokenError(),
    };
  }
}
