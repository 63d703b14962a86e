/**
 * Puts the owning process's ID in the names of temporary folders, so that other processes can check whether the owner
 * is still running.
 */
import { createHash } from "node:crypto";
import { readlinkSync } from "node:fs";
import os from "node:os";
import { isProcessRunning } from "../local-machine.js";

/**
 * Identifies this process's PID namespace. Containers can share a temporary folder, but a process ID from one container
 * is meaningless in another.
 */
function pidNamespaceId(): string {
  let namespace = os.hostname();
  try {
    namespace = readlinkSync("/proc/self/ns/pid");
  } catch {
    // Only Linux has this file. On other systems, keep the host name.
  }
  return createHash("sha256").update(namespace).digest("hex").slice(0, 8);
}

/** The prefix of this process's folders. */
export const processPrefix = (): string => `mockube-${process.pid}-${pidNamespaceId()}-`;

/** Whether a folder belongs to a process of this machine that has ended. False for folders that are not mockube's. */
export function isOrphaned(name: string): boolean {
  // The name has the form `mockube-PID-NAMESPACE-RANDOM`.
  const [, pid, namespace] = /^mockube-([1-9]\d*)-([0-9a-f]{8})-\w{6}$/.exec(name) ?? [];
  return pid !== undefined && namespace === pidNamespaceId() && !isProcessRunning(Number(pid));
}
