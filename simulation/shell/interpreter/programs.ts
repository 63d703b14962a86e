import { SystemError, tryCall } from "../../errors.js";
import { runUnobserved } from "../../files/observer.js";
import type { Child } from "../../kernel/child.js";
import { type Executable, findExecutableOrStub, resolveExecutablePath } from "../../kernel/find.js";
import { describeSignal } from "../../kernel/signals.js";
import { unsimulatedError } from "../errors.js";
import type { Shell } from "../state/shell.js";
import { type Steps, wait } from "../steps.js";

export const NOT_EXECUTABLE_CODE = 126;
const NOT_FOUND_CODE = 127;
/** How much of a file is read to tell a script from a binary. */
const SNIFF_BYTES = 80;

const isMissingFile = ({ code }: SystemError): boolean => code === "ENOENT" || code === "ENOTDIR";

/** A real shell keeps using the place where it first found a command, until PATH changes or `hash -r`. */
function rememberScript({ process, scriptPaths }: Shell, name: string, folders: string | undefined): string {
  const path = resolveExecutablePath(process.files, name, folders);
  if (scriptPaths.getOrInsert(`${folders} ${name}`, path) === path) return path;
  throw unsimulatedError(`the remembered place of ${name}`);
}

/** Finds the program for a command line. On failure, prints the reason and returns the exit code. */
export async function findProgram(
  shell: Shell,
  args: readonly string[],
  env: ReadonlyMap<string, string>,
): Promise<Executable | number> {
  const { files } = shell.process;
  const [name] = args;
  try {
    if (shell.isBash && /\/[^/]{256}/.test(name)) throw new SystemError("ENAMETOOLONG");
    const found = findExecutableOrStub(files, env, args);
    if (found.args !== args) rememberScript(shell, name, env.get("PATH"));
    return found;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    // Run a text file that has no `#!` line as a shell script.
    if (error.code === "ENOEXEC") {
      const path = rememberScript(shell, name, env.get("PATH"));
      const isBinary = files.read(path, SNIFF_BYTES).includes(0);
      if (!isBinary) return findExecutableOrStub(files, env, ["/bin/sh", path, ...args.slice(1)]);
    }
    const shownName = shell.isBash && error.code === "EACCES" ? findFileInPath(shell, name, env) : name;
    const message = `${shownName}: ${describeLookupError(shell, name, error)}`;
    if (isMissingFile(error)) shell.process.onUnavailable?.(message);
    await shell.printError(message);
    return isMissingFile(error) ? NOT_FOUND_CODE : NOT_EXECUTABLE_CODE;
  }
}

/** Bash names the file that it has found but cannot run. */
function findFileInPath({ process: { files } }: Shell, name: string, env: ReadonlyMap<string, string>): string {
  const folders = name.includes("/") ? [] : (env.get("PATH")?.split(":") ?? []);
  const paths = folders.map((folder) => `${folder || "."}/${name}`);
  return runUnobserved(files, () => paths.find((path) => files.kind(path) === "file")) ?? name;
}

/** Bash gives a program its own path in `_`. */
export function withProgramPath(
  { isBash, process: { files } }: Shell,
  name: string,
  env: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  if (!isBash) return env;
  const path = runUnobserved(files, () => tryCall(() => resolveExecutablePath(files, name, env.get("PATH"))));
  return new Map(env).set("_", path ?? name);
}

function describeLookupError(shell: Shell, name: string, error: SystemError): string {
  const isMissing = isMissingFile(error);
  if (!shell.isBash) {
    if (name === "") return "Permission denied";
    return isMissing ? "not found" : error.message;
  }

  const { files } = shell.process;
  if (!isMissing) return files.kind(name) === "directory" ? "Is a directory" : error.message;
  if (!name.includes("/")) return shell.currentBuiltin === "exec" ? "not found" : "command not found";
  // If the file itself exists, the missing file is its interpreter.
  return files.kind(name) === undefined ? "No such file or directory" : "cannot execute: required file not found";
}

/** Prints the signal that ended a command, as shells do. */
export function* reportFatalSignal(
  shell: Shell,
  { endedBy, pid }: Child,
  command = shell.currentCommandText,
): Steps<void> {
  const text = endedBy && describeSignal(endedBy);
  if (text === undefined) return;
  const isShort = !shell.isBash || endedBy === "TERM" || shell.isInteractive;
  yield* wait(isShort ? shell.printStderr(`${text}\n`) : shell.printError(`${pid} ${text.padEnd(23)} ${command}`));
}
