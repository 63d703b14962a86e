import { UserError } from "../../host/user-error.js";

/**
 * Throws on Windows, for commands that run shell scripts on the host. Git for Windows is not enough, because the
 * scripts are executed directly and stopped as a process group.
 */
export function requirePosixShell(command: string, platform = process.platform): void {
  if (platform === "win32")
    throw new UserError(`${command} does not work on Windows, because it needs a POSIX shell (sh): run it in WSL`);
}
