/** Erases the files of a volume with the reclaim policy Recycle, wherever the kubelets have put them. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { succeeds } from "../../api/machinery/unless-throws.js";
import { NODES, type Node, PERSISTENT_VOLUMES, type PersistentVolume } from "../../client/api.js";
import { createDiskFolders } from "../../client/disks/disk-folders.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import type { Informers } from "../../client/index.js";
import type { Containers } from "../../containers/contract/index.js";
import { volumeFitsNode } from "../../controllers/volume/match.js";
import type { VolumeScrubber } from "../../controllers/volume/provisioner/directory.js";
import { removeTree, removeTreeSync } from "../../host/files/remove-tree.js";
import { moveToTrash } from "../../host/files/trash.js";
import type { Folders } from "../../kubelet/folders/index.js";
import { nodeFolder } from "../../kubelet/folders/paths.js";
import { findProvisionedFolder } from "../../kubelet/folders/provisioned-paths.js";
import { findInProvisioned } from "../../kubelet/volume-manager/folder-sources.js";

interface ScrubberDeps {
  readonly stateFolder: string;
  readonly folders: Folders;
  readonly containers: Pick<Containers, "emptyFolder">;
  informers(): Informers;
}

/** Takes a folder off its disk at once, and removes it in the background, or else at the next start. */
function discard(folder: string, trash: string): void {
  // Only root can move a read-only folder, and a full disk may have no room for the new name.
  if (!succeeds(() => moveToTrash(folder, trash))) removeTreeSync(folder);
  removeTree(trash).catch(() => {});
}

/**
 * Upstream, a pod mounts the volume and deletes everything below the mount. Source: pkg/volume/plugins.go
 * NewPersistentVolumeRecyclerPodTemplate. That pod runs on any one node, so it can miss the files of a hostPath volume.
 * Here, the path is emptied on every node where a pod could have used the volume.
 */
export function createVolumeScrubber({ stateFolder, folders, containers, informers }: ScrubberDeps): VolumeScrubber {
  const root = join(stateFolder, "volumes");
  const disks = createDiskFolders(root);

  function emptyOnNode(node: Node, path: string): void {
    const { name = "" } = node.metadata;
    const volumes = informers().informer<PersistentVolume>(PERSISTENT_VOLUMES);
    const findProvisioned = (parent: string) => findProvisionedFolder(volumes, folders, node, parent);
    const provisioned = findInProvisioned({ folders, findProvisioned }, path);
    if (provisioned || existsSync(folders.path("node", name)))
      containers.emptyFolder(provisioned ?? nodeFolder({ folders }, name, path), discard);
  }

  return (volume) => {
    const found = disks.find(volume);
    if (found) {
      disks.assertPresent(found.folder);
      const disk = join(root, found.folder);
      if (existsSync(disk)) containers.emptyFolder(folders.hostPath(disk, found.path ?? ""), discard);
    }
    const { hostPath } = volume.spec;
    if (!hostPath || !hasUserPath(volume)) return;
    for (const node of informers().informer<Node>(NODES).list())
      if (volumeFitsNode(volume, node.metadata.labels ?? {})) emptyOnNode(node, hostPath.path);
  };
}
