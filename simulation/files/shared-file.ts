/**
 * The generated files that a pod's containers share, such as `/etc/resolv.conf`. Few pods change them, so such a file
 * is in memory until its first change. Then it moves to the pod's folder, where restarts and forks find it.
 */
import { posix } from "node:path";
import type { FileSource } from "../../containers/contract/index.js";
import { tryCall } from "../errors.js";
import type { Disks } from "./disks.js";
import { file, folder } from "./layer.js";
import { memoryVolume } from "./memory.js";
import { type ContainerVolume, DISK_DEVICE, type FileNode, type FolderNode } from "./node.js";

const MAX_FILE_BYTES = 1024 * 1024;

/** Finds the folder that holds a shared file, and the file's name in it. */
function locateEntry(sharedPath: string, disks: Disks): { readonly parent: FolderNode; readonly name: string } {
  const { disk, path } = disks.locate(sharedPath);
  const { dir, base } = posix.parse(path);
  return { parent: disk.createVolume(dir, DISK_DEVICE).root as FolderNode, name: base };
}

function storedFile(sharedPath: string, disks: Disks): FileNode | undefined {
  if (!disks.has(sharedPath)) return undefined;
  const { disk, path } = disks.locate(sharedPath);
  const { root } = disk.createVolume(path, DISK_DEVICE, () => MAX_FILE_BYTES);
  return root.kind === "file" ? root : undefined;
}

function overwrite(node: FileNode, text: string): void {
  const handle = node.open(true);
  try {
    // In this order, a real container never finds the file empty.
    handle.write(0, Buffer.from(text));
    handle.truncate(Buffer.byteLength(text));
  } finally {
    handle.close();
  }
}

function store(sharedPath: string, text: string, disks: Disks): FileNode {
  const { parent, name } = locateEntry(sharedPath, disks);
  parent.makeFile(name, 0o644, { uid: 0, gid: 0 });
  const copy = storedFile(sharedPath, disks) as FileNode;
  try {
    overwrite(copy, text);
  } catch (error) {
    // A partial copy would hide the original.
    parent.removeChild(name);
    throw error;
  }
  return copy;
}

export function storeSharedFile({ content, sharedPath }: FileSource, disks: Disks): void {
  if (sharedPath === undefined) return;
  const stored = storedFile(sharedPath, disks);
  if (!stored) store(sharedPath, content(), disks);
  // A crash can leave it empty.
  else if (stored.stat().size === 0) overwrite(stored, content());
}

/** Creates a volume whose root is the file. */
export function sharedFileVolume(
  { content, sharedPath }: FileSource,
  disks: Disks,
  now: () => number,
): ContainerVolume {
  const text = content();
  const { root, ...volume } = memoryVolume({
    layer: folder({ file: file(text) }),
    capacityBytes: MAX_FILE_BYTES,
    ...DISK_DEVICE,
    now,
  });
  const original = root.child("file") as FileNode;
  if (sharedPath === undefined) return { ...volume, root: original };

  const writable = (): FileNode => storedFile(sharedPath, disks) ?? store(sharedPath, text, disks);
  const copyOnWrite: FileNode = {
    kind: "file",
    stat: () => original.stat(),
    open: (toWrite) => (toWrite ? writable() : original).open(toWrite),
    setMode: (mode) => writable().setMode(mode),
    setOwner: (uid, gid) => writable().setOwner(uid, gid),
    setTime: (modified) => writable().setTime(modified),
  };
  return {
    ...volume,
    get root() {
      return storedFile(sharedPath, disks) ?? copyOnWrite;
    },
  };
}

/** Makes all containers see the generated content again. The file stays, because real containers have it mounted. */
export function resetSharedFile({ content, sharedPath }: FileSource, disks: Disks): void {
  // After a failure, the container can start with the changed file.
  tryCall(() => {
    const stored = sharedPath && storedFile(sharedPath, disks);
    if (stored) overwrite(stored, content());
  });
}
