import type { FileTreeNode } from "./node.js";

const SETGID = 0o2000;
const OWNER_AND_GROUP_READ = 0o440;
const OWNER_AND_GROUP_READ_WRITE = 0o660;
const OWNER_AND_GROUP_EXECUTE = 0o110;

/**
 * Returns `mode` with the permission bits added that a pod's fsGroup requires. Source: pkg/volume/volume_linux.go,
 * changeFilePermission.
 */
export function fsGroupMode(mode: number, isFolder: boolean, isReadOnly: boolean): number {
  const accessBits = isReadOnly ? OWNER_AND_GROUP_READ : OWNER_AND_GROUP_READ_WRITE;
  const folderBits = isFolder ? SETGID | OWNER_AND_GROUP_EXECUTE : 0;
  return mode | accessBits | folderBits;
}

/**
 * Applies a pod's fsGroup to a volume. As with `fsGroupChangePolicy: OnRootMismatch`, nothing changes if the volume's
 * root already matches, so a restart does not change modes again.
 */
export function applyFsGroup(root: FileTreeNode, gid: number): void {
  const { mode, gid: currentGid } = root.stat();
  const requiredMode = fsGroupMode(mode, /* isFolder */ true, /* isReadOnly */ false);
  if (currentGid === gid && mode === requiredMode) return;
  setGroupRecursively(root, gid);
}

function setGroupRecursively(node: FileTreeNode, gid: number): void {
  // Change children before their parent, so that the root changes last. If an error interrupts the walk, the next start
  // finds the root unchanged and tries again.
  if (node.kind === "directory") {
    for (const name of node.names()) {
      // A folder on the host can list entries that have no node, such as sockets.
      const child = node.child(name);
      if (child) setGroupRecursively(child, gid);
    }
  }
  const { uid, mode } = node.stat();
  node.setOwner(uid, gid);
  if (node.kind !== "link") node.setMode(fsGroupMode(mode, node.kind === "directory", /* isReadOnly */ false));
}
