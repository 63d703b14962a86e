/**
 * The shell program: `sh`, `ash`, `dash` or `bash`. It runs the string after `-c`, a script file, or standard input,
 * which is interactive on a terminal. ../README.md says why this is no library, such as just-bash.
 */

import { SystemError } from "../errors.js";
import type { Program } from "../kernel/program.js";
import { DEV_NULL } from "../kernel/streams/descriptor.js";
import { DEFAULT_PATH } from "../kernel/supervision/real-image.js";
import { writeAndReturn } from "../lib/io/write.js";
import { decode } from "../lib/text/encoding.js";
import { logicalWorkingDir } from "./builtins/folders.js";
import { setOption, setOptions } from "./builtins/settings.js";
import { ShellError, ShellExit, unsimulatedError } from "./errors.js";
import { initializeBash, runInteractive } from "./interactive/session.js";
import { runStartupFiles, type StartupOptions } from "./interactive/startup.js";
import { beginScript, restoreScript, type SavedShell } from "./interpreter/continuation.js";
import { importFunctions, runFromStdin, runMain, runScriptText } from "./interpreter/source.js";
import { runSubshellBody } from "./interpreter/subshell.js";
import { BASH_OPTIONS } from "./state/options.js";
import { Shell } from "./state/shell.js";
import { type Dialect, forDialect } from "./syntax/dialect.js";

export const createShellProgram =
  (dialect: Dialect): Program =>
  (process) => {
    const shell = new Shell(process, dialect);
    return runMain(shell, () => runShell(shell));
  };

/** Runs in a fork or a restored snapshot, in place of a shell or a subshell that was running a script. */
export const continueScript: Program = (process) => {
  const resumed = process.checkpoint?.takeProgress<SavedShell>();
  if (!resumed) throw new Error("the script has no saved state");
  const { dialect, body } = resumed.progress;
  const shell = new Shell(process, dialect);
  restoreScript(shell, resumed.progress, resumed.references);
  // The journal has the rest of the script's text.
  return runMain(shell, () => (body ? runSubshellBody(shell, body) : runScriptText(shell, "", true)));
};

async function runShell(shell: Shell): Promise<number> {
  const { process } = shell;
  if (shell.isBash && process.args[1] === "--version")
    return writeAndReturn(process.stdout, `GNU bash, version ${shell.get("BASH_VERSION")} (x86_64-pc-linux-gnu)\n`);

  const { args, startup } = extractStartupOptions(process.args, shell.isDash);
  // Besides the options of `set`, the command line accepts -c, -i, -l, -s, -h and, except in dash, -E.
  const { nextIndex, extraFlags: flags } = setOptions(shell, args, 1, "cilsh");
  const operands = args.slice(args[nextIndex] === "--" || args[nextIndex] === "-" ? nextIndex + 1 : nextIndex);
  initializeVariables(shell);
  shell.lastArgument = process.args[0];
  shell.ignoredAtStart = process.ignoredSignals();
  if (shell.isBash) await importFunctions(shell);
  const inheritedOptions = shell.isBash ? process.env.get("SHELLOPTS")?.split(":") : undefined;
  for (const name of inheritedOptions ?? []) if (BASH_OPTIONS.includes(name)) setOption(shell, name, true);

  const isLogin = startup.isLogin || flags.includes("l");
  shell.isInInteractiveSession = flags.includes("i");
  // A session on a terminal reads its startup files itself.
  if (shell.isBash && flags.includes("i") && operands.length > 0) await initializeBash(shell, { ...startup, isLogin });
  else if (isLogin && operands.length > 0 && !flags.includes("s"))
    await runStartupFiles(shell, { ...startup, isLogin });
  if (flags.includes("c")) return runCommandString(shell, operands, flags.includes("i"));
  const [path, ...positional] = operands;
  if (path === undefined || flags.includes("s")) {
    shell.positional = operands;
    return runStandardInput(shell, { ...startup, isLogin }, flags.includes("i"));
  }
  shell.name = path;
  shell.hasScriptName = true;
  shell.positional = positional;
  const text = await readScriptFile(shell, path);
  beginScript(shell);
  return runScriptText(shell, text, true);
}

