/** vi's search commands: `/`, `n` and `*`. */
import { Regex } from "../../../lib/regex/index.js";
import type { TextPosition } from "../buffer.js";
import { findFrom, regexSearch, toRegexText } from "../find.js";
import { ViError, type ViSession, type ViSteps } from "./session.js";

/** Vim's character classes, such as `\d`, in POSIX syntax. */
const CHARACTER_CLASSES: Readonly<Record<string, string>> = {
  d: "[0-9]",
  h: "[A-Za-z_]",
  a: "[A-Za-z]",
  x: "[0-9A-Fa-f]",
};

/** Compiles a Vim pattern, which is a POSIX basic regular expression with extra escapes. */
export function viRegex({ settings }: ViSession, source: string): Regex {
  // A leading `\v` selects extended syntax. `\c` makes the match ignore case, and `\C` makes it case-sensitive.
  const isExtended = source.startsWith("\\v");
  const text = source.replace(/^\\[vmM]/, "").replace(/\\[cC]/g, "");
  const smartcaseApplies = settings.smartcase && /\p{Lu}/u.test(text);
  const ignoreCase = source.includes("\\c") || (settings.ignorecase && !smartcaseApplies && !source.includes("\\C"));
  const posixPattern = text.replace(/\\([dhax])/g, (_, letter: string) => CHARACTER_CLASSES[letter]);
  return new Regex(toRegexText(posixPattern), { extended: isExtended, ignoreCase });
}

/** Returns the prompt's input after a key. Only the first line of pasted text is used. */
function editInput(input: string, key: string, pasted = ""): string {
  if (key === "backspace") return [...input].slice(0, -1).join("");
  if (key === "^U") return "";
  if (key === "^W") return input.replace(/\S*\s*$/, "");
  if (key === "paste") return input + pasted.replace(/\n.*/s, "");
  const isCharacter = [...key].length === 1;
  return isCharacter ? input + key : input;
}

const cancelsPrompt = (key: string, input: string): boolean =>
  key === "escape" || key === "^C" || (key === "backspace" && input === "");

/** Reads a line after `:`, `/` or `?`. Returns undefined if the user cancels. */
export function* readLine(vi: ViSession, promptChar: string, text = ""): ViSteps<string | undefined> {
  const history = vi.history[promptChar === ":" ? ":" : "/"];
  const entries = [...history, text];
  let entryIndex = entries.length - 1;
  try {
    for (;;) {
      vi.promptInput = promptChar + entries[entryIndex];
      const { name, text: pasted } = yield;
      const input = entries[entryIndex];
      if (name === "enter") {
        if (input !== "" && input !== history.at(-1)) history.push(input);
        return input;
      }
      if (cancelsPrompt(name, input)) return undefined;

      if (name === "up") entryIndex = Math.max(0, entryIndex - 1);
      else if (name === "down") entryIndex = Math.min(entries.length - 1, entryIndex + 1);
      else entries[entryIndex] = editInput(input, name, pasted);
    }
  } finally {
    vi.promptInput = undefined;
  }
}

const MAX_STEPS = 100;

/** Finds the `count`th next match. Throws ViError. */
export function searchNext(vi: ViSession, count: number, isReversed = false): TextPosition {
  const { lastSearch } = vi;
  if (!lastSearch) throw new ViError("E35: No previous regular expression");
  const isBackward = lastSearch.isBackward !== isReversed;
  let position = vi.cursor;
  let isWrapped = false;
  // Cap the count, because each repetition may scan the entire buffer.
  for (let i = 0; i < Math.min(count, MAX_STEPS); i++) {
    const found = findFrom(vi.buffer, regexSearch(lastSearch.regex), position, isBackward);
    if (!found) throw new ViError(`E486: Pattern not found: ${lastSearch.text}`);
    position = found.from;
    isWrapped ||= found.isWrapped;
  }
  vi.message = isWrapped
    ? `search hit ${isBackward ? "TOP, continuing at BOTTOM" : "BOTTOM, continuing at TOP"}`
    : `${isBackward ? "?" : "/"}${lastSearch.text}`;
  return position;
}

/** Prompts for a pattern and searches, for `/` and `?`. Throws ViError or RegexError. */
export function* promptAndSearch(vi: ViSession, promptChar: string, count: number): ViSteps<TextPosition | undefined> {
  const typed = yield* readLine(vi, promptChar);
  if (typed === undefined) return undefined;
  const isBackward = promptChar === "?";
  const fromClosingDelimiter = isBackward ? /(?<!\\)\?.*$/ : /(?<!\\)\/.*$/;
  const pattern = typed.replace(fromClosingDelimiter, "").replaceAll(`\\${promptChar}`, promptChar);
  // Empty input repeats the last pattern.
  const text = typed === "" ? (vi.lastSearch?.text ?? "") : pattern;
  if (text === "") throw new ViError("E35: No previous regular expression");
  vi.lastSearch = { regex: viRegex(vi, text), text, isBackward };
  return searchNext(vi, count);
}

/** Searches for the word under the cursor, for `*` and `#`. */
export function searchWord(vi: ViSession, isBackward: boolean, count: number): TextPosition {
  const { line, cursor } = vi;
  const start = line.slice(0, cursor.column).search(/[\p{L}\p{N}_]*$/u);
  const [word] = /[\p{L}\p{N}_]+/u.exec(line.slice(start)) ?? [];
  if (word === undefined) throw new ViError("E348: No string under cursor");
  const text = /^\w+$/.test(word) ? `\\<${word}\\>` : word;
  vi.lastSearch = { regex: viRegex(vi, text), text, isBackward };
  return searchNext(vi, count);
}
