/**
 * Lets `down --force` recognize the process of `mockube up`. A process ID alone may have been reused, may come from
 * another host or container, or may have been copied with the folder.
 */
import { execFileSync } from "node:child_process";
import { readFileSync, readlinkSync, statSync } from "node:fs";
import { hostname } from "node:os";
import path from "node:path";
import { readProcessFile, writeProcessFile } from "../../cluster/state/process-file.js";

/** The index of `starttime` among the fields that follow the command's name. Source: proc_pid_stat(5). */
const START_TIME_FIELD = 19;
const PS_TIMEOUT_MS = 2000;

/** Tells where and when a process started. Returns undefined, or throws, if that is unknown. */
function readOrigin(pid: number): string[] | undefined {
  if (process.platform === "win32") return undefined;
  if (process.platform !== "linux") {
    const options = { env: { TZ: "UTC" }, encoding: "utf8", stdio: "pipe", timeout: PS_TIMEOUT_MS } as const;
    const startTime = execFileSync("/bin/ps", ["-o", "lstart=", "-p", String(pid)], options).trim();
    return startTime ? [hostname(), startTime] : undefined;
  }

  // The /proc of another PID namespace numbers processes differently than kill(2) does.
  if (readlinkSync("/proc/self") !== String(process.pid)) return undefined;
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const startTime = stat.slice(stat.lastIndexOf(")") + 2).split(" ")[START_TIME_FIELD];
  const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  return [bootId, readlinkSync(`/proc/${pid}/ns/pid`), startTime];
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
