/** Predicts from the image and the container's settings whether its server can write the paths that it needs. */
import type { WriteRestriction } from "../../containers/contract/index.js";
import { memoryVolume } from "../files/memory.js";
import { ROOT_USER } from "../files/mounts.js";
import { FileTree } from "../files/tree.js";
import { FileTreeView } from "../files/view.js";
import type { Image } from "../images/image.js";
import { resolveAccount } from "./account.js";

/**
 * Predicts whether the image's server can write the paths that it needs. Also returns false if the answer is unknown
 * until the server starts.
 */
export function mayWrite(
  { layer, uid: imageUid = 0, idleServer }: Image,
  { uid, isRootReadOnly, dropsCapabilities, writablePaths: writableMounts }: WriteRestriction,
): boolean {
  const tree = new FileTree(memoryVolume({ layer, capacityBytes: 0, now: () => 0 }));
  const filesAsRoot = new FileTreeView(tree, ROOT_USER);
  const { user } = resolveAccount(uid === undefined ? {} : { uid }, imageUid, filesAsRoot);
  // As root, a server changes its user and the owners of its files, which needs capabilities.
  if (user.uid === 0 && dropsCapabilities) return false;
  const filesAsUser = new FileTreeView(tree, user);

  const resolveLinks = (path: string): string => (filesAsRoot.kind(path) ? filesAsRoot.real(path) : path);
  const writablePaths = new Set(writableMounts.map(resolveLinks));
  return (idleServer?.writes ?? []).every((path) => {
    if (writablePaths.has(resolveLinks(path))) return true;
    return !isRootReadOnly && filesAsUser.may(path, "write");
  });
}
