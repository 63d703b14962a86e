/** Builtins that resolve or define command names, such as `type`, `command`, `hash` and `alias`. */

import { tryCall } from "../../errors.js";
import { waitForChild } from "../../kernel/child.js";
import { resolveExecutablePath } from "../../kernel/find.js";
import { DEV_NULL } from "../../kernel/streams/descriptor.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { ShellError, ShellExit, unsimulatedError } from "../errors.js";
import { findProgram } from "../interpreter/programs.js";
import type { Shell, ShellBuiltin } from "../state/shell.js";
import { SPECIAL_BUILTINS } from "../syntax/parser.js";
import { isReservedWord } from "../syntax/tokens.js";
import { findFileInPath } from "./flow.js";
import { findBuiltin } from "./index.js";
import { forEachOperand, splitFlags } from "./usage.js";

interface CommandMeaning {
  readonly kind: "alias" | "function" | "builtin" | "keyword" | "file";
  readonly text: string;
}

function lookUpCommand(shell: Shell, name: string): CommandMeaning | undefined {
  const isKeyword = isReservedWord(name, shell.isDash);
  const usesAliases = shell.isBash
    ? shell.isInInteractiveSession || shell.shoptOptions.has("expand_aliases")
    : !isKeyword;
  const alias = usesAliases ? shell.aliases.get(name) : undefined;
  if (alias !== undefined) return { kind: "alias", text: alias };
  if (isKeyword) return { kind: "keyword", text: name };
  if (shell.functions.has(name)) return { kind: "function", text: name };
  if (findBuiltin(shell.dialect, name)) return { kind: "builtin", text: name };
  return lookUpFile(shell, name);
}

function lookUpFile(shell: Shell, name: string): CommandMeaning | undefined {
  const { files } = shell.process;
  let path = tryCall(() => resolveExecutablePath(files, name, shell.get("PATH")));
  // Bash falls back on a file that is not executable, and ash takes the first one. Dash and ash accept any path that exists.
  if (shell.isBash) path ??= findFileInPath(shell, name);
  else if (name.includes("/") && files.kind(name)) path = name;
  else if (!shell.isDash) path = findFileInPath(shell, name) ?? path;
  return path === undefined ? undefined : { kind: "file", text: path };
}

function describeCommand({ isBash, isDash }: Shell, { kind, text }: CommandMeaning): string {
  const texts: Readonly<Record<CommandMeaning["kind"], string>> = {
    alias: isBash ? `aliased to \`${text}'` : `an alias for ${text}`,
    keyword: "a shell keyword",
    function: `a ${isDash ? "shell " : ""}function`,
    builtin: `a ${!isBash && SPECIAL_BUILTINS.has(text) ? "special " : ""}shell builtin`,
    file: text,
  };
  return texts[kind];
}

const notFoundStatus = (shell: Shell): number => (shell.isBash ? 1 : 127);

/** Ash answers these options as `command -v` does. */
export const type: ShellBuiltin = (shell, args) =>
  shell.dialect === "ash" && /^-[tpP]$/.test(args[1] ?? "")
    ? printResolvedNames(shell, args.slice(2))
    : describeNames(shell, args);

const describeNames: ShellBuiltin = async (shell, args) => {
  const option = args.find((arg) => /^-(?![tpP]$)/.test(arg) && arg !== "--");
  if (option) throw unsimulatedError(`option ${option}`);
  const printsKindOnly = args.includes("-t");
  const printsPathOnly = args.includes("-p") || args.includes("-P");
  const formatMeaning = (name: string, meaning: CommandMeaning): string => {
    if (printsPathOnly) return meaning.kind === "file" ? `${meaning.text}\n` : "";
    if (printsKindOnly) return `${meaning.kind}\n`;
    return `${name} is ${describeCommand(shell, meaning)}\n`;
  };

  let status = 0;
  for (const name of args.slice(1).filter((arg) => !arg.startsWith("-"))) {
    const meaning = (args.includes("-P") ? lookUpFile : lookUpCommand)(shell, name);
    if (meaning) {
      await shell.process.stdout.write(formatMeaning(name, meaning));
      const printsBody = meaning.kind === "function" && shell.isBash && !printsKindOnly && !printsPathOnly;
      if (printsBody && shell.process.descriptors.get(1) !== DEV_NULL) throw unsimulatedError("the text of a function");
      continue;
    }
    status = notFoundStatus(shell);
    if (printsKindOnly || printsPathOnly) continue;
    if (shell.isBash) await shell.printError(`${name}: not found`);
    else await shell.process.stdout.write(`${name}: not found\n`);
  }
  return status;
};

