/** Predicts from the image and the container's settings whether its server can write the paths that it needs. */
import type { WriteRestriction } from "../container.js";
import { memoryVolume } from "../files/memory.js";
import { FileTree } from "../files/tree.js";
import { FileTreeView } from "../files/view.js";
import type { Image } from "../images/image.js";
import { accountOf } from "./account.js";

const ROOT = { uid: 0, gid: 0, groups: [] };

function checkWriteAccess(
  { layer, uid: imageUid = 0, writes = [] }: Image,
  { uid, isRootReadOnly, open }: WriteRestriction,
): boolean {
  const tree = new FileTree(memoryVolume({ layer, size: 0, now: () => 0 }));
  const root = new FileTreeView(tree, ROOT);
  const real = (path: string): string => (root.kind(path) ? root.real(path) : path);
  const files = new FileTreeView(tree, accountOf(uid === undefined ? {} : { uid }, imageUid, root).user);
  const free = new Set(open.map(real));
  return writes.every((path) => free.has(real(path)) || (!isRootReadOnly && files.may(path, "write")));
}

/** Caches the last result for each image, as the pods of one workload have the same settings. */
const last = new WeakMap<Image, { readonly key: string; readonly may: boolean }>();

/**
 * Predicts whether the server can write the paths it needs. Returns false if only starting the server can tell, as when
 * a PVC is mounted there.
 */
export function mayWrite(image: Image, restriction: WriteRestriction): boolean {
  const key = `${restriction.uid} ${restriction.isRootReadOnly} ${restriction.open.join(" ")}`;
  const known = last.get(image);
  if (known?.key === key) return known.may;
  const may = checkWriteAccess(image, restriction);
  last.set(image, { key, may });
  return may;
}
