/** Detects that the parent process has exited. */
import { isProcessRunning } from "../../host/local-machine.js";

/**
 * The environment variable in which the scripts pass the parent's PID. The shell records it, because the parent may
 * exit before Node has started.
 */
export const PARENT_PID_VARIABLE = "MOCKUBE_PARENT";

const POLL_INTERVAL_MS = 250;

const originalParentPid = (): number => Number(process.env[PARENT_PID_VARIABLE]);

/** Whether the parent has exited. Unix reparents orphans, while Windows keeps reporting the original parent PID. */
export function isOrphan(parent = originalParentPid(), platform = process.platform): boolean {
  return parent > 0 && (platform === "win32" ? !isProcessRunning(parent) : process.ppid !== parent);
}

/** Calls `callback` once, at the first check that succeeds. Does not keep the process alive. */
function pollFor(hasEnded: () => boolean, callback: () => void): void {
  const timer = setInterval(() => {
    if (!hasEnded()) return;
    clearInterval(timer);
    callback();
  }, POLL_INTERVAL_MS);
  timer.unref();
}

export function whenOrphaned(callback: () => void, parent = originalParentPid()): void {
  pollFor(() => isOrphan(parent), callback);
}

/** Like `whenOrphaned`, for any ancestor. */
export function whenExited(pid: number, callback: () => void): void {
  pollFor(() => !isProcessRunning(pid), callback);
}
