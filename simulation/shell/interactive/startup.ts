/** A shell's startup files. */

import { runUnobserved } from "../../files/observer.js";
import { source } from "../builtins/flow.js";
import { Interrupted, ShellError, ShellSyntaxError } from "../errors.js";
import type { Shell } from "../state/shell.js";

export interface StartupOptions {
  /** Whether the shell is a login shell (`bash --login`). */
  readonly isLogin?: boolean;
  /** The file given by `--rcfile`, or an empty string for `--norc`. */
  readonly rcFile?: string;
  /** Set by `--noprofile`. */
  readonly hasNoProfile?: boolean;
}

/** Lists the files to read at startup, in order. Some of them may not exist. */
function startupPaths(shell: Shell, { isLogin, rcFile, hasNoProfile }: StartupOptions): string[] {
  const { files } = shell.process;
  const home = shell.get("HOME") ?? "";
  const names = shell.isBash ? [".bash_profile", ".bash_login", ".profile"] : [".profile"];
  const [profile] = names.map((name) => `${home}/${name}`).filter((path) => files.kind(path) === "file");
  if (!isLogin) return rcFile === undefined ? ["/etc/bash.bashrc", `${home}/.bashrc`] : [rcFile];
  if (hasNoProfile) return [];
  return profile === undefined ? ["/etc/profile"] : ["/etc/profile", profile];
}

export async function runStartupFiles(shell: Shell, options: StartupOptions): Promise<void> {
  const { files } = shell.process;
  // These files are optional, so a missing one explains no later failure.
  const exists = (path: string): boolean => path !== "" && files.kind(path) === "file";
  for (const path of runUnobserved(files, () => startupPaths(shell, options).filter(exists))) {
    try {
      await source(shell, ["source", path]);
    } catch (error) {
      if (error instanceof ShellError || error instanceof ShellSyntaxError) await shell.reportError(error);
      // ^C aborts only this startup file, not the shell.
      else if (error instanceof Interrupted) await shell.printStderr("\n");
      else throw error;
      shell.reset();
    }
  }
  shell.status = 0;
}
