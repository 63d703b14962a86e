/**
 * A folder that lacks a mount point is recreated in the process's root (see root-folder.ts), so its new entries are
 * created there. This module copies those entries back to the user's folder.
 */
import { cpSync, lstatSync } from "node:fs";
import path from "node:path";
import { walk } from "./private-writes.js";

/**
 * Call this before the process starts, and call the returned function after the process has ended. `folders` must be
 * paths without links.
 */
export function trackAddedFiles(root: string, folders: readonly string[], warn: (line: string) => void): () => void {
  const list = (): Set<string> =>
    new Set(folders.flatMap((folder) => [...walk(path.join(root, folder))].map((name) => path.join(folder, name))));
  const mountPoints = list();
  return () => {
    for (const file of list()) {
      const source = path.join(root, file);
      const stats = lstatSync(source);
      if (mountPoints.has(file) || stats.isSocket() || stats.isFIFO()) continue;
      try {
        cpSync(source, file, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true });
      } catch (error) {
        warn(`cannot save ${file}, which your command has written: ${(error as Error).message}`);
      }
    }
  };
}
