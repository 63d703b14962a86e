import { notSimulatedMessage } from "../kernel/unsimulated.js";
import { forDialect, type PerDialect } from "./syntax/dialect.js";

/**
 * A syntax error. `isUnfinished` is set if the input ended in the middle of a command, so that more input could make it
 * valid.
 */
export class ShellSyntaxError extends Error {
  /** The builtin, such as `eval`, that was running the invalid code. */
  command: string | undefined;
  /** The file that `source` reads. */
  file: string | undefined;
  /**
   * Whether a real container would certainly report this error too. Undefined if its shell may accept the script, or if
   * the script is not supervised.
   */
  isCertain: boolean | undefined;
  /** What unfinished input is waiting for: a closing quote or bracket, or `<<` for the end of a here-document. */
  awaited: string | undefined;

  constructor(
    readonly messages: PerDialect<string>,
    readonly line: number,
    public isUnfinished = false,
    /** The text of the line with the error, which bash prints. */
    readonly sourceLine?: string,
  ) {
    super(forDialect(messages, "ash"));
  }
}

/**
 * A runtime error that ends the script. In bash it aborts only the current line, unless its status is `FATAL_STATUS`.
 */
export class ShellError extends Error {
  /** The built-in command that has failed. */
  command: string | undefined;
  isInHereDoc = false;

  constructor(
    readonly messages: PerDialect<string>,
    /** The exit status. By default, it is 2 in dash and ash, and 1 in bash. */
    readonly status: PerDialect<number> = [2, 2, 1],
  ) {
    super(forDialect(messages, "ash"));
  }
}

/** A redirection has failed. Unlike an error in an expansion, that ends only the command. */
export class RedirectionError extends ShellError {}

/** The script needs a variable that is not set, under `set -u` or in `${NAME:?}`. */
export class UnsetVariableError extends ShellError {}

/** Bash's exit status for an unbound variable. */
export const FATAL_STATUS = 127;

/** Creates a fatal error, so that a script does not continue as if an unsimulated feature had worked. */
export const unsimulatedError = (what: string): ShellError => new ShellError(notSimulatedMessage(what), FATAL_STATUS);

/** Thrown by `exit`, or after an error has been reported. `command` stops an exit that `isCatchable`. */
export class ShellExit extends Error {
  constructor(
    readonly status: number,
    readonly isCatchable = false,
  ) {
    super("exit");
  }
}

/** Thrown when Ctrl+C interrupts an interactive shell. */
export class Interrupted extends Error {}

/** Thrown to replace the shell with another program. It is no Error, because a stack trace for each would be costly. */
export class ExecRequest {
  constructor(
    readonly args: readonly string[],
    readonly env: ReadonlyMap<string, string>,
  ) {}
}
