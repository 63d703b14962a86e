/**
 * On a full disk, the store rejects creates and releases reserved space, so that objects can still be updated and
 * deleted.
 */

import type { PendingWrite } from "./batch.js";
import { StorageError } from "./errors.js";

/** Space that is reserved for the time when the disk is full. */
export interface DiskReserve {
  /** Whether an error means that the disk is full. */
  isFull(error: unknown): boolean;
  /** Releases the space. Returns false if it was released before. */
  release(): boolean;
  /** Reserves the space again when the disk has enough room. Returns whether it has. */
  refill(): boolean;
}

export const noSpaceError = (name: string, cause?: unknown): StorageError =>
  new StorageError("full", `${name}: there is no space left on the disk`, cause);

/**
 * The same write, but it refuses to create an object. On a full disk, existing objects can still be changed and
 * deleted: a deletion often begins with a change, and the reserve is enough for many of them.
 */
export const rejectCreates =
  (name: string) =>
  (write: PendingWrite): PendingWrite => ({
    ...write,
    decide(current, draft) {
      const decision = write.decide(current, draft);
      if (decision.action === "put" && current === undefined) throw noSpaceError(name);
      return decision;
    },
  });
