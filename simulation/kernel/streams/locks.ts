/** Locks on open files, as by flock(2). A lock ends when its file is closed. */

import type { ContainerName } from "../../../containers/contract/index.js";
import type { Stat } from "../../files/node.js";

/** An open file description, which several descriptors and processes can share. */
export interface OpenedFile {
  stat(): Stat;
  /** The absolute path by which it was opened. */
  readonly path: string;
  /** The container that has asked for a lock on it. */
  holder?: ContainerName | undefined;
  /** Called when no process holds the file any more. */
  closed?: () => void;
}

interface FileLock {
  readonly owners: Set<OpenedFile>;
  isShared: boolean;
  /** Callbacks that wait for the lock to change. */
  readonly waiting: Set<() => void>;
}

/** The held locks by inode number, which is unique within the Node process. */
const locks = new Map<number, FileLock>();

const keyOf = (file: OpenedFile): number => file.stat().inode;

/** Tries to take a shared or exclusive lock. Returns false if another open file holds a conflicting lock. */
export function tryLock(file: OpenedFile, isShared: boolean): boolean {
  const key = keyOf(file);
  const lock = locks.get(key) ?? { owners: new Set(), isShared, waiting: new Set() };
  const hasOtherOwner = [...lock.owners].some((owner) => owner !== file);
  const canShare = isShared && lock.isShared;
  if (hasOtherOwner && !canShare) return false;

  lock.owners.add(file);
  lock.isShared = isShared;
  locks.set(key, lock);
  file.closed = () => unlock(file, key);
  return true;
}

export function heldLock(file: OpenedFile): "shared" | "exclusive" | undefined {
  const lock = locks.get(keyOf(file));
  if (!lock?.owners.has(file)) return undefined;
  return lock.isShared ? "shared" : "exclusive";
}

export const holderOf = (file: OpenedFile): ContainerName | undefined =>
  [...(locks.get(keyOf(file))?.owners ?? [])].find((owner) => owner !== file)?.holder;

export function unlock(file: OpenedFile, key = keyOf(file)): void {
  const lock = locks.get(key);
  if (!lock?.owners.has(file)) return;
  lock.owners.delete(file);
  if (lock.owners.size === 0) locks.delete(key);
  for (const notify of lock.waiting) notify();
}

/** Returns a promise that resolves when the file's lock changes, and a function that cancels the wait. */
export function watchLock(file: OpenedFile): readonly [changed: Promise<void>, stop: () => void] {
  const lock = locks.get(keyOf(file));
  const { promise: changed, resolve: notify } = Promise.withResolvers<void>();
  if (lock) lock.waiting.add(notify);
  else notify();
  return [changed, () => void lock?.waiting.delete(notify)];
}
