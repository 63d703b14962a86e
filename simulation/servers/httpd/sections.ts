/** Finds the directives that apply to a request. Source: httpd.apache.org/docs/2.4/sections.html. */

import { posix } from "node:path";
import { globSource } from "../../../api/machinery/glob.js";
import type { LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { compilePattern } from "../nginx/patterns.js";
import type { HttpdDirective } from "./parse.js";

/** Returns the port of an address such as `8080` or `*:443`, or NaN. */
export const portOf = (address = ""): number => Number(/(?:^|:)(\d+)$/.exec(address)?.[1]);

/** Matches a path and whatever is below it, as `Location` and `Alias` do. */
export const isBelow = (path: string, prefix: string): boolean =>
  path.startsWith(prefix) && (prefix.endsWith("/") || [undefined, "/"].includes(path[prefix.length]));

const hasRegex = ({ name, args }: HttpdDirective): boolean => name.endsWith("match") || args[0] === "~";

function patternSource(directive: HttpdDirective): string | undefined {
  const { name, args } = directive;
  if (args.length === 0 || args.some((arg) => arg.includes("${"))) return undefined;
  if (!name.startsWith("<")) return args[name === "redirectmatch" && args.length === 3 ? 1 : 0];
  if (args.length !== (args[0] === "~" ? 2 : 1)) return undefined;
  if (hasRegex(directive)) return args.at(-1);
  const [text] = args;
  if (/[[\\]/.test(text) || text.startsWith("/") === (name === "<files")) return undefined;
  if (name === "<directory") return `^${globSource(posix.join(text, "/").slice(0, -1))}(?:/|$)`;
  const isPrefix = name === "<location" && !/[*?]/.test(text);
  const prefixEnd = text.endsWith("/") ? "" : "(?:/|$)";
  return `^${globSource(text)}${isPrefix ? prefixEnd : "$"}`;
}

const patterns = new WeakMap<HttpdDirective, LimitedRegExp | undefined>();

/** The pattern of a section, or of a directive such as `RewriteRule`. Undefined if it is not simulated. */
function patternOf(directive: HttpdDirective): LimitedRegExp | undefined {
  if (!patterns.has(directive)) {
    const source = patternSource(directive);
    // A rule's flags can make it ignore case.
    patterns.set(directive, source ? compilePattern(source, directive.name === "rewriterule").regex : undefined);
  }
  return patterns.get(directive);
}

/** True if the pattern is not simulated. */
export const mayMatch = (directive: HttpdDirective, text: string): boolean => patternOf(directive)?.test(text) ?? true;

const PATH_SECTION = /^<(directory|files|location)(?:match)?$/;
const kindOf = (section: HttpdDirective | undefined): string | undefined => PATH_SECTION.exec(section?.name ?? "")?.[1];

/** Whether the directive is inside a `Directory`, `Files` or `Location`. */
export const isPerPath = ({ section }: HttpdDirective): boolean =>
  section !== undefined && (kindOf(section) !== undefined || isPerPath(section));

export function isSimulatedSection(section: HttpdDirective): boolean {
  const { name, args, section: outer } = section;
  if (outer && !isSimulatedSection(outer)) return false;
  if (name === "<virtualhost") return !outer && /^(?:(?:\*|_default_)(?::\d+)? ?)+$/.test(args.join(" "));
  const mayNest = kindOf(section) === "files" && kindOf(outer) === "directory";
  return kindOf(section) !== undefined && patternOf(section) !== undefined && (mayNest || !kindOf(outer));
}

/** Deeper than any folder. */
const AFTER_FOLDERS = 10_000;

function mergeRank({ section }: HttpdDirective): number {
  const kind = kindOf(section);
  if (!section || !kind) return 0;
  if (kind === "directory")
    return hasRegex(section) ? AFTER_FOLDERS : posix.join(section.args[0] ?? "", "/").split("/").length;
  if (kind === "location") return 3 * AFTER_FOLDERS;
  return AFTER_FOLDERS + 1 + mergeRank(section);
}

const mergedByHost = new WeakMap<object, readonly HttpdDirective[]>();

/** Returns the directives of the server and of one virtual host in the order in which httpd merges them. */
function merge(all: readonly HttpdDirective[], selected: HttpdDirective | undefined): readonly HttpdDirective[] {
  let merged = mergedByHost.get(selected ?? all);
  if (!merged) {
    const common = all.filter(({ virtualHost }) => !virtualHost || !isSimulatedSection(virtualHost));
    const own = selected ? all.filter(({ virtualHost }) => virtualHost === selected) : [];
    merged = [...common, ...own]
      .filter(({ name }) => !name.startsWith("<"))
      .sort((a, b) => mergeRank(a) - mergeRank(b));
    mergedByHost.set(selected ?? all, merged);
  }
  return merged;
}

/** Takes the virtual host that has the name, or else the port's first. A later directive takes precedence. */
export function selectHost(all: readonly HttpdDirective[], port: number, host = ""): readonly HttpdDirective[] {
  const hosts = all.filter((directive) => directive.name === "<virtualhost" && isSimulatedSection(directive));
  const withPort = hosts.filter(({ args }) => args.some((address) => portOf(address) === port));
  const candidates = withPort.length > 0 ? withPort : hosts.filter(({ args }) => args.some((arg) => !portOf(arg)));
  const hasName = ({ name, args }: HttpdDirective): boolean => {
    if (name === "servername") return args[0]?.toLowerCase().replace(/^\w+:\/\/|:\d+$/g, "") === host;
    const aliases = name === "serveralias" ? args.map((alias) => alias.toLowerCase()) : [];
    return aliases.some((alias) => (alias.startsWith("*") ? host.endsWith(alias.slice(1)) : alias === host));
  };
  const named = all.find((entry) => entry.virtualHost && candidates.includes(entry.virtualHost) && hasName(entry));
  return merge(all, named?.virtualHost ?? candidates[0]);
}

export interface HttpdTarget {
  /** The path in the URL. */
  readonly path: string;
  readonly filePath: string;
}

/** A section that is not simulated may apply to any request. */
function mayApply(section: HttpdDirective | undefined, target: HttpdTarget): boolean {
  if (!section) return true;
  const { path, filePath } = target;
  const kind = kindOf(section);
  const fileText = kind === "files" ? filePath.slice(filePath.lastIndexOf("/") + 1) : filePath;
  return (!kind || mayMatch(section, kind === "location" ? path : fileText)) && mayApply(section.section, target);
}

/** Keeps the order of the directives. Each section is tested once. */
export function directivesFor(directives: readonly HttpdDirective[], target: HttpdTarget): HttpdDirective[] {
  let latest: HttpdDirective | undefined;
  let applies = true;
  return directives.filter(({ section }) => {
    if (section !== latest) applies = mayApply(section, target);
    latest = section;
    return applies;
  });
}
