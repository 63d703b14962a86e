import { matches, patternOf } from "./language/pattern.js";

/** Returns a test for whole strings by a pattern with `*`, `?` and `[a-z]`, as in fnmatch. */
export function wildcard(pattern: string, { ignoreCase = false } = {}): (text: string) => boolean {
  const known = patternOf(ignoreCase ? pattern.toLowerCase() : pattern);
  return (text) => matches(known, ignoreCase ? text.toLowerCase() : text);
}
