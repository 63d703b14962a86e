import { mkdir, rmdir, stat } from "node:fs/promises";
import path from "node:path";
import { ignoreMissing } from "../../host/files/missing.js";
import { UserError } from "../../host/user-error.js";

/**
 * Creates a folder and its missing parents one by one, because Node's recursive mkdir never returns in folders such as
 * /proc. Returns the folders that were missing, the innermost first. Throws a UserError if a folder cannot be created,
 * or the system error for a path that is not a folder or not writable.
 */
export async function makeFolder(folder: string): Promise<readonly string[]> {
  const stats = await stat(folder).catch(ignoreMissing);
  if (stats?.isDirectory()) return [];
  if (stats) throw new UserError(`${folder} is not a folder`);

  const parent = path.dirname(folder);
  const isFileSystemRoot = parent === folder;
  const createdParents = isFileSystemRoot ? [] : await makeFolder(parent);
  await mkdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") throw new UserError(`cannot write ${folder}: the system does not allow creating it`);
    if (error.code !== "EEXIST") throw error;
  });
  return [folder, ...createdParents];
}

/** Removes each folder if it is empty. */
export async function removeEmptyFolders(folders: readonly string[]): Promise<void> {
  for (const folder of folders) await rmdir(folder).catch(() => {});
}
