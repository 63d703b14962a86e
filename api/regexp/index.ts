/**
 * Regular expressions with Go's syntax, which all patterns in Kubernetes have: those of schemas, of CEL's `matches` and
 * of label prefixes. JavaScript's own have another syntax, and a user's pattern could block the process; here the time
 * is limited by the lengths of text and pattern.
 */
import { RegExpMachine } from "./machine.js";
import { compileProgram } from "./program.js";
import { parseRegExp, RegExpError } from "./syntax.js";

export { RegExpError } from "./syntax.js";

/** Compiled patterns. The cache is bounded, and cleared when full. */
const known = new Map<string, RegExpMachine>();
let knownSize = 0;
const KNOWN_MAX = 200_000;

/** Compiles a pattern, or returns it from the cache. Throws RegExpError with Go's message. */
export function goRegExp(pattern: string): RegExpMachine {
  let machine = known.get(pattern);
  if (!machine) {
    machine = new RegExpMachine(compileProgram(parseRegExp(pattern)));
    if (knownSize + machine.size > KNOWN_MAX) {
      known.clear();
      knownSize = 0;
    }
    if (machine.size > KNOWN_MAX) return machine;
    knownSize += machine.size;
    known.set(pattern, machine);
  }
  return machine;
}

/** Valid patterns: definitions often repeat the same ones. */
const sound = new Set<string>();
const SOUND_MAX = 1000;
const LONG = 1000;

/** Go's error for an invalid pattern; undefined when it is valid. */
export function regExpError(pattern: string): string | undefined {
  if (sound.has(pattern)) return undefined;
  try {
    parseRegExp(pattern);
    if (sound.size === SOUND_MAX) sound.clear();
    if (pattern.length < LONG) sound.add(pattern);
    return undefined;
  } catch (e) {
    if (e instanceof RegExpError) return e.message;
    throw e;
  }
}
