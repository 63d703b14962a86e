/**
 * The folders of pods and nodes, below the state folder. Containers create them (simulation/files); this file removes
 * them.
 */

import { existsSync, lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { PersistentVolume } from "../../client/api.js";
import { createDiskFolders, type DiskLocation, hasFiles } from "../../client/disks/disk-folders.js";
import { hasUserPath, identifyDisk } from "../../client/disks/disk-identity.js";
import type { MissingVolume } from "../../client/disks/used-volumes.js";
import { removeFileSync, removeTree, removeTreeSync } from "../../host/files/remove-tree.js";
import { moveToTrash } from "../../host/files/trash.js";
import { type DiskLayout, type FileKind, fileKindAt, type HostPathOf, isWithinFolder, normalizePath } from "./links.js";

type FolderOwner = "pod" | "node";

interface VolumeFolder {
  /** The folder of the whole disk. */
  readonly disk: string;
  /** The directory that the volume exposes. Differs from `disk` only for a nested NFS export. */
  readonly folder: string;
}

export interface Folders {
  /** The folder of a pod (by uid) or of a node (by name). It may not exist. */
  path(owner: FolderOwner, name: string): string;
  /** Converts a path inside a folder to the file's path on the host. */
  readonly hostPath: HostPathOf;
  /** The folder of a volume's disk. Undefined if the volume is a path on the node's own disk. */
  ofVolume(volume: PersistentVolume, node: string): VolumeFolder | undefined;
  /**
   * Finds the folder of a disk or NFS export that is declared directly in a pod's spec. Returns undefined for other
   * volume sources, or if an earlier mockube release already put the volume's files into `podFolder`.
   */
  ofInlineVolume(source: PersistentVolume["spec"], podFolder: string): VolumeFolder | undefined;
  /** Says what is missing, if a volume's disk has been used and has lost its folder or its files. */
  findMissing(volume: PersistentVolume): MissingVolume | undefined;
  /** Reads a short text file; undefined if there is none. Does not follow links. */
  read(folder: string, path: string): string | undefined;
  /**
   * Whether a path is still inside the folder after symlinks are resolved. The last parts of the path need not exist.
   */
  contains(folder: string, path: string): boolean;
  /** Whether a path exists in a folder. A path that leads through a symlink is assumed to exist. */
  exists(folder: string, path: string): boolean;
  /** Returns the type of the file at a path on a node's disk, or undefined if it is unknown. */
  fileKindOnNode(node: string, path: string): FileKind | undefined;
  /** The uids of the pods that have a folder. */
  listPodUids(): readonly string[];
  /** Removes the folder of a deleted pod or node. */
  remove(owner: FolderOwner, name: string): void;
}

const PLAIN_LAYOUT: DiskLayout = { hostPath: join, readStoredLink: () => undefined };

/** The size limit for `read`, which is more than any environment file needs. */
const MAX_READ_BYTES = 1024 * 1024;

/** Whether a folder name is a UUID. Other entries of `pods` may be the user's own files. */
export const isPodFolder = (name: string): boolean => /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(name);

/** Holds the kernel settings that real containers see. It is beside the node's disk, so no hostPath leads there. */
export const nodeSysctlsFolder = (stateFolder: string, node: string): string =>
  join(stateFolder, "nodes", `.${node}.sysctls`);

/** Names of folders that are being removed, such as `.worker.gone`. */
const TRASH_NAME = /^\..+\.gone$/;
/** Removes a directory asynchronously. If that fails, the removal is retried at the next start. */
const removeInBackground = (path: string): void => void removeTree(path).catch(() => {});

/** Finishes the removals that an earlier run left incomplete. */
function emptyTrash(stateFolder: string): void {
  for (const group of ["pods", "nodes", "volumes"]) {
    const folder = join(stateFolder, group);
    if (!existsSync(folder)) continue;
    for (const name of readdirSync(folder)) {
      if (TRASH_NAME.test(name)) removeInBackground(join(folder, name));
    }
  }
}

/** Returns the type of the file at a path below `folder`, or "link" if the path leads through a symlink. */
function findKindBelow(folder: string, file: string, layout: DiskLayout): FileKind | undefined {
  let current = folder;
  let kind = fileKindAt(current, layout);
  for (const name of normalizePath(file).split("/").filter(Boolean)) {
    if (kind !== "directory") return kind === "link" ? kind : undefined;
    current = layout.hostPath(current, name);
    kind = fileKindAt(current, layout);
  }
  return kind;
}

function readShortFile(folder: string, file: string, layout: DiskLayout): string | undefined {
  const segments = file.split("/").filter((segment) => segment !== "" && segment !== ".");
  if (segments.includes("..")) return undefined;
  const fileName = segments.pop();
  if (fileName === undefined) return undefined;

  // Every ancestor must be a real directory, so that no symlink is followed.
  const subfolders = segments.map((_, i) => layout.hostPath(folder, segments.slice(0, i + 1).join("/")));
  if ([folder, ...subfolders].some((ancestor) => fileKindAt(ancestor, layout) !== "directory")) return undefined;

  const parent = layout.hostPath(folder, segments.join("/"));
  const fullPath = layout.hostPath(parent, fileName);
  const isShortFile = fileKindAt(fullPath, layout) === "file" && lstatSync(fullPath).size <= MAX_READ_BYTES;
  return isShortFile ? readFileSync(fullPath, "utf8") : undefined;
}

/**
 * Manages the pod and node directories in the state folder. The `volumes` directory is managed by the provisioners
 * (controllers/volume/provisioner/directory.ts).
 */
export function createFolders(stateFolder: string, layout = PLAIN_LAYOUT): Folders {
  const hostPath: HostPathOf = (folder, path) => layout.hostPath(folder, path);
  emptyTrash(stateFolder);

  const path = (owner: FolderOwner, name: string): string => {
    if (!/^[a-z0-9][a-z0-9.-]*$/i.test(name)) throw new Error(`"${name}" is no name of a ${owner}`);
    return join(stateFolder, `${owner}s`, name);
  };
  const fileKindOnNode: Folders["fileKindOnNode"] = (node, file) => findKindBelow(path("node", node), file, layout);
  const disks = createDiskFolders(join(stateFolder, "volumes"));
  const locate = ({ folder, path }: DiskLocation): VolumeFolder => {
    const disk = join(stateFolder, "volumes", folder);
    return { disk, folder: path ? hostPath(disk, path) : disk };
  };

  return {
    path,
    hostPath,
    ofVolume(volume, node) {
      if (!hasUserPath(volume)) return locate(disks.assign(volume));
      // A host path chosen by the user may refer to the disk of a retained volume. However, if pods have already
      // written files at that path on the node, use the node's files instead.
      const file = (volume.spec.hostPath ?? volume.spec.local)?.path ?? "";
      if (fileKindOnNode(node, file) === "directory" && hasFiles(hostPath(path("node", node), normalizePath(file))))
        return undefined;
      const found = disks.find(volume);
      return found && locate(found);
    },
    ofInlineVolume(spec, podFolder) {
      const volume = { metadata: {}, spec };
      return identifyDisk(volume) && !hasFiles(podFolder) ? locate(disks.assign(volume)) : undefined;
    },
    findMissing: disks.findMissing,
    read: (folder, file) => readShortFile(folder, file, layout),
    contains: (folder, path) => isWithinFolder(stateFolder, folder, path, layout),
    exists: (folder, path) => findKindBelow(folder, path, layout) !== undefined,
    fileKindOnNode,
    listPodUids() {
      const folder = join(stateFolder, "pods");
      return existsSync(folder) ? readdirSync(folder).filter(isPodFolder) : [];
    },
    remove(owner, name) {
      const folder = path(owner, name);
      if (owner === "node") removeTreeSync(nodeSysctlsFolder(stateFolder, name));
      if (!existsSync(folder)) return;
      const trash = join(stateFolder, `${owner}s`, `.${name}.gone`);
      removeTreeSync(trash);
      moveToTrash(folder, trash);
      removeInBackground(trash);
      // Also remove the record of file ownership (simulation/files/disks.ts).
      removeFileSync(join(stateFolder, `${owner}s`, `.${name}.owners`));
    },
  };
}
