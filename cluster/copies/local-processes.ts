/** Keeps the processes of mapped and real images from writing to their volumes while a fork or snapshot copies them. */

import { setTimeout as delay } from "node:timers/promises";
import type { OciRuntime } from "../../runtimes/oci/runtime.js";
import { bareInternalError } from "../../server/errors.js";
import type { SimulatedPods } from "../components/simulated-pods.js";
import type { ControlPlane } from "../types.js";
import { findLargeFolders, type Precopy } from "./precopy/index.js";
import { copyWithPrecopy } from "./precopy/run.js";

/** docs/reference/programs.md states it. */
const FIRST_START_MS = 30_000;
const POLL_MS = 50;

/**
 * An image's entry point takes a partly initialised data folder for a complete one, so the copy of a starting server
 * would become ready without its data. A container that stays unready delays only the copies of its first seconds.
 */
async function waitForFirstStarts(runtime: OciRuntime): Promise<void> {
  const requestedAt = performance.now();
  const isRecent = (time: number): boolean => performance.now() - time < FIRST_START_MS;
  const isStarting = (): boolean =>
    runtime
      .listUnreadyWriters()
      .some(({ isRestart, isFrozen, startedAt }) => !isRestart && !isFrozen && isRecent(startedAt));
  while (isRecent(requestedAt) && isStarting()) await delay(POLL_MS);
}

/** Returns the function that continues the processes. */
async function pauseAll({ mappedImages, realRuntime }: SimulatedPods): Promise<() => void> {
  const pauses = await Promise.allSettled([mappedImages.pause(), realRuntime?.pause()]);
  const resume = (): void => {
    for (const pause of pauses) if (pause.status === "fulfilled") pause.value?.();
  };
  const failed = pauses.find((pause) => pause.status === "rejected");
  if (!failed) return resume;
  resume();
  throw bareInternalError(failed.reason.message);
}

/**
 * Calls `copy` when no restore is in progress, and all local processes are paused. They continue as soon as it returns,
 * so it must copy the files synchronously. Without a restore or such a process, it is called at once.
 *
 * With real images, large volumes are first copied in the background, into the folder that `createScratch` returns.
 */
export async function whenCopyable<T>(
  plane: ControlPlane,
  copy: (precopy?: Precopy) => T | Promise<T>,
  createScratch = plane.config.realImages?.reservePath,
): Promise<T> {
  while (plane.pendingRestore) await plane.pendingRestore;
  if (!plane.pods?.hasProcesses()) return copy();

  const { pods } = plane;
  if (pods.realRuntime) {
    await waitForFirstStarts(pods.realRuntime);
    const folders = await findLargeFolders(plane.folder, plane.config.log);
    if (folders.length > 0)
      return copyWithPrecopy(plane, folders, { pause: () => pauseAll(pods), copy, createScratch });
  }

  const resume = await pauseAll(pods);
  try {
    return plane.pendingRestore ? whenCopyable(plane, copy, createScratch) : copy();
  } finally {
    resume();
  }
}
