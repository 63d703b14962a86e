/** Checks of the processes and folders that kubeconfigs and state folders refer to. */
import { realpathSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { unlessThrows } from "../api/machinery/unless-throws.js";

/** Returns the user's home folder. A user without HOME or an account, as in some containers, gets one that is missing. */
export const homeFolder = (): string => unlessThrows(homedir) ?? "/nonexistent";

export function isProcessRunning(pid: number | undefined): boolean {
  try {
    // Signal 0 is not delivered. It only tests whether the process exists.
    return pid !== undefined && pid > 0 && process.kill(pid, 0);
  } catch (error) {
    // the process exists, but belongs to another user
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** Whether two paths name the same folder, directly or through links. */
export const isSameFolder = (first: string, second: string): boolean =>
  unlessThrows(
    () => first === second || path.relative(realpathSync.native(first), realpathSync.native(second)) === "",
  ) ?? false;
