import { PASS_ON_COMMENT } from "./default.js";
import { type CorefileDirective, CorefileError, type ServerBlock } from "./directive.js";
import { type CorefileToken, lex } from "./lexer.js";
import { normalizeZone, splitHostPort, splitTransport } from "./zones.js";

interface ParseOptions {
  /** The file's name in errors. */
  readonly file?: string;
  /** The values for `{$NAME}` and `{%NAME%}`; by default the environment of the process. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

const MAX_IMPORTS = 10_000;
const DNS_PORT = 53;

const countLineBreaks = (token: CorefileToken): number => token.text.split("\n").length - 1;
const isOnSameLine = (a: CorefileToken, b: CorefileToken): boolean => a.line + countLineBreaks(a) === b.line;
const isOnLaterLine = (previous: CorefileToken | undefined, token: CorefileToken): boolean =>
  previous === undefined || previous.line + countLineBreaks(previous) < token.line;

/**
 * Groups a Corefile's tokens into server blocks and directives, as Caddy does. A block's "keys" are the zone names
 * before its opening brace. A "snippet" is a reusable block, defined as `(name) { … }` and inserted by `import name`.
 * Source: Caddy caddyfile/parse.go and dispenser.go.
 */
class CorefileParser {
  readonly #tokens: CorefileToken[];
  readonly #snippets = new Map<string, readonly CorefileToken[]>();
  /** The line of the first `PASS_ON_COMMENT`, or 0. */
  readonly #passOnLine: number;
  #position = 0;
  #importCount = 0;

  constructor(
    text: string,
    private readonly options: Required<ParseOptions>,
  ) {
    this.#tokens = lex(text);
    this.#passOnLine = text.split("\n").findIndex((line) => line.trim() === PASS_ON_COMMENT) + 1;
  }

  error(line: number, reason: string): CorefileError {
    return new CorefileError(line, reason, this.options.file);
  }

  get #token(): CorefileToken | undefined {
    return this.#tokens[this.#position];
  }

  /** Whether the current token is the first on its line. False at the end of the file. */
  #isAtLineStart(): boolean {
    const token = this.#token;
    return token !== undefined && isOnLaterLine(this.#tokens[this.#position - 1], token);
  }

