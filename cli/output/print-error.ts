/** Error messages of commands, on standard error. */
import { fileURLToPath } from "node:url";
import { MultilineError } from "../../api/kinds/text.js";
import { describeError } from "../../host/user-error.js";
import { linesOf, printStderr, warn } from "./print.js";

/** Prints the error that ended a command. */
export const printError = (error: unknown): void => printStderr(...errorLines(error));

export function errorLines(error: unknown): string[] {
  const [first = "", ...laterLines] = error instanceof MultilineError ? error.lines : [describeError(error)];
  return [`mockube: ${first}`, ...laterLines];
}

/** Prints an error from the command line parser. A trailing "(Did you mean …?)" is printed on a separate line. */
export function printUsageError(text: string): void {
  const [, message = "", hint] = /^(.*?)(?:\n(\(Did you mean [^\n]*\?\)))?\n?$/s.exec(text) ?? [];
  printStderr(message, ...(hint ? [hint] : []));
}

/** Prints an unexpected error and where it happened. */
export function printCrash(error: unknown): void {
  const { stack = "" } = error instanceof Error ? error : {};
  warn(String(error));
  // Stack traces show the bundle under a fixed relative path (see entry/code-cache.ts). Replace that with its real path.
  const located = stack.replace(/(?<=[ (])\.[\\/]node_modules[\\/]\S+mockube\.cjs/g, () =>
    fileURLToPath(import.meta.url),
  );
  printStderr(...linesOf(located).filter((line) => /^ +at /.test(line)));
}
