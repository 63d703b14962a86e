/** Files whose contents are generated when they are opened, as in `/proc`. */
import { SystemError } from "../errors.js";
import type { Stat } from "./files.js";
import { newInode } from "./memory.js";
import type { FileNode, FileTreeNode, FolderNode, LinkNode, OpenNode } from "./node.js";

export type FolderContents = Readonly<Record<string, FileTreeNode>>;

const owned = (mode: number, uid: number) => ({
  mode,
  uid,
  gid: uid,
  size: 0,
  modified: 0,
  inode: newInode(),
  links: 1,
});
const refuse = (): never => {
  throw new SystemError("EPERM");
};
const fixed = { setMode: refuse, setOwner: refuse, setTime: refuse };

interface GeneratedFileOptions {
  readonly mode?: number;
  readonly uid?: number;
  /** Handles writes. Without it, the file is read-only. */
  readonly change?: ((text: string) => void) | undefined;
}

export function generatedFile(
  text: () => string,
  { mode = 0o444, uid = 0, change }: GeneratedFileOptions = {},
): FileNode {
  const stat = (): Stat => ({ kind: "file", ...owned(mode, uid) });
  return {
    kind: "file",
    ...fixed,
    stat,
    open(toWrite) {
      if (toWrite && !change) throw new SystemError("EROFS");
      if (toWrite) return openForWriting(stat, change as (text: string) => void);
      const bytes = Buffer.from(text());
      return {
        stat,
        read: (position, length) => bytes.subarray(position, position + length),
        write: refuse,
        truncate: refuse,
        close() {},
      };
    },
  };
}

/** A file open for writing. Each write replaces the whole text. */
const openForWriting = (stat: () => Stat, change: (text: string) => void): OpenNode => ({
  stat,
  read: refuse,
  write(position, bytes) {
    change(Buffer.from(bytes).toString());
    return (position === "end" ? 0 : position) + bytes.length;
  },
  truncate() {},
  close() {},
});

export const generatedLink = (target: string, pointed?: LinkNode["pointed"]): LinkNode => ({
  kind: "link",
  ...fixed,
  target,
  ...(pointed ? { pointed } : {}),
  stat: () => ({ kind: "link", ...owned(0o777, 0) }),
});

export function generatedFolder(entries: () => FolderContents, uid = 0): FolderNode {
  const nowhere = (): never => {
    throw new SystemError("ENOENT");
  };
  return {
    kind: "directory",
    ...fixed,
    stat: () => ({ kind: "directory", ...owned(0o555, uid) }),
    child(name) {
      const all = entries();
      return Object.hasOwn(all, name) ? all[name] : undefined;
    },
    names: () => Object.keys(entries()),
    makeFile: nowhere,
    makeFolder: nowhere,
    makeLink: nowhere,
    join: nowhere,
    drop: refuse,
    move: refuse,
  };
}
