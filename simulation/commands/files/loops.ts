/** Detects that a walk which follows links has returned to a folder that it is still in. */
import type { ProcessFiles } from "../../files/files.js";
import { isGnu } from "../../files/users.js";

export interface FolderVisit {
  readonly path: string;
  readonly realPath: string;
  readonly parent: FolderVisit | undefined;
  /** The path under which the walk has already entered this folder. */
  readonly loopStart: string | undefined;
}

/** Returns undefined for BusyBox, which goes on until a path has too many links. Throws SystemError. */
export function visitFolder(files: ProcessFiles, path: string, parent?: FolderVisit): FolderVisit | undefined {
  if (!parent && !isGnu(files)) return undefined;
  const realPath = files.real(path);
  let ancestor = parent;
  while (ancestor && ancestor.realPath !== realPath) ancestor = ancestor.parent;
  return { path, realPath, parent, loopStart: ancestor?.path };
}
