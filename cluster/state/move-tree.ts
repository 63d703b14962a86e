import { chmodSync, lstatSync, mkdirSync, readdirSync, rmdirSync, utimesSync } from "node:fs";
import path from "node:path";
import { copyOwner } from "../../host/files/copy-tree.js";
import { renameWithRetries } from "../../host/files/rename.js";

/** Names are bytes, because they may not be valid UTF-8. */
const childPath = (folder: string | Buffer, name: Buffer): Buffer =>
  Buffer.concat([Buffer.from(folder), Buffer.from(path.sep), name]);

/** Only root may move a read-only folder to another parent. */
function rename(from: string | Buffer, to: string | Buffer): void {
  try {
    renameWithRetries(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EACCES") throw error;
    const { mode } = lstatSync(from);
    if (mode & 0o200) throw error;
    chmodSync(from, mode | 0o200);
    try {
      renameWithRetries(from, to);
      chmodSync(to, mode);
    } finally {
      if (lstatSync(from, { throwIfNoEntry: false })) chmodSync(from, mode);
    }
  }
}

/**
 * Renames a file or folder. overlayfs refuses that with EXDEV for a folder of a lower layer, whose entries are then
 * moved one by one. Each file is always in exactly one of the two trees, and existing folders are merged, so moving in
 * the opposite direction undoes an interrupted move.
 */
export function moveTree(from: string | Buffer, to: string | Buffer): void {
  try {
    rename(from, to);
    return;
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (!["EXDEV", "ENOTEMPTY", "EEXIST"].includes(code) || !lstatSync(from).isDirectory()) throw error;
  }

  const stats = lstatSync(from);
  const { mode, atime, mtime } = stats;
  // Only root can fill or empty a read-only folder.
  const writableMode = mode | 0o700;
  if (mode !== writableMode) chmodSync(from, writableMode);
  if (!lstatSync(to, { throwIfNoEntry: false })?.isDirectory()) {
    mkdirSync(to, writableMode);
    chmodSync(to, writableMode);
    copyOwner(stats, to);
  }
  for (const name of readdirSync(from, "buffer")) moveTree(childPath(from, name), childPath(to, name));
  if (mode !== writableMode) chmodSync(to, mode);
  utimesSync(to, atime, mtime);
  rmdirSync(from);
}
