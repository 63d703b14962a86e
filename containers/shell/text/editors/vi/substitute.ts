/** vi's substitute command, `:s`. */

import type { Regex } from "../../regex.js";
import { parseReplacementParts, replace } from "../../sed/replace.js";
import { fromRegexText, toRegexText } from "../find.js";
import { viRegex } from "./search.js";
import { ViError, type ViSession, type ViSteps } from "./session.js";

interface ViSubstitution {
  readonly regex: Regex;
  readonly pattern: string;
  readonly parts: ReturnType<typeof parseReplacementParts>;
}

/** The last substitution, which a bare `:s` repeats. */
const lastSubstitutions = new WeakMap<ViSession, ViSubstitution>();

/**
 * Parses `/pattern/replacement/flags`. Other delimiters are allowed, and trailing parts may be omitted. If the text
 * does not start with a delimiter, the previous substitution is reused, with the text as its flags.
 */
function readSubstitution(
  vi: ViSession,
  text: string,
): { readonly substitution: ViSubstitution; readonly flags: string } {
  const [, delimiter, source = "", replacement = "", flags = ""] =
    /^([^\w\s"|])((?:\\.|(?!\1)[^\\])*)(?:\1((?:\\.|(?!\1)[^\\])*)(?:\1(.*))?)?$/s.exec(text) ?? [];
  const previous = lastSubstitutions.get(vi);
  if (delimiter === undefined) {
    if (!previous) throw new ViError("E35: No previous regular expression");
    return { substitution: previous, flags: text };
  }
  const unescaped = source.replaceAll(`\\${delimiter}`, delimiter);
  const pattern = unescaped === "" ? (vi.search?.text ?? "") : unescaped;
  if (pattern === "") throw new ViError("E35: No previous regular expression");
  const regex = viRegex(vi, flags.includes("i") ? `\\c${pattern}` : flags.includes("I") ? `\\C${pattern}` : pattern);
  // In a Vim replacement, a newline is written \r (\n means NUL). Convert it to sed's syntax.
  const parts = parseReplacementParts(
    toRegexText(replacement.replaceAll(`\\${delimiter}`, delimiter).replace(/(?<!\\)((?:\\\\)*)\\r/g, "$1\\n")),
  );
  return { substitution: { regex, pattern, parts }, flags };
}

/**
 * Asks before replacing each match in a line, for the `c` flag. Returns the number of replacements, or undefined if the
 * user quits.
 */
function* substituteWithConfirm(
  vi: ViSession,
  line: number,
  { regex, parts }: ViSubstitution,
  isGlobal: boolean,
): ViSteps<number | undefined> {
  let count = 0;
  for (let index = 0; ; ) {
    const text = toRegexText(vi.lines[line]);
    const match = regex.find(text, index);
    if (!match) return count;
    vi.cursor = { line, column: fromRegexText(text.slice(0, match.start)).length };
    vi.message = "replace (y/n/q)?";
    let { name } = yield;
    while (!/^(?:[ynq]|escape|\^C)$/.test(name)) ({ name } = yield);
    vi.message = "";
    if (name !== "y" && name !== "n") return undefined;
    const rest = text.slice(match.start);
    const replaced = name === "y" ? replace(rest, regex, { parts, isGlobal: false, nth: 1 }) : undefined;
    if (replaced) {
      vi.buffer.replace(
        { line, column: 0 },
        { line, column: vi.lines[line].length },
        fromRegexText(text.slice(0, match.start) + replaced.text),
      );
      count++;
    }
    // Continue after the match, adjusted for the change in length. Step over an empty match.
    index = match.end + (replaced ? replaced.text.length - rest.length : 0) + (match.end === match.start ? 1 : 0);
    if (!isGlobal) return count;
  }
}

/** Runs `:s`, where `text` is the rest of the command. Throws ViError or RegexError. */
export function* substitute(vi: ViSession, text: string, lines: readonly number[]): ViSteps<void> {
  const { substitution, flags } = readSubstitution(vi, text);
  if (!/^[&gciIne ]*$/.test(flags)) throw new ViError("E488: Trailing characters");
  lastSubstitutions.set(vi, substitution);
  vi.search = { regex: substitution.regex, text: substitution.pattern, isBackward: false };
  const isGlobal = flags.includes("g");
  const onlyCounts = flags.includes("n");
  let count = 0;
  let changedLines = 0;
  let addedLines = 0;
  for (const originalLine of lines) {
    const line = originalLine + addedLines;
    const old = vi.lines[line];
    const lineCountBefore = vi.lines.length;
    if (flags.includes("c")) {
      const replacedCount = yield* substituteWithConfirm(vi, line, substitution, isGlobal);
      if (replacedCount === undefined) return;
      count += replacedCount;
      if (replacedCount > 0) changedLines++;
    } else {
      const result = replace(toRegexText(old), substitution.regex, { parts: substitution.parts, isGlobal, nth: 1 });
      if (!result) continue;
      count += result.count;
      changedLines++;
      if (onlyCounts) continue;
      const end = vi.buffer.replace({ line, column: 0 }, { line, column: old.length }, fromRegexText(result.text));
      vi.cursor = vi.firstNonBlank(end.line);
    }
    addedLines += vi.lines.length - lineCountBefore;
  }
  if (count === 0 && !flags.includes("e")) throw new ViError(`E486: Pattern not found: ${substitution.pattern}`);
  if (onlyCounts)
    vi.message = `${count} ${count === 1 ? "match" : "matches"} on ${changedLines} ${changedLines === 1 ? "line" : "lines"}`;
  else if (count > 2) vi.message = `${count} substitutions on ${changedLines} ${changedLines === 1 ? "line" : "lines"}`;
}
