import type { GroupChangePolicy } from "../../containers/contract/index.js";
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

/** Applies a pod's fsGroup to a volume. Source: pkg/volume/volume_linux.go ChangePermissions, skipPermissionChange. */
export function applyFsGroup(root: FileTreeNode, gid: number, policy: GroupChangePolicy): void {
  const { mode, gid: currentGid } = root.stat();
  const doesRootMatch = currentGid === gid && mode === fsGroupMode(mode, /* isFolder */ true, /* isReadOnly */ false);
  if (policy === "Always" || (policy === "OnRootMismatch" && !doesRootMatch)) setGroupRecursively(root, gid);
}

function setGroupRecursively(node: FileTreeNode, gid: number): void {
  // Change children before their parent, so that the root changes last. If an error interrupts the walk, the next mount
  // finds the root unchanged and tries again.
  if (node.kind === "directory") {
    for (const name of node.names()) {
      // A folder on the host can list entries that have no node, such as sockets.
      const child = node.child(name);
      if (child) setGroupRecursively(child, gid);
    }
  }
  const { uid, gid: currentGid, mode } = node.stat();
  if (currentGid !== gid) node.setOwner(uid, gid);
  const requiredMode = fsGroupMode(mode, node.kind === "directory", /* isReadOnly */ false);
  if (node.kind !== "link" && mode !== requiredMode) node.setMode(requiredMode);
}
