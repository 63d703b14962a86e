/**
 * Stops a child process when mockube dies without a chance to do so, as after `kill -9`. Node has no access to Linux's
 * parent-death signal.
 */
import { type ChildProcess, spawn } from "node:child_process";

/**
 * Reads a process ID, and the ID of its process group if it has its own. A second line dismisses the watchdog. If the
 * pipe closes instead, mockube has died: the processes get SIGTERM, and SIGKILL after the kubelet's minimum grace
 * period. Each gets SIGTERM only once, because a second one often aborts a shutdown.
 */
const SCRIPT = `
read -r pid group || exit
read -r dismissed && exit
tree() {
  echo "$1"
  for child in $(cat /proc/"$1"/task/*/children || pgrep -P "$1"); do tree "$child"; done
}
pids=$(tree "$pid")
kill -s TERM -- \${group:-$pids}
sleep 2
kill -s KILL -- $group $pids
`;

/**
 * Starts a process with `start`, and guards it and its descendants until it has exited and its output has closed.
 * `isGroupLeader`: it is spawned with `detached`. Windows needs no watchdog: libuv puts children into a job object that
 * ends with the parent.
 */
export function withWatchdog<T extends ChildProcess>(start: () => T, { isGroupLeader = false } = {}): T {
  if (process.platform === "win32") return start();
  // detached, so that a signal to mockube's process group does not reach it
  const watchdog = spawn("/bin/sh", ["-c", SCRIPT, "mockube-watchdog"], {
    cwd: "/",
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  // without a shell, as in a distroless image, the process runs unguarded
  watchdog.on("error", () => {}).unref();
  watchdog.stdin.on("error", () => {});
  const child = start();
  if (child.pid === undefined) watchdog.stdin.end();
  else {
    watchdog.stdin.write(isGroupLeader ? `${child.pid} -${child.pid}\n` : `${child.pid}\n`);
    child.once("close", () => watchdog.stdin.end("\n"));
  }
  return child;
}
