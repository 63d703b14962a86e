/** An interactive shell's command history, in memory and in the history file. */

import { tryCall } from "../../errors.js";
import { decode, encode } from "../../lib/text/encoding.js";
import { type CommandHistory, DEFAULT_HISTSIZE } from "../state/command-history.js";
import type { Shell } from "../state/shell.js";
import { endsInEscape } from "../syntax/tokens.js";

/** The history file is truncated on load only if it exceeds HISTFILESIZE by more than this many lines. */
const MAX_EXCESS_LINES = 500;

const readSizeVariable = (shell: Shell, name: string): number => {
  const text = shell.get(name) ?? "";
  return /^\d+$/.test(text) ? Number(text) : DEFAULT_HISTSIZE;
};

/** Reads the file that HISTFILE names. */
export function loadHistory(shell: Shell, history: CommandHistory): void {
  const path = shell.get("HISTFILE");
  const bytes = path ? tryCall(() => shell.process.files.read(path)) : undefined;
  if (!path || !bytes) return;
  // Lines such as `#1700000000` are timestamps.
  const lines = decode(bytes)
    .split("\n")
    .filter((line) => line !== "" && !/^#\d+$/.test(line));
  const max = readSizeVariable(shell, "HISTFILESIZE");
  const kept = lines.slice(-max);
  if (lines.length > max + MAX_EXCESS_LINES)
    tryCall(() => shell.process.files.write(path, encode(`${kept.join("\n")}\n`)));
  for (const line of kept) history.add(line, /* histControl */ "", readSizeVariable(shell, "HISTSIZE"));
}

function hasUnpairedBracket(line: string): boolean {
  const count = (pattern: RegExp): number => line.match(pattern)?.length ?? 0;
  return count(/[([]/g) !== count(/[)\]]/g) || count(/`/g) % 2 === 1 || count(/\$\{/g) > count(/\}/g);
}

/** Joins a multi-line command into one line if that keeps its meaning, like bash's `cmdhist`. */
export function joinCommandLines(text: string): string {
  const lines = text.split("\n");
  // Lines cannot be joined after an unclosed quote, a here-document or a comment.
  const needsLineBreak = (line: string): boolean =>
    (line.match(/'/g) ?? []).length % 2 === 1 || (line.match(/"/g) ?? []).length % 2 === 1 || /<<|#/.test(line);
  if (lines.length === 1 || lines.some(needsLineBreak)) return text;
  const hasBrackets = lines.some((line) => /\(\)\s*$/.test(line) || hasUnpairedBracket(line));
  return lines.reduce((joined, line) => {
    if (endsInEscape(joined)) return `${joined.slice(0, -1)}${line}`;
    if (line.trim() === "") return joined;
    // A semicolon would break arithmetic, an array, a test, a function's header or a pattern of `case`.
    if (hasBrackets) return `${joined}\n${line}`;
    // No semicolon may follow an opening keyword or an operator.
    const expectsCommand = /(?:^|[\s;])(?:do|then|else|in|\{)$|[;&|(]$/.test(joined.trimEnd().slice(-5));
    return joined.trimEnd() + (expectsCommand ? " " : "; ") + line.trimStart();
  });
}

/**
 * Adds a line to the history and appends it to the history file. Real bash saves on exit, but here a terminal can
 * disconnect without notice.
 */
export function rememberLine(shell: Shell, history: CommandHistory, text: string): void {
  const isAdded = history.add(
    text,
    shell.isBash ? shell.get("HISTCONTROL") : undefined,
    readSizeVariable(shell, "HISTSIZE"),
  );
  if (!isAdded || !shell.isBash) return;
  const path = shell.get("HISTFILE");
  if (path) tryCall(() => shell.process.files.write(path, encode(`${text}\n`), { append: true, mode: 0o600 }));
}
