/** Predicts from the image and the container's settings whether its server can write the paths that it needs. */
import type { WriteRestriction } from "../container.js";
import { memoryVolume } from "../files/memory.js";
import { FileTree } from "../files/tree.js";
import { FileTreeView } from "../files/view.js";
import type { Image } from "../images/image.js";
import { resolveAccount } from "./account.js";

const ROOT_USER = { uid: 0, gid: 0, groups: [] };

function checkWriteAccess(
  { layer, uid: imageUid = 0, writes = [] }: Image,
  { uid, isRootReadOnly, writablePaths: writableMounts }: WriteRestriction,
): boolean {
  const tree = new FileTree(memoryVolume({ layer, capacityBytes: 0, now: () => 0 }));
  const filesAsRoot = new FileTreeView(tree, ROOT_USER);
  const { user } = resolveAccount(uid === undefined ? {} : { uid }, imageUid, filesAsRoot);
  const filesAsUser = new FileTreeView(tree, user);

  const resolveLinks = (path: string): string => (filesAsRoot.kind(path) ? filesAsRoot.real(path) : path);
  const writablePaths = new Set(writableMounts.map(resolveLinks));
  return writes.every((path) => {
    if (writablePaths.has(resolveLinks(path))) return true;
    return !isRootReadOnly && filesAsUser.may(path, "write");
  });
}

/** Caches the last result for each image, as the pods of one workload have the same settings. */
const lastResults = new WeakMap<Image, { readonly key: string; readonly canWrite: boolean }>();

/**
 * Predicts whether the image's server can write the paths that it needs. Also returns false if the answer is unknown
 * until the server starts, for example because a PVC is mounted at one of the paths.
 */
export function mayWrite(image: Image, restriction: WriteRestriction): boolean {
  const key = `${restriction.uid} ${restriction.isRootReadOnly} ${restriction.writablePaths.join(" ")}`;
  const cached = lastResults.get(image);
  if (cached?.key === key) return cached.canWrite;
  const canWrite = checkWriteAccess(image, restriction);
  lastResults.set(image, { key, canWrite });
  return canWrite;
}
