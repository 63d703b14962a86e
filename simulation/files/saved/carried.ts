/**
 * Carries the changes of a container's own files into forks and snapshots, in memory. Only the paths are remembered. A copy gets them as they are
 * at that moment, because the container's command may have overwritten or consumed a file since.
 */
import { posix } from "node:path";
import type { FileNode, FileTreeNode, OpenNode } from "../node.js";
import { CARRIED_FILE_LIMITS } from "../quota.js";
import type { TreeMount } from "../tree.js";
import { type ChangeRecorder, ClientChanges, readWhole } from "./client-changes.js";
import type { OwnFiles } from "./restore.js";
import type { SavedPath } from "./store.js";

export interface CarriedFiles {
  readonly entries: readonly SavedPath[];
  /** By the names that the entries give. */
  readonly contents: ReadonlyMap<string, Uint8Array>;
}

interface Capture {
  /** The `changeCount` of the container's files at the time. */
  readonly changeCount: number;
  readonly includesOwn: boolean;
  readonly files: CarriedFiles | undefined;
  /** The first path that was beyond the limits. */
  readonly omittedPath: string | undefined;
}

type CapturedFiles = Pick<Capture, "files" | "omittedPath">;
type PathHistory = Omit<SavedPath, "path" | "node">;

/** Kernel settings, and the files of another container. */
const UNCARRIED_PROC_PATH = /^\/proc\/(?:sys|\d+\/root)\//;

export class CarriedChanges extends ClientChanges {
  /** The first thing that a client has changed in the kernel, and that no copy gets. */
  kernelChange: string | undefined;
  /** Whether the container's command or a hook has made such a change. */
  hasOwnKernelChange = false;
  override readonly own: ChangeRecorder = {
    save: (path, isNew) => this.save(path, isNew, true),
    saveMove: (from, to, isNew) => this.saveMove(from, to, isNew, this.own),
    open: (file, path) => this.open(file, path, true),
  };
  private readonly paths = new Map<string, PathHistory>();
  private latest: Capture | undefined;
  private hasRestoredEarly = false;

  constructor(
    files: OwnFiles,
    /** Set until all of it has been restored. */
    private inherited: CarriedFiles | undefined,
    private readonly hasListened: () => boolean,
  ) {
    super(files);
  }

  /** The command may wait for a file before it listens, and may overwrite what a client gave to its running server. */
  restoreIfDue(): void {
    const { inherited } = this;
    if (!inherited) return;
    const early = inherited.entries.filter(({ followsListen }) => !followsListen);
    if (this.hasListened() || early.length === inherited.entries.length) this.admitClient();
    else if (!this.hasRestoredEarly) this.restore(inherited, early);
    this.hasRestoredEarly = true;
  }

  admitClient(): void {
    if (this.inherited) this.restore(this.inherited, this.inherited.entries);
    this.inherited = undefined;
  }

  /** Restores all files for a command that continues, and so creates none of them again. */
  restoreAll(): void {
    this.admitClient();
    this.earlyFolders.clear();
  }

  close(): void {
    this.inherited = undefined;
    this.latest = undefined;
  }

  override covers(mount: TreeMount): boolean {
    return super.covers(mount) || (mount.path === "/proc" && !mount.config);
  }

  override onMountChange(path: string, isOwn: boolean): void {
    if (isOwn) this.hasOwnKernelChange = true;
    else this.kernelChange ??= path;
  }

  save(path: string, isNew = false, isOwn = false): void {
    if (UNCARRIED_PROC_PATH.test(path)) this.onMountChange(path, isOwn);
    const node = this.files.find(path);
    if (path.startsWith("/proc/") || node?.stat().isDevice) return;
    const known = this.paths.get(path);
    const history = known && (isOwn || !known.isOwn) ? known : { isNew, followsListen: this.hasListened(), isOwn };
    if (!node && history.isNew) this.paths.delete(path);
    else this.paths.set(path, history);
  }

  open(file: FileNode, path: string, isOwn = false): OpenNode {
    this.save(path, false, isOwn);
    this.latest = undefined;
    return file.open(true);
  }

  /**
   * Returns the same result until a file changes, so that many forks of one cluster cost little. A command that runs
   * again does not need its own changes.
   */
  capture(includesOwn: boolean): CapturedFiles {
    if (this.inherited || this.paths.size === 0) return { files: this.inherited, omittedPath: undefined };
    const { changeCount } = this.files;
    if (this.latest?.changeCount !== changeCount || this.latest.includesOwn !== includesOwn)
      this.latest = { changeCount, includesOwn, ...this.readPaths(includesOwn) };
    return this.latest;
  }

  private restore({ contents }: CarriedFiles, entries: readonly SavedPath[]): void {
    const readContent = (name: string): Uint8Array => contents.get(name) ?? new Uint8Array();
    // The bytes are in memory already, and no file may be lost because another container has taken its room first.
    this.files.withoutLimits(() => this.apply({ entries, readContent }));
    for (const { path, isNew, followsListen, isOwn } of entries) this.paths.set(path, { isNew, followsListen, isOwn });
  }

  private readPaths(includesOwn: boolean): CapturedFiles {
    const entries = new Map<string, SavedPath>();
    const contents = new Map<string, Uint8Array>();
    /** Hard links share a content, which is named after the first of them. */
    const names = new Map<FileTreeNode, string>();
    let bytesLeft: number = CARRIED_FILE_LIMITS.bytes;
    let pathsLeft: number = CARRIED_FILE_LIMITS.paths;
    let omittedPath: string | undefined;

    const add = (path: string, node: FileTreeNode | undefined, history: PathHistory): void => {
      const nameContent = (file: FileNode): string => {
        const name = names.getOrInsert(file, path);
        contents.set(name, this.bytesOf(file));
        return name;
      };
      entries.set(path, { path, node: node && this.describe(node, path, nameContent), ...history });
      // The container's command may have made the folders above it, and may not have got that far in the copy.
      const parent = posix.dirname(path);
      const above = entries.get(parent);
      const isParentMissing = !above || (!includesOwn && above.followsListen && !history.followsListen);
      const known = this.paths.get(parent);
      if (node && isParentMissing && !this.files.isRoot(parent))
        add(
          parent,
          this.files.find(parent),
          (includesOwn && known) || { ...history, isNew: known?.isNew === true && !known.isOwn },
        );
    };

    for (const [path, history] of this.paths) {
      if (history.isOwn && !includesOwn) continue;
      const node = this.files.find(path);
      if (!node && history.isNew) this.paths.delete(path);
      if ((!node && history.isNew) || entries.has(path) || node?.stat().isSocket) continue;
      const bytes = node?.kind === "file" && !names.has(node) ? node.stat().size : 0;
      if (pathsLeft === 0 || bytes > bytesLeft) {
        omittedPath ??= path;
        continue;
      }
      pathsLeft--;
      bytesLeft -= bytes;
      add(path, node, history);
    }
    return { files: entries.size > 0 ? { entries: [...entries.values()], contents } : undefined, omittedPath };
  }

  private bytesOf(file: FileNode): Uint8Array {
    return file.shareContents?.() ?? readWhole(file);
  }
}
