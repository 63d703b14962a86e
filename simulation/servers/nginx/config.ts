/** Reads nginx's configuration as directives and blocks. */

import { posix } from "node:path";
import { globSource } from "../../../api/machinery/glob.js";
import { tryCall } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { formatErrno } from "./messages.js";

export interface NginxDirective {
  readonly name: string;
  readonly args: readonly string[];
  readonly block?: NginxBlock;
  /** The file and line of the directive's `;` or `{`, such as `/etc/nginx/nginx.conf:12`. */
  readonly sourceLocation: string;
  /** The file and line of the `}` that closes its block. */
  endLocation?: string;
}

export type NginxBlock = readonly NginxDirective[];

/** A configuration error, whose message follows its level in the log. */
export class NginxConfigError extends Error {
  constructor(
    message: string,
    readonly level: "emerg" | "crit" = "emerg",
  ) {
    super(message);
  }
}

export const directivesNamed = (block: NginxBlock, name: string): NginxBlock =>
  block.filter((directive) => directive.name === name);

/** Blocks that hold a table, or the directives of another protocol than HTTP. */
export const OPAQUE_BLOCKS = new Set(["types", "map", "geo", "split_clients", "charset_map", "mail", "stream"]);

/** Lists the directives at every depth, except for the contents of opaque blocks. */
export const flattenDirectives = (block: NginxBlock = []): NginxBlock =>
  block.flatMap((directive) =>
    OPAQUE_BLOCKS.has(directive.name) ? directive : [directive, ...flattenDirectives(directive.block)],
  );

/** Resolves a relative path against the prefix with which the image's nginx was built. */
export const resolvePath = (path: string): string => (path.startsWith("/") ? path : `/etc/nginx/${path}`);

/** nginx reads a file through a buffer of this size, into which each word must fit. */
const MAX_WORD_BYTES = 4096;
/** The maximum depth of nested includes and blocks. */
const MAX_DEPTH = 40;
/** Includes multiply the text. After this many bytes, further ones are not simulated. */
const MAX_TOTAL_BYTES = 4 * 1024 * 1024;
const COMMAND_LINE = "command line";

