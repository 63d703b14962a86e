/** Helpers with which commands report errors. */
import { SystemError } from "../errors.js";
import type { Process, Program } from "../program.js";
import { hint, toGnuMessage, usageCode } from "./gnu.js";
import { CommandError, HelpWanted, UsageError } from "./options.js";
import { isGnu } from "./users.js";

/** The command's name in messages, without the path that it was called with. */
export const nameOf = (process: Process): string => (process.args[0] ?? "").replace(/^.*\//s, "");

/** Prints an error with the command's name. `text` uses busybox's wording, which is translated for GNU systems. */
export function printError(process: Process, text: string, more = ""): Promise<void> {
  const name = nameOf(process);
  return process.stderr.write(`${name}: ${isGnu(process.files) ? toGnuMessage(name, text) : text}\n${more}`);
}

/** Wraps a program so that its CommandErrors are printed. */
export const withErrorReporting =
  (program: Program): Program =>
  async (process) => {
    try {
      return await program(process);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      const name = nameOf(process);
      if (error instanceof HelpWanted) {
        await process.stdout.write(
          `Usage: ${name} [OPTION]... [ARGUMENT]...\n\n${name} has these options here:\n${error.lines.map((line) => `  ${line}\n`).join("")}`,
        );
        return 0;
      }
      const isStrict = isGnu(process.files) && error instanceof UsageError;
      await printError(process, error.message, isStrict ? hint(name, error.message) : "");
      return isStrict ? usageCode(name) : 1;
    }
  };

/** Creates a program that prints the string from `getOutput` and exits with 0. */
export const printing =
  (textOf: (process: Process) => string | Promise<string>): Program =>
  async (process) => {
    await process.stdout.write(await textOf(process));
    return 0;
  };

/**
 * Wraps a program so that any error is printed and gives the exit code `code`. Pass a pair if busybox and GNU use
 * different codes.
 */
export const failingWith =
  (code: number | readonly [busybox: number, gnu: number], program: Program): Program =>
  async (process) => {
    try {
      return await program(process);
    } catch (error) {
      if (
        error instanceof HelpWanted ||
        !(error instanceof CommandError || (error instanceof SystemError && error.code !== "EPIPE"))
      )
        throw error;
      await printError(process, error.message);
      return typeof code === "number" ? code : code[isGnu(process.files) ? 1 : 0];
    }
  };

/** Returns the result of `act`, or undefined if a system call fails. */
export function tryCall<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch (error) {
    if (error instanceof SystemError) return undefined;
    throw error;
  }
}

/** Returns the result of `act`. On failure, prints the error prefixed with `what`, and returns undefined. */
export async function attempt<T>(process: Process, what: string, act: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await act();
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    await printError(process, `${what}: ${error.message}`);
    return undefined;
  }
}

/** Calls `action` for each operand in order, printing any errors. Returns 1 if any operand failed. */
export async function forEachOperand(
  process: Process,
  words: Iterable<string>,
  act: (word: string) => unknown,
  say = (word: string, text: string): string => `${word}: ${text}`,
): Promise<number> {
  let code = 0;
  for (const word of words) {
    await process.turn();
    try {
      await act(word);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      await printError(process, say(word, error.message));
      code = 1;
    }
  }
  return code;
}
