/**
 * The folders behind an image's VOLUMEs. As with containerd, each starts with the image's files, and ends when the
 * container is replaced. They are in the pod's folder, so forks, snapshots and restarts keep them.
 */
import { createHash } from "node:crypto";
import path from "node:path";
import type { PlannedMount } from "../host/description.js";
import { resolveInImage } from "./describe.js";
import type { ImageConfig } from "./store.js";

/**
 * Works in the folder $0, and removes all runs but $1. The other arguments are pairs of a volume and its folder in the
 * image. A volume gets its name only once it is complete.
 */
const PREPARE = `
cd "$0"
for run in *; do [ "$run" = "$1" ] || rm -rf "./$run"; done
mkdir -p "$1"
shift
while [ $# -gt 0 ]; do
  if [ ! -d "$1" ]; then
    rm -rf "$1.new"
    if [ -d "$2" ]; then cp -a "$2" "$1.new"; else mkdir -m 755 "$1.new"; fi
    mv "$1.new" "$1"
  fi
  shift 2
done
`;

interface ImageVolumeSettings {
  /** Holds the volumes of all runs of the container. */
  readonly folder: string;
  readonly restartCount: number;
  readonly image: ImageConfig;
  readonly imageRoot: string;
  /** The pod's own volumes, which take precedence. */
  readonly volumes: readonly PlannedMount[];
}

/** Returns the mounts, and the command that creates their sources. */
export function planImageVolumes({ folder, restartCount, image, imageRoot, volumes }: ImageVolumeSettings) {
  const run = String(restartCount);
  const mounts = Object.keys(image.Volumes ?? {})
    .map((file) => path.resolve("/", file))
    .filter((file) => !volumes.some((volume) => volume.path === file))
    .map((file): PlannedMount => {
      const name = createHash("sha256").update(file).digest("hex").slice(0, 16);
      return { path: file, source: path.join(folder, run, name), access: "write" };
    });
  const pairs = mounts.flatMap((mount) => [mount.source, resolveInImage(imageRoot, mount.path)]);
  return { mounts, command: ["sh", "-ec", PREPARE, folder, run, ...pairs] };
}
