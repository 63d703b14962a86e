/** Applies saved changes to a writable layer, in which the container's command may have written the same paths. */
import { posix } from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { tryCall } from "../../errors.js";
import type { FileNode, FileTreeNode, FolderNode } from "../node.js";
import type { SavedNode, SavedPath } from "./store.js";

/** The file systems that belong to one run of a container: its writable layer, and possibly others such as /dev. */
export class OwnFiles {
  /** By their mount points, the deepest first. */
  private readonly roots: ReadonlyMap<string, FileTreeNode>;

  constructor(layer: FolderNode, mounted: readonly (readonly [path: string, root: FileTreeNode])[] = []) {
    this.roots = new Map([...mounted.toSorted(([a], [b]) => b.length - a.length), ["/", layer]]);
  }

  /** Grows whenever any of the files changes. */
  get changeCount(): number {
    let count = 0;
    for (const root of this.roots.values()) count += root.fileSystem?.changeCount ?? Number.NaN;
    return count;
  }

  /** Lets `action` write whatever room is left. Later writes fail until the usage is within the limits again. */
  withoutLimits(action: () => void): void {
    const quotas = [...this.roots.values()].flatMap((root) => root.fileSystem?.quota ?? []);
    for (const quota of quotas) quota.isEnforced = false;
    try {
      action();
    } finally {
      for (const quota of quotas) quota.isEnforced = true;
    }
  }

  isRoot(path: string): boolean {
    return this.roots.has(path);
  }

  /** Follows no links, and enters no volumes. */
  find(path: string): FileTreeNode | undefined {
    for (const [mountPath, root] of this.roots) {
      if (mountPath !== "/" && !isWithin(path, mountPath)) continue;
      let node: FileTreeNode | undefined = root;
      for (const name of path.slice(mountPath.length).split("/").filter(Boolean))
        node = node?.kind === "directory" ? node.child(name) : undefined;
      return node;
    }
    return undefined;
  }
}

export interface ChangeSource {
  readonly entries: readonly SavedPath[];
  /** The restored file keeps these bytes, so nothing may change them. May throw SystemError. */
  readContent(name: string): Uint8Array;
}

function removeRecursively(parent: FolderNode, name: string): void {
  const node = parent.child(name);
  if (node?.kind === "directory") for (const child of node.names()) removeRecursively(node, child);
  if (node) parent.removeChild(name);
}

/** Whether a node can stay in place, so that a program that has it open sees the restored state. */
function isReusable(node: FileTreeNode | undefined, { kind }: SavedNode): boolean {
  if (node?.kind !== "file") return node?.kind === "directory" && kind === "directory";
  const { pipe, program, isDevice } = node.stat();
  return pipe ? kind === "pipe" : kind === "file" && !program && !isDevice;
}

function createNode(parent: FolderNode, name: string, saved: SavedNode): void {
  if (saved.kind === "directory") parent.makeFolder(name, saved.mode, saved);
  else if (saved.kind === "link") parent.makeLink(name, saved.target, saved);
  else if (saved.kind === "pipe") parent.makePipe?.(name, saved.mode, saved);
  else parent.makeFile(name, saved.mode, saved);
}

function overwrite(file: FileNode, bytes: Uint8Array): void {
  if (file.adoptContents) {
    file.adoptContents(bytes);
    return;
  }
  const opened = file.open(true);
  try {
    opened.truncate(bytes.length);
    opened.write(0, bytes);
  } finally {
    opened.close();
  }
}

export class LayerRestorer {
  /** The restored files, by the name of their content. */
  readonly files = new Map<string, FileNode>();
  /** The programs that were changed or moved, by their path in the image. */
  readonly programs = new Map<string, FileNode>();
  /** The folders that the container's command had created in its earlier run, but not yet in this one. */
  readonly earlyFolders = new Set<string>();

  constructor(
    private readonly own: OwnFiles,
    private readonly source: ChangeSource,
  ) {}

  /** Leaves out a path whose content is lost or does not fit. */
  run(): void {
    const parentsFirst = this.source.entries.toSorted((a, b) => a.path.length - b.path.length);
    for (const { node } of parentsFirst) {
      if (node?.kind !== "program") continue;
      const program = this.own.find(node.origin);
      if (program?.kind === "file") this.programs.set(node.origin, program);
    }
    for (const { path, node, isNew } of parentsFirst) {
      if (node?.kind === "directory" && !isNew && !this.own.find(path)) this.earlyFolders.add(path);
      tryCall(() => this.restorePath(path, node));
    }
    // Restoring a folder's entries has changed its time.
    for (const { path, node } of parentsFirst)
      if (node?.kind === "directory") tryCall(() => this.own.find(path)?.setTime(node.modified));
  }

  private restorePath(path: string, saved: SavedNode | undefined): void {
    const { dir, base } = posix.parse(path);
    const parent = this.own.find(dir);
    if (parent?.kind !== "directory") return;
    if (!saved) {
      removeRecursively(parent, base);
      return;
    }
    const node = this.own.isRoot(path) ? this.restoreRoot(path, saved) : this.restoreNode(parent, base, saved);
    node?.setOwner(saved.uid, saved.gid);
    node?.setMode(saved.mode);
    node?.setTime(saved.modified);
  }

  /** The termination log is a file system that consists of one file. */
  private restoreRoot(path: string, saved: SavedNode): FileTreeNode | undefined {
    const root = this.own.find(path);
    if (root?.kind === "file" && saved.kind === "file") overwrite(root, this.source.readContent(saved.content));
    return root;
  }

  private restoreNode(parent: FolderNode, name: string, saved: SavedNode): FileTreeNode | undefined {
    if (saved.kind === "program") return this.link(parent, name, this.programs.get(saved.origin));
    const content = saved.kind === "file" ? saved.content : undefined;
    if (content && this.files.has(content)) return this.link(parent, name, this.files.get(content));

    const bytes = content && this.source.readContent(content);
    if (!isReusable(parent.child(name), saved)) {
      removeRecursively(parent, name);
      createNode(parent, name, saved);
    }
    const node = parent.child(name);
    if (bytes && node?.kind === "file") {
      overwrite(node, bytes);
      this.files.set(content, node);
    }
    return node;
  }

  private link(parent: FolderNode, name: string, file: FileNode | undefined): FileNode | undefined {
    if (!file || parent.child(name) === file) return file;
    removeRecursively(parent, name);
    parent.addHardLink(name, file);
    return file;
  }
}
