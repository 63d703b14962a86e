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

/**
 * Finds up to `limit` matches, or all if `limit` is negative. Skips any empty match that directly follows another
 * match. Source: regexp.Regexp.allMatches.
 */
function allMatches(regex: RegExpMachine, text: string, limit: number): CelList {
  const result: string[] = [];
  let previousEnd = -1;
  let index = 0;
  while (index <= text.length && (limit < 0 || result.length < limit)) {
    const found = regex.find(text, index);
    if (!found) break;
    const [start, end] = found;
    const isEmpty = end === start;
    if (!isEmpty || start !== previousEnd) result.push(text.slice(start, end));
    previousEnd = end;
    index = end;
    // After an empty match, advance by one code point, which may be two UTF-16 units.
    if (isEmpty) index += (text.codePointAt(end) ?? 0) > 0xffff ? 2 : 1;
  }
  return result;
}

export const REGEX: CelLibrary = {
  find,
  findAll: (text: string, pattern: string, limit = -1) =>
    withRegExp(pattern, "Illegal regex: ", (regex) => allMatches(regex, text, limit)),
  matches: (text: string, pattern: string) => withRegExp(pattern, "", (regex) => regex.test(text)),
};