  #fail(reason: string, token = this.#token ?? this.#tokens.at(-1)): never {
    throw this.error(token?.line ?? 1, reason);
  }

  /** Substitutes environment variables: first `{%NAME%}`, then `{$NAME}`. Neither pass is recursive. */
  #expand(text: string): string {
    const lookUpVariable = (_: string, name: string): string => this.options.env[name] ?? "";
    return text.replace(/\{%(.+?)%\}/gs, lookUpVariable).replace(/\{\$(.+?)\}/gs, lookUpVariable);
  }

  /** Replaces `import NAME` with the snippet's tokens. Parsing continues at the first inserted token. */
  #expandImport(): void {
    const [keyword, name, extraArg] = this.#tokens.slice(this.#position, this.#position + 3);
    if (!name || !isOnSameLine(keyword, name))
      this.#fail("Wrong argument count or unexpected line ending after 'import'");
    const snippet = this.#expand(name.text);
    if (snippet === "") this.#fail("Import requires a non-empty filepath");
    if (extraArg && isOnSameLine(name, extraArg)) this.#fail("Import takes only one argument (glob pattern or file)");
    const tokens = this.#snippets.get(snippet);
    if (!tokens)
      this.#fail(
        `File to import not found: ${snippet}: there is no snippet '(${snippet})', and files are not imported here`,
      );
    if (this.#importCount++ >= MAX_IMPORTS) this.#fail(`maximum snippet import depth (${MAX_IMPORTS}) exceeded`);
    this.#tokens.splice(this.#position, 2, ...tokens);
  }

  /** Parses the zone names that precede a server block. */
  #parseKeys(): CorefileToken[] {
    const keys: CorefileToken[] = [];
    // A key that ends with a comma must be followed by another key, which may be on the next line.
    let expectsKey = false;
    for (let token = this.#token; token; token = this.#token) {
      const text = this.#expand(token.text);
      if (text === "import" && this.#isAtLineStart()) {
        this.#expandImport();
        continue;
      }
      if (text === "{") break;
      if (text !== "") {
        expectsKey = text.endsWith(",");
        keys.push({ text: expectsKey ? text.slice(0, -1) : text, line: token.line });
      }
      this.#position++;
      if (!expectsKey && this.#isAtLineStart()) break;
    }

    if (!expectsKey) return keys;
    return this.#fail(this.#token ? "Expected another address but had '{' - check for extra comma" : "Unexpected EOF");
  }

  /** Reads a snippet's tokens, from the opening brace to the closing brace. */
  #readSnippet(): CorefileToken[] {
    if (this.#token?.text !== "{")
      this.#fail(`Syntax error: Unexpected token '${this.#token?.text ?? ""}', expecting '{'`);
    this.#position++;

    const start = this.#position;
    let depth = 1;
    while (depth > 0) {
      const text = this.#token?.text;
      if (text === undefined)
        this.#fail(`Syntax error: Unexpected token '${this.#tokens.at(-1)?.text}', expecting '}'`);
      if (text === "{") depth++;
      else if (text === "}") depth--;
      this.#position++;
    }
    const closingBrace = this.#position - 1;
    return this.#tokens.slice(start, closingBrace);
  }

  #defineSnippet(name: string): void {
    if (this.#snippets.has(name)) this.#fail(`redeclaration of previously declared snippet ${name}`);
    const tokens = this.#readSnippet();
    const isSelfImport = (token: CorefileToken, i: number): boolean =>
      token.text === "import" && isOnLaterLine(tokens[i - 1], token) && tokens[i + 1]?.text === name;
    if (tokens.some(isSelfImport)) this.#fail(`maximum snippet import depth (${MAX_IMPORTS}) exceeded`, tokens[0]);
    this.#snippets.set(name, tokens);
  }

  /** Reads the current directive's tokens, up to the end of its line or block. */
  #readDirective(): CorefileToken[] {
    const first = this.#tokens[this.#position++];
    const words: CorefileToken[] = [{ text: this.#expand(first.text), line: first.line }];
    let depth = 0;
    for (let token = this.#token; token; token = this.#token) {
      const startsLine = this.#isAtLineStart();
      if (token.text === "{") depth++;
      else if (startsLine && depth === 0) return words;
      else if (token.text === "}") {
        if (depth === 0) this.#fail("Unexpected '}' because no matching opening brace");
        depth--;
      } else if (startsLine && token.text === "import") {
        this.#expandImport();
        continue;
      }
      words.push({ text: this.#expand(token.text), line: token.line });
      this.#position++;
    }
    if (depth > 0) this.#fail("Unexpected EOF");
    return words;
  }

  /** Parses a directive's tokens into its name, its arguments and any nested directives. */
  #parseDirective(words: readonly CorefileToken[]): CorefileDirective {
    let index = 0;
    const parseDirective = (): CorefileDirective => {
      const first = words[index++];
      const args: string[] = [];
      const lineContinues = (): boolean => index < words.length && isOnSameLine(words[index - 1], words[index]);
      while (lineContinues() && words[index].text !== "{") args.push(words[index++].text);
      if (!lineContinues()) return { name: first.text, args, line: first.line, block: undefined };
      const block: CorefileDirective[] = [];
      index++; // Skip "{".
      while (index < words.length && words[index].text !== "}") block.push(parseDirective());
      index++; // Skip "}".

      return { name: first.text, args, line: first.line, block };
    };
    const directive = parseDirective();
    if (index < words.length)
      this.#fail(`Unexpected token '${words[index].text}' after '${words[index - 1].text}'`, words[index]);
    return directive;
  }

  /** Parses the next server block. Returns undefined for a snippet definition. */
  #parseBlock():
    | { readonly keys: readonly CorefileToken[]; readonly directives: readonly CorefileDirective[] }
    | undefined {
    const keys = this.#parseKeys();
    if (keys.length === 1 && /^\(.*\)$/s.test(keys[0].text) && this.#token) {
      this.#defineSnippet(keys[0].text.slice(1, -1));
      return undefined;
    }

    const directives: CorefileDirective[] = [];
    // Braces are optional for a single block, which then extends to the end of the file.
    const hasBraces = this.#token?.text === "{";
    if (hasBraces) this.#position++;
    for (;;) {
      const token = this.#token;
      if (!token) {
        if (hasBraces) this.#fail(`Syntax error: Unexpected token '${this.#tokens.at(-1)?.text}', expecting '}'`);
        return { keys, directives };
      }
      if (token.text === "}") {
        this.#position++;
        return { keys, directives };
      }
      if (token.text === "import") this.#expandImport();
      else directives.push(this.#parseDirective(this.#readDirective()));
    }
  }

  parse(): ServerBlock[] {
    const blocks: ServerBlock[] = [];
    const definedZones = new Set<string>();
    while (this.#token) {
      const block = this.#parseBlock();
      // Ignore snippet definitions, and braces without a zone name before them.
      if (!block || block.keys.length === 0) continue;
      const zones = block.keys.flatMap((key) => this.#parseZones(key));
      const { line } = block.keys[0];
      const hasPassOnComment = line < this.#passOnLine && this.#passOnLine < this.#tokens[this.#position - 1].line;
      if (hasPassOnComment && zones.length === 1 && zones[0] === "") {
        blocks.push({ zones, line, directives: block.directives, passesOn: true });
        continue;
      }
      for (const zone of zones) {
        if (definedZones.has(zone))
          throw this.error(line, `cannot serve dns://${zone}.:${DNS_PORT} - it is already defined`);
        definedZones.add(zone);
      }
      blocks.push({ zones, line, directives: block.directives });
    }
    return blocks;
  }

  /**
   * Converts a block's key to zone names. A CIDR can give several reverse zones. Source: CoreDNS
   * core/dnsserver/register.go InspectServerBlocks.
   */
  #parseZones({ text, line }: CorefileToken): readonly string[] {
    const { transport, rest } = splitTransport(text);
    if (transport !== "dns") throw this.error(line, `${text}: transport ${transport} is not supported, only dns`);
    try {
      const { hosts, port = DNS_PORT } = splitHostPort(rest);
      // The Corefile must use port 53, which stands for whichever port the DNS server really listens on.
      if (port !== DNS_PORT)
        throw new Error(
          `${text}: port ${port} is not supported: 53 stands for the port of the responder, whatever that is`,
        );
      return hosts.map(normalizeZone);
    } catch (error) {
      throw this.error(line, (error as Error).message);
    }
  }
}

/** Reads a Corefile: its server blocks in order, with snippets imported. Throws a CorefileError. */
export function parseCorefile(
  text: string,
  { file = "Corefile", env = process.env }: ParseOptions = {},
): ServerBlock[] {
  return new CorefileParser(text, { file, env }).parse();
}
