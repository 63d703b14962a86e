/** Functions that search a string with a regular expression. */
import type { LimitedMatch } from "../../../../../api/regexp/backtracking/index.js";
import { isArray, type JqJson } from "../json.js";
import { calculate } from "../operators.js";
import { describeMatch, findMatches } from "../regex.js";
import { combineResults, type JqFunction, type JqFunctions, valuesOf, withValues } from "./function.js";

const findAll = (text: JqJson, pattern: JqJson, flags: JqJson = null): Iterable<LimitedMatch> =>
  findMatches(text, pattern, calculate("+", "g", flags));

/** Without an argument for the flags, the pattern may be the pair `[pattern, flags]`. */
function find(text: JqJson, pattern: JqJson, flags?: JqJson): Generator<LimitedMatch> {
  if (flags === undefined && isArray(pattern)) return findMatches(text, pattern[0] ?? null, pattern[1] ?? null);
  return findMatches(text, pattern, flags ?? null);
}

const namedGroups = (match: LimitedMatch): JqJson =>
  new Map([...match.namedGroups].map(([name, text]) => [name, text ?? null]));

const textOrGroups = ({ groups: [text = "", ...groups] }: LimitedMatch): JqJson =>
  groups.length === 0 ? text : groups.map((group) => group ?? null);

/** Creates a function with one result for each match. */
const forEachMatch = (search: typeof findAll, describe: (match: LimitedMatch) => JqJson): JqFunction =>
  withValues(function* (text, pattern, flags) {
    for (const match of search(text, pattern, flags)) yield describe(match);
  });

/** The texts before, between and after the matches. */
function split(text: JqJson, pattern: JqJson, flags?: JqJson): string[] {
  const parts: string[] = [];
  let position = 0;
  for (const match of findAll(text, pattern, flags)) {
    parts.push(match.input.slice(position, match.start));
    position = match.end;
  }
  return [...parts, (text as string).slice(position)];
}

/** Creates `sub` or `gsub`. A replacement with several results gives as many versions of the text, as in jq 1.7. */
const substitution = (search: typeof findAll): JqFunction =>
  function* ({ value: text }, patterns, replacement, ...optionalFlags) {
    for (const [pattern, flags = null] of combineResults([patterns, ...optionalFlags], text)) {
      const versions: JqJson[] = [];
      let position = 0;
      for (const match of search(text, pattern, flags)) {
        const kept = match.input.slice(position, match.start);
        for (const [i, inserted] of [...valuesOf(replacement, namedGroups(match))].entries())
          versions[i] = calculate("+", versions[i] ?? "", calculate("+", kept, inserted));
        position = match.end;
      }
      if (versions.length === 0) yield { value: text };
      for (const version of versions) yield { value: calculate("+", version, (text as string).slice(position)) };
    }
  };

/** Registers a function both without and with a last argument for the flags. */
const withOptionalFlags = (name: string, arity: number, implementation: JqFunction): JqFunctions => ({
  [`${name}/${arity}`]: implementation,
  [`${name}/${arity + 1}`]: implementation,
});

const test = withValues((text, pattern, flags) => [!find(text, pattern, flags).next().done]);

export const MATCHING_FUNCTIONS: JqFunctions = {
  ...withOptionalFlags("test", 1, test),
  ...withOptionalFlags("match", 1, forEachMatch(find, describeMatch)),
  ...withOptionalFlags("capture", 1, forEachMatch(find, namedGroups)),
  ...withOptionalFlags("scan", 1, forEachMatch(findAll, textOrGroups)),
  ...withOptionalFlags("splits", 1, withValues(split)),
  ...withOptionalFlags("sub", 2, substitution(find)),
  ...withOptionalFlags("gsub", 2, substitution(findAll)),
  "split/2": withValues((text, pattern, flags) => [split(text, pattern, flags)]),
};
