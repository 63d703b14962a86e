/**
 * Saves clients' changes to a host folder, before the program's call returns, so that they survive a crash. If that fails,
 * the call throws, although the layer in memory has changed.
 */
import { posix } from "node:path";
import { tryCall } from "../../errors.js";
import type { FileNode, FileTreeNode, OpenNode } from "../node.js";
import { ClientChanges, readWhole } from "./client-changes.js";
import type { OwnFiles } from "./restore.js";
import type { ChangeStore } from "./store.js";

export class SavedChanges extends ClientChanges {
  /** Each file's content in the store, which is up to date while the file has that `changeCount`. */
  private readonly copies = new WeakMap<FileTreeNode, { readonly content: string; changeCount: number | undefined }>();
  private isRestored = false;
  private isClosed = false;
  private followsListen: boolean | undefined;

  constructor(
    files: OwnFiles,
    private readonly store: ChangeStore,
    private readonly hasListened: () => boolean,
  ) {
    super(files);
    tryCall(() => store.load());
  }

  /** Restores the changes, unless they were made to a running server that has not started again yet. */
  restoreIfDue(): void {
    if (this.hasListened() || [...this.store.entries.values()].some((entry) => !entry.followsListen)) this.restore();
  }

  admitClient(): void {
    this.followsListen ??= this.hasListened();
    this.restore();
  }

  /** Stops saving, because the folder may be removed or replaced once the container has been killed. */
  close(): void {
    this.isClosed = true;
  }

  /** Saves the current state of a path, which may have been removed, and that of its hard links. */
  save(path: string, isNew = false): void {
    if (this.isClosed) return;
    const node = this.files.find(path);
    if (node?.stat().isDevice || node?.stat().isSocket) return;
    const parent = posix.dirname(path);
    if (node && parent !== "/" && this.store.entries.get(parent)?.node?.kind !== "directory") this.save(parent);

    const paths = new Set([path, ...(node ? this.savedPathsOf(node) : [])]);
    const nameContent = (file: FileNode): string => this.currentCopyOf(file)?.content ?? this.copy(file);
    const state = { node: node && this.describe(node, path, nameContent), followsListen: this.followsListen === true };
    for (const link of paths)
      this.store.put({ path: link, ...state, isNew: this.store.entries.get(link)?.isNew ?? isNew });
  }

  /** Opens a file for writing. Only the first write, and one that follows an unsaved write, may copy the whole file. */
  open(file: FileNode, path: string): OpenNode {
    const opened = file.open(true);
    let isTimeSaved = false;
    const save = (): void => {
      // The file may have been renamed or removed since it was opened.
      const currentPath = this.files.find(path) === file ? path : this.savedPathsOf(file)[0];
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
    const { store } = this;
    const restored = this.apply({
      entries: [...store.entries.values()],
      readContent: (name) => store.readContent(name),
    });
    for (const [content, file] of restored) this.copies.set(file, { content, changeCount: file.changeCount });
  }

  private savedPathsOf(node: FileTreeNode): readonly string[] {
    const copy = this.copies.get(node);
    return copy ? this.store.pathsOf(copy.content).filter((path) => this.files.find(path) === node) : [];
  }

  private currentCopyOf(file: FileNode) {
    const copy = this.copies.get(file);
    const isCurrent = copy && copy.changeCount === file.changeCount && this.store.pathsOf(copy.content).length > 0;
    return isCurrent ? copy : undefined;
  }

  private copy(file: FileNode): string {
    const content = this.store.addContent(readWhole(file));
    this.copies.set(file, { content, changeCount: file.changeCount });
    return content;
  }
}
