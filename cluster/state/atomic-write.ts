import { fsync } from "node:fs";
import { type FileHandle, mkdir, open, rename, rm } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";

/** Like `FileHandle.sync`, which Yarn Plug'n'Play does not implement. */
export const syncFile = (file: FileHandle): Promise<void> => promisify(fsync)(file.fd);

/** Writes a file atomically, so that readers never see partial content, even after a power failure. */
export async function writeFileAtomic(file: string, text: string): Promise<void> {
  const folder = path.dirname(file);
  await mkdir(folder, { recursive: true });
  const temporary = `${file}.${process.pid}`;
  try {
    // Flush before renaming. Otherwise, a crash could leave the renamed file without its content.
    await writeAndFlush(temporary, text);
    await rename(temporary, file);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncFolder(folder);
}

async function writeAndFlush(file: string, text: string): Promise<void> {
  const handle = await open(file, "w", 0o600);
  try {
    await handle.writeFile(text);
    await syncFile(handle);
  } finally {
    await handle.close();
  }
}

/** Flushes a folder's directory entries to disk. */
export async function syncFolder(folder: string): Promise<void> {
  const opened = await open(folder, "r");
  // Ignore errors, because some file systems cannot flush a folder.
  await syncFile(opened).catch(() => {});
  await opened.close();
}
