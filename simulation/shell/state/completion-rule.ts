export interface CompletionRule {
  /** A program to query with cobra's completion protocol. */
  readonly cobraProgram?: string;
  /** A program that prints the completions: `complete -C`. */
  readonly program?: string;
  /** A fixed list of completions: `complete -W`. */
  readonly words?: readonly string[];
  /** Whether file names are offered. */
  readonly suggestsFiles?: boolean;
  /** Whether folder names are offered. */
  readonly suggestsFolders?: boolean;
  /** No space is appended after a completion. */
  readonly noSpace?: boolean;
  /** The options of the `complete` command that defined the rule, for `complete -p` to print. */
  readonly text: string;
}
