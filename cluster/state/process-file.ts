/**
 * Records which process has a state folder open, and where its API server listens. The file is only a hint, because it
 * stays behind when the process is killed. To find out whether the folder is in use, mockube checks its lock
 * (folder-lock.ts). The recorded process is signalled only if its `identity` is verified.
 */
import { readFileSync, unlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { isProcessRunning } from "../../host/local-machine.js";

export const PROCESS_FILE = "process.json";

export interface ProcessRecord {
  readonly pid?: number;
  /** Missing while the cluster starts. */
  readonly url?: string;
  /** Set by `mockube up`. See cli/background/process-identity.ts. */
  readonly identity?: string;
}

/** Records this process's ID and URL. Call this only while this process holds the lock on the store. */
export function writeProcessFile(folder: string, url?: string, identity?: string): void {
  // Ignore errors. A cluster must be able to start even if the disk is full, so that the user can delete objects.
  unlessThrows(() =>
    writeFileSync(path.join(folder, PROCESS_FILE), `${JSON.stringify({ pid: process.pid, url, identity })}\n`),
  );
}

export function removeProcessFile(folder: string): void {
  // Ignore errors. A stale file does no harm, and throwing would keep the shutdown from closing the store.
  unlessThrows(() => unlinkSync(path.join(folder, PROCESS_FILE)));
}

/** Reads the process record, or returns undefined if there is no file. An incomplete file yields an empty record. */
export function readProcessFile(folder: string): ProcessRecord | undefined {
  try {
    const { pid, url, identity } = JSON.parse(readFileSync(path.join(folder, PROCESS_FILE), "utf8"));
    return { pid: isProcessRunning(pid) ? pid : undefined, url: URL.canParse(url) ? url : undefined, identity };
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" ? undefined : {};
  }
}

/**
 * Describes the process that has locked a state folder, for an error message. The process ID may be unknown, because
 * a start on a full disk cannot record it.
 */
export function describeLockHolder(folder: string): string {
  const pid = readProcessFile(folder)?.pid;
  return pid === undefined ? "another mockube" : `another mockube (process ${pid})`;
}
