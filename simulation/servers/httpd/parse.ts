/** Reads `httpd.conf` as directives and sections. */
import { CONFIG_FILE } from "./defaults.js";

/** A fatal configuration error, with httpd's message. */
export class HttpdConfigError extends Error {}

export interface HttpdDirective {
  /** The name in lower case. A section's name starts with `<`. */
  readonly name: string;
  readonly spelling: string;
  readonly args: readonly string[];
  readonly line: number;
  /** The innermost section around the directive, apart from `IfModule`. */
  readonly section: HttpdDirective | undefined;
  readonly virtualHost: HttpdDirective | undefined;
  /** Set inside an `IfModule` whose condition is false, as far as this file shows. */
  readonly isSkipped: boolean;
}

export const syntaxError = (line: number, message: string, prefix = "AH00526"): HttpdConfigError =>
  new HttpdConfigError(
    `${prefix}: Syntax error on line ${line} of ${CONFIG_FILE}:${prefix === "httpd" ? " " : "\n"}${message}\n`,
  );

/** Turns `dir_module` and `mod_dir.c` into `dir`, and `event.c` into `mpm_event`. */
export const moduleName = (text = ""): string =>
  text.replace(/^!?(?:mod_)?|(?:_module|\.c)$/g, "").replace(/^(?:event|prefork|worker)$/, "mpm_$&");

/** Joins the lines that end with a backslash, and leaves out comments. */
function* readStatements(text: string): Generator<{ words: string[]; line: number }> {
  let pending = "";
  for (const [index, part] of text.split(/\r?\n/).entries()) {
    pending += part.replace(/\\$/, "");
    if (part.endsWith("\\")) continue;
    const statement = pending.replace(/^\s*(<.*)>[^>]*$/, "$1");
    const words = [...statement.matchAll(/"([^"]*)"|'([^']*)'|[^ \t]+/g)].map(
      (match) => match[1] ?? match[2] ?? match[0],
    );
    if (words.length > 0 && !words[0].startsWith("#")) yield { words, line: index + 1 };
    pending = "";
  }
}

function checkEndTag(section: HttpdDirective | undefined, tag: string, line: number): void {
  const name = tag.slice("</".length);
  if (!section) throw syntaxError(line, `${tag}> without matching <${name}> section`, "httpd");
  if (section.name !== `<${name.toLowerCase()}`)
    throw syntaxError(line, `Expected </${section.spelling.slice(1)}> but saw ${tag}>`, "httpd");
}

const placeInside = (outer: HttpdDirective | undefined): Pick<HttpdDirective, "section" | "virtualHost"> => ({
  section: outer?.name === "<ifmodule" ? outer.section : outer,
  virtualHost: outer?.name === "<virtualhost" ? outer : outer?.virtualHost,
});

/** Throws HttpdConfigError if the sections are not balanced. */
export function parseDirectives(text: string): readonly HttpdDirective[] {
  const directives: HttpdDirective[] = [];
  const openSections: HttpdDirective[] = [];
  const modules = new Set(["core", "so", "http", "http_core"]);
  for (const { words, line } of readStatements(text)) {
    const [spelling, ...args] = words;
    const name = spelling.toLowerCase();
    if (name.startsWith("</")) {
      checkEndTag(openSections.pop(), spelling, line);
      continue;
    }
    const outer = openSections.at(-1);
    const isFalse = name === "<ifmodule" && modules.has(moduleName(args[0])) === args[0]?.startsWith("!");
    const isSkipped = isFalse || outer?.isSkipped === true;
    const directive = { name, spelling, args, line, isSkipped, ...placeInside(outer) };
    directives.push(directive);
    if (name === "loadmodule" && !isSkipped) modules.add(moduleName(args[0]));
    if (name.startsWith("<")) openSections.push(directive);
  }
  const unclosed = openSections.at(-1);
  if (unclosed)
    throw syntaxError(unclosed.line, `${CONFIG_FILE}:${unclosed.line}: ${unclosed.spelling}> was not closed.`, "httpd");
  return directives;
}