const WHITESPACE_OR_COMMENT = /[ \t\r\n]+|#[^\n]*/y;
const repeated = (unit: RegExp): RegExp => new RegExp(`(?:\\\\[^]|${unit.source}){0,${MAX_WORD_BYTES + 1}}`, "y");
/** The text of a word, by its opening quote. Inside a word, `}` and `#` are ordinary characters. */
const WORD_PATTERNS: Readonly<Record<string, RegExp>> = {
  '"': repeated(/[^"]/),
  "'": repeated(/[^']/),
  "": repeated(/\$\{+|[^ \t\r\n;{]/),
};

const CONTROL_ESCAPES: Readonly<Record<string, string>> = { t: "\t", r: "\r", n: "\n" };

/** Any other backslash stays, as regular expressions need it. Source: ngx_conf_file.c ngx_conf_read_token. */
const decodeEscapes = (text: string): string =>
  text.replace(/\\(["'\\trn])/g, (_, character: string) => CONTROL_ESCAPES[character] ?? character);

/** Splits the text of one file into statements. */
class StatementScanner {
  private offset = 0;
  private line = 1;

  constructor(
    private readonly path: string,
    private readonly text: string,
  ) {}

  get location(): string {
    return this.path === COMMAND_LINE ? this.path : `${this.path}:${this.line}`;
  }

  error(message: string): NginxConfigError {
    return new NginxConfigError(`${message} in ${this.location}`);
  }

  /** Reads words and the `{`, `}` or `;` that terminates them. At the end of the file, the terminator is empty. */
  next(): { words: string[]; terminator: string } {
    const words: string[] = [];
    for (;;) {
      if (this.take(WHITESPACE_OR_COMMENT)) continue;
      const terminator = this.take(/[{};]/y);
      if (terminator || this.offset === this.text.length) {
        this.checkTerminator(terminator, words.length > 0);
        return { words, terminator };
      }
      words.push(this.readWord());
    }
  }

  private checkTerminator(terminator: string, hasWords: boolean): void {
    if (hasWords === (terminator === ";" || terminator === "{")) return;
    if (terminator) throw this.error(`unexpected "${terminator}"`);
    if (this.path === COMMAND_LINE) throw this.error('unexpected end of parameter, expecting ";"');
    throw this.error('unexpected end of file, expecting ";" or "}"');
  }

  private readWord(): string {
    const firstLine = this.line;
    const quote = this.take(/["']/y);
    const word = this.take(WORD_PATTERNS[quote]);
    if (Buffer.byteLength(word) > MAX_WORD_BYTES && this.path !== COMMAND_LINE) {
      this.line = firstLine;
      const hint = quote ? `, probably missing terminating "${quote}" character` : ` "${word.slice(0, 10)}..." started`;
      throw this.error(`too long parameter${hint}`);
    }
    if (quote) {
      this.take(/["']/y);
      const attached = this.take(/[^ \t\r\n;{)]/y);
      if (attached) throw this.error(`unexpected "${attached}"`);
    }
    return decodeEscapes(word);
  }

  /** Consumes and returns the text that a sticky pattern matches, which may be empty. */
  private take(pattern: RegExp): string {
    pattern.lastIndex = this.offset;
    const matched = pattern.exec(this.text)?.[0] ?? "";
    this.offset += matched.length;
    if (matched.includes("\n")) this.line += matched.split("\n").length - 1;
    return matched;
  }
}

/** Expands a glob. Returns undefined unless its only wildcard is one `*` in the last path component. */
function expandGlob(files: ProcessFiles, pattern: string): readonly string[] | undefined {
  if (!/[*?[]/.test(pattern)) return [pattern];
  const [, folder, glob] = /^([^*?[]*\/)([^*?[/]*\*[^*?[/]*)$/.exec(pattern) ?? [];
  if (folder === undefined) return undefined;
  if (files.kind(folder) !== "directory" || !files.may(folder, "read")) return [];
  const matcher = new RegExp(`^${globSource(glob)}$`);
  return files
    .names(folder)
    .filter((name) => matcher.test(name) && !(glob.startsWith("*") && name.startsWith(".")))
    .map((name) => folder + name);
}

/** Reads the directives of `-g`, a file and its includes. An `include` that cannot be expanded stays a directive. */
export class ParsedConfig {
  /** After an error, these are the directives before it. nginx would report their errors first. */
  readonly directives: NginxDirective[] = [];
  readonly error: NginxConfigError | undefined;
  /** The files, and the folders of patterns. */
  readonly reads = new Set<string>();
  hasUnreadIncludes = false;
  private totalBytes = 0;

  constructor(
    private readonly files: ProcessFiles,
    private readonly path: string,
    globalDirectives = "",
  ) {
    try {
      this.parse(new StatementScanner(COMMAND_LINE, globalDirectives), this.directives, 0);
      this.parse(this.open(path, ""), this.directives, 0);
    } catch (error) {
      if (!(error instanceof NginxConfigError)) throw error;
      this.error = error;
    }
  }

  private open(path: string, errorSuffix: string): StatementScanner {
    this.reads.add(path);
    const read = () => this.files.read(path);
    const bytes = tryCall(read, (error) => {
      if (error.code === "EISDIR") throw new NginxConfigError(`pread() "${path}" failed ${formatErrno(error)}`);
      throw new NginxConfigError(`open() "${path}" failed ${formatErrno(error)}${errorSuffix}`);
    });
    this.totalBytes += Math.max(bytes.length, 1024);
    return new StatementScanner(path, Buffer.from(bytes).toString());
  }

  /** Appends the directives up to the terminator `end`. */
  private parse(scanner: StatementScanner, directives: NginxDirective[], depth: number, end = ""): void {
    if (depth > MAX_DEPTH) throw scanner.error("too many nested blocks and includes");
    for (;;) {
      const { words, terminator } = scanner.next();
      if (terminator === end) return;
      if (words.length === 0) throw scanner.error(end ? 'unexpected end of file, expecting "}"' : 'unexpected "}"');

      const [name, ...args] = words;
      const directive = { name, args, sourceLocation: scanner.location };
      if (terminator === "{") {
        const block: NginxDirective[] = [];
        const opened: NginxDirective = { ...directive, block };
        directives.push(opened);
        this.parse(scanner, block, depth + 1, "}");
        opened.endLocation = scanner.location;
      } else if (name === "include" && args.length === 1) {
        this.include(directive, directives, depth + 1);
      } else {
        directives.push(directive);
      }
    }
  }

  private include(directive: NginxDirective, directives: NginxDirective[], depth: number): void {
    const { args, sourceLocation } = directive;
    const pattern = args[0].startsWith("/") ? args[0] : `${posix.dirname(this.path)}/${args[0]}`;
    this.reads.add(pattern.replace(/\/[^/]*\*.*/, ""));
    const paths = sourceLocation === COMMAND_LINE ? undefined : expandGlob(this.files, pattern);
    if (paths && this.totalBytes <= MAX_TOTAL_BYTES) {
      for (const path of paths) this.parse(this.open(path, ` in ${sourceLocation}`), directives, depth);
    } else {
      this.hasUnreadIncludes = true;
      directives.push(directive);
    }
  }
}
