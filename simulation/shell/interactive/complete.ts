/** TAB: completes the word at the cursor, or lists the candidates. */

import type { LineEditor } from "../../lib/terminal/line.js";
import { prefixWithin, textWidth } from "../../lib/terminal/width.js";
import { formatColumns } from "../../lib/text/columns.js";
import type { Shell } from "../state/shell.js";
import type { Suggestion } from "./cobra.js";
import type { CompletionUi } from "./editor.js";
import { suggest } from "./suggest.js";
import { splitTypedWords } from "./words.js";

/** With this many candidates, the shell asks before listing them. Source: readline's completion-query-items. */
const QUERY_THRESHOLD = 100;
const DEFAULT_TERMINAL_WIDTH = 80;
const BELL = "\x07";

const escapeMetacharacters = (text: string): string => text.replace(/[\s'"\\$&;|<>()`*?[\]#~!{}]/g, "\\$&");

function commonPrefix(words: readonly string[]): string {
  let prefix = words[0];
  for (const word of words) {
    while (!word.startsWith(prefix)) prefix = prefix.slice(0, -1);
  }
  return prefix;
}

function formatCandidates(candidates: readonly Suggestion[], columns: number): string {
  // Show only the last path component, keeping a folder's trailing slash.
  const names = candidates.map(({ text }) => text.slice(text.lastIndexOf("/", text.length - 2) + 1));
  if (!candidates.some(({ description }) => description))
    return formatColumns(names, names.map(textWidth), { width: columns, isByRow: false, isGnu: false });
  const widest = Math.max(...names.map(textWidth));
  return candidates
    .map(({ description }, i) => {
      const padding = " ".repeat(widest - textWidth(names[i]));
      const line = description ? `${names[i]}${padding}  (${description})` : names[i];
      return `${prefixWithin(line, columns - 1)}\n`;
    })
    .join("");
}

/** Completes the word at the cursor, and returns the terminal output. */
export async function complete(shell: Shell, line: LineEditor, ui: CompletionUi): Promise<string> {
  const { textBeforeCursor: before } = line;
  const typed = splitTypedWords(before);
  const { openQuote } = typed;
  const word = typed.words.at(-1) ?? "";
  // As in bash, only the part after the last `=` or `:` is completed, such as the `x` in `--file=x` or `a:x`.
  const prefix = openQuote === "" ? word.slice(word.search(/[^=:]*$/)) : word;
  const { all, noSpace } = await suggest(shell, typed, prefix, before, ui);
  if (all.length === 0) return BELL;

  const completion = commonPrefix(all.map(({ text }) => text));
  const isUnique = all.length === 1;
  const isWordFinished = isUnique && !completion.endsWith("/") && !noSpace;
  const space = line.textNearCursor(1) === " " ? "" : " ";
  // After a complete word, close any open quote and add a space.
  const terminator = isWordFinished ? openQuote + space : "";
  const rest = completion.slice(prefix.length);
  const needsEscaping = openQuote === "" && !completion.startsWith("$");
  const insertion = (needsEscaping ? escapeMetacharacters(rest) : rest) + terminator;
  if (insertion !== "") return line.insert(insertion);

  // List the candidates only at the second TAB.
  if (isUnique || !ui.isRepeatedTab) return BELL;
  const shouldList =
    all.length < QUERY_THRESHOLD || (await ui.confirm(`Display all ${all.length} possibilities? (y or n)`));
  const listing = shouldList ? formatCandidates(all, ui.columns > 1 ? ui.columns : DEFAULT_TERMINAL_WIDTH) : "";
  return `\n${listing}${line.draw()}`;
}
