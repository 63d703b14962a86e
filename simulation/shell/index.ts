/** The shells, and standalone versions of commands such as `echo` and `test`. */
import { isGnu } from "../files/users.js";
import type { Process, Program } from "../kernel/program.js";
import { commandName, printingProgram, withErrorReporting } from "../lib/command-line/complain.js";
import { refuse } from "../lib/command-line/options.js";
import { writeAndReturn } from "../lib/io/write.js";
import { formatEcho } from "./builtins/echo.js";
import { printf } from "./builtins/printf.js";
import { test } from "./builtins/test.js";
import { createShellProgram } from "./main.js";
import { forDialect, type PerDialect } from "./syntax/dialect.js";
import { clear, reset, stty, tty } from "./terminals.js";

const errorPrinter =
  (process: Process) =>
  (words: PerDialect<string>): Promise<void> =>
    process.stderr.write(`${commandName(process)}: ${forDialect(words, "ash")}\n`);

const testProgram: Program = async (process) => {
  const result = test(process, process.args, isGnu(process.files) ? "bash" : "ash");
  if (typeof result === "number") return result;
  await errorPrinter(process)(result.messages);
  return 2;
};

const printfProgram: Program = (process) => {
  // GNU's printf reads these escapes in another way than BusyBox's.
  const hasOtherEscape = /\\(?:x(?![\da-fA-F])|[uU"])/.test(process.args[1]?.replaceAll("\\\\", "") ?? "");
  if (hasOtherEscape && isGnu(process.files)) refuse("this escape");
  const numberDialect = isGnu(process.files) ? "dash" : "ash";
  const { env, args } = process;
  return printf({ process, dialect: "ash", numberDialect, env, printError: errorPrinter(process) }, args);
};

export const SHELL_PROGRAMS: Readonly<Record<string, Program>> = {
  "[": testProgram,
  ash: createShellProgram("ash"),
  bash: createShellProgram("bash"),
  clear,
  dash: createShellProgram("dash"),
  echo: (process) => writeAndReturn(process.stdout, formatEcho(process.args, "ash", isGnu(process.files))),
  false: () => 1,
  printf: withErrorReporting(printfProgram),
  pwd: printingProgram((process) => `${process.files.folder}\n`),
  reset,
  sh: createShellProgram("ash"),
  stty,
  test: testProgram,
  true: () => 0,
  tty,
};