/** Implements `command -v`, which succeeds if any name is found. Only bash accepts several names. */
async function printResolvedNames(shell: Shell, operands: readonly string[]): Promise<number> {
  let text = "";
  for (const name of shell.isBash ? operands : operands.slice(0, 1)) {
    const meaning = lookUpCommand(shell, name);
    if (meaning) text += `${meaning.kind === "alias" ? `alias ${name}='${meaning.text}'` : meaning.text}\n`;
  }
  return text ? writeAndReturn(shell.process.stdout, text) : notFoundStatus(shell);
}

/**
 * The `command` builtin: runs a builtin or program even if a function has the same name. With `-v` or `-V`, it
 * describes the command instead.
 */
export const command: ShellBuiltin = async (shell, args) => {
  const [option] = args.slice(1);
  const hasRelativePath = (name: string): boolean => lookUpFile(shell, name)?.text.startsWith("/") === false;
  if (option === "-V" && shell.isBash && args.slice(2).some(hasRelativePath))
    throw unsimulatedError("-V for a relative path");
  if (option === "-V") return type(shell, ["type", ...args.slice(2)]);
  if (option === "-v") return printResolvedNames(shell, args.slice(2));

  if (option?.startsWith("-") && option !== "--") throw unsimulatedError(`option ${option}`);
  const words = args.slice(option === "--" ? 2 : 1);
  if (words.length === 0) return 0;
  if (words[0] === "local" && !shell.isBash) throw unsimulatedError("local after command");
  const handler = findBuiltin(shell.dialect, words[0]);
  shell.currentBuiltin = handler ? words[0] : undefined;
  try {
    if (handler) return await handler(shell, words);
  } catch (error) {
    if (error instanceof ShellExit && error.isCatchable) return error.status;
    throw error;
  }

  const env = shell.variables.environment();
  const programOrStatus = shell.journal.isReplaying ? { args: words } : await findProgram(shell, words, env);
  if (typeof programOrStatus === "number") return programOrStatus;
  return waitForChild(
    shell.process,
    shell.startOnce(() => shell.process.run({ ...programOrStatus, env })),
  );
};

export const builtin: ShellBuiltin = (shell, args) => {
  if (args.length < 2) return 0;
  const handler = findBuiltin(shell.dialect, args[1]);
  if (!handler) throw new ShellError(`${args[1]}: not a shell builtin`, 1);
  return handler(shell, args.slice(1));
};

export const hash: ShellBuiltin = async (shell, args) => {
  if (args.length === 1) throw unsimulatedError("the table of remembered commands");
  shell.scriptPaths.clear();
  const names = args.slice(1).filter((arg) => arg !== "-r");
  return forEachOperand(shell, names, (name) => (lookUpCommand(shell, name) ? undefined : `${name}: not found`));
};

export const alias: ShellBuiltin = async (shell, args) => {
  const formatAlias = (name: string): string => `${shell.isBash ? "alias " : ""}${name}='${shell.aliases.get(name)}'\n`;
  if (args.length === 1) await shell.process.stdout.write([...shell.aliases.keys()].sort().map(formatAlias).join(""));
  let status = 0;
  for (const word of args.slice(1)) {
    const [, name, text] = /^([^=]+)=(.*)$/s.exec(word) ?? [];
    if (name !== undefined) shell.aliases.set(name, text);
    else if (shell.aliases.has(word)) await shell.process.stdout.write(formatAlias(word));
    else status = await reportNotFound(shell, "alias", word);
  }
  return status;
};

async function reportNotFound(shell: Shell, command: string, name: string): Promise<number> {
  await (shell.isBash ? shell.printError(`${name}: not found`) : shell.printStderr(`${command}: ${name} not found\n`));
  return 1;
}

export const unalias: ShellBuiltin = async (shell, args) => {
  if (args.length === 1 && shell.isBash) throw new ShellError("usage: unalias [-a] name [name ...]", 2);
  const { letters, words } = splitFlags(args);
  if (letters.includes("a")) shell.aliases.clear();
  let status = 0;
  for (const name of words) if (!shell.aliases.delete(name)) status = await reportNotFound(shell, "unalias", name);
  return status;
};
