/** Reads nginx's configuration as directives and blocks. */

import { SystemError } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { formatErrno } from "./messages.js";

export interface NginxDirective {
  readonly name: string;
  readonly args: readonly string[];
  readonly block?: readonly NginxDirective[];
  /** The directive's file and line, such as `/etc/nginx/nginx.conf:12`. */
  readonly sourceLocation: string;
}

/** A configuration error, whose message follows `[emerg]` in the log. */
export class NginxConfigError extends Error {}

interface NginxToken {
  readonly text: string;
  readonly isQuoted: boolean;
  readonly line: number;
}

/** One unit of an unquoted word: a variable in braces, an escaped character or an ordinary character. */
const CHARACTER = /\$\{\w+\}|\\[\s\S]|[^\s{};\\]/.source;
/**
 * Matches whitespace or a comment, or captures a double-quoted string, a single-quoted string, punctuation or a word.
 */
const TOKEN = new RegExp(
  `\\s+|#[^\\n]*|"((?:[^"\\\\]|\\\\[\\s\\S])*)"|'((?:[^'\\\\]|\\\\[\\s\\S])*)'|([{};])|((?:${CHARACTER})+)`,
  "gy",
);

const CONTROL_ESCAPES: Readonly<Record<string, string>> = { t: "\t", r: "\r", n: "\n" };

/** Any other backslash stays, as regular expressions need it. Source: ngx_conf_file.c ngx_conf_read_token. */
const decodeEscapes = (text: string): string =>
  text.replace(/\\(["'\\trn])/g, (_, character: string) => CONTROL_ESCAPES[character] ?? character);

function* tokenize(text: string): Generator<NginxToken> {
  let line = 1;
  for (const [matched, doubleQuoted, singleQuoted, punctuation, word] of text.matchAll(TOKEN)) {
    const quoted = doubleQuoted ?? singleQuoted;
    if (quoted !== undefined) yield { text: decodeEscapes(quoted), isQuoted: true, line };
    else if (punctuation ?? word) yield { text: punctuation ?? word, isQuoted: false, line };
    line += matched.split("\n").length - 1;
  }
}

/** The maximum depth of nested includes or blocks. */
const MAX_DEPTH = 20;

/** Expands a glob. `*` is supported only in the last path component. */
function expandGlob(files: ProcessFiles, pattern: string): readonly string[] {
  const slash = pattern.lastIndexOf("/");
  const namePattern = pattern.slice(slash + 1);
  if (!namePattern.includes("*")) return [pattern];
  const folder = pattern.slice(0, slash);
  const [before = "", after = ""] = namePattern.split("*");
  if (files.kind(folder) !== "directory") return [];
  return files
    .names(folder)
    .filter(
      (name) =>
        !name.startsWith(".") &&
        name.startsWith(before) &&
        name.endsWith(after) &&
        name.length >= before.length + after.length,
    )
    .map((name) => `${folder}/${name}`);
}

const isPunctuation = ({ text, isQuoted }: NginxToken): boolean => !isQuoted && /^[{};]$/.test(text);

/** Parses the text of one configuration file. */
class NginxConfigParser {
  private readonly tokens: readonly NginxToken[];
  private readonly lastLine: number;
  private tokenIndex = 0;

  constructor(
    private readonly files: ProcessFiles,
    private readonly path: string,
    text: string,
    private readonly includeDepth: number,
    private readonly reads: Set<string>,
  ) {
    this.tokens = [...tokenize(text)];
    this.lastLine = text.split("\n").length;
  }

  /** Parses the directives up to the block's closing brace. At depth 0, the block is the whole file. */
  parseBlock(blockDepth = 0): readonly NginxDirective[] {
    const directives: NginxDirective[] = [];
    for (;;) {
      const { words, terminator } = this.readWords();
      if (words.length === 0) {
        this.checkEndOfBlock(terminator, blockDepth);
        return directives;
      }
      if (!terminator) throw this.unexpectedEndOfFile('";" or "}"');
      if (terminator.text === "}") throw this.unexpected(terminator);

      const [{ text: name, line }, ...args] = words;
      const directive = { name, args: args.map((arg) => arg.text), sourceLocation: `${this.path}:${line}` };
      if (terminator.text === "{") {
        if (blockDepth > MAX_DEPTH) throw new NginxConfigError(`too many nested blocks in ${directive.sourceLocation}`);
        directives.push({ ...directive, block: this.parseBlock(blockDepth + 1) });
      } else if (name === "include" && args.length === 1) {
        this.appendIncluded(directives, directive);
      } else {
        directives.push(directive);
      }
    }
  }

  /** Reads words and the `{`, `}` or `;` that terminates them. At the end of the file, there is no terminator. */
  private readWords(): { words: NginxToken[]; terminator: NginxToken | undefined } {
    const words: NginxToken[] = [];
    for (;;) {
      const token = this.tokens.at(this.tokenIndex++);
      if (!token || isPunctuation(token)) return { words, terminator: token };
      words.push(token);
    }
  }

  /** Checks that a nested block ends with `}`, and that the top level ends with the file. */
  private checkEndOfBlock(terminator: NginxToken | undefined, blockDepth: number): void {
    const isNested = blockDepth > 0;
    if (isNested && terminator?.text === "}") return;
    if (terminator) throw this.unexpected(terminator);
    if (isNested) throw this.unexpectedEndOfFile('"}"');
  }

  /** Parses the files that an `include` directive names, and appends their directives. */
  private appendIncluded(directives: NginxDirective[], include: NginxDirective): void {
    const { files, includeDepth, reads } = this;
    if (includeDepth > MAX_DEPTH) throw new NginxConfigError(`too many nested includes in ${include.sourceLocation}`);
    const [target] = include.args;
    const pattern = target.startsWith("/") ? target : `/etc/nginx/${target}`;
    reads.add(pattern.replace(/\/[^/]*\*.*/, ""));
    for (const file of expandGlob(files, pattern)) directives.push(...readConfig(files, file, reads, includeDepth + 1));
  }

  private unexpected({ text, line }: NginxToken): NginxConfigError {
    return new NginxConfigError(`unexpected "${text}" in ${this.path}:${line}`);
  }

  private unexpectedEndOfFile(expected: string): NginxConfigError {
    return new NginxConfigError(`unexpected end of file, expecting ${expected} in ${this.path}:${this.lastLine}`);
  }
}

/** Parses a file and its includes, and adds them and the folders of patterns to `reads`. Throws NginxConfigError. */
export function readConfig(
  files: ProcessFiles,
  path: string,
  reads = new Set<string>(),
  includeDepth = 0,
): readonly NginxDirective[] {
  reads.add(path);
  let text: string;
  try {
    text = Buffer.from(files.read(path)).toString();
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    throw new NginxConfigError(`open() "${path}" failed ${formatErrno(error)}`);
  }
  return new NginxConfigParser(files, path, text, includeDepth, reads).parseBlock();
}
