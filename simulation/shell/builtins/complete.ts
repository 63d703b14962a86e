/** The `complete` builtin, which defines tab completion for a command's arguments. */

import { singleQuote } from "../../../api/machinery/single-quote.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { ShellError } from "../errors.js";
import type { CompletionRule } from "../state/completion-rule.js";
import type { Shell, ShellBuiltin } from "../state/shell.js";
import { forEachOperand } from "./usage.js";

const quoteIfNeeded = (word: string): string => (/^[\w./:=-]+$/.test(word) ? word : singleQuote(word));

const printRules = (shell: Shell, names: readonly string[]): Promise<number> =>
  forEachOperand(shell, names.length > 0 ? names : shell.completions.keys(), (name) => {
    const rule = shell.completions.get(name);
    return rule ? shell.process.stdout.write(`complete ${rule.text}${name}\n`) : `${name}: no completion specification`;
  });

/** `optionArgs` holds the same options as they were typed. */
function createRule(options: CommandOptions, optionArgs: readonly string[]): CompletionRule {
  const [, cobra] = /^__start_(.+)$/.exec(options.value("F") ?? "") ?? [];
  const optionWords = [...options.values("o"), ...options.values("A")];
  return {
    cobraProgram: cobra,
    program: options.value("C"),
    words: options.value("W")?.split(/\s+/),
    suggestsFiles:
      options.has("f") ||
      optionWords.some((word) => /^(?:default|bashdefault|file)$/.test(word)) ||
      (options.has("F") && cobra === undefined),
    suggestsFolders: options.has("d") || optionWords.some((word) => /^(?:dirnames|directory)$/.test(word)),
    noSpace: optionWords.includes("nospace"),
    text: optionArgs.map((word) => `${quoteIfNeeded(word)} `).join(""),
  };
}

/**
 * Defines, prints or removes completion rules. Completion functions (`-F`) are never run. If the function is one of
 * cobra's, such as `__start_kubectl`, the shell asks `kubectl` for completions directly.
 */
export const complete: ShellBuiltin = (shell, args) => {
  const options = readOptions(args, "abcdefgjksuvprDEIo:A:G:W:F:C:X:P:S:");
  const names = options.operands;
  if (options.has("p") || args.length === 1) return printRules(shell, names);
  if (options.has("r")) {
    if (names.length === 0) shell.completions.clear();
    for (const name of names) shell.completions.delete(name);
    return 0;
  }
  if (names.length === 0 && !/-\w*[DEI]/.test(args.join(" ")))
    throw new ShellError("usage: complete [options] name ...", 2);
  const rule = createRule(options, args.slice(1, args.length - names.length));
  for (const name of names) shell.completions.set(name, rule);
  return 0;
};
