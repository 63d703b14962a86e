/** Finds the database server among a container's processes, and stops it cleanly. Works only on Linux. */
import { readlinkSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { signalIfAlive } from "../../../host/processes/kill-group.js";
import { hasBegunToExit, listChildren, listTrees, watchWork } from "../../common/process-tree.js";

const POLL_MS = 5;
/** A server may need any time to write its data, but not to do nothing. */
const IDLE_TIMEOUT_MS = 10_000;
/** A server that never ends, such as one that waits for a replica, may still have a timer that keeps it busy. */
const STOP_TIMEOUT_MS = 120_000;

export interface ServerProgram {
  /** The name of its executable, after following links. */
  readonly name: string;
  readonly stopSignal: NodeJS.Signals;
}

const executableOf = (pid: number): string => path.basename(unlessThrows(() => readlinkSync(`/proc/${pid}/exe`)) ?? "");

/** Returns the main process of each server. A script may have started it in any way, as with `pg_ctl` or `--fork`. */
export function findServerProcesses(pids: readonly number[], { name }: ServerProgram): number[] {
  const all = pids.filter((pid) => executableOf(pid) === name);
  const children = new Set(all.flatMap(listChildren));
  return all.filter((pid) => !children.has(pid));
}

/** Continues the servers in a suspended container, children first. */
export function continueServers(servers: readonly number[]): void {
  for (const pid of listTrees(servers).reverse()) signalIfAlive(pid, "SIGCONT");
}

/** Rejects if a server does not stop. */
export async function stopServers(servers: readonly number[], { stopSignal }: ServerProgram): Promise<void> {
  const hasWorked = watchWork(() => listTrees(servers));
  const beganAt = performance.now();
  let checkedAt = beganAt;
  for (const pid of servers) signalIfAlive(pid, stopSignal);
  while (!servers.every(hasBegunToExit)) {
    await sleep(POLL_MS);
    const now = performance.now();
    if (now - checkedAt < IDLE_TIMEOUT_MS) continue;
    if (!hasWorked() || now - beganAt > STOP_TIMEOUT_MS)
      throw new Error(`it still ran ${Math.round((now - beganAt) / 1000)} seconds after ${stopSignal}`);
    checkedAt = now;
  }
}
