import { randomBytes } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { decodeText } from "../../api/kinds/text.js";
import { removeFileSync } from "../../host/files/remove-tree.js";
import { renameWithRetries } from "../../host/files/rename.js";
import { KubeconfigError } from "./error.js";

/** How long to wait for the lock, which kubectl holds for milliseconds. */
const LOCK_WAIT_MS = 5000;
const LOCK_PAUSE_MS = 20;

/**
 * Atomically modifies a kubeconfig under client-go's file lock. Symlinks, mode and owner are preserved. A missing file
 * is treated as empty. `change` may be called more than once. Throws KubeconfigError or a system error. Source of the
 * lock: tools/clientcmd/loader.go lockFile.
 */
export async function modifyKubeconfig(
  file: string,
  change: (text: string) => string | Promise<string>,
): Promise<void> {
  const target = followLinks(path.resolve(file));
  fs.mkdirSync(path.dirname(target), { recursive: true });
  const stats = fs.statSync(target, { throwIfNoEntry: false });
  if (stats?.isDirectory()) throw new KubeconfigError(`${file} is a folder, not a kubeconfig`);
  // Write directly to a pipe or a device, because it must not be replaced by a file.
  if (stats && !stats.isFile()) return fs.writeFileSync(target, await change(""));
  if (stats) fs.accessSync(target, fs.constants.R_OK | fs.constants.W_OK);

  // Optimistic concurrency: prepare the new file without the lock, and retry if the old one has changed meanwhile.
  const deadline = performance.now() + LOCK_WAIT_MS;
  for (;;) {
    const oldBytes = readOrEmpty(target);
    const newText = await change(decodeKubeconfigText(file, oldBytes));
    if (newText === oldBytes.toString()) return;
    const temporary = `${target}.${randomBytes(6).toString("hex")}`;
    try {
      const replacement = writeReplacement(temporary, newText, stats);
      // Hold the lock as briefly as possible, because a killed process leaves the lock file behind.
      const isReplaced = await withFileLocks([path.resolve(file), target], deadline, () =>
        replaceIfUnchanged(target, oldBytes, newText, replacement),
      );
      if (isReplaced) return;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (!stats || (code !== "ENOSPC" && code !== "EDQUOT")) throw error;
      // A cluster must be reachable on a full disk, also if its port has changed.
      if (overwriteIfUnchanged(target, oldBytes, Buffer.from(newText))) return;
    } finally {
      removeFileSync(temporary);
    }
  }
}

/**
 * Reuses the file's own disk blocks, or returns false if another program has changed the file. Writes beyond its end
 * first, so that a lack of space leaves the old content intact.
 */
function overwriteIfUnchanged(target: string, oldBytes: Buffer, newBytes: Buffer): boolean {
  if (!readOrEmpty(target).equals(oldBytes)) return false;
  try {
    if (newBytes.length > oldBytes.length) fs.appendFileSync(target, newBytes.subarray(oldBytes.length));
  } catch (error) {
    fs.truncateSync(target, oldBytes.length);
    throw error;
  }
  fs.writeFileSync(target, newBytes, { flag: "r+" });
  fs.truncateSync(target, newBytes.length);
  return true;
}

/** Reads a regular file. Returns "" for other file types, because a kubeconfig may have been written to a pipe. */
export const readRegularFile = (file: string): string =>
  fs.existsSync(file) && fs.statSync(file).isFile() ? decodeText(fs.readFileSync(file)) : "";

const readOrEmpty = (file: string): Buffer => (fs.existsSync(file) ? fs.readFileSync(file) : Buffer.alloc(0));

function decodeKubeconfigText(file: string, bytes: Buffer): string {
  try {
    return decodeText(bytes, true);
  } catch {
    throw new KubeconfigError(`${file} was left unchanged: it is not UTF-8 or UTF-16 text`);
  }
}

/** Follows symlinks to their final target, which may not exist. */
function followLinks(file: string): string {
  const folder = path.dirname(file);
  if (!fs.lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink()) return file;
  if (fs.existsSync(file)) return fs.realpathSync(file);
  return followLinks(path.resolve(fs.realpathSync(folder), fs.readlinkSync(file)));
}

interface ReplacementFile {
  readonly name: string;
  /**
   * Whether the new file has the same owner as the old one. This can be false, because only root can change a file's
   * owner.
   */
  readonly hasSameOwner: boolean;
}

/** Writes the new text to the disk, in a temporary file. `stats` are those of the old file. */
function writeReplacement(name: string, text: string, stats: fs.Stats | undefined): ReplacementFile {
  const descriptor = fs.openSync(name, "wx", 0o600);
  try {
    fs.writeFileSync(descriptor, text);
    if (!stats) return { name, hasSameOwner: true };
    if (stats.size > 0) fs.fsyncSync(descriptor);
    const { uid, gid } = fs.fstatSync(descriptor);
    try {
      if (uid !== stats.uid || gid !== stats.gid) fs.fchownSync(descriptor, stats.uid, stats.gid);
      fs.fchmodSync(descriptor, stats.mode & 0o777);
      return { name, hasSameOwner: true };
    } catch {
      return { name, hasSameOwner: false };
    }
  } finally {
    fs.closeSync(descriptor);
  }
}

/** Replaces the file, or returns false if another program has changed it since it was read. */
function replaceIfUnchanged(
  target: string,
  oldBytes: Buffer,
  text: string,
  { name, hasSameOwner }: ReplacementFile,
): boolean {
  if (!readOrEmpty(target).equals(oldBytes)) return false;
  if (hasSameOwner) {
    try {
      renameWithRetries(name, target);
      return true;
    } catch (error) {
      // A file that is mounted into a container cannot be replaced, only written to.
      if ((error as NodeJS.ErrnoException).code !== "EBUSY") throw error;
    }
  }
  // A rename failed or would change the file's owner, so overwrite the file in place.
  fs.writeFileSync(target, text);
  return true;
}

/**
 * Runs a synchronous action while the lock keeps other programs from changing these files. A link and its target are
 * both locked, because other programs may use either name.
 */
async function withFileLocks<T>(files: readonly string[], deadline: number, action: () => T): Promise<T> {
  const locks = [...new Set(files)].sort().map((file) => `${file}.lock`);
  for (;;) {
    const acquiredLocks: string[] = [];
    try {
      for (const lock of locks) {
        fs.closeSync(fs.openSync(lock, "wx", 0o600));
        acquiredLocks.push(lock);
      }
      return action();
    } catch (error) {
      const { code, path: lock } = error as NodeJS.ErrnoException;
      if (code !== "EEXIST") throw error;
      if (performance.now() > deadline)
        throw new KubeconfigError(`${files[0]} is being changed by another program; if there is none, delete ${lock}`);
    } finally {
      // Use `force`, because another program that waited for the lock may have removed the folder.
      for (const lock of acquiredLocks) removeFileSync(lock);
    }
    await sleep(LOCK_PAUSE_MS);
  }
}
