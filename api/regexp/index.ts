/**
 * Regular expressions in Go's RE2 syntax, as used in schemas, CEL's `matches` and label prefixes. JavaScript's syntax
 * differs, and its backtracking would let a user's pattern block the process. Here, the lengths of text and pattern
 * bound the time.
 */

import { RegExpError } from "./error.js";
import { RegExpMachine } from "./machine.js";
import { compileProgram } from "./program.js";
import { parseRegExp } from "./syntax.js";

export { RegExpError } from "./error.js";

/** Compiled patterns. The cache is bounded, and cleared when full. */
const cache = new Map<string, RegExpMachine>();
/** The total size of the cached programs. */
let cacheSize = 0;
const MAX_CACHE_SIZE = 200_000;

/** Compiles a pattern, or returns it from the cache. Throws RegExpError with Go's message. */
export function goRegExp(pattern: string): RegExpMachine {
  const cached = cache.get(pattern);
  if (cached) return cached;

  const machine = new RegExpMachine(compileProgram(parseRegExp(pattern)));
  if (cacheSize + machine.instructionCount > MAX_CACHE_SIZE) {
    cache.clear();
    cacheSize = 0;
  }
  if (machine.instructionCount > MAX_CACHE_SIZE) return machine;
  cacheSize += machine.instructionCount;
  cache.set(pattern, machine);
  return machine;
}

/** Caches the patterns known to be valid, because CRDs often repeat them. */
const validPatterns = new Set<string>();
const MAX_VALID_PATTERNS = 1000;
const MAX_CACHED_LENGTH = 1000;

/** Returns Go's error message if a pattern is invalid. */
export function regExpError(pattern: string): string | undefined {
  if (validPatterns.has(pattern)) return undefined;
  try {
    parseRegExp(pattern);
    if (validPatterns.size === MAX_VALID_PATTERNS) validPatterns.clear();
    if (pattern.length < MAX_CACHED_LENGTH) validPatterns.add(pattern);
    return undefined;
  } catch (error) {
    if (error instanceof RegExpError) return error.message;
    throw error;
  }
}
