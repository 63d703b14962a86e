/**
 * Saves what clients change in a container's writable layer through exec and attach, before the program's call returns.
 * If that fails, the call throws, although the layer in memory has changed. What the container's command, hooks and
 * probes write is not saved, because they run again when the container is resumed.
 */
import { posix } from "node:path";
import { ignoreSystemError } from "../../errors.js";
import type { FileNode, FileTreeNode, FolderNode, OpenNode } from "../node.js";
import { findInLayer, LayerRestorer } from "./restore.js";
import type { ChangeStore, SavedNode } from "./store.js";

/** Connects a process and its children to their container's saved changes. */
export interface ChangeSaving {
  readonly changes: SavedChanges;
  /** Whether the process currently acts for a client. */
  isClient(): boolean;
}

export class SavedChanges {
  /** Each file's content in the store, which is up to date while the file has that `changeCount`. */
  private readonly copies = new WeakMap<FileTreeNode, { readonly content: string; changeCount: number | undefined }>();
  /** The paths that programs have in the image. */
  private readonly origins = new WeakMap<FileTreeNode, string>();
  private earlyFolders = new Set<string>();
  private isRestored = false;
  private isClosed = false;
  private followsListen: boolean | undefined;

  constructor(
    private readonly root: FolderNode,
    private readonly store: ChangeStore,
    private readonly hasListened: () => boolean,
  ) {
    ignoreSystemError(() => store.load());
  }

  /** Restores the changes, unless they were made to a running server that has not started again yet. */
  restoreIfDue(): void {
    if (this.hasListened() || [...this.store.entries.values()].some((entry) => !entry.followsListen)) this.restore();
  }

  /** A client must see its earlier changes, however far the container's command has got. */
  admitClient(): void {
    this.followsListen ??= this.hasListened();
    this.restore();
  }

  /** Stops saving, because the folder may be removed or replaced once the container has been killed. */
  close(): void {
    this.isClosed = true;
  }

  get hasEarlyFolders(): boolean {
    return this.earlyFolders.size > 0;
  }

  /** Returns true once for a folder that was restored before the command has created it, so that its `mkdir` succeeds. */
  claimFolder(path: string): boolean {
    return this.earlyFolders.delete(path) && findInLayer(this.root, path)?.kind === "directory";
  }

  /** Saves the current state of a path, which may have been removed, and that of its hard links. */
  save(path: string, isNew = false): void {
    if (this.isClosed) return;
    const node = findInLayer(this.root, path);
    if (node?.stat().isDevice || node?.stat().isSocket) return;
    const parent = posix.dirname(path);
    if (node && parent !== "/" && this.store.entries.get(parent)?.node?.kind !== "directory") this.save(parent);

    const paths = new Set([path, ...(node ? this.savedPathsOf(node) : [])]);
    const state = { node: node && this.describe(node, path), followsListen: this.followsListen === true };
    for (const link of paths)
      this.store.put({ path: link, ...state, isNew: this.store.entries.get(link)?.isNew ?? isNew });
  }

  /** Saves a rename or a hard link. The new path comes first, so that a crash in between loses nothing. */
  saveMove(from: string, to: string, isNew: boolean): void {
    const node = findInLayer(this.root, to);
    if (node?.stat().program && !this.origins.has(node)) this.origins.set(node, from);
    this.save(to, isNew);
    if (node?.kind === "directory")
      for (const name of node.names()) this.saveMove(`${from}/${name}`, `${to}/${name}`, true);
    this.save(from);
  }

  /** Opens a file for writing. Only the first write, and one that follows an unsaved write, may copy the whole file. */
  open(file: FileNode, path: string): OpenNode {
    const opened = file.open(true);
    let isTimeSaved = false;
    const save = (): void => {
      // The file may have been renamed or removed since it was opened.
      const currentPath = findInLayer(this.root, path) === file ? path : this.savedPathsOf(file)[0];
      if (currentPath) this.save(currentPath);
      isTimeSaved = true;
    };
    return {
      stat: () => opened.stat(),
      read: (position, length) => opened.read(position, length),
      write: (position, bytes) => {
        const copy = this.currentCopyOf(file);
        const end = opened.write(position, bytes);
        if (copy && !this.isClosed) {
          this.store.writeContent(copy.content, end - bytes.length, bytes);
          copy.changeCount = file.changeCount;
        }
        if (!copy || !isTimeSaved) save();
        return end;
      },
      truncate(size) {
        opened.truncate(size);
        save();
      },
      close: () => opened.close(),
    };
  }

  private restore(): void {
    if (this.isRestored || this.isClosed) return;
    this.isRestored = true;
    const restorer = new LayerRestorer(this.root, this.store);
    restorer.run();
    for (const [content, file] of restorer.files) this.copies.set(file, { content, changeCount: file.changeCount });
    for (const [origin, program] of restorer.programs) this.origins.set(program, origin);
    this.earlyFolders = restorer.earlyFolders;
  }

  private savedPathsOf(node: FileTreeNode): readonly string[] {
    const copy = this.copies.get(node);
    return copy ? this.store.pathsOf(copy.content).filter((path) => findInLayer(this.root, path) === node) : [];
  }

  private currentCopyOf(file: FileNode) {
    const copy = this.copies.get(file);
    const isCurrent = copy && copy.changeCount === file.changeCount && this.store.pathsOf(copy.content).length > 0;
    return isCurrent ? copy : undefined;
  }

  private describe(node: FileTreeNode, path: string): SavedNode {
    const { mode, uid, gid, modified, pipe, program } = node.stat();
    const metadata = { mode, uid, gid, modified };
    if (node.kind === "directory") return { ...metadata, kind: "directory" };
    if (node.kind === "link") return { ...metadata, kind: "link", target: node.target };
    if (pipe) return { ...metadata, kind: "pipe" };
    if (program) return { ...metadata, kind: "program", origin: this.origins.get(node) ?? path };
    return { ...metadata, kind: "file", content: this.currentCopyOf(node)?.content ?? this.copy(node) };
  }

  private copy(file: FileNode): string {
    const opened = file.open(false);
    const bytes = opened.read(0, file.stat().size);
    opened.close();
    const content = this.store.addContent(bytes);
    this.copies.set(file, { content, changeCount: file.changeCount });
    return content;
  }
}
