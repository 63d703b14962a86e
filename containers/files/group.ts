import type { FileTreeNode } from "./node.js";

const SETGID = 0o2000;

/**
 * Returns `mode` with the permission bits added that a pod's fsGroup requires. Source: pkg/volume/volume_linux.go,
 * changeFilePermission.
 */
export function fsGroupMode(mode: number, isFolder: boolean, isReadOnly: boolean): number {
  // Give the owner and the group read access, plus write access if the volume is writable. Folders also get setgid and
  // execute (0o110).
  const bits = isReadOnly ? 0o440 : 0o660;
  return mode | bits | (isFolder ? SETGID | 0o110 : 0);
}

/**
 * Applies a pod's fsGroup to a volume. As with `fsGroupChangePolicy: OnRootMismatch`, nothing changes if the volume's
 * root already matches, so a restart does not change modes again.
 */
export function applyFsGroup(root: FileTreeNode, gid: number): void {
  const { mode, gid: currentGid } = root.stat();
  if (currentGid === gid && fsGroupMode(mode, true, false) === mode) return;
  setGroupRecursively(root, gid);
}

function setGroupRecursively(node: FileTreeNode, gid: number): void {
  // Change children before their parent. If this fails midway, the root still mismatches, so the next start retries.
  if (node.kind === "directory") for (const name of node.names()) setGroupRecursively(node.child(name) ?? node, gid);
  const { uid, mode } = node.stat();
  node.setOwner(uid, gid);
  if (node.kind !== "link") node.setMode(fsGroupMode(mode, node.kind === "directory", false));
}
