/**
 * The grammar of a Corefile: a sequence of sections, each with a header and a body. Snippets and environment variables
 * are substituted here. Source: Caddy's caddyfile syntax.
 */
import { type CorefileDirective, CorefileError } from "./directive.js";
import { type CorefileToken, lex } from "./lexer.js";
import { CorefileTokens, lineGap } from "./tokens.js";

interface CorefileSection {
  readonly keys: readonly CorefileToken[];
  readonly directives: readonly CorefileDirective[];
  readonly lastLine: number;
}

const MAX_IMPORTS = 10_000;
const TOO_MANY_IMPORTS = `maximum snippet import depth (${MAX_IMPORTS}) exceeded`;

const depthChange = ({ text }: CorefileToken): number => Number(text === "{") - Number(text === "}");

/** Reads `NAME ARG… [{ DIRECTIVE… }]`. */
function readDirective(words: CorefileTokens): CorefileDirective {
  const { text: name, line } = words.take();
  const args: string[] = [];
  while (words.continuesLine() && words.peek()?.text !== "{") args.push(words.take().text);
  if (!words.continuesLine()) return { name, args, line, block: undefined };

  words.take();
  const block: CorefileDirective[] = [];
  while (words.peek() && !words.accept("}")) block.push(readDirective(words));
  return { name, args, line, block };
}

export class SectionReader {
  private readonly tokens: CorefileTokens;
  private readonly snippets = new Map<string, readonly CorefileToken[]>();
  private importCount = 0;

  constructor(
    text: string,
    private readonly file: string,
    private readonly env: Readonly<Record<string, string | undefined>>,
  ) {
    this.tokens = new CorefileTokens(lex(text));
  }

  /** Yields each server's section before it reads on, so that errors are found in reading order. */
  *sections(): Generator<CorefileSection> {
    while (this.tokens.peek()) {
      const keys = this.readHeader();
      const snippetName = keys.length === 1 ? /^\((.*)\)$/s.exec(keys[0].text)?.[1] : undefined;
      if (snippetName !== undefined && this.tokens.peek()) {
        this.snippets.set(snippetName, this.readSnippet(snippetName));
        continue;
      }
      const directives = this.readBody();
      if (keys.length > 0) yield { keys, directives, lastLine: this.tokens.last.line };
    }
  }

  private fail(message: string, { line }: CorefileToken = this.tokens.last): never {
    throw new CorefileError(line, message, this.file);
  }

  private failExpecting(brace: string): never {
    this.fail(`Syntax error: Unexpected token '${this.tokens.last.text}', expecting '${brace}'`);
  }

  /** A token's text with its environment variables filled in. */
  private expand({ text }: CorefileToken): string {
    const lookUp = (_: string, name: string): string => this.env[name] ?? "";
    return text.replace(/\{%(.+?)%\}/gs, lookUp).replace(/\{\$(.+?)\}/gs, lookUp);
  }

  /** Reads the keys on one line. A trailing comma lets them go on in a later line. */
  private readHeader(): CorefileToken[] {
    const { tokens } = this;
    const keys: CorefileToken[] = [];
    const endsInComma = (): boolean => keys.at(-1)?.text.endsWith(",") ?? false;
    let hasBegun = false;
    for (let token = tokens.peek(); token; token = tokens.peek()) {
      const text = this.expand(token);
      if (text === "{" || (hasBegun && tokens.startsLine() && !endsInComma())) break;
      if (text === "import" && tokens.startsLine()) {
        this.substituteImport(token);
        continue;
      }
      tokens.take();
      hasBegun = true;
      if (text !== "") keys.push({ text, line: token.line });
    }
    if (endsInComma()) {
      const brace = tokens.peek();
      this.fail(brace ? "Expected another address but had '{' - check for extra comma" : "Unexpected EOF", brace);
    }
    return keys.map(({ text, line }) => ({ text: text.replace(/,$/, ""), line }));
  }

  private readSnippet(name: string): CorefileToken[] {
    const { tokens } = this;
    const opening = tokens.take();
    if (this.snippets.has(name)) this.fail(`redeclaration of previously declared snippet ${name}`);
    if (opening.text !== "{") this.failExpecting("{");

    const body: CorefileToken[] = [];
    for (let depth = 0; depth > 0 || !tokens.accept("}"); depth += depthChange(tokens.last)) {
      if (!tokens.peek()) this.failExpecting("}");
      body.push(tokens.take());
    }
    const importsItself = body.some(
      (token, i) =>
        token.text === "import" && body[i + 1]?.text === name && (i === 0 || lineGap(body[i - 1], token) > 0),
    );
    if (importsItself) this.fail(TOO_MANY_IMPORTS, body[0]);
    return body;
  }

  private readBody(): CorefileDirective[] {
    const { tokens } = this;
    const isBraced = tokens.accept("{");
    const directives: CorefileDirective[] = [];
    for (let token = tokens.peek(); token; token = tokens.peek()) {
      if (tokens.accept("}")) return directives;
      if (token.text === "import") this.substituteImport(token);
      else directives.push(this.toDirective(this.readStatement()));
    }
    return isBraced ? this.failExpecting("}") : directives;
  }

  /** Reads a line, and all further lines that its braces span. */
  private readStatement(): CorefileToken[] {
    const { tokens } = this;
    const statement = [tokens.take()];
    let depth = 0;
    for (let token = tokens.peek(); token; token = tokens.peek()) {
      const startsLine = tokens.startsLine();
      if (startsLine && depth === 0 && token.text !== "{") break;
      if (startsLine && token.text === "import") this.substituteImport(token);
      else statement.push(tokens.take());
      depth += depthChange(token);
      if (depth < 0) this.fail("Unexpected '}' because no matching opening brace");
    }
    return depth > 0 ? this.fail("Unexpected EOF") : statement;
  }

  private toDirective(statement: readonly CorefileToken[]): CorefileDirective {
    const words = new CorefileTokens(statement.map((token) => ({ ...token, text: this.expand(token) })));
    const directive = readDirective(words);
    const leftover = words.peek();
    if (leftover) this.fail(`Unexpected token '${leftover.text}' after '${words.last.text}'`, leftover);
    return directive;
  }

  /** Replaces the next two tokens, `import NAME`, with those of the snippet. */
  private substituteImport(keyword: CorefileToken): void {
    const argument = this.tokens.peek(1);
    const following = this.tokens.peek(2);
    if (!argument || lineGap(keyword, argument) !== 0)
      this.fail("Wrong argument count or unexpected line ending after 'import'", keyword);
    const name = this.expand(argument);
    if (name === "") this.fail("Import requires a non-empty filepath", keyword);
    if (following && lineGap(argument, following) === 0)
      this.fail("Import takes only one argument (glob pattern or file)", keyword);

    const snippet = this.snippets.get(name);
    if (!snippet)
      this.fail(
        `File to import not found: ${name}: there is no snippet '(${name})', and files are not imported here`,
        keyword,
      );
    if (++this.importCount > MAX_IMPORTS) this.fail(TOO_MANY_IMPORTS, keyword);
    this.tokens.substitute(2, snippet);
  }
}
