/**
 * Redis's glob patterns. Their brackets differ from the shell's: only `^` negates, a range can be in either order, a
 * leading `]` closes the set, and so does the end of the pattern.
 */
import { countMatchSteps } from "../../../api/regexp/limit.js";
import { matchesGlob, type PatternCharacter } from "../../lib/glob/pattern.js";

/** Parses the set whose first character is at `start`. `end` is the index of its closing bracket. */
function parseSet(pattern: string, start: number): { unit: PatternCharacter; end: number } {
  const isNegated = pattern[start] === "^";
  const members = new Uint8Array(256);
  const item = /\\(.)|([^\]])(?:-(.))?/sy;
  let end = isNegated ? start + 1 : start;
  item.lastIndex = end;
  for (let match = item.exec(pattern); match; match = item.exec(pattern)) {
    countMatchSteps(members.length);
    const [, escaped, first = escaped, last = first] = match;
    const [low, high] = [first, last].sort();
    members.fill(1, low.charCodeAt(0), high.charCodeAt(0) + 1);
    end = item.lastIndex;
  }
  return { unit: (char) => (members[char.charCodeAt(0)] === 1) !== isNegated, end };
}

/** The caller must run under a work limit. Only the empty pattern matches the empty string. */
export function compilePattern(pattern: string): (text: string) => boolean {
  const parts: PatternCharacter[][] = [[]];
  for (let i = 0; i < pattern.length; i++) {
    countMatchSteps(1);
    const units = parts[parts.length - 1];
    if (pattern[i] === "*") parts.push([]);
    else if (pattern[i] === "?") units.push(undefined);
    else if (pattern[i] === "\\") units.push(pattern[++i] ?? "\\");
    else if (pattern[i] === "[") {
      const { unit, end } = parseSet(pattern, i + 1);
      units.push(unit);
      i = end;
    } else units.push(pattern[i]);
  }
  const segments = parts.map((units) =>
    units.every((unit) => typeof unit === "string") ? { units, text: units.join("") } : { units },
  );
  return (text) => (text === "" ? pattern === "" : matchesGlob({ segments }, text));
}

/** For `KEYS` and the scans, where a lone `*` also selects the empty name. */
export const compileKeyPattern = (pattern = "*"): ((name: string) => boolean) =>
  pattern === "*" ? () => true : compilePattern(pattern);
