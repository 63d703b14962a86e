/**
 * The folders behind the VOLUMEs of a server's image. As for real images, they are in the pod's folder, so a fork or a
 * snapshot keeps their data, and they end when the container is replaced.
 */

import { mkdirSync, readdirSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { ContainerConfig } from "../../containers/contract/index.js";
import type { DatabaseFacts } from "../../containers/databases/database.js";
import { removeTreeSync } from "../../host/files/remove-tree.js";
import type { RunMount } from "./messages.js";

export interface ServerFolders {
  readonly imageVolumes: readonly RunMount[];
  readonly carryFolder: string | undefined;
}

/** Creates the folders for those VOLUMEs that no volume of the pod covers. */
export function planServerFolders(
  { volumes, isInMemory }: DatabaseFacts,
  { name, runId = "", mounts }: ContainerConfig,
  podFolder: string,
): ServerFolders {
  const runs = path.join(podFolder, `server-volumes-${name}`);
  // The last part of the ID is the restart count, which a copy of the container repeats.
  const run = path.posix.basename(runId);
  for (const earlier of unlessThrows(() => readdirSync(runs)) ?? [])
    if (earlier !== run) unlessThrows(() => removeTreeSync(path.join(runs, earlier)));

  const imageVolumes = volumes
    .filter((file) => !mounts.some((mount) => isWithin(file, mount.path)))
    .map((file): RunMount => {
      const folder = path.join(runs, run, path.posix.basename(file));
      mkdirSync(folder, { recursive: true });
      return { kind: "folder", path: file, folder };
    });
  return { imageVolumes, carryFolder: isInMemory && path.join(runs, run, "carried") };
}
