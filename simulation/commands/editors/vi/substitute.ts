/** vi's substitute command, `:s`. */

import type { Regex } from "../../../lib/regex/index.js";
import { parseReplacementParts, replace } from "../../../lib/regex/replace.js";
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

/** Converts the flag `i` (ignore case) or `I` (match case) to the equivalent prefix of a pattern. */
function casePrefix(flags: string): string {
  if (flags.includes("i")) return "\\c";
  return flags.includes("I") ? "\\C" : "";
}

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
  const pattern = unescaped === "" ? (vi.lastSearch?.text ?? "") : unescaped;
  if (pattern === "") throw new ViError("E35: No previous regular expression");
  const regex = viRegex(vi, casePrefix(flags) + pattern);

  // In a Vim replacement, a newline is written \r (\n means NUL). Convert it to sed's syntax.
  const sedReplacement = replacement.replaceAll(`\\${delimiter}`, delimiter).replace(/(?<!\\)((?:\\\\)*)\\r/g, "$1\\n");
  const parts = parseReplacementParts(toRegexText(sedReplacement));
  return { substitution: { regex, pattern, parts }, flags };
}

function* askToReplace(vi: ViSession): ViSteps<"y" | "n" | "quit"> {
  vi.message = "replace (y/n/q)?";
  let { name } = yield;
  while (!/^(?:[ynq]|escape|\^C)$/.test(name)) ({ name } = yield);
  vi.message = "";
  return name === "y" || name === "n" ? name : "quit";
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
  let index = 0;
  for (;;) {
    const text = toRegexText(vi.lines[line]);
    const match = regex.find(text, index);
    if (!match) return count;
    vi.cursor = { line, column: fromRegexText(text.slice(0, match.start)).length };
    const answer = yield* askToReplace(vi);
    if (answer === "quit") return undefined;

    // Continue after the match. Step over an empty match.
    index = match.end === match.start ? match.end + 1 : match.end;
    const rest = text.slice(match.start);
    const replaced = answer === "y" ? replace(rest, regex, { parts, isGlobal: false, nth: 1 }) : undefined;
    if (replaced) {
      vi.buffer.replace(
        { line, column: 0 },
        { line, column: vi.lines[line].length },
        fromRegexText(text.slice(0, match.start) + replaced.text),
      );
      count++;
      index += replaced.text.length - rest.length;
    }
    if (!isGlobal) return count;
  }
}

/** Replaces the matches in a line, and returns their number. The flag `n` only counts them. */
function substituteInLine(vi: ViSession, line: number, { regex, parts }: ViSubstitution, flags: string): number {
  const old = vi.lines[line];
  const result = replace(toRegexText(old), regex, { parts, isGlobal: flags.includes("g"), nth: 1 });
  if (!result) return 0;
  if (!flags.includes("n")) {
    const end = vi.buffer.replace({ line, column: 0 }, { line, column: old.length }, fromRegexText(result.text));
    vi.cursor = vi.firstNonBlank(end.line);
  }
  return result.count;
}

function reportCounts(vi: ViSession, count: number, changedLines: number, flags: string): void {
  const lines = `${changedLines} ${changedLines === 1 ? "line" : "lines"}`;
  if (flags.includes("n")) vi.message = `${count} ${count === 1 ? "match" : "matches"} on ${lines}`;
  else if (count > 2) vi.message = `${count} substitutions on ${lines}`;
}

/** Runs `:s`, where `text` is the rest of the command. Throws ViError or RegexError. */
export function* substitute(vi: ViSession, text: string, lines: readonly number[]): ViSteps<void> {
  const { substitution, flags } = readSubstitution(vi, text);
  if (!/^[&gciIne ]*$/.test(flags)) throw new ViError("E488: Trailing characters");
  lastSubstitutions.set(vi, substitution);
  vi.lastSearch = { regex: substitution.regex, text: substitution.pattern, isBackward: false };

  let count = 0;
  let changedLines = 0;
  let addedLines = 0;
  for (const originalLine of lines) {
    // A replacement that contains line breaks moves the later lines down.
    const line = originalLine + addedLines;
    const lineCountBefore = vi.lines.length;
    const replacedCount = flags.includes("c")
      ? yield* substituteWithConfirm(vi, line, substitution, flags.includes("g"))
      : substituteInLine(vi, line, substitution, flags);
    if (replacedCount === undefined) return;
    count += replacedCount;
    if (replacedCount > 0) changedLines++;
    addedLines += vi.lines.length - lineCountBefore;
  }

  // The flag `e` suppresses this error.
  if (count === 0 && !flags.includes("e")) throw new ViError(`E486: Pattern not found: ${substitution.pattern}`);
  reportCounts(vi, count, changedLines, flags);
}
