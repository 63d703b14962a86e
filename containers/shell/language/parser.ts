/**
 * The shell's recursive descent parser. Commands are parsed one at a time, so the lines before a syntax error still
 * run. A "sign" is an operator token, a newline or the end of the input. A chain is a series of pipelines joined by
 * `&&` or `||`.
 */
import { expandBraces } from "./braces.js";
import { createWord } from "./scanner.js";
import { parseTestExpression, type TestWords } from "./test-words.js";
import { ShellLexer, type ShellToken } from "./tokens.js";
import type {
  Assignment,
  Branch,
  Chain,
  CommandList,
  Pipeline,
  Redirection,
  ShellCommand,
  ShellWord,
  WordPart,
} from "./tree.js";

const ASSIGNMENT = /^([A-Za-z_]\w*)(\+?)=/;
/**
 * Matches an assignment in shells that have no `+=`. The empty group keeps the capture numbers the same as in
 * ASSIGNMENT.
 */
const PLAIN_ASSIGNMENT = /^([A-Za-z_]\w*)()=/;
const ARRAY_ELEMENT_START = /^([A-Za-z_]\w*)\[/;
/** Words that end a list of commands. */
const CLOSERS = new Set(["then", "else", "elif", "fi", "do", "done", "esac", "}"]);
/** Commands whose arguments can be assignments. */
const DECLARATION_COMMANDS = new Set(["export", "readonly", "local", "declare", "typeset"]);

export class ShellParser extends ShellLexer {
  /** Parses the next line of commands, or returns undefined at the end. Throws ShellSyntaxError. */
  next(): CommandList | undefined {
    while (this.isSign("newline")) this.advanceToken();
    if (this.isSign("end")) return undefined;
    const list = this.parseList(true);
    if (!this.isSign("newline") && !this.isSign("end")) throw this.unexpected();
    // Do not look ahead, because the current line must run before the next is read.
    this.consumeToken();
    return list;
  }

  /** Parses the rest of the script. */
  parseAll(): CommandList {
    const lists: Chain[] = [];
    for (let list = this.next(); list; list = this.next()) lists.push(...list);
    return lists;
  }

  protected override parse(text: string): CommandList {
    return new ShellParser(text, this.language, this.line).parseAll();
  }

  protected override parseSubshellBody(): CommandList {
    this.consumeToken();
    const body = this.parseList(false);
    if (!this.isSign(")")) throw this.unexpected(")");
    this.consumeToken();
    return body;
  }

  override parseHereDocBody(text: string): ShellWord {
    const inner = new ShellParser(text, this.language, this.line);
    return createWord([{ kind: "quotes", parts: inner.parts({ end: undefined, isQuoted: true }) }]);
  }

  private parseList(isOneLine: boolean): CommandList {
    const chains: Chain[] = [];
    if (!isOneLine) this.skipNewlines();
    while (!this.isAtListEnd()) {
      const { from } = this.peek();
      const chain = this.parseChain();
      const isBackground = this.isSign("&");
      const text = this.text.slice(from, this.peek().from).trim();
      chains.push({ ...chain, isBackground, text });
      if (isBackground || this.isSign(";")) this.consumeToken();
      else if (!this.isSign("newline") || isOneLine) break;
      if (!isOneLine) this.skipNewlines();
      if (["&", ";", "|", "&&", "||"].some((sign) => this.isSign(sign))) throw this.unexpected();
    }
    return chains;
  }

  /** Whether a list of commands ends here. */
  private isAtListEnd(): boolean {
    const token = this.peek();
    if (token.kind === "sign") return token.sign !== "(";
    return CLOSERS.has(this.peekReservedWord() ?? "");
  }

  private parseChain(): Pick<Chain, "first" | "rest"> {
    const first = this.parsePipeline();
    const rest: { isAnd: boolean; pipeline: Pipeline }[] = [];
    while (this.isSign("&&") || this.isSign("||")) {
      const isAnd = this.isSign("&&");
      this.consumeToken();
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
      if (!this.isBash && this.peekReservedWord() === "!") throw this.unexpected();
    }
    const commands = [this.parseCommand()];
    while (this.isSign("|") || this.isSign("|&")) {
      // `a |& b` is short for `a 2>&1 | b`.
      if (this.isSign("|&")) {
        const last = commands[commands.length - 1];
        const stderrToStdout: Redirection = {
          operator: ">&",
          number: 2,
          target: createWord([{ kind: "text", text: "1", isQuoted: false }]),
        };
        commands[commands.length - 1] = { ...last, redirections: [...last.redirections, stderrToStdout] };
      }
      this.consumeToken();
      this.skipNewlines();
      commands.push(this.parseCommand());
    }
    return { isNegated, isTimed, commands };
  }

  private parseCommand(): ShellCommand {
    return this.nested(() => {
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
      const { from } = this.peek();
      // Try `((…))` as an arithmetic command. If that fails, backtrack and parse nested subshells.
      if (this.isBash && this.text[from + 1] === "(") {
        const startLine = this.line;
        this.position = from + 2;
        this.consumeToken();
        const expression = this.expression("))");
        if (expression) return { kind: "number", expression, ...common };
        this.position = from + 1;
        this.line = startLine;
      }
      return { kind: "subshell", body: this.parseSubshellBody(), ...common };
    }
    const word = this.peekReservedWord();
    if (word === undefined) {
      this.rejectUnsimulated();
      return undefined;
    }
    if (word === "[[") {
      this.consumeToken();
      this.isTesting = this.isBash;
      const test = parseTestExpression(this.createTestReader());
      this.isTesting = false;
      return { kind: "test", test, ...common };
    }
    if (CLOSERS.has(word)) throw this.unexpected();
    if (!["{", "if", "while", "until", "for", "case", "function"].includes(word)) return undefined;
    this.consumeToken();
    if (word === "{") return { kind: "group", body: this.parseListUntil("}"), ...common };
    if (word === "if") return { kind: "if", ...this.parseIf(), ...common };
    if (word === "case") return { kind: "case", ...this.parseCase(), ...common };
    if (word === "for") return { ...this.parseFor(), ...common };
    if (word === "function") {
      const name = this.literalText();
      if (name === undefined) throw this.syntaxError("Bad function name");
      this.consumeToken();
      if (this.isSign("(")) {
        this.consumeToken();
        if (!this.isSign(")")) throw this.unexpected(")");
        this.consumeToken();
      }
      return this.parseFunctionBody(name, line);
    }
    return {
      kind: "while",
      isUntil: word === "until",
      test: this.parseListUntil("do"),
      body: this.parseListUntil("done"),
      ...common,
    };
  }

  /** Parses a non-empty list and its closing keyword. */
  private parseListUntil(end: string): CommandList {
    const list = this.parseList(false);
    if (list.length === 0) throw this.unexpected(this.isSign("end") ? end : undefined);
    this.expect(end);
    return list;
  }

  /** Discards the lookahead token, so that the next `peek()` reads a new one. */
  private consumeToken(): void {
    this.token = undefined;
  }

  private parseIf() {
    const branches = [{ test: this.parseListUntil("then"), body: this.parseList(false) }];
    while (this.accept("elif")) branches.push({ test: this.parseListUntil("then"), body: this.parseList(false) });
    if (branches.some(({ body }) => body.length === 0)) throw this.unexpected();
    const otherwise = this.accept("else") ? this.parseListUntil("fi") : undefined;
    if (!otherwise) this.expect("fi");
    return { branches, otherwise };
  }

  /** Parses `for name in …` or bash's `for ((start; test; step))`. The second form becomes a node of kind `count`. */
  private parseFor() {
    if (this.isBash && this.isSign("(") && this.text[this.peek().from + 1] === "(") {
      this.position = this.peek().from + 2;
      this.consumeToken();
      const start = this.expression(";");
      const test = this.expression(";");
      const step = this.expression("))");
      if (!start || !test || !step) throw this.syntaxError("Bad for loop");
      return { kind: "count", expressions: [start, test, step], body: this.parseLoopBody() } as const;
    }
    const name = this.literalText();
    if (name === undefined || !/^[A-Za-z_]\w*$/.test(name)) throw this.syntaxError("Bad for loop variable");
    this.consumeToken();
    this.skipNewlines();
    let words: ShellWord[] | undefined;
    let text: string | undefined;
    if (this.accept("in")) {
      words = [];
      const { from } = this.peek();
      for (let token = this.peek(); token.kind === "word"; token = this.peek()) {
        words.push(...this.applyBraceExpansion(token.word));
        this.consumeToken();
      }
      text = this.text.slice(from, this.peek().from).trim();
      if (!this.isSign(";") && !this.isSign("newline")) throw this.unexpected();
    }
    return { kind: "for", name, words, text, body: this.parseLoopBody() } as const;
  }

  private parseLoopBody(): CommandList {
    if (this.isSign(";")) this.consumeToken();
    this.skipNewlines();
    if (this.accept("{")) return this.parseListUntil("}");
    this.expect("do");
    return this.parseListUntil("done");
  }

  private parseCase() {
    const token = this.advanceToken();
    if (token.kind !== "word") throw this.unexpected();
    const text = this.text.slice(token.from, this.position);
    this.skipNewlines();
    this.expect("in");
    this.skipNewlines();
    const branches: Branch[] = [];
    while (!this.accept("esac")) {
      if (this.isSign("(")) this.consumeToken();
      const patterns: ShellWord[] = [];
      do {
        if (patterns.length > 0) this.consumeToken();
        const pattern = this.peek();
        if (pattern.kind !== "word") throw this.unexpected();
        patterns.push(pattern.word);
        this.consumeToken();
      } while (this.isSign("|"));
      if (!this.isSign(")")) throw this.unexpected(")");
      this.consumeToken();
      const body = this.parseList(false);
      const end = [";;", ";&", ";;&"].find((sign) => this.isSign(sign));
      if (end !== undefined) this.consumeToken();
      else if (this.peekReservedWord() !== "esac") throw this.unexpected(";;");
      branches.push({ patterns, body, end: end ?? ";;" });
      this.skipNewlines();
    }
    return { word: token.word, text, branches };
  }

  private parseFunctionBody(name: string, line: number): ShellCommand {
    this.skipNewlines();
    const { from } = this.peek();
    const body = this.parseCommand();
    const text = this.text.slice(from, this.peek().from).trim();
    return { kind: "function", name, body, text, line, redirections: [] };
  }

  private parseSimpleCommand(line: number): ShellCommand {
    const assignments: Assignment[] = [];
    const words: ShellWord[] = [];
    const redirections: Redirection[] = [];
    for (;;) {
      const token = this.peek();
      if (token.kind === "redirection") {
        redirections.push(this.parseRedirection());
        continue;
      }
      if (token.kind === "sign") {
        if (token.sign === "(" && words.length === 1 && assignments.length === 0 && redirections.length === 0)
          return this.parseFunctionDefinition(words[0], line);
        break;
      }
      if (words.length === 0 && this.replaceAlias(token)) continue;
      const isDeclaration = words.length > 0 && DECLARATION_COMMANDS.has(words[0].plain ?? "");
      const assignment = words.length === 0 || isDeclaration ? this.parseAssignment(token.word) : undefined;
      this.consumeToken();
      if (!assignment) words.push(...this.applyBraceExpansion(token.word));
      else if (words.length === 0) assignments.push(assignment);
      else words.push({ ...token.word, assignment });
    }
    if (assignments.length + words.length + redirections.length === 0) throw this.unexpected();
    return { kind: "simple", assignments, words, redirections, line };
  }

  /** Parses a function definition: `name() …`. */
  private parseFunctionDefinition(word: ShellWord, line: number): ShellCommand {
    if (word.plain === undefined) throw this.syntaxError("Bad function name");
    this.consumeToken();
    if (!this.isSign(")")) throw this.unexpected(")");
    this.consumeToken();
    return this.parseFunctionBody(word.plain, line);
  }

  private readonly expandedAliases = new Set<string>();

  /** If the token is an alias, splices its text into the script, to be read next. Returns whether it did. */
  private replaceAlias(token: ShellToken): boolean {
    const { aliases } = this.language;
    const aliasName = aliases?.size ? this.literalText(token) : undefined;
    const text = aliasName === undefined ? undefined : aliases?.get(aliasName);
    // Expand an alias only once at each position, so that `alias ls='ls -l'` does not recurse.
    const expansionKey = `${token.from} ${aliasName}`;
    if (text === undefined || this.expandedAliases.has(expansionKey)) return false;
    this.expandedAliases.add(expansionKey);
    this.text = this.text.slice(0, token.from) + text + this.text.slice(this.position);
    this.position = token.from;
    this.consumeToken();
    return true;
  }

  private applyBraceExpansion(word: ShellWord): readonly ShellWord[] {
    return this.isBash ? expandBraces(word) : [word];
  }

  /** Parses `name=value`, `name+=value`, `name[index]=value` or `name=(…)`. */
  private parseAssignment(word: ShellWord): Assignment | undefined {
    const [first, ...rest] = word.parts;
    if (first?.kind !== "text" || first.isQuoted) return undefined;
    const [head, name, plus] = (this.isBash ? ASSIGNMENT : PLAIN_ASSIGNMENT).exec(first.text) ?? [];
    if (head === undefined)
      return this.isBash
        ? this.parseElementAssignment(word.parts, ARRAY_ELEMENT_START.exec(first.text)?.[1])
        : undefined;
    const valueText = first.text.slice(head.length);
    const parts: WordPart[] = valueText === "" ? rest : [{ ...first, text: valueText }, ...rest];
    const items =
      this.isBash && parts.length === 0 && this.text[this.position] === "(" ? this.parseArrayItems() : undefined;
    return { name, isAdded: plus === "+", value: createWord(parts), ...(items ? { items } : {}) };
  }

  /** Parses `name[index]=value`. The word's parts belong to the index up to the first unquoted `]=` or `]+=`. */
  private parseElementAssignment(parts: readonly WordPart[], name: string | undefined): Assignment | undefined {
    if (name === undefined) return undefined;
    const index: WordPart[] = [];
    for (const [i, part] of parts.entries()) {
      // Skip `name[` in the first part.
      const textStart = i === 0 ? name.length + 1 : 0;
      const text = part.kind === "text" && !part.isQuoted ? part.text.slice(textStart) : undefined;
      const [, before, plus, after] = (text !== undefined && /^(.*?)\](\+?)=(.*)$/s.exec(text)) || [];
      if (before === undefined) {
        index.push(text === undefined ? part : { kind: "text", text, isQuoted: true });
        continue;
      }
      if (before !== "") index.push({ kind: "text", text: before, isQuoted: true });
      const value: WordPart[] = after === "" ? [] : [{ kind: "text", text: after, isQuoted: false }];
      return {
        name,
        index: createWord(index),
        isAdded: plus === "+",
        value: createWord([...value, ...parts.slice(i + 1)]),
      };
    }
    return undefined;
  }

  /** Parses the `(…)` of an array assignment. */
  private parseArrayItems(): readonly ShellWord[] {
    this.consumeToken();
    this.position++;
    const items: ShellWord[] = [];
    for (;;) {
      this.skipNewlines();
      const token = this.advanceToken();
      if (token.kind === "sign" && token.sign === ")") return items;
      if (token.kind !== "word") {
        // Put the token back, so that the error names it.
        this.token = token;
        throw this.unexpected(")");
      }
      items.push(...this.applyBraceExpansion(token.word));
    }
  }

  private parseRedirection(): Redirection {
    const { operator, number: fileDescriptor, variable } = this.advanceToken() as ShellToken & { kind: "redirection" };
    const token = this.peek();
    if (token.kind !== "word") throw this.unexpected();
    this.consumeToken();
    const redirection: Redirection = {
      operator: operator === "<<-" ? "<<" : operator,
      number: fileDescriptor,
      variable,
      target: token.word,
    };
    if (operator === "<<" || operator === "<<-")
      this.pendingHereDocs.push({ redirection, isIndented: operator === "<<-" });
    return redirection;
  }

  /** Creates the token reader that the parser of `[[ ]]` uses. */
  private createTestReader(): TestWords {
    return {
      peek: () => {
        this.skipNewlines();
        const token = this.peek();
        if (token.kind === "word") return token.word;
        if (token.kind === "redirection" && (token.operator === "<" || token.operator === ">")) return token.operator;
        if (token.kind === "sign" && token.sign !== "end") return token.sign;
        throw this.unexpected("]]");
      },
      take: () => void this.advanceToken(),
      readRegex: () => {
        this.consumeToken();
        this.skipBlanks();
        return this.word(true);
      },
      syntaxError: () => this.unexpected(),
    };
  }
}
