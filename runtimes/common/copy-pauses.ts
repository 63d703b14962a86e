/** Helpers that real containers and local programs both use to pause while their volumes are copied. */
import path from "node:path";
import type { VolumeMount } from "./volumes.js";

/** Whether the source of any mount is `folder`, a path on the host, or lies inside that folder. */
export const hasVolumeIn = (mounts: readonly VolumeMount<unknown>[], folder: string): boolean =>
  mounts.some((mount) => mount.kind === "folder" && isInFolder(mount.folder, folder));

export const isInFolder = (volume: string, folder: string): boolean =>
  (path.resolve(volume) + path.sep).startsWith(path.resolve(folder) + path.sep);

/** Combines pauses, each of which resolves to the function that ends it. If one fails, the others are ended. */
export async function pauseTogether(pauses: readonly (Promise<() => void> | undefined)[]): Promise<() => void> {
  const outcomes = await Promise.allSettled(pauses);
  const resume = (): void => {
    for (const outcome of outcomes) if (outcome.status === "fulfilled") outcome.value?.();
  };
  const failed = outcomes.find((outcome) => outcome.status === "rejected");
  if (!failed) return resume;
  resume();
  throw failed.reason;
}
