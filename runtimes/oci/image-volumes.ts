/**
 * The folders behind an image's VOLUMEs. As with containerd, each starts with the image's files, and ends when the
 * container is replaced. They are in the pod's folder, so forks, snapshots and restarts keep them.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { PlannedMount } from "../common/description.js";
import { resolveInImage } from "./describe.js";
import PREPARE from "./prepare-image-volumes.sh" with { type: "text" };
import type { ImageConfig } from "./store.js";

interface ImageVolumeSettings {
  /** Holds the volumes of all runs of the container. */
  readonly folder: string;
  readonly restartCount: number;
  readonly image: ImageConfig;
  readonly imageRoot: string;
  /** The pod's own volumes, which take precedence. */
  readonly volumes: readonly PlannedMount[];
}

const keptFor = (restartCount: number): string => `kept-for-${restartCount}`;

/**
 * Finds the volumes for the run with this restart count. If an earlier run has marked its volumes to be kept, they are
 * reused.
 */
export function findRun(folder: string, restartCount: number): string | undefined {
  const runs = existsSync(folder) ? readdirSync(folder) : [];
  return runs.find((run) => run === String(restartCount) || existsSync(path.join(folder, run, keptFor(restartCount))));
}

/**
 * Marks a run's volumes to be kept for the next run. The folders keep their names, so a restarted mockube finds them
 * whether or not the container's restart count was updated.
 */
export function keepForNextRun(folder: string, restartCount: number): void {
  const run = findRun(folder, restartCount);
  if (run) writeFileSync(path.join(folder, run, keptFor(restartCount + 1)), "");
}

/** Returns the mounts, and the command that creates their sources. */
export function planImageVolumes({ folder, restartCount, image, imageRoot, volumes }: ImageVolumeSettings) {
  const run = findRun(folder, restartCount) ?? String(restartCount);
  const mounts = Object.keys(image.Volumes ?? {})
    .map((file) => path.resolve("/", file))
    .filter((file) => !volumes.some((volume) => volume.path === file))
    .map((file): PlannedMount => {
      const name = createHash("sha256").update(file).digest("hex").slice(0, 16);
      return { path: file, source: path.join(folder, run, name), access: "write" };
    });
  const pairs = mounts.flatMap((mount) => [mount.source, resolveInImage(imageRoot, mount.path)]);
  return { mounts, command: ["sh", "-c", PREPARE, folder, run, ...pairs] };
}
