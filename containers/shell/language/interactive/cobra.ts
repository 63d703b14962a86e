/**
 * Tab completion for cobra-based programs such as kubectl, which provide their own suggestions. Source: cobra,
 * completions.go and bash_completionsV2.go
 */

export interface Suggestion {
  readonly text: string;
  /** A short description. */
  readonly about?: string;
}

export interface Suggestions {
  readonly all: readonly Suggestion[];
  /** If true, no space is appended after the completion, because the word is unfinished (for example, `pod/`). */
  readonly isOpen?: boolean;
  /** Whether to suggest file names if no suggestion matches. */
  readonly hasFiles?: boolean;
  /** Whether to suggest only folder names if no suggestion matches. */
  readonly hasFolders?: boolean;
  /** Completes only files with these extensions. */
  readonly extensions?: readonly string[];
}

/** Builds the command line that asks a program for completions. The last of `words` is the word being completed. */
export const completionArgs = (program: string, words: readonly string[]): readonly string[] => [
  program,
  "__complete",
  ...words.slice(1),
];

// The last line of cobra's output is `:NUMBER`. That number, the directive, is a combination of these flags.
const ERROR = 1;
const NO_SPACE = 2;
const NO_FILES = 4;
const BY_EXTENSION = 8;
const FOLDERS = 16;
const HELP = "_activeHelp_ ";

export function parseCompletions(output: string): Suggestions {
  const lines = output.replace(/\n$/, "").split("\n");
  const [, number] = /^:(\d+)$/.exec(lines.pop() ?? "") ?? [];
  const directive = number === undefined ? ERROR : Number(number);
  const has = (bit: number): boolean => (directive & bit) !== 0;
  if (has(ERROR)) return { all: [] };
  const found = lines.filter((line) => line !== "" && !line.startsWith(HELP));
  if (has(BY_EXTENSION)) return { all: [], hasFiles: true, extensions: found };
  if (has(FOLDERS)) return { all: [], hasFolders: true };
  const suggestions = found.map((line): Suggestion => {
    const [text, description] = line.split(/\t(.*)/s, 2);
    return description ? { text, about: description } : { text };
  });
  return { all: suggestions, isOpen: has(NO_SPACE), hasFiles: !has(NO_FILES) };
}
