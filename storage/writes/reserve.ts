/**
 * On a full disk, the store rejects creates and releases reserved space, so that objects can still be updated and
 * deleted.
 */

import { StorageError } from "../errors.js";
import type { PendingWrite } from "./batch.js";

/** Space that is reserved for the time when the disk is full. */
export interface DiskReserve {
  /** Whether an error means that the disk is full. */
  isFull(error: unknown): boolean;
  /** Releases the space. Returns false if it was released before. */
  release(): boolean;
  /** Reserves the space again if the disk has room. Returns whether it had room. */
  refill(): boolean;
}

export const noSpaceError = (name: string, cause?: unknown): StorageError =>
  new StorageError("full", `${name}: there is no space left on the disk`, cause);

/**
 * Wraps a write so that it fails if it would create an object. Updates stay allowed on a full disk, because deleting an
 * object often begins with an update.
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
