import type { Mount } from "../container.js";
import type { ProcessFiles } from "./files.js";

export interface FileAccess {
  /** The absolute path. */
  readonly path: string;
  /** Whether the path is on the container's root file system. */
  readonly isInImage: boolean;
  /** The mount that contains the path. */
  readonly mount: Mount | undefined;
}

/** Observes the file accesses of one process. */
export interface FileObserver {
  onFileMissing(access: FileAccess): void;
  onFileOpened(access: FileAccess, isWrite: boolean): void;
  onFileRemoved(path: string): void;
  /** Called when a file cannot be created because the file system is read-only. */
  onReadOnlyWrite(): void;
  /** Whether a program that is missing from the simulated container might exist in the real one. */
  mayHaveProgram(name: string): boolean;
  /** Whether a command that mockube skipped, instead of simulating it, might have made this file executable. */
  isForeignProgram(name: string): boolean;
}

/**
 * Runs `lookup` without reporting its file accesses to the observer. Used for accesses that mockube makes itself,
 * rather than the program.
 */
export function runUnobserved<T>(files: ProcessFiles, lookup: () => T): T {
  const { observer } = files;
  files.observer = undefined;
  try {
    return lookup();
  } finally {
    files.observer = observer;
  }
}
