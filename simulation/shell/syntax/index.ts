/** The shell's parser, for code that looks at a script without running it. */

import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { ShellParser } from "./parser.js";
import type { CommandList } from "./tree.js";

export type { CommandList, Pipeline, ShellCommand, WordPart } from "./tree.js";

const MAX_SCRIPT_LENGTH = 20_000;

/** Caches the last script, because all pods of a workload share it. */
let last: { readonly text: string; readonly isBash: boolean; readonly script: CommandList | undefined } | undefined;

const parse = (text: string, isBash: boolean): CommandList | undefined =>
  unlessThrows(() => new ShellParser(text, { dialect: isBash ? "bash" : "ash" }).parseAll());

/** Parses a script. Returns undefined if it has a syntax error or is too long. */
export function parseScript(text: string, isBash: boolean): CommandList | undefined {
  if (text.length > MAX_SCRIPT_LENGTH) return undefined;
  if (last?.text !== text || last.isBash !== isBash) last = { text, isBash, script: parse(text, isBash) };
  return last.script;
}

/** Extracts the script and options from the arguments of `sh -c`. Returns undefined without `-c`. */
export function inlineScriptOf(
  args: readonly string[],
): { readonly text: string; readonly options: string } | undefined {
  // The script is the first argument that is neither an option nor the value of `-o`.
  const scriptIndex = args.findIndex((word, i) => !word.startsWith("-") && !/^-[a-z]*o$/.test(args[i - 1] ?? ""));
  const options = args
    .slice(0, Math.max(0, scriptIndex))
    .filter((word) => /^-[a-z]/.test(word))
    .join("");
  return options.includes("c") ? { text: args[scriptIndex], options } : undefined;
}
