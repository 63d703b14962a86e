export interface CompletionHints {
  /** Whether to suggest file names if no suggestion matches. */
  readonly suggestsFiles?: boolean;
  /** Whether to suggest only folder names if no suggestion matches. */
  readonly suggestsFolders?: boolean;
  /** If true, no space is appended after the completion, because the word is unfinished (for example, `pod/`). */
  readonly noSpace?: boolean;
}

export interface CompletionRule extends CompletionHints {
  /** A program to query with cobra's completion protocol. */
  readonly cobraProgram?: string;
  /** A program that prints the completions: `complete -C`. */
  readonly program?: string;
  /** A fixed list of completions: `complete -W`. */
  readonly words?: readonly string[];
  /** The options of the `complete` command that defined the rule, for `complete -p` to print. */
  readonly text: string;
}
