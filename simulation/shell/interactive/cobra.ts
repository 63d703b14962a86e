/**
 * Tab completion for cobra-based programs such as kubectl, which provide their own suggestions. Source: cobra,
 * completions.go and bash_completionsV2.go
 */
import type { CompletionHints } from "../state/completion-rule.js";

export interface Suggestion {
  readonly text: string;
  /** A short description. */
  readonly description?: string;
}

export interface Suggestions extends CompletionHints {
  readonly all: readonly Suggestion[];
  /** Completes only files with these extensions. */
  readonly extensions?: readonly string[];
}

// The last line of cobra's output is `:NUMBER`. That number, the directive, is a combination of these flags.
const ERROR = 1;
const NO_SPACE = 2;
const NO_FILES = 4;
const BY_EXTENSION = 8;
const FOLDERS = 16;
const HELP_LINE_PREFIX = "_activeHelp_ ";

export function parseCompletions(output: string): Suggestions {
  const lines = output.replace(/\n$/, "").split("\n");
  const [, number] = /^:(\d+)$/.exec(lines.pop() ?? "") ?? [];
  const directive = number === undefined ? ERROR : Number(number);
  const hasFlag = (bit: number): boolean => (directive & bit) !== 0;
  if (hasFlag(ERROR)) return { all: [] };
  const candidates = lines.filter((line) => line !== "" && !line.startsWith(HELP_LINE_PREFIX));
  if (hasFlag(BY_EXTENSION)) return { all: [], suggestsFiles: true, extensions: candidates };
  if (hasFlag(FOLDERS)) return { all: [], suggestsFolders: true };
  const suggestions = candidates.map((line): Suggestion => {
    // The first tab separates a suggestion from its description.
    const [text, description] = line.split(/\t(.*)/s, 2);
    return description ? { text, description } : { text };
  });
  return { all: suggestions, noSpace: hasFlag(NO_SPACE), suggestsFiles: !hasFlag(NO_FILES) };
}
