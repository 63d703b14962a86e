import { type LimitedMatch, LimitedRegExp } from "../../../../api/regexp/backtracking/index.js";
import { countMatchSteps } from "../../../../api/regexp/limit.js";
import { memoizeRecent } from "../../../lib/text/memoize.js";
import { type JqJson, type JsonObject, objectOf, typeOf } from "./json.js";
import { describeValue, JqError } from "./operators.js";

const compilerFor = memoizeRecent((flags) => memoizeRecent((source) => new LimitedRegExp(source, flags)));

function compile(source: string, flags: string): LimitedRegExp {
  const invalid = /[^gimnpslx]/.exec(flags);
  if (invalid) throw new JqError(`${flags} is not a valid modifier string`);
  // With the flag `x`, whitespace and comments in the pattern are ignored.
  const text = flags.includes("x") ? source.replace(/\s+|#.*$/gm, "") : source;
  const ignoreCaseFlag = flags.includes("i") ? "i" : "";
  // With the flag `s` or `p`, `.` also matches newlines.
  const dotAllFlag = /[sp]/.test(flags) ? "s" : "";
  try {
    return compilerFor(`u${ignoreCaseFlag}${dotAllFlag}`)(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new JqError(`${source} (at offset 0) is not a valid regex`);
  }
}

function countCodePoints(text: string): number {
  countMatchSteps(text.length);
  return /[\ud800-\udbff]/.test(text) ? [...text].length : text.length;
}

const describeCapture = (
  text: string,
  index: number | undefined,
  part: string | undefined,
): Readonly<Record<string, JqJson>> => ({
  offset: index === undefined ? -1 : countCodePoints(text.slice(0, index)),
  length: countCodePoints(part ?? ""),
  string: part ?? null,
});

/** A match in the format of jq's `match`, with offsets in code points. */
export function describeMatch({ input, groups, groupStarts, groupNames }: LimitedMatch): JsonObject {
  const [whole, ...parts] = groups.map((group, i) => describeCapture(input, groupStarts[i], group));
  const captures = parts.map((part, i) => objectOf({ ...part, name: groupNames[i + 1] ?? null }));
  return objectOf({ ...whole, captures });
}

/** Yields the first match, or all of them with the flag `g`. */
export function* findMatches(text: JqJson, pattern: JqJson, flags: JqJson): Generator<LimitedMatch> {
  if (typeof text !== "string") throw new JqError(`${describeValue(text)} cannot be matched, as it is not a string`);
  if (typeof pattern !== "string")
    throw new JqError(`${describeValue(pattern)} cannot be matched, as it is not a string`);
  if (flags !== null && typeof flags !== "string")
    throw new JqError(`${describeValue(flags)} is not a string (${typeOf(flags)})`);

  const regex = compile(pattern, flags ?? "");
  const isGlobal = (flags ?? "").includes("g");
  // Advance by at least one character after each match, because a match may be empty.
  for (let match = regex.find(text); match; match = regex.find(text, Math.max(match.end, match.start + 1))) {
    yield match;
    if (!isGlobal) return;
  }
}
