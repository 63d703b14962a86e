import { chmod, lstat, readdir, rm } from "node:fs/promises";
import path from "node:path";

/** Removes a file, or a folder that may contain the files of pods. Does not follow links. */
export async function removeTree(tree: string): Promise<void> {
  const remove = (): Promise<void> => rm(tree, { recursive: true, force: true });
  await remove().catch(async () => {
    if ((await lstat(tree)).isDirectory()) await makeWritable(tree);
    await remove();
  });
}

/** Makes a directory tree writable, because only root can empty read-only directories. */
async function makeWritable(directory: string): Promise<void> {
  // Ignore errors here, because the subsequent removal reports them.
  await chmod(directory, 0o700).catch(() => {});
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  for (const entry of entries) if (entry.isDirectory()) await makeWritable(path.join(directory, entry.name));
}
