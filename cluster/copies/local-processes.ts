/** Keeps the processes of mapped images from writing to their volumes while a fork or snapshot copies them. */
import { setTimeout as delay } from "node:timers/promises";
import type { MappedImages } from "../../runtimes/local/mapped-images.js";
import { bareInternalError } from "../../server/errors.js";
import type { ControlPlane } from "../types.js";

/** docs/reference/programs.md states it. */
const FIRST_START_MS = 30_000;
const POLL_MS = 50;

/**
 * An image's entry point takes a partly initialised data folder for a complete one, so the copy of a starting server
 * would become ready without its data. A container that stays unready delays only the copies of its first seconds.
 */
async function waitForFirstStarts(images: MappedImages): Promise<void> {
  const requestedAt = performance.now();
  const isRecent = (time: number): boolean => performance.now() - time < FIRST_START_MS;
  const isStarting = (): boolean =>
    images.listUnreadyWriters().some(({ isRestart, startedAt }) => !isRestart && isRecent(startedAt));
  while (isRecent(requestedAt) && isStarting()) await delay(POLL_MS);
}

/**
 * Calls `copy` when no restore is in progress, and all local processes are paused. They continue as soon as it returns,
 * so it must copy the files synchronously. Without a restore or such a process, it is called at once.
 */
export async function whenCopyable<T>(plane: ControlPlane, copy: () => T | Promise<T>): Promise<T> {
  while (plane.pendingRestore) await plane.pendingRestore;
  const mappedImages = plane.pods?.mappedImages;
  if (!mappedImages?.hasProcesses) return copy();

  await waitForFirstStarts(mappedImages);
  const resume = await mappedImages.pause().catch((error: Error) => {
    throw bareInternalError(error.message);
  });
  try {
    return plane.pendingRestore ? whenCopyable(plane, copy) : copy();
  } finally {
    resume();
  }
}