/** Runs `sh -c text [name [argument…]]`. */
function runCommandString(shell: Shell, operands: readonly string[], hasInteractiveFlag: boolean): Promise<number> {
  if (shell.isBash) shell.inlineSourceName = "-c";
  const [text, name, ...positional] = operands;
  if (text === undefined) throw new ShellError("-c requires an argument");
  if (name !== undefined) {
    shell.name = name;
    shell.hasScriptName = true;
  }
  shell.positional = positional;

  // `sh -c` handles SIGINT. Without a handler, a shell that runs as PID 1 would ignore ^C.
  const { pid, descriptors } = shell.process;
  if (hasInteractiveFlag) shell.traps.set("INT", "exit 130");
  else if (pid === 1 && descriptors.get(0)?.terminal) shell.traps.exitOnInterrupt();
  // ash counts the lines of `-c` from 0, unless a name for `$0` follows.
  const firstLine = shell.dialect !== "ash" || shell.hasScriptName ? 1 : 0;
  beginScript(shell);
  return runScriptText(shell, text, true, firstLine);
}

function runStandardInput(shell: Shell, startup: StartupOptions, hasInteractiveFlag: boolean): Promise<number> {
  const { process } = shell;
  const input = process.descriptors.get(0);
  const stderr = process.descriptors.get(2);
  const { terminal } = input ?? {};
  // If the commands come from an attached user, end supervision, so that the user sees errors as under `kubectl
  // exec`.
  const supervisor = process.trace?.supervisor;
  if (input !== DEV_NULL && input === supervisor?.options.streams.get(0)) supervisor?.release();

  const isInteractive = input && terminal && (stderr?.terminal || hasInteractiveFlag);
  if (!isInteractive && startup.rcFile && hasInteractiveFlag) throw unsimulatedError("--rcfile without a terminal");
  return isInteractive ? runInteractive(shell, { ...input, terminal }, startup) : runFromStdin(shell);
}

/** Takes bash's long options out of the command line. */
function extractStartupOptions(
  [name, ...words]: readonly string[],
  isDash: boolean,
): { readonly args: readonly string[]; readonly startup: StartupOptions } {
  const args = [name];
  const startup: { isLogin?: boolean; hasNoProfile?: boolean; rcFile?: string } = {};
  // After the first operand, a word is an argument of the script rather than an option.
  while (!isDash && words[0]?.startsWith("-")) {
    const [word] = words.splice(0, 1);
    if (word === "--posix") args.splice(1, 0, "-o", "posix");
    else if (word === "--login") startup.isLogin = true;
    else if (word === "--noprofile") startup.hasNoProfile = true;
    else if (word === "--norc") startup.rcFile = "";
    else if (word === "--rcfile" || word === "--init-file") {
      const [path] = words.splice(0, 1);
      startup.rcFile ??= path;
    } else args.push(word);
  }
  return { args: [...args, ...words], startup };
}

const DEFAULT_PATHS = [
  DEFAULT_PATH,
  "/sbin:/usr/sbin:/bin:/usr/bin",
  "/usr/local/bin:/usr/local/sbin:/usr/bin:/usr/sbin:/bin:/sbin:.",
] as const;

function initializeVariables(shell: Shell): void {
  const { variables, isDash } = shell;
  // The environment must not change IFS.
  variables.set("IFS", " \t\n");
  variables.set("OPTIND", "1");
  variables.set("PWD", logicalWorkingDir(shell));
  variables.export("PWD");
  if (!variables.find("PATH")) variables.set("PATH", forDialect(DEFAULT_PATHS, shell.dialect));
  // In bash, the environment can replace UID and EUID.
  const { parent, files } = shell.process;
  const ids = shell.isBash ? ["PPID", ...["UID", "EUID"].filter((name) => !variables.find(name))] : ["PPID"];
  for (const name of ids) {
    variables.set(name, String(name === "PPID" ? parent : files.user.uid));
    if (shell.isBash) Object.assign(variables.getWritable(name), { isInteger: true, isReadOnly: true });
  }
  if (isDash) return;
  const level = Number(variables.find("SHLVL")?.value ?? 0);
  variables.set("SHLVL", String(Number.isInteger(level) ? level + 1 : 1));
  variables.export("SHLVL");
}

async function readScriptFile(shell: Shell, path: string): Promise<string> {
  try {
    const text = decode(shell.process.files.read(path));
    if (/^.*\0/.test(text)) throw unsimulatedError("a script with a NUL byte in its first line");
    return text;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    const name = shell.process.args[0];
    // The messages and exit codes are those of dash, ash and bash, in that order.
    const messages = [
      `${name}: 0: cannot open ${path}: No such file\n`,
      `${name}: can't open '${path}': ${error.message}\n`,
      `${name}: ${path}: ${error.message}\n`,
    ] as const;
    await shell.printStderr(forDialect(messages, shell.dialect));
    throw new ShellExit(
      error.code === "ENOENT" ? forDialect([2, 2, 127], shell.dialect) : forDialect([2, 2, 126], shell.dialect),
    );
  }
}
