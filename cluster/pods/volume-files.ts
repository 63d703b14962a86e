/** Shows the diagnosis and the kubelets' metrics what is on the storage of volumes. */
import { existsSync, lstatSync } from "node:fs";
import { join } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { NODES, type PersistentVolume } from "../../client/api.js";
import { createDiskFolders, type DiskLocation, hasOnlyFolders } from "../../client/disks/disk-folders.js";
import { hasUserPath, identifyDisk } from "../../client/disks/disk-identity.js";
import type { Informers } from "../../client/index.js";
import type { Containers } from "../../containers/contract/index.js";
import { volumeFitsNode } from "../../controllers/volume/match.js";
import type { VolumeFiles } from "../../diagnosis/context.js";
import type { Folders } from "../../kubelet/folders/index.js";
import { normalizePath } from "../../kubelet/folders/links.js";

interface VolumeFilesDeps {
  readonly stateFolder: string;
  readonly folders: Folders;
  readonly containers: Pick<Containers, "usedBytes" | "remeasure">;
  informers(): Informers;
  hasProcesses(): boolean;
}

/** Unlike a mount, this assigns no folder to a disk. */
export function createVolumeFiles({
  stateFolder,
  folders,
  containers,
  informers,
  hasProcesses,
}: VolumeFilesDeps): VolumeFiles {
  const root = join(stateFolder, "volumes");
  const disks = createDiskFolders(root);
  const findDisk = (volume: PersistentVolume): DiskLocation | undefined => {
    const { name = "" } = volume.metadata;
    const found = disks.find(volume);
    if (!found || !existsSync(join(root, found.folder))) return undefined;
    // A provisioner may reuse the path of a retained volume, but each of its volumes has a folder of its own.
    const isAnothers =
      found.folder !== name && found.folder.startsWith("pvc-") && identifyDisk(volume)?.isProvisionedAs?.(name);
    return isAnothers ? undefined : found;
  };
  /** A link on the way counts as a file, and is not followed. */
  const hasFilesBelow = (top: string, subPath: string): boolean => {
    let folder = top;
    for (const name of normalizePath(subPath).split("/").filter(Boolean)) {
      folder = folders.hostPath(folder, name);
      const isFolder = unlessThrows(() => lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() ?? "missing");
      if (isFolder !== true) return isFolder !== "missing";
    }
    return !hasOnlyFolders(folder);
  };
  const hasFilesOnNodes = (volume: PersistentVolume, subPath: string): boolean => {
    const path = normalizePath((volume.spec.hostPath ?? volume.spec.local)?.path ?? "");
    const hasFilesOn = (node: string): boolean =>
      folders.fileKindOnNode(node, path) === "directory" &&
      hasFilesBelow(folders.hostPath(folders.path("node", node), path), subPath);
    const nodes = informers().informer(NODES).list();
    return nodes.some(({ metadata: { name = "", labels = {} } }) => volumeFitsNode(volume, labels) && hasFilesOn(name));
  };
  return {
    hasFiles(volume, subPath = "") {
      const found = findDisk(volume);
      if (!found) return hasUserPath(volume) && hasFilesOnNodes(volume, subPath);
      const folder = folders.hostPath(join(root, found.folder), found.path ?? "");
      return existsSync(folder) && hasFilesBelow(folder, subPath);
    },
    usedBytes(volume) {
      const found = findDisk(volume);
      if (!found) return hasUserPath(volume) || folders.findMissing(volume) ? undefined : 0;
      // An export inside another export has no count of its own.
      if (found.path) return undefined;
      // A real process writes to its volumes without being counted.
      const folder = join(root, found.folder);
      return hasProcesses() ? containers.remeasure(folder) : containers.usedBytes(folder);
    },
  };
}

/** Measures a volume that a pod on a node has mounted. Undefined if the volume is part of the node's disk. */
export const measureMountedVolume =
  (folders: Folders, containers: Pick<Containers, "usedBytes">) =>
  (volume: PersistentVolume, node: string): number | undefined => {
    const found = folders.findMissing(volume) ? undefined : folders.ofVolume(volume, node);
    return found && containers.usedBytes(found.disk);
  };

/** Without kubelets, nothing has written to a volume. */
export const lazyVolumeFiles = (files: () => VolumeFiles | undefined): VolumeFiles => ({
  hasFiles: (volume, subPath) => files()?.hasFiles(volume, subPath) ?? false,
  usedBytes: (volume) => files()?.usedBytes(volume),
});
