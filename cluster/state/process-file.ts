/**
 * Records which process has a state folder open, and where its API server listens. The file outlives a process that is
 * killed, so it is only a hint: the lock on the store shows whether the folder is in use, and no signal is ever sent to
 * the recorded process.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { isProcessRunning } from "../../client/local-machine.js";

export const PROCESS_FILE = "process.json";

export interface ProcessRecord {
  readonly pid?: number;
  /** Missing while the cluster starts. */
  readonly url?: string;
}

/** Records this process's ID and URL. Call this only while this process holds the lock on the store. */
export function writeProcessFile(folder: string, url?: string): void {
  try {
    writeFileSync(path.join(folder, PROCESS_FILE), `${JSON.stringify({ pid: process.pid, url })}\n`);
  } catch {
    // Ignore the error. A cluster must be able to start even if the disk is full, so that the user can delete objects.
  }
}

export function removeProcessFile(folder: string): void {
  try {
    rmSync(path.join(folder, PROCESS_FILE));
  } catch {
    // a stale file does no harm, and the store must still be closed
  }
}

/** Reads the process record, or returns undefined if there is no file. An incomplete file yields an empty record. */
export function readProcessFile(folder: string): ProcessRecord | undefined {
  try {
    const { pid, url } = JSON.parse(readFileSync(path.join(folder, PROCESS_FILE), "utf8"));
    return { pid: isProcessRunning(pid) ? pid : undefined, url: URL.canParse(url) ? url : undefined };
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" ? undefined : {};
  }
}

/**
 * Describes the process that has locked a state folder, for an error message. The process ID may be unknown, because
 * older versions of mockube do not record it.
 */
export function describeLockHolder(folder: string): string {
  const pid = readProcessFile(folder)?.pid;
  return pid === undefined ? "another mockube" : `another mockube (process ${pid})`;
}
