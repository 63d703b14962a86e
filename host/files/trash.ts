import { removeTreeSync } from "./remove-tree.js";
import { renameWithRetries } from "./rename.js";

/**
 * Takes a folder away from containers by renaming it to `trash`, which the caller can then remove asynchronously.
 * Otherwise a running container could replace a subfolder with a symlink, and `rm` would follow it. Does nothing if the
 * folder is missing.
 */
export function moveToTrash(folder: string, trash: string): void {
  try {
    renameWithRetries(folder, trash);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // overlayfs cannot rename a folder of a lower layer. No container runs during a synchronous removal.
    if (code === "EXDEV") removeTreeSync(folder);
    else if (code !== "ENOENT") throw error;
  }
}
