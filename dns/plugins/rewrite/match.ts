import type { LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { CorefileError } from "../../corefile/directive.js";
import { compileGoRegexp } from "../../corefile/regexp.js";
import { normalizeZone } from "../../corefile/zones.js";

// Names in this file are lower case and end with a dot, as in CoreDNS. That affects which prefixes and substrings
// match.

/** Returns the new name, or undefined if the name does not match. */
export type NameReplacer = (name: string) => string | undefined;

const MAX_REGEXP_LENGTH = 10_000;

/** Normalizes a name to lower case with a trailing dot. Source: CoreDNS plugin/normalize.go. */
export const toFqdn = (name: string): string => `${normalizeZone(name)}.`;

/**
 * Replaces the placeholders `{0}`, `{1}` and so on with a match's capture groups. Source: CoreDNS
 * plugin/rewrite/name.go.
 */
function substituteGroups(text: string, groups: readonly (string | undefined)[]): string {
  return groups.reduce<string>((filled, group, i) => filled.replaceAll(`{${i}}`, group ?? ""), text);
}

/** Counts the distinct placeholders from `{0}` to `{100}`. */
const countPlaceholders = (text: string): number => new Set(text.match(/\{(?:\d{1,2}|100)\}/g)).size;

/** Reads a pattern, and checks that `to` only uses groups that exist. Throws CorefileError. */
export function parsePattern(from: string, to: string, line: number): LimitedRegExp {
  if (from.length > MAX_REGEXP_LENGTH)
    throw new CorefileError(line, `regex pattern too long: ${from.length} > ${MAX_REGEXP_LENGTH}`);
  const pattern = compileGoRegexp(from, line);
  if (countPlaceholders(to) > pattern.groupCount) {
    throw new CorefileError(
      line,
      `the rewrite regex pattern (${to}) uses more subexpressions than its corresponding matching regex pattern (${from})`,
    );
  }
  return pattern;
}

/** Replaces the whole name if any part of it matches the pattern. */
export const byPattern = (pattern: LimitedRegExp, to: string): NameReplacer => {
  return (name) => {
    const groups = pattern.find(name)?.groups;
    return groups ? substituteGroups(to, groups) : undefined;
  };
};

/**
 * Creates a replacer that moves a name from the zone `from` to the zone `to`. It matches `from` itself and all names
 * below it.
 */
export const byZone =
  (from: string, to: string): NameReplacer =>
  (name) => {
    if (name === from) return to;
    return name.endsWith(`.${from}`) ? name.slice(0, -from.length) + to : undefined;
  };

export const bySuffix =
  (from: string, to: string): NameReplacer =>
  (name) =>
    name.endsWith(from) ? name.slice(0, name.length - from.length) + to : undefined;

const REPLACER_FACTORIES = {
  exact: (from: string, to: string) => (name: string) => (name === from ? to : undefined),
  prefix: (from: string, to: string) => (name: string) =>
    name.startsWith(from) ? to + name.slice(from.length) : undefined,
  suffix: bySuffix,
  substring: (from: string, to: string) => (name: string) =>
    name.includes(from) ? name.replaceAll(from, to) : undefined,
};

export type NameMatch = keyof typeof REPLACER_FACTORIES | "regex";

export const isMatchType = (word: string): word is NameMatch =>
  word === "regex" || Object.hasOwn(REPLACER_FACTORIES, word);

/** Creates the function that rewrites names for a match type. Throws CorefileError for an invalid regex. */
export const createReplacer = (match: NameMatch, from: string, to: string, line: number): NameReplacer =>
  match === "regex"
    ? byPattern(parsePattern(from, to, line), toFqdn(to))
    : REPLACER_FACTORIES[match](toFqdn(from), toFqdn(to));
