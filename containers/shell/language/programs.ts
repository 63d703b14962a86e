import { SystemError } from "../../errors.js";
import { type Executable, findExecutableOrStub, locate } from "../../kernel/find.js";
import type { Shell } from "./shell.js";

/** Finds the program for a command line. On failure, prints the reason and returns the exit code. */
export async function findProgram(
  shell: Shell,
  args: readonly string[],
  env: ReadonlyMap<string, string>,
): Promise<Executable | number> {
  const { files } = shell.process;
  const [name] = args;
  try {
    return findExecutableOrStub(files, env, args);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    // a file without `#!` is a script for this shell
    if (error.code === "ENOEXEC") {
      const path = locate(files, name, env.get("PATH"));
      const head = files.read(path, 80);
      // A NUL byte marks a binary file.
      if (!head.includes(0)) return findExecutableOrStub(files, env, ["/bin/sh", path, ...args.slice(1)]);
    }
    const isMissing = error.code === "ENOENT" || error.code === "ENOTDIR";
    await shell.printError(`${name}: ${describeLookupError(shell, name, error)}`);
    return isMissing ? 127 : 126;
  }
}

function describeLookupError(shell: Shell, name: string, error: SystemError): string {
  const isMissing = error.code === "ENOENT" || error.code === "ENOTDIR";
  if (name === "" && !shell.isBash) return "Permission denied";
  if (!shell.isBash) return isMissing ? "not found" : error.message;
  if (isMissing && !name.includes("/")) return shell.command === "exec" ? "not found" : "command not found";
  if (isMissing)
    return shell.process.files.kind(name) === undefined
      ? "No such file or directory"
      : "cannot execute: required file not found";
  return shell.process.files.kind(name) === "directory" ? "Is a directory" : error.message;
}
