/** How the host's file system differs from that of a Linux node. */
import { randomUUID } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readdirSync, rmSync, type Stats, unlinkSync } from "node:fs";
import { join } from "node:path";
import { succeeds, unlessThrows } from "../../api/machinery/unless-throws.js";

export interface HostNameRules {
  /** Whether the host ignores differences in case or Unicode normalization when it looks up a name. */
  readonly hasAliases: boolean;
  /** Whether the host may reject or alter names with non-ASCII or reserved characters, as FAT and HFS+ do. */
  readonly changesNames: boolean;
}

export interface HostFileSystem {
  /**
   * Whether the host is Windows, which forbids some names and characters, has no file modes, and requires a privilege
   * to create symbolic links.
   */
  readonly isWindows: boolean;
  /** A file that the host's file manager leaves in the folders that a user opens. Pods do not see it. */
  readonly metadataFile?: string | undefined;
  /** Returns the file name rules under a folder, or undefined if they cannot be determined now. */
  nameRules(folder: string): HostNameRules | undefined;
  /** Returns a path's metadata, or undefined if the path does not exist. */
  lstat(path: string): Stats | undefined;
}

/**
 * Returns a unique temporary path in `folder`. Files left at such paths are removed at the next start
 * (kubelet/folders/index.ts).
 */
export const scratchPathIn = (folder: string): string => join(folder, `.${randomUUID()}.gone`);

/** Removes a file of the host, if it exists. */
export function removeHostFile(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })) unlinkSync(path);
}

/**
 * Detects a file system's naming rules by creating test folders. The operating system alone does not determine them.
 * For example, a Docker Desktop bind mount in Linux follows macOS rules, and /mnt/c in WSL follows Windows rules.
 */
function probeNameRules(folder: string): HostNameRules | undefined {
  const probe = scratchPathIn(folder);
  try {
    mkdirSync(probe);
    // Create "Aé", then look for it in lower case and with a decomposed accent.
    mkdirSync(join(probe, "A\u00e9"));
    const hasAliases = ["a\u00e9", "Ae\u0301"].some((name) => existsSync(join(probe, name)));
    // This name has both forms of "é", a colon and a trailing dot.
    return { hasAliases, changesNames: !probeNamePreserved(probe, "\u00e9e\u0301:.") };
  } catch {
    return undefined;
  } finally {
    if (existsSync(probe)) rmSync(probe, { recursive: true, force: true });
  }
}

/** Creates a subfolder with this name, and returns whether the file system stored the name unchanged. */
function probeNamePreserved(folder: string, name: string): boolean {
  return (
    succeeds(() => mkdirSync(join(folder, name))) && unlessThrows(() => readdirSync(folder))?.includes(name) === true
  );
}

/**
 * Replaces an inode number that is too large for a JavaScript number with its lower 48 bits, which are unique among
 * existing files. NTFS file IDs have 64 bits, and rounding would make neighbouring IDs equal.
 */
export function withExactInode(stats: Stats, exact: () => { readonly ino: bigint }): Stats {
  if (!Number.isSafeInteger(stats.ino)) stats.ino = Number(BigInt.asUintN(48, exact().ino));
  return stats;
}

const isWindows = process.platform === "win32";

export const LOCAL_FILE_SYSTEM: HostFileSystem = {
  isWindows,
  metadataFile: process.platform === "darwin" ? ".DS_Store" : undefined,
  // On Windows a file always has several names: case is ignored, and there are short names such as PROGRA~1.
  nameRules: isWindows ? () => ({ hasAliases: true, changesNames: false }) : probeNameRules,
  lstat(path) {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    return stats && withExactInode(stats, () => lstatSync(path, { bigint: true }));
  },
};
