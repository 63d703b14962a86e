import { withWorkLimit } from "../../../api/machinery/work.js";
import { CommandError } from "../command-line/options.js";
import { compileGlob, matchesGlob } from "./pattern.js";

/** Compiles a glob with `*`, `?` and `[a-z]` into a predicate on entire strings, like fnmatch. */
export function compileWildcard(pattern: string, { ignoreCase = false } = {}): (text: string) => boolean {
  const glob = compileGlob(ignoreCase ? pattern.toLowerCase() : pattern);
  return (text) =>
    withWorkLimit("command", () => matchesGlob(glob, ignoreCase ? text.toLowerCase() : text), CommandError);
}
