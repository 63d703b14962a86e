import { existsSync, mkdirSync, readdirSync, type Stats, statSync, unlinkSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { SystemError } from "../errors.js";
import { DiskRoot } from "./disk.js";
import type { DiskBudget } from "./disk-budget.js";
import { type HostFileSystem, LOCAL_FILE_SYSTEM } from "./host.js";
import { callHost, lstatIfExists, setHostMode } from "./host-calls.js";
import { HostFileNames } from "./host-names.js";
import { unescapeName } from "./stored-name.js";
import { SIMULATED_OWNERS, type VolumeOwners } from "./volume-owners.js";

/** The name of the ownership journal next to a disk's folder. It cannot collide with a volume, node or pod name. */
const journalFileName = (disk: string): string => `.${disk}.owners`;
const JOURNAL_FILE_NAME = /^\.(.+)\.owners$/;

/** Whether `bytes` of file content, or metadata if it is 0, may be written to the host's disk at `path`. */
type HasDiskRoom = (path: string, bytes: number) => boolean;

/** Remembers which folders in `volumes` have held files, so that a missing one is not replaced with an empty one. */
export interface VolumeUse {
  isMissing(name: string): boolean;
  record(name: string): void;
  recordIfFilled(name: string): void;
}

/** How a cluster protects its state folder. */
export interface DiskGuards {
  /** True once the state folder was removed, moved or replaced. */
  readonly isFolderLost?: () => boolean;
  readonly hasDiskRoom?: HasDiskRoom;
  /** Limits the files of all pods on the host's disk. */
  readonly diskBudget?: DiskBudget;
  /** Makes a file or folder of the host survive a power failure. Default: nothing is flushed. */
  readonly flushFile?: (path: string) => void;
  /** Default: simulated ones. */
  readonly volumeOwners?: VolumeOwners;
  /** Whether the clock is manual or skips, so that files never keep the time that the host gives them. */
  readonly hasSimulatedClock?: boolean;
  /** Default: a missing volume is created again. */
  readonly volumeUse?: VolumeUse;
}

/**
 * The disks of a cluster. Each folder two levels below the state folder is a disk, such as `volumes/pvc-1` or
 * `nodes/worker`. Its parent folder (`volumes`, `nodes`) is its "group". All users of a disk share one `DiskRoot`.
 */
export class Disks {
  private readonly cleanedGroups = new Set<string>();
  private readonly names = new Map<string, HostFileNames>();
  private readonly cachedDisks = new Map<string, WeakRef<DiskRoot>>();
  private readonly finalizer = new FinalizationRegistry<string>((name) => {
    if (!this.cachedDisks.get(name)?.deref()) this.cachedDisks.delete(name);
  });

  constructor(
    /** The state folder. */
    readonly root: string,
    readonly now: () => number,
    private readonly host: HostFileSystem = LOCAL_FILE_SYSTEM,
    private readonly guards: DiskGuards = {},
  ) {}

  readonly hasDiskRoom: HasDiskRoom = (path, bytes) => this.guards.hasDiskRoom?.(path, bytes) ?? true;
  readonly flushFile = (path: string): void => this.guards.flushFile?.(path);

  get budget(): DiskBudget | undefined {
    return this.guards.diskBudget;
  }

  get hasSimulatedClock(): boolean {
    return this.guards.hasSimulatedClock === true;
  }

  get volumeOwners(): VolumeOwners {
    return this.guards.volumeOwners ?? SIMULATED_OWNERS;
  }

  /**
   * Throws EIO if this cluster no longer owns its state folder, for example because it was deleted. The same paths may
   * now hold another cluster's files.
   */
  assertAvailable(): void {
    if (this.guards.isFolderLost?.()) throw new SystemError("EIO");
  }

  /**
   * Returns the disk that contains a folder, creating it if needed, and the folder's path on it. Throws EACCES for a
   * folder outside the state folder.
   */
  locate(folder: string): { readonly disk: DiskRoot; readonly path: string } {
    const [group, name, ...rest] = relative(this.root, folder).split(sep);
    if (!group || group === ".." || !name || folder.includes("\0")) throw new SystemError("EACCES");
    this.assertAvailable();
    const volumeUse = group === "volumes" ? this.guards.volumeUse : undefined;
    if (volumeUse?.isMissing(name)) throw new SystemError("EIO");
    // It is safe to follow a symlink here. Pods cannot write to the top level of the state folder, so only the user can
    // have created it.
    if (!callHost(() => statSync(join(this.root, group), { throwIfNoEntry: false }))?.isDirectory())
      this.ensureFolder(group);
    if (!this.cleanedGroups.has(group)) this.removeStaleJournals(group);
    const disk = this.openDisk(group, name);
    volumeUse?.recordIfFilled(name);
    disk.onFirstFile = volumeUse && (() => volumeUse.record(name));
    return { disk, path: rest.map(unescapeName).join("/") };
  }

  /** Whether a path exists on the host. Unlike `locate`, this creates no disk. */
  has(path: string): boolean {
    return existsSync(path);
  }

  /** Maps a pod's path, relative to `folder`, to a host path. Creates nothing, and does not follow links. */
  hostPath(folder: string, path: string): string {
    return this.hostNamesForGroup(relative(this.root, folder).split(sep)[0]).toHostPath(folder, path);
  }

  /** Implements `Containers.readStoredLink`. */
  readStoredLink(hostPath: string): string | undefined {
    const stats = lstatIfExists(hostPath);
    if (!stats?.isFile() || stats.size > 0) return undefined;
    const { disk, path } = this.locate(hostPath);
    return disk.readStoredLink(path, stats);
  }

  /** Returns the total size of a folder in bytes. */
  usedBytes(folder: string): number {
    const { disk, path } = this.locate(folder);
    return disk.getOrCreateAnchor(path).value.space().used;
  }

  private hostNamesForGroup(group: string): HostFileNames {
    return this.names.getOrInsertComputed(group, () => new HostFileNames(this.host, join(this.root, group)));
  }

  /** Removes the journals of deleted disks, when their parent folder is first used. */
  private removeStaleJournals(group: string): void {
    this.cleanedGroups.add(group);
    const names = new Set(callHost(() => readdirSync(join(this.root, group))));
    for (const name of names) {
      const [, disk] = JOURNAL_FILE_NAME.exec(name) ?? [];
      if (disk === undefined || names.has(disk) || this.guards.volumeUse?.isMissing(disk)) continue;
      callHost(() => unlinkSync(join(this.root, group, name)));
    }
  }

  private openDisk(group: string, name: string): DiskRoot {
    const key = join(group, name);
    const { stats, isNew } = this.ensureFolder(key);
    // Pods see this mode, so the user's umask must not change it.
    if (isNew) setHostMode(join(this.root, key), 0o755);
    const cachedDisk = this.cachedDisks.get(key)?.deref();
    if (cachedDisk && this.isSameFolder(cachedDisk.identity, stats)) return cachedDisk;
    const names = this.hostNamesForGroup(group);
    names.clearListings();
    const disk = new DiskRoot(join(this.root, key), stats, join(this.root, group, journalFileName(name)), this, names);
    if (isNew) disk.touch({ path: "", hostPath: disk.folder });
    // Ownership records are stale if the folder is new or was recreated.
    if (isNew || cachedDisk) disk.owners.clear();
    this.cachedDisks.set(key, new WeakRef(disk));
    this.finalizer.register(disk, key);
    return disk;
  }

  private isSameFolder(before: DiskRoot["identity"], now: Stats): boolean {
    if (before.ino !== now.ino) return false;
    if (before.birthtimeMs === now.birthtimeMs) return true;
    // A different birth time normally means that the folder was recreated with the same inode. However, some file
    // systems report the ctime as the birth time, so it changes on its own. Detect those by comparing the two times of
    // the state folder.
    const root = lstatIfExists(this.root);
    return root?.birthtimeMs === root?.ctimeMs;
  }

  private ensureFolder(path: string): { readonly stats: Stats; readonly isNew: boolean } {
    const hostPath = join(this.root, path);
    const existingStats = lstatIfExists(hostPath);
    // Recursive, because the state folder of a fork does not exist until it is first used.
    if (!existingStats) callHost(() => mkdirSync(hostPath, { recursive: true, mode: 0o755 }));
    const stats = existingStats ?? lstatIfExists(hostPath);
    if (!stats?.isDirectory()) throw new SystemError("ENOTDIR");
    return { stats, isNew: !existingStats };
  }
}
