/** Selects the `location` block for a path. */
import { tryWithWorkLimit, WorkLimitError, withWorkLimit } from "../../../api/machinery/work.js";
import type { LimitedMatch, LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { refuseRequest } from "../web/refusal.js";
import { directivesNamed, type NginxBlock } from "./config.js";
import { compilePattern } from "./patterns.js";

/** A block whose directives the blocks inside it inherit. */
export interface NginxScope {
  readonly directives: NginxBlock;
  readonly parent: NginxScope | undefined;
  readonly locations: readonly NginxLocation[];
  /** The results of `effectiveDirectives`, by name. */
  readonly effective: Map<string, NginxBlock>;
  /** Only a location has these two properties. */
  readonly kind?: LocationArgs["kind"];
  readonly path?: string;
}

interface LocationArgs {
  readonly kind: "prefix" | "exact" | "regex" | "named";
  readonly modifier: string;
  readonly path: string;
}

type NginxLocation = NginxScope & LocationArgs & { readonly regex: LimitedRegExp | undefined };

/** The space after a modifier is optional. */
export function parseLocationArgs(args: readonly string[]): LocationArgs {
  const [modifier, path] = args.length === 2 ? args : (/^(=|\^~|~\*?|)(.*)$/s.exec(args[0]) ?? []).slice(1);
  if (modifier === "=") return { kind: "exact", modifier, path };
  if (modifier.startsWith("~")) return { kind: "regex", modifier, path };
  return { kind: modifier === "" && path.startsWith("@") ? "named" : "prefix", modifier, path };
}

export function createScope<Own>(directives: NginxBlock, parent: NginxScope | undefined, own: Own): NginxScope & Own {
  const locations: NginxLocation[] = [];
  const scope = { ...own, directives, parent, locations, effective: new Map() };
  for (const { args, block = [] } of directivesNamed(directives, "location")) {
    const location = parseLocationArgs(args);
    const regex =
      location.kind === "regex" ? compilePattern(location.path, location.modifier === "~*").regex : undefined;
    locations.push(createScope(block, scope, { ...location, regex }));
  }
  return scope;
}

/** The directives that produce a location's response, and that the block of an `if` or `limit_except` takes over. */
const INHERITED_HANDLERS = { if: ["proxy_pass", "stub_status"], limit_except: ["proxy_pass"] };

/** Such a block replaces its location for one request. */
export function createBranch(location: NginxScope, block: NginxBlock, name: "if" | "limit_except"): NginxScope {
  const handlers = location.directives.filter((directive) => INHERITED_HANDLERS[name].includes(directive.name));
  return { ...location, directives: [...block, ...handlers], parent: location, locations: [], effective: new Map() };
}

/** Returns the directives with this name from the innermost block that has any. */
export function effectiveDirectives({ directives, parent, effective }: NginxScope, name: string): NginxBlock {
  let found = effective.get(name);
  if (!found) {
    found = directivesNamed(directives, name);
    if (found.length === 0 && parent) found = effectiveDirectives(parent, name);
    effective.set(name, found);
  }
  return found;
}

export const effectiveValue = (scope: NginxScope, name: string): string | undefined =>
  effectiveDirectives(scope, name)[0]?.args[0];

export function isEnabled(scope: NginxScope, flag: string, defaultValue: "on" | "off"): boolean {
  return (effectiveValue(scope, flag) ?? defaultValue).toLowerCase() === "on";
}

interface LocationChoice {
  /** The location, or the server if no location matches. */
  readonly scope: NginxScope;
  /** The matches of the regular expressions that led to it, outermost first. */
  readonly matches: readonly LimitedMatch[];
  /** Set if the location proxies the path with a slash appended. nginx redirects the client there. */
  readonly lacksSlash?: true;
  /** Set if a regular expression took too much work. */
  readonly error?: string;
}

/**
 * In each block, an exact match wins, then the first matching regular expression, then the longest prefix. A longest
 * prefix marked `^~` wins over the block's regular expressions, and so does an exact or regular match inside that
 * prefix. Source: nginx.org/r/location.
 */
export const selectLocation = (server: NginxScope, path: string): LocationChoice =>
  withWorkLimit("request", () => searchBlock(server, path));

function searchBlock(scope: NginxScope, path: string): LocationChoice {
  // Inside a regular expression's block, nginx searches only for other regular expressions.
  const literals = scope.kind === "regex" ? [] : scope.locations.filter(({ kind }) => kind !== "regex");
  const exact = literals.find((location) => location.kind === "exact" && location.path === path);
  if (exact) return { scope: exact, matches: [] };

  const prefix = literals
    .filter((location) => location.kind === "prefix" && path.startsWith(location.path))
    .sort((a, b) => a.path.length - b.path.length)
    .at(-1);
  const withSlash = literals.filter((location) => location.path === `${path}/`);
  if (prefix?.path !== path && withSlash.some(({ directives }) => directivesNamed(directives, "proxy_pass").length > 0))
    return { scope: withSlash.find(({ kind }) => kind === "exact") ?? withSlash[0], matches: [], lacksSlash: true };

  const inner = prefix ? searchBlock(prefix, path) : undefined;
  if (inner && (prefix?.modifier === "^~" || inner.scope.kind !== "prefix" || inner.lacksSlash || inner.error))
    return inner;
  return searchPatterns(scope, path) ?? inner ?? { scope, matches: [] };
}

function searchPatterns(scope: NginxScope, path: string): LocationChoice | undefined {
  for (const location of scope.locations) {
    if (location.kind === "regex" && !location.regex) refuseRequest("location (pattern)");
    const match = tryWithWorkLimit("request", () => location.regex?.find(path));
    if (match instanceof WorkLimitError)
      return { scope, matches: [], error: `matching "${path}" using "${location.path}" failed: ${match.message}` };
    if (!match) continue;
    const inner = searchBlock(location, path);
    return { ...inner, matches: [match, ...inner.matches] };
  }
  return undefined;
}
