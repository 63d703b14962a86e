/** Regular expressions. Sources: cel-go common/types/string.go Match; apiserver pkg/cel/library/regex.go. */
import { goRegExp, RegExpError } from "../../regexp/index.js";
import type { RegExpMachine } from "../../regexp/machine.js";
import { type CelLibrary, type CelList, fail } from "../evaluate/values.js";

function withRegExp<T>(pattern: string, errorPrefix: string, run: (regex: RegExpMachine) => T): T {
  try {
    return run(goRegExp(pattern));
  } catch (error) {
    if (error instanceof RegExpError) return fail(errorPrefix + error.message);
    throw error;
  }
}

const find = (text: string, pattern: string): string =>
  withRegExp(pattern, "Illegal regex: ", (regex) => {
    const found = regex.find(text, 0);
    return found ? text.slice(...found) : "";
  });

type RegExpSpan = readonly [start: number, end: number];

/** Returns the next match that ends later than this one. */
function matchAfter(regex: RegExpMachine, text: string, [start, end]: RegExpSpan): RegExpSpan | undefined {
  // At an empty match, a search would only find that match again.
  if (start < end) {
    const next = regex.find(text, end);
    if (!next || next[1] > end) return next;
  }
  const [skipped] = text.slice(end, end + 2);
  return skipped === undefined ? undefined : regex.find(text, end + skipped.length);
}

/**
 * Finds up to `limit` matches, or all if `limit` is negative. Skips any empty match that directly follows another
 * match. Source: regexp.Regexp.allMatches.
 */
function allMatches(regex: RegExpMachine, text: string, limit: number): CelList {
  const texts: string[] = [];
  let match: RegExpSpan | undefined;
  while (limit < 0 || texts.length < limit) {
    match = match ? matchAfter(regex, text, match) : regex.find(text, 0);
    if (!match) break;
    texts.push(text.slice(...match));
  }
  return texts;
}

export const REGEX: CelLibrary = {
  find,
  findAll: (text: string, pattern: string, limit = -1) =>
    withRegExp(pattern, "Illegal regex: ", (regex) => allMatches(regex, text, limit)),
  matches: (text: string, pattern: string) => withRegExp(pattern, "", (regex) => regex.test(text)),
};
