import { compileGlob, matches } from "./language/pattern.js";

/** Compiles a glob with `*`, `?` and `[a-z]` into a predicate on entire strings, like fnmatch. */
export function wildcard(pattern: string, { ignoreCase = false } = {}): (text: string) => boolean {
  const glob = compileGlob(ignoreCase ? pattern.toLowerCase() : pattern);
  return (text) => matches(glob, ignoreCase ? text.toLowerCase() : text);
}
