/** Files whose contents are generated when they are opened, as in `/proc`. */
import { SystemError } from "../errors.js";
import { newInode } from "./memory.js";
import type { FileNode, FileTreeNode, FolderNode, LinkNode, OpenNode, Stat } from "./node.js";

export type FolderContents = Readonly<Record<string, FileTreeNode>>;

const baseStat = (mode: number, uid: number) => ({
  mode,
  uid,
  gid: uid,
  size: 0,
  modified: 0,
  inode: newInode(),
  links: 1,
});
const throwNotPermitted = (): never => {
  throw new SystemError("EPERM");
};
const immutableMetadata = { setMode: throwNotPermitted, setOwner: throwNotPermitted, setTime: throwNotPermitted };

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
  const stat = (): Stat => ({ kind: "file", ...baseStat(mode, uid) });
  return {
    kind: "file",
    ...immutableMetadata,
    stat,
    open(toWrite) {
      if (toWrite && !change) throw new SystemError("EROFS");
      if (toWrite) return openForWriting(stat, change as (text: string) => void);
      const bytes = Buffer.from(text());
      return {
        stat,
        read: (position, length) => bytes.subarray(position, position + length),
        write: throwNotPermitted,
        truncate: throwNotPermitted,
        close() {},
      };
    },
  };
}

/** Opens a generated file for writing. Each write passes its data to `change` as the complete new value. */
const openForWriting = (stat: () => Stat, change: (text: string) => void): OpenNode => ({
  stat,
  read: throwNotPermitted,
  write(position, bytes) {
    change(Buffer.from(bytes).toString());
    return (position === "end" ? 0 : position) + bytes.length;
  },
  truncate() {},
  close() {},
});

export const generatedLink = (target: string, targetForProcess?: LinkNode["targetForProcess"]): LinkNode => ({
  kind: "link",
  ...immutableMetadata,
  target,
  ...(targetForProcess ? { targetForProcess } : {}),
  stat: () => ({ kind: "link", ...baseStat(0o777, 0) }),
});

export function generatedFolder(entries: () => FolderContents, uid = 0): FolderNode {
  const throwNotFound = (): never => {
    throw new SystemError("ENOENT");
  };
  return {
    kind: "directory",
    ...immutableMetadata,
    stat: () => ({ kind: "directory", ...baseStat(0o555, uid) }),
    child(name) {
      const all = entries();
      return Object.hasOwn(all, name) ? all[name] : undefined;
    },
    names: () => Object.keys(entries()),
    makeFile: throwNotFound,
    makeFolder: throwNotFound,
    makeLink: throwNotFound,
    addHardLink: throwNotFound,
    removeChild: throwNotPermitted,
    move: throwNotPermitted,
  };
}
