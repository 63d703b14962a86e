import type { FilePermissions, MissingCapability, Mount } from "../../containers/contract/index.js";
import type { FullFile } from "../errors.js";

export interface FileAccess {
  /** The absolute path. */
  readonly path: string;
  /** Whether the path is on the container's root file system. */
  readonly isInImage: boolean;
  /** The mount that contains the path. */
  readonly mount: Mount | undefined;
}

/** A change to a file that the file system has refused. */
export interface RefusedChange extends FileAccess {
  /**
   * - `read-only`: the file system is read-only.
   * - `read-only-entry`: the same for a new folder, link or pipe, which programs often create only if it is missing.
   * - `missing`: the file or its folder does not exist.
   * - `not-owner`: the file belongs to another user.
   * - `new-owner`, `new-group`: the user may not give the file to that user or group.
   */
  readonly reason: "read-only" | "read-only-entry" | "missing" | "not-owner" | "new-owner" | "new-group";
  /** Whether the program gave a relative path. */
  readonly isRelative: boolean;
  /** Why the owner or the mode could not be changed. */
  readonly denial?: { readonly permissions: FilePermissions } | { readonly lacks: MissingCapability } | undefined;
}

/** Observes the file accesses of one process. */
export interface FileObserver {
  onFileMissing(access: FileAccess): void;
  onFileOpened(access: FileAccess, isWrite: boolean): void;
  onAccessDenied(path: string, permissions: FilePermissions): void;
  onWriteRefused(file: FullFile): void;
  onFileRemoved(path: string): void;
  onChangeRefused(change: RefusedChange): void;
  /** Called after `onFileMissing` if the program meant to change that file. `path` is as the program gave it. */
  onChangeOfMissingFile(path: string): void;
  /** Called after `onFileMissing` if the program needed only that file's folder, which is missing too. */
  onFolderMissing(): void;
  /** Whether a program that is missing from the simulated container might exist in the real one. */
  mayHaveProgram(name: string): boolean;
  /** Whether a command that mockube skipped, instead of simulating it, might have made this file executable. */
  isForeignProgram(name: string): boolean;
}

/**
 * Runs `lookup` without reporting its file accesses to the observer. Used for accesses that mockube makes itself,
 * rather than the program.
 */
export function runUnobserved<T>(files: { observer?: FileObserver | undefined }, lookup: () => T): T {
  const { observer } = files;
  files.observer = undefined;
  try {
    return lookup();
  } finally {
    files.observer = observer;
  }
}
