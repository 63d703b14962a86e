/** How the host's file system differs from that of a Linux node. */
import { randomUUID } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readdirSync, rmSync, type Stats } from "node:fs";
import { join } from "node:path";

export interface HostNameRules {
  /** Whether the host ignores differences in case or Unicode normalization when it looks up a name. */
  readonly hasAliases: boolean;
  /** Names that are not portable may be refused or changed, as on FAT and HFS+. */
  readonly changesNames: boolean;
}

export interface HostFileSystem {
  /** Windows reserves names and characters, and has no file modes. Its symbolic links need a privilege. */
  readonly isWindows: boolean;
  /** Returns the file name rules under a folder, or undefined if they cannot be determined now. */
  nameRules(folder: string): HostNameRules | undefined;
  /** Returns a path's metadata, or undefined if the path does not exist. */
  lstat(path: string): Stats | undefined;
}

/** A temporary path next to the disks. Leftovers are removed at the next start (kubelet/programs/folders.ts). */
export const scratchPathIn = (folder: string): string => join(folder, `.${randomUUID()}.gone`);

/**
 * Probes the file system, because the platform is not enough: on Linux, a Docker Desktop bind mount follows macOS
 * rules, and /mnt/c in WSL follows Windows rules.
 */
function probeNameRules(folder: string): HostNameRules | undefined {
  const probe = scratchPathIn(folder);
  try {
    mkdirSync(probe);
    // Create "Aé", then look for it in lower case and with a decomposed accent.
    mkdirSync(join(probe, "A\u00e9"));
    const hasAliases = ["a\u00e9", "Ae\u0301"].some((name) => existsSync(join(probe, name)));
    // This name has both forms of "é", a colon and a trailing dot.
    return { hasAliases, changesNames: !keepsName(probe, "\u00e9e\u0301:.") };
  } catch {
    return undefined;
  } finally {
    if (existsSync(probe)) rmSync(probe, { recursive: true, force: true });
  }
}

function keepsName(folder: string, name: string): boolean {
  try {
    mkdirSync(join(folder, name));
    return readdirSync(folder).includes(name);
  } catch {
    return false;
  }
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

export const THIS_HOST: HostFileSystem = {
  isWindows,
  // Windows also finds a file under its short name, such as PROGRA~1
  nameRules: isWindows ? () => ({ hasAliases: true, changesNames: false }) : probeNameRules,
  lstat(path) {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    return stats && withExactInode(stats, () => lstatSync(path, { bigint: true }));
  },
};
