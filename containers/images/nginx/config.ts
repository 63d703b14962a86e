/** Reads nginx's configuration as directives and blocks. */
import { SystemError } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";

export interface NginxDirective {
  readonly name: string;
  readonly args: readonly string[];
  readonly block?: readonly NginxDirective[];
  /** The directive's file and line, such as `/etc/nginx/nginx.conf:12`. */
  readonly at: string;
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

function* tokenize(text: string): Generator<NginxToken> {
  let line = 1;
  for (const [matched, doubleQuoted, singleQuoted, punctuation, word] of text.matchAll(TOKEN)) {
    const quoted = doubleQuoted ?? singleQuoted;
    if (quoted !== undefined) yield { text: quoted.replace(/\\(["'\\])/g, "$1"), isQuoted: true, line };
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

/** Parses a file and its includes. Throws NginxConfigError. */
export function readConfig(files: ProcessFiles, path: string, includeDepth = 0): readonly NginxDirective[] {
  let text: string;
  try {
    text = Buffer.from(files.read(path)).toString();
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    // The numbers are the errno values of ENOENT and EACCES.
    throw new NginxConfigError(`open() "${path}" failed (${error.code === "ENOENT" ? "2" : "13"}: ${error.message})`);
  }
  const tokens = [...tokenize(text)];
  const lastLine = text.split("\n").length;
  let tokenIndex = 0;
  const parseBlock = (blockDepth: number): readonly NginxDirective[] => {
    const directives: NginxDirective[] = [];
    let words: NginxToken[] = [];
    for (;;) {
      const token = tokens[tokenIndex++];
      if (!token) {
        if (words.length > 0 || blockDepth > 0)
          throw new NginxConfigError(
            `unexpected end of file, expecting ${words.length > 0 ? '";" or "}"' : '"}"'} in ${path}:${lastLine}`,
          );
        return directives;
      }
      const punctuation = token.isQuoted || !/^[{};]$/.test(token.text) ? undefined : token.text;
      if (punctuation === undefined) {
        words.push(token);
        continue;
      }
      if (punctuation === "}") {
        if (words.length > 0 || blockDepth === 0) throw new NginxConfigError(`unexpected "}" in ${path}:${token.line}`);
        return directives;
      }
      if (words.length === 0) throw new NginxConfigError(`unexpected "${punctuation}" in ${path}:${token.line}`);
      const [{ text: name, line }, ...args] = words;
      words = [];
      const directive = { name, args: args.map((arg) => arg.text), at: `${path}:${line}` };
      if (punctuation === "{") {
        if (blockDepth > MAX_DEPTH) throw new NginxConfigError(`too many nested blocks in ${path}:${line}`);
        directives.push({ ...directive, block: parseBlock(blockDepth + 1) });
      } else if (name === "include" && directive.args.length === 1) {
        if (includeDepth > MAX_DEPTH) throw new NginxConfigError(`too many nested includes in ${directive.at}`);
        const pattern = directive.args[0].startsWith("/") ? directive.args[0] : `/etc/nginx/${directive.args[0]}`;
        for (const file of expandGlob(files, pattern)) directives.push(...readConfig(files, file, includeDepth + 1));
      } else directives.push(directive);
    }
  };
  return parseBlock(0);
}
