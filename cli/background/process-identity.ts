/**
 * Lets `down` recognize the process of `mockube up`. A process ID alone may have been reused, may come from
 * another host or container, or may have been copied with the folder.
 */

import { execFileSync } from "node:child_process";
import { readFileSync, readlinkSync, statSync } from "node:fs";
import { hostname } from "node:os";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { readProcessFile, writeProcessFile } from "../../cluster/state/process-file.js";
import { isProcessRunning } from "../../host/local-machine.js";

/** The index of `starttime` among the fields that follow the command's name. Source: proc_pid_stat(5). */
const START_TIME_FIELD = 19;
const PS_TIMEOUT_MS = 2000;
/** The state of a process that has exited. It lasts until the parent reaps the process, which may never happen. */
const ZOMBIE = "Z";

/** Tells where and when a process started. Returns undefined, or throws, if that is unknown or the process has exited. */
function readOrigin(pid: number): string[] | undefined {
  if (process.platform === "win32") return undefined;
  if (process.platform !== "linux") {
    const options = { env: { TZ: "UTC" }, encoding: "utf8", stdio: "pipe", timeout: PS_TIMEOUT_MS } as const;
    const row = execFileSync("/bin/ps", ["-o", "state=", "-o", "lstart=", "-p", String(pid)], options).trim();
    const [, state, startTime] = /^(\S+)\s+(.+)/.exec(row) ?? [];
    return startTime && !state.startsWith(ZOMBIE) ? [hostname(), startTime] : undefined;
  }

  // The /proc of another PID namespace numbers processes differently than kill(2) does.
  if (readlinkSync("/proc/self") !== String(process.pid)) return undefined;
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  if (fields[0] === ZOMBIE) return undefined;
  const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  return [bootId, readlinkSync(`/proc/${pid}/ns/pid`), fields[START_TIME_FIELD]];
}

/** Tells a running process from any other process that has or had its ID. Undefined if that is not possible. */
export const describeProcess = (pid: number): string | undefined => unlessThrows(() => readOrigin(pid)?.join(" "));

/** Whether the process with this description still runs. A process of another host or container cannot be seen. */
export function isStillRunning(pid: number | undefined, description: string | undefined): boolean {
  if (process.platform === "win32") return isProcessRunning(pid);
  return pid !== undefined && description !== undefined && describeProcess(pid) === description;
}

function readIdentity(pid: number, state: string): string | undefined {
  try {
    const origin = readOrigin(pid);
    const store = statSync(path.join(state, "store.db"), { bigint: true });
    return origin && [...origin, pid, store.dev, store.ino].join(" ");
  } catch {
    return undefined;
  }
}

/** Only `mockube up` records its identity, because the process of a lab or a program holds more than the cluster. */
export function recordIdentity(state: string): void {
  writeProcessFile(state, readProcessFile(state)?.url, readIdentity(process.pid, state));
}

/** Whether a process is the `mockube up` that recorded itself in this state folder. */
export function hasRecordedIdentity(pid: number, state: string): boolean {
  const recorded = readProcessFile(state)?.identity;
  return recorded !== undefined && recorded === readIdentity(pid, state);
}
