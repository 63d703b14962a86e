/**
 * Stops a child process when mockube dies without a chance to do so, as after `kill -9`. Node has no access to Linux's
 * parent-death signal.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { listCommandLines } from "../common/process-tree.js";
import SCRIPT from "./watchdog.sh" with { type: "text" };

const NAME = "mockube-watchdog";
const ABANDONED_TIMEOUT_MS = 30_000;

export interface WatchedFiles {
  readonly temporaryFolder: string;
  /** The folders that the process may write to until it has ended. */
  readonly volumes: readonly string[];
}

/** A watchdog's command line has the PID of its parent, and this tag for each volume. */
const tagOf = (volume: string): string => createHash("sha256").update(volume).digest("hex").slice(0, 16);

/** Waits until the processes that a killed mockube has left on these volumes have ended. */
export async function waitForAbandonedProcesses(volumes: readonly string[]): Promise<void> {
  if (volumes.length === 0 || process.platform === "win32") return;
  const tags = volumes.map(tagOf);
  const isStopping = ({ parent, words }: { parent: number; words: readonly string[] }): boolean =>
    words.includes(NAME) &&
    Number(words[words.indexOf(NAME) + 1]) !== parent &&
    tags.some((tag) => words.includes(tag));
  const deadline = performance.now() + ABANDONED_TIMEOUT_MS;
  while (listCommandLines().some(isStopping)) {
    if (performance.now() > deadline) throw new Error("a process of a mockube that was killed still has its volumes");
    await sleep(50);
  }
}

/**
 * Starts a process with a watchdog, which stops it and its descendants if mockube dies. The watchdog is dismissed when
 * the process has exited and closed its output. Set `isGroupLeader` if the process is spawned with `detached`. Windows
 * has no watchdog. There, libuv's job object ends the process with mockube, but not its descendants.
 *
 * `start` must add `mark` to the environment. If mockube dies before it has passed on the PID, the watchdog finds the
 * process by that variable, although only on Linux.
 */
export function withWatchdog<T extends ChildProcess>(
  start: (mark: NodeJS.ProcessEnv) => T,
  { isGroupLeader, files }: { readonly isGroupLeader?: boolean; readonly files?: WatchedFiles } = {},
): T {
  if (process.platform === "win32") return start({});
  const id = randomUUID();
  // Detach the watchdog, so that a signal to mockube's process group does not reach it.
  const watchdog = spawn("/bin/sh", ["-c", SCRIPT, NAME, String(process.pid), ...(files?.volumes.map(tagOf) ?? [])], {
    env: { PATH: process.env.PATH, MOCKUBE_WATCHED_FOLDER: files?.temporaryFolder, id },
    cwd: "/",
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  // If there is no shell, as in a distroless image, ignore the error and run the process without a watchdog.
  watchdog.on("error", () => {}).unref();
  watchdog.stdin.on("error", () => {});

  let child: T | undefined;
  try {
    child = start({ MOCKUBE_WATCHDOG: id });
  } finally {
    if (child?.pid === undefined) watchdog.stdin.end("\n\n");
  }
  if (child.pid !== undefined) {
    watchdog.stdin.write(isGroupLeader ? `${child.pid} -${child.pid}\n` : `${child.pid}\n`);
    child.once("close", () => watchdog.stdin.end("\n"));
  }
  return child;
}
