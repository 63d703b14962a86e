/** Control-flow builtins: `exit`, `return`, `break`, `continue`, `eval`, `source`, `trap` and `times`. */

import { singleQuote } from "../../../api/machinery/single-quote.js";
import { parseSignal, SIGNALS, type Signal } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";
import { isUnsimulatedSignal } from "../../kernel/signals.js";
import { isAlpine, isApplet } from "../../lib/command-line/applets.js";
import { openInput, readAll } from "../../lib/io/streams.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { decode } from "../../lib/text/encoding.js";
import { ShellError, ShellExit, unsimulatedError } from "../errors.js";
import { runHook } from "../interpreter/simple.js";
import { runNestedCode } from "../interpreter/source.js";
import type { Shell, ShellBuiltin } from "../state/shell.js";
import type { TrapEvent } from "../state/traps.js";
import { runCoroutine, wait } from "../steps.js";

function parseExitStatus(shell: Shell, word: string | undefined): number {
  if (word === undefined) return shell.status;
  if (!(shell.isBash ? /^-?\d+$/ : /^\d+$/).test(word) || (shell.isDash && Number(word) >= 2 ** 31))
    throw new ShellError([`Illegal number: ${word}`, `${word}: numeric argument required`], 2);
  // Dash keeps the whole number in `$?`.
  return shell.isDash ? Number(word) : Number(word) & 255;
}

export const exit: ShellBuiltin = async (shell, args) => {
  if (shell.isInteractive && shell.isBash) await shell.printStderr("exit\n");
  try {
    // In a trap, the default is the status from before it.
    const earlier = shell.exitTrap?.status ?? shell.traps.statusBeforeSignal;
    throw new ShellExit(parseExitStatus(shell, args[1] ?? earlier?.toString()));
  } catch (error) {
    if (!(error instanceof ShellError) || !shell.isBash) throw error;
    // Bash reports an invalid status argument, and still exits.
    throw new ShellExit(await shell.reportError(error));
  }
};

export const returnBuiltin: ShellBuiltin = (shell, args) => {
  if (shell.isBash && shell.functionDepth === 0 && !shell.isSourcing)
    throw new ShellError("can only `return' from a function or sourced script", 2);
  const status = parseExitStatus(shell, args[1]);
  shell.pendingJump = { kind: "return", levels: 0, ...(args.length > 1 && { status }) };
  return status;
};

const loopControlBuiltin =
  (kind: "break" | "continue"): ShellBuiltin =>
  async (shell, args) => {
    const levels = Number(args[1] ?? 1);
    if (!(levels > 0))
      throw shell.isBash ? unsimulatedError(`the count ${args[1]}`) : new ShellError(`Illegal number: ${args[1]}`);
    if (shell.loopDepth === 0 && shell.isBash)
      await shell.printError("only meaningful in a `for', `while', or `until' loop");
    if (shell.loopDepth > 0) shell.pendingJump = { kind, levels: Math.min(levels, shell.loopDepth) };
    return 0;
  };
export const breakBuiltin = loopControlBuiltin("break");
export const continueBuiltin = loopControlBuiltin("continue");

const runNested = (shell: Shell, text: string, line = 1): number | Promise<number> =>
  runCoroutine(shell.withNestingLimit(() => wait(runNestedCode(shell, text, line))));

export const evalBuiltin: ShellBuiltin = async (shell, args) => {
  const text = args.slice(args[1] === "--" && shell.dialect === "ash" ? 2 : 1).join(" ");
  if (text === "") return 0;
  const { inlineSourceName } = shell;
  shell.currentBuiltin = shell.isBash ? undefined : args[0];
  if (shell.isBash) shell.inlineSourceName = "eval";
  try {
    return await runNested(shell, text, shell.isDash ? 1 : shell.line);
  } finally {
    shell.inlineSourceName = inlineSourceName;
  }
};

/** Finds a file that need not be executable. */
export function findFileInPath(shell: Shell, name: string): string | undefined {
  const folders = name.includes("/") ? [] : (shell.get("PATH") ?? "").split(":");
  return folders.map((folder) => `${folder || "."}/${name}`).find((path) => shell.process.files.kind(path) === "file");
}

/** Reads a file for `source`, from PATH or, in bash and Alpine's ash, the working directory. Bash only reports a failure. */
async function readSourceFile(shell: Shell, name: string, path: string): Promise<string | undefined> {
  try {
    const isPlainAsh = shell.dialect === "ash" && isApplet(shell.process) && !isAlpine(shell.process);
    if ((shell.isDash || isPlainAsh) && !path.includes("/")) throw new SystemError("ENOENT");
    return decode(await readAll(shell.process, openInput(shell.process, path)));
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    if (shell.isBash) {
      shell.currentBuiltin = undefined;
      return void (await shell.printError(`${name}: ${error.message}`));
    }
    if (!name.includes("/")) throw new ShellError(`${name}: not found`);
    if (error.code === "EISDIR") return "";
    const dash = `cannot open ${name}: ${error.code === "ENOENT" ? "No such file" : error.message}`;
    throw new ShellError(shell.isDash ? dash : `can't open '${name}': ${error.message}`);
  }
}

