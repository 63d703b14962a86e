/** Helpers with which commands report errors. */
import { isOutputError, SystemError, tryCall, WriteError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { toGnuMessage, usageExitCode, usageHint } from "./gnu.js";
import { CommandError, HelpRequested, UsageError } from "./options.js";
import { describeWriteError } from "./write-errors.js";

/** The command's name in messages, without the path that it was called with. */
export const commandName = (process: Process): string => (process.args[0] ?? "").replace(/^.*\//s, "");

/** Prints an error with the command's name. `text` uses busybox's wording, which is translated for GNU systems. */
export function printError(process: Process, text: string, suffix = ""): Promise<void> {
  const name = commandName(process);
  return process.stderr.write(`${name}: ${isGnu(process.files) ? toGnuMessage(name, text) : text}\n${suffix}`);
}

/** Prints an error as `printError` does, and returns the given exit code. */
export async function printErrorAndReturn(process: Process, text: string, code: number): Promise<number> {
  await printError(process, text);
  return code;
}

/** Prints a failed write in the command's own words, followed by `suffix`. Returns the command's exit code. */
export async function reportWriteError(process: Process, error: WriteError, suffix = ""): Promise<number> {
  const { text, exitCode } = describeWriteError(commandName(process), isGnu(process.files), error);
  await process.stderr.write(text + suffix).catch((second) => {
    // Standard error may be redirected to the same file.
    if (!(second instanceof WriteError)) throw second;
  });
  return exitCode;
}

/** Wraps a program so that its CommandErrors and WriteErrors are printed. */
export const withErrorReporting =
  (program: Program): Program =>
  async (process) => {
    try {
      return await program(process);
    } catch (error) {
      if (error instanceof WriteError) return reportWriteError(process, error);
      if (!(error instanceof CommandError)) throw error;
      const name = commandName(process);
      if (error instanceof HelpRequested) {
        const optionList = error.lines.map((line) => `  ${line}\n`).join("");
        await process.stdout.write(
          `Usage: ${name} [OPTION]... [ARGUMENT]...\n\n${name} has these options here:\n${optionList}`,
        );
        return 0;
      }
      const isGnuUsageError = isGnu(process.files) && error instanceof UsageError;
      await printError(process, error.message, isGnuUsageError ? usageHint(name, error.message) : "");
      return isGnuUsageError ? usageExitCode(name) : 1;
    }
  };

/** Creates a program that prints the string from `getOutput` and exits with 0. */
export const printingProgram =
  (getOutput: (process: Process) => string | Promise<string>): Program =>
  async (process) => {
    await process.stdout.write(await getOutput(process));
    return 0;
  };

/**
 * Wraps a program so that any error is printed and gives the exit code `code`. Pass a pair if busybox and GNU use
 * different codes.
 */
export const withErrorExitCode =
  (code: number | readonly [busybox: number, gnu: number], program: Program): Program =>
  async (process) => {
    try {
      return await program(process);
    } catch (error) {
      const isReportable = error instanceof CommandError || (error instanceof SystemError && !isOutputError(error));
      if (error instanceof HelpRequested || !isReportable) throw error;
      await printError(process, error.message);
      if (typeof code === "number") return code;
      const [busyboxCode, gnuCode] = code;
      return isGnu(process.files) ? gnuCode : busyboxCode;
    }
  };

/** Returns the result of `action`. On failure, prints the error prefixed with `errorPrefix`, and returns undefined. */
export async function tryOrReport<T>(
  process: Process,
  errorPrefix: string,
  action: () => T | Promise<T>,
): Promise<T | undefined> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof SystemError) || error instanceof WriteError) throw error;
    await printError(process, `${errorPrefix}: ${error.message}`);
    return undefined;
  }
}

/** Returns the result of `action`. Turns a SystemError into a `Failure`, whose message has the prefix. */
export function tryOrFail<T>(errorPrefix: string, action: () => T, Failure = CommandError): T {
  return tryCall(action, ({ message }) => {
    throw new Failure(`${errorPrefix}: ${message}`);
  });
}

/** Calls `action` for each operand in order, printing any errors. Returns 1 if any operand failed. */
export async function forEachOperand(
  process: Process,
  words: Iterable<string>,
  action: (word: string) => unknown,
  formatError = (word: string, text: string): string => `${word}: ${text}`,
): Promise<number> {
  let code = 0;
  for (const word of words) {
    await process.turn();
    try {
      await action(word);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      if (error instanceof WriteError) await reportWriteError(process, error);
      else await printError(process, formatError(word, error.message));
      code = 1;
    }
  }
  return code;
}
