import { open } from "../../kernel/open.js";
import type { Process } from "../../kernel/program.js";
import { holderOf, tryLock } from "../../kernel/streams/locks.js";

/** The descriptor that holds the lock. */
const LOCK_FD = 19;

/**
 * Locks a server's data directory until the process ends. Returns false if another server, possibly in another pod,
 * holds the lock.
 */
export function tryLockFile(process: Process, path: string): boolean {
  const stream = open(process, path, { read: true, write: true, create: true, mode: 0o600 });
  process.assign(LOCK_FD, stream);
  const isShared = false;
  const { file } = stream;
  if (!file) return true;
  file.holder = process.machine.name;
  const isLocked = tryLock(file, isShared);
  process.reportAttempt({ kind: "lock", target: path, error: isLocked ? undefined : "locked", by: holderOf(file) });
  return isLocked;
}

/** Returns the descriptors for a child that may outlive the server, and so must not hold the server's lock. */
export const descriptorsWithoutLock = ({ descriptors }: Process): Process["descriptors"] =>
  new Map([...descriptors].filter(([fd]) => fd !== LOCK_FD));
