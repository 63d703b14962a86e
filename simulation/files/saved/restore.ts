/** Applies saved changes to a writable layer, in which the container's command may have written the same paths. */
import { posix } from "node:path";
import { ignoreSystemError } from "../../errors.js";
import type { FileNode, FileTreeNode, FolderNode } from "../node.js";
import type { ChangeStore, SavedNode } from "./store.js";

/** Finds a node of the layer, without following links or mounts. */
export function findInLayer(root: FolderNode, path: string): FileTreeNode | undefined {
  let node: FileTreeNode | undefined = root;
  for (const name of path.split("/").filter(Boolean)) node = node?.kind === "directory" ? node.child(name) : undefined;
  return node;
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
    private readonly root: FolderNode,
    private readonly store: ChangeStore,
  ) {}

  /** Leaves out a path whose content is lost or does not fit. */
  run(): void {
    const parentsFirst = [...this.store.entries.values()].sort((a, b) => a.path.length - b.path.length);
    for (const { node } of parentsFirst) {
      if (node?.kind !== "program") continue;
      const program = findInLayer(this.root, node.origin);
      if (program?.kind === "file") this.programs.set(node.origin, program);
    }
    for (const { path, node, isNew } of parentsFirst) {
      if (node?.kind === "directory" && !isNew && !findInLayer(this.root, path)) this.earlyFolders.add(path);
      ignoreSystemError(() => this.restorePath(path, node));
    }
  }

  private restorePath(path: string, saved: SavedNode | undefined): void {
    const { dir, base } = posix.parse(path);
    const parent = findInLayer(this.root, dir);
    if (parent?.kind !== "directory") return;
    if (!saved) {
      removeRecursively(parent, base);
      return;
    }
    const node = path === "/" ? parent : this.restoreNode(parent, base, saved);
    node?.setOwner(saved.uid, saved.gid);
    node?.setMode(saved.mode);
    node?.setTime(saved.modified);
  }

  private restoreNode(parent: FolderNode, name: string, saved: SavedNode): FileTreeNode | undefined {
    if (saved.kind === "program") return this.link(parent, name, this.programs.get(saved.origin));
    const content = saved.kind === "file" ? saved.content : undefined;
    if (content && this.files.has(content)) return this.link(parent, name, this.files.get(content));

    const bytes = content && this.store.readContent(content);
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
