import { mkdir, open } from "node:fs/promises";
import path from "node:path";
import { replaceFile, syncFile } from "../../host/files/replace-file.js";

/** Writes a private file and flushes its folder, so that it is whole even after a power failure. */
export async function writeFileAtomic(file: string, text: string): Promise<void> {
  const folder = path.dirname(file);
  await mkdir(folder, { recursive: true });
  await replaceFile(file, text, { mode: 0o600, temporary: `${file}.${process.pid}` });
  await syncFolder(folder);
}

/** Flushes a folder's directory entries to disk. */
export async function syncFolder(folder: string): Promise<void> {
  const opened = await open(folder, "r");
  // Ignore errors, because some file systems cannot flush a folder.
  await syncFile(opened).catch(() => {});
  await opened.close();
}
