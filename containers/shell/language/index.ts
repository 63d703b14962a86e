/** The shell's built-in commands as programs. */
import type { Process, Program } from "../../program.js";
import { printingProgram } from "../complain.js";
import { shellOf } from "../shell.js";
import { formatEcho } from "./builtins/echo.js";
import { printf } from "./builtins/printf.js";
import { test } from "./builtins/test.js";
import { forDialect, type PerDialect } from "./dialect.js";
import { clear, reset, stty, tty } from "./terminals.js";

const say =
  ({ args, stderr }: Process) =>
  (words: PerDialect<string>): Promise<void> =>
    stderr.write(`${args[0]}: ${forDialect(words, "ash")}\n`);

const tested: Program = async (process) => {
  const result = test(process, process.args, "ash");
  if (typeof result === "number") return result;
  await say(process)(result.words);
  return 2;
};

export const LANGUAGE: Readonly<Record<string, Program>> = {
  "[": tested,
  ash: shellOf("ash"),
  bash: shellOf("bash"),
  clear,
  dash: shellOf("dash"),
  echo: async (process) => {
    await process.stdout.write(formatEcho(process.args));
    return 0;
  },
  false: () => 1,
  printf: (process) => printf(process, process.args, say(process), "ash"),
  pwd: printingProgram((process) => `${process.files.folder}\n`),
  reset,
  sh: shellOf("ash"),
  stty,
  test: tested,
  true: () => 0,
  tty,
};
