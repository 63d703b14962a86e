/** The syntax tree of a script. */

/** A part of a word, as it is written. */
export type WordPart =
  /** Text in single quotes, after a backslash, or without quotes. */
  | { readonly kind: "text"; readonly text: string; readonly isQuoted: boolean }
  /** A double-quoted string. */
  | { readonly kind: "quotes"; readonly parts: readonly WordPart[] }
  | Parameter
  /** A command substitution, `$(…)`. */
  | { readonly kind: "output"; readonly body: CommandList }
  /** An arithmetic expansion, `$((…))`. */
  | { readonly kind: "number"; readonly expression: ShellWord }
  /** A process substitution: `<(…)` if `isRead` is true, and otherwise `>(…)`. */
  | { readonly kind: "stream"; readonly isRead: boolean; readonly body: CommandList };

/** A parameter expansion, `${name[index]operator…}`. */
export interface Parameter {
  readonly kind: "parameter";
  readonly name: string;
  readonly index?: ShellWord;
  /** The operator after the name, such as `:-`. It is `length` for `${#name}`, and `!` for `${!name}`. */
  readonly operator?: string;
  /** The first operand, such as the default in `${x:-default}`. */
  readonly word?: ShellWord;
  /** The second operand: the replacement in `${x/a/b}`, or the length in `${x:1:2}`. */
  readonly second?: ShellWord;
}

export interface ShellWord {
  readonly parts: readonly WordPart[];
  /** The word's text, when it needs no expansion. */
  readonly plain?: string;
  /** Set if the word is a `name=value` argument of a command such as `export`. */
  readonly assignment?: Assignment;
}

export interface Assignment {
  readonly name: string;
  readonly index?: ShellWord;
  /** Whether the operator is `+=`. */
  readonly isAppend: boolean;
  readonly value: ShellWord;
  /** The elements of an array assignment, `name=(…)`. */
  readonly items?: readonly ShellWord[];
}

export interface Redirection {
  readonly operator: string;
  /** The file descriptor to redirect. The default depends on the operator. */
  readonly fd?: number;
  /** For `{name}>file`, the variable that receives the file descriptor that the shell chooses. */
  readonly fdVariable?: string;
  /** A file, a descriptor, or the text of a here-document. */
  target: ShellWord;
}

interface CommandBase {
  readonly redirections: readonly Redirection[];
  readonly line: number;
}

/**
 * A parsed command. "count" is `for ((…;…;…))`, "number" is `((…))`, and "test" is `[[ … ]]`. `text` is source code,
 * kept for bash's `set -x`.
 */
export type ShellCommand = CommandBase &
  (
    | { readonly kind: "simple"; readonly assignments: readonly Assignment[]; readonly words: readonly ShellWord[] }
    | { readonly kind: "group" | "subshell"; readonly body: CommandList }
    | {
        readonly kind: "if";
        readonly branches: readonly { readonly test: CommandList; readonly body: CommandList }[];
        readonly otherwise?: CommandList;
      }
    | { readonly kind: "while"; readonly isUntil: boolean; readonly test: CommandList; readonly body: CommandList }
    | {
        readonly kind: "for";
        readonly name: string;
        /** The words after `in`. Without them, the loop runs over the positional parameters. */
        readonly words?: readonly ShellWord[];
        readonly text?: string;
        readonly body: CommandList;
      }
    | { readonly kind: "count"; readonly expressions: readonly ShellWord[]; readonly body: CommandList }
    | {
        readonly kind: "case";
        readonly word: ShellWord;
        readonly text: string;
        readonly branches: readonly CaseBranch[];
      }
    | ({ readonly kind: "function"; readonly name: string } & ShellFunction)
    | { readonly kind: "number"; readonly expression: ShellWord }
    | { readonly kind: "test"; readonly test: TestExpression }
  );

export interface ShellFunction {
  readonly body: ShellCommand;
  /** The body's source code, used to export the function to child shells. */
  readonly text: string;
}

/** A branch of a `case` command. */
export interface CaseBranch {
  readonly patterns: readonly ShellWord[];
  readonly body: CommandList;
  /** The branch's terminator: `;;`, `;&` or `;;&`. */
  readonly terminator: string;
}

/** The content of `[[ ]]`. */
export type TestExpression =
  | { readonly kind: "and" | "or"; readonly left: TestExpression; readonly right: TestExpression }
  | { readonly kind: "not"; readonly test: TestExpression }
  | { readonly kind: "unary"; readonly operator: string; readonly word: ShellWord }
  | { readonly kind: "binary"; readonly operator: string; readonly left: ShellWord; readonly right: ShellWord };

export interface Pipeline {
  readonly isNegated: boolean;
  readonly isTimed: boolean;
  readonly commands: readonly ShellCommand[];
}

/** Pipelines joined by `&&` and `||`. */
export interface AndOrList {
  readonly first: Pipeline;
  readonly rest: readonly { readonly isAnd: boolean; readonly pipeline: Pipeline }[];
  readonly isBackground: boolean;
  /** The source code, as shown by `jobs`. */
  readonly text: string;
}

export type CommandList = readonly AndOrList[];

/** What a subshell runs. That is data and not a function, so that a fork of the cluster can continue the subshell. */
export type SubshellBody =
  | { readonly kind: "list"; readonly list: CommandList }
  | { readonly kind: "chain"; readonly chain: AndOrList }
  | { readonly kind: "command"; readonly command: ShellCommand }
  /** Exits when the shell has this age, which stays the same in a copy. */
  | { readonly kind: "timer"; readonly untilAgeMs: number };