export const source: ShellBuiltin = async (shell, args) => {
  const [, name, ...operands] = args[1] === "--" ? args.slice(1) : args;
  if (name === undefined) throw new ShellError("filename argument required", 2);
  const words = shell.isDash ? [] : operands;
  const path = findFileInPath(shell, name) ?? name;
  const { journal } = shell;
  const { position } = journal;
  const outerPositional = journal.begin<readonly string[]>();
  // In a copy, the journal has the rest of the text.
  const text = outerPositional ? "" : await readSourceFile(shell, name, path);
  if (text === undefined) return 1;

  const { currentBuiltin, isSourcing, inlineSourceName, sourcedFileName, callStack, callers } = shell;
  const positional = outerPositional ?? journal.finish(position, shell.positional);
  if (!outerPositional && words.length > 0) shell.positional = words;
  shell.isSourcing = true;
  shell.callStack = ["source", ...(callStack.length === 0 && shell.hasScriptName ? ["main"] : callStack)];
  shell.callers = [{ file: path, line: shell.line }, ...callers];
  // Make error messages name the sourced file. Dash and busybox print it where the command's name goes, and bash prints
  // it instead of the script's name.
  shell.currentBuiltin = shell.isBash ? undefined : name;
  if (shell.isBash) {
    shell.inlineSourceName = undefined;
    shell.sourcedFileName = name;
  }
  try {
    const status = await runNested(shell, text);
    // A `return` in the sourced file ends only that file.
    if (shell.pendingJump?.kind === "return") shell.pendingJump = undefined;
    await runCoroutine(runHook(shell, "RETURN"));
    return status;
  } finally {
    Object.assign(shell, { currentBuiltin, isSourcing, inlineSourceName, sourcedFileName, callStack, callers });
    if (words.length > 0) shell.positional = positional;
  }
};

function parseTrapEvent(word: string, { isBash, isDash }: Shell): TrapEvent | undefined {
  const name = word.toUpperCase();
  if (isDash && name.startsWith("SIG")) return undefined;
  if (name === "EXIT" || name === "0") return "EXIT";
  return (name === "ERR" && !isDash) || (isBash && (name === "DEBUG" || name === "RETURN"))
    ? name
    : parseSignal(word.replace(/^0+/, ""));
}

function formatTraps(shell: Shell, names: readonly string[]): string {
  // List EXIT first, then signals by number, then bash's other events.
  const sortKey = (event: TrapEvent): number => {
    if (event in SIGNALS) return SIGNALS[event as Signal];
    return event === "EXIT" ? 0 : 99;
  };
  const events = names.map((name) => parseTrapEvent(name, shell));
  // `$(trap)` shows the traps of the parent, so that a script can save them.
  const traps = ((shell.traps.isEmpty && !shell.isDash && shell.parent) || shell).traps
    .entries()
    .filter(([event]) => events.length === 0 || events.includes(event))
    .sort(([a], [b]) => sortKey(a) - sortKey(b));
  const nameOf = (event: TrapEvent): string => (shell.isBash && event in SIGNALS ? `SIG${event}` : event);
  const lines = traps.map(([event, action]) => `trap -- ${singleQuote(action)} ${nameOf(event)}\n`);
  return lines.join("");
}

async function reportBadTrap(shell: Shell, word: string): Promise<number> {
  if (shell.isDash) await shell.printStderr(`trap: ${word}: bad trap\n`);
  else await shell.printError(`${word}: invalid signal specification`);
  return 1;
}

export const trap: ShellBuiltin = async (shell, args) => {
  const words = args.slice(args[1] === "--" ? 2 : 1);
  if (words.length === 0 || words[0] === "-p")
    return writeAndReturn(shell.process.stdout, formatTraps(shell, words.slice(1)));
  // The action is omitted if there is only one argument, or if the first argument is a number. The traps are then
  // reset, as with the action `-`.
  const [action, ...events] = words.length === 1 || /^\d+$/.test(words[0]) ? ["-", ...words] : words;
  if (/^-\d/.test(args[1])) throw unsimulatedError(`option ${args[1]}`);
  let status = 0;
  for (const word of events) {
    const event = parseTrapEvent(word, shell);
    // A shell cannot trap a signal that was ignored when it started, as INT is in a background job.
    if (event && shell.ignoredAtStart.includes(event)) continue;
    if (event) shell.traps.set(event, action === "-" ? undefined : action, shell.functionDepth);
    else if (isUnsimulatedSignal(word)) shell.warnOfIgnored(`the signal ${word}`);
    else status = await reportBadTrap(shell, word);
  }
  return status;
};

export const times: ShellBuiltin = ({ process }) => writeAndReturn(process.stdout, "0m0.000s 0m0.000s\n".repeat(2));
