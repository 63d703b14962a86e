/**
 * Copies volume folders without starting a process. That keeps everything that simulated programs can create, which
 * `fs.cpSync` does not. cluster/pod-files copies the files of real processes.
 */
import {
  type BigIntStats,
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  existsSync,
  fchmodSync,
  fstatSync,
  ftruncateSync,
  lchownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
  symlinkSync,
  utimesSync,
  writeSync,
} from "node:fs";
import path from "node:path";
import { assertDiskRoom, hasDiskRoom, noSpaceError } from "./disk-headroom.js";
import { type FileSteps, runAtOnce } from "./steps.js";

const SEPARATOR = Buffer.from(path.sep);

/** Only root of a machine or a user namespace has volumes with real owners. */
const keepsOwners = (): boolean => process.platform === "linux" && process.geteuid?.() === 0;
/** Opens a file without reading it. Node has no constant for it. Source: Linux, asm-generic/fcntl.h. */
const O_PATH = 0o10000000;

/** Gives a copy the owner of its source, and the mode, of which chown clears the setuid bit. */
export function copyOwner(source: Stats | BigIntStats, copy: string | Buffer): void {
  const [uid, gid] = [Number(source.uid), Number(source.gid)];
  if (!keepsOwners()) return;
  const current = lstatSync(copy);
  if (current.uid === uid && current.gid === gid) return;
  try {
    lchownSync(copy, uid, gid);
    if (!source.isSymbolicLink()) chmodSync(copy, Number(source.mode));
  } catch (error) {
    // Root may lack the capability or the ID, as in some containers. The owners that pods see are then simulated.
    if (!["EPERM", "EINVAL", "ENOTSUP"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}

/** Calls `use` with a path that stays valid, even if a real container replaces the file with a link meanwhile. */
function* withPinnedPath(file: Buffer, use: (pinned: Buffer, stats: BigIntStats) => FileSteps): FileSteps {
  const fd = openSync(file, O_PATH | constants.O_NOFOLLOW);
  try {
    yield* use(Buffer.from(`/proc/self/fd/${fd}`), fstatSync(fd, { bigint: true }));
  } finally {
    closeSync(fd);
  }
}

/** Shares the blocks of a file, which needs no room and keeps its holes. Returns false without copy-on-write. */
function cloneFile(from: Buffer, to: Buffer): boolean {
  try {
    copyFileSync(from, to, constants.COPYFILE_FICLONE_FORCE | constants.COPYFILE_EXCL);
    return true;
  } catch {
    return false;
  }
}

function* copyContent(from: Buffer, to: Buffer, stats: BigIntStats, disk: string, options: CopyOptions): FileSteps {
  const size = Number(stats.size);
  const isSparse = size - Number(stats.blocks) * SECTOR_BYTES >= BLOCK_BYTES;
  // Counting the holes too limits the time that it takes to read them.
  const hasRoom = options.mayUseHeadroom || hasDiskRoom(disk, size);
  const isOneStep = !isSparse && (size <= CHUNK_BYTES || !options.hasShortSteps);
  if (hasRoom && isOneStep) copyFileSync(from, to, constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
  else if (cloneFile(from, to)) return;
  else if (hasRoom) yield* copyInChunks(from, to, stats);
  else throw noSpaceError(to.toString());
}

const CHUNK_BYTES = 1024 * 1024;
const BLOCK_BYTES = 4096;
/** The unit of `Stats.blocks`. */
const SECTOR_BYTES = 512;

/** Node cannot ask where a file's holes are, so every block of zeros becomes a hole. */
function* copyInChunks(from: Buffer, to: Buffer, { size, mode }: BigIntStats): FileSteps {
  const [chunk, zeros] = [Buffer.allocUnsafe(CHUNK_BYTES), Buffer.alloc(BLOCK_BYTES)];
  const input = openSync(from, "r");
  let output: number | undefined;
  try {
    output = openSync(to, "wx", 0o600);
    for (let offset = 0, length = 1; length > 0; offset += length) {
      length = readSync(input, chunk, 0, CHUNK_BYTES, offset);
      for (let start = 0; start < length; start += BLOCK_BYTES) {
        const block = chunk.subarray(start, Math.min(start + BLOCK_BYTES, length));
        if (block.equals(zeros)) continue;
        if (writeSync(output, block, 0, block.length, offset + start) < block.length) throw noSpaceError(String(to));
      }
      yield;
    }
    ftruncateSync(output, Number(size));
    fchmodSync(output, Number(mode));
  } finally {
    closeSync(input);
    if (output !== undefined) closeSync(output);
  }
}

interface CopyOptions {
  /** Whether large files are copied in several steps, which is slower. */
  readonly hasShortSteps?: boolean;
  /** Set if the caller has made sure that the copy fits on the disk. */
  readonly mayUseHeadroom?: boolean;
}

/** Copies a folder synchronously to a path that does not exist. */
export type CopyTree = (source: string, target: string) => void;

/**
 * Copies a directory synchronously, preserving owners, modes, times, holes, symbolic links and hard links. Uses
 * copy-on-write on Linux if the filesystem supports it. libuv does not clone on APFS, so a Mac copies every byte.
 *
 * Skips extended attributes, named pipes, sockets and devices. Also skips files that disappear during the copy, for
 * example because another thread cleans up a deleted pod.
 *
 * Throws if a name already exists in the target, instead of overwriting or merging. This can happen if the target's
 * filesystem treats two different source names as equal. Throws ENOSPC if the copy would use the store's headroom.
 */
export const copyTree: CopyTree = (source, target) => runAtOnce(copyTreeInSteps(source, target));

/** Like `copyTree`. The source must not change between the steps. */
export function* copyTreeInSteps(source: string, target: string, options: CopyOptions = {}): FileSteps {
  /** The path of an existing copy of each hard-linked file, by device and inode. */
  const copies = new Map<string, Buffer>();

  const pinsPaths = keepsOwners() && existsSync("/proc/self/fd");

  function* copyFile(from: Buffer, to: Buffer, stats: BigIntStats): FileSteps {
    const { dev, ino, nlink } = stats;
    const existingCopy = copies.get(`${dev} ${ino}`);
    if (existingCopy) linkSync(existingCopy, to);
    else yield* copyContent(from, to, stats, target, options);
    if (nlink > 1) copies.set(`${dev} ${ino}`, to);
  }

  function* copyDirectory(from: Buffer, to: Buffer, { mode }: BigIntStats, isTop: boolean): FileSteps {
    // Read names as bytes, because they may not be valid UTF-8.
    const names = readdirSync(from, "buffer");
    if (!options.mayUseHeadroom) assertDiskRoom(target, 0);
    // The top directory may already exist.
    if (isTop) mkdirSync(target, { recursive: true });
    else mkdirSync(to);
    // Give the owner full access to the new directory. Otherwise it might be impossible to fill.
    const wantedMode = Number(mode) | 0o700;
    // Some shared drives give all folders one mode, and refuse chmod.
    if (lstatSync(to).mode !== wantedMode) chmodSync(to, wantedMode);
    for (const name of names) yield* copy(Buffer.concat([from, SEPARATOR, name]), Buffer.concat([to, SEPARATOR, name]));
    if (wantedMode !== Number(mode)) chmodSync(to, Number(mode));
  }

  function* copy(from: Buffer, to: Buffer, isTop = false): FileSteps {
    const copyEntry = function* (pinned: Buffer, stats: BigIntStats): FileSteps {
      if (stats.isSymbolicLink()) symlinkSync(readlinkSync(from, "buffer"), to);
      else if (stats.isFile()) yield* copyFile(pinned, to, stats);
      else if (stats.isDirectory()) yield* copyDirectory(pinned, to, stats, isTop);
      else return;
      if (!stats.isSymbolicLink()) utimesSync(to, stats.atime, stats.mtime);
      copyOwner(stats, to);
      yield;
    };
    try {
      if (pinsPaths) yield* withPinnedPath(from, copyEntry);
      else yield* copyEntry(from, lstatSync(from, { bigint: true }));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EEXIST")
        throw new Error(
          `cannot copy ${source}: ${to} already exists. That file system may ignore case or Unicode normalization in names`,
        );
      const sourceDisappeared = code === "ENOENT" && !lstatSync(from, { throwIfNoEntry: false });
      if (!sourceDisappeared) throw error;
    }
  }

  yield* copy(Buffer.from(source), Buffer.from(target), true);
}
