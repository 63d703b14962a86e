/** Measures what fills a learner's folders. It is synchronous, so that no pod can replace a folder with a link meanwhile. */

import { lstatSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { readableEntries } from "../../host/files/readable-entries.js";

export interface FolderUsage {
  readonly bytes: number;
  readonly files: number;
  /** The deepest path that has most of the bytes. Empty if no file or subfolder has. */
  readonly largest: readonly string[];
}

/** A measurement blocks the whole class, so it leaves out any further files. */
const MAX_FILES = 50_000;

/** Each file or folder counts as `entryCost` plus its size. Hard links count once. */
export function measureFolder(root: string, entryCost = 0): FolderUsage {
  const inodes = new Set<number>();
  function measure(file: string): FolderUsage {
    const stats = unlessThrows(() => lstatSync(file));
    const isNew = stats !== undefined && !inodes.has(stats.ino);
    if (stats) inodes.add(stats.ino);
    if (!stats?.isDirectory()) return { bytes: entryCost + (isNew ? stats.size : 0), files: 1, largest: [] };

    const names = readableEntries(file).slice(0, Math.max(MAX_FILES - inodes.size, 0));
    const children = names.map((name) => ({ name, ...measure(path.join(file, name)) }));
    const bytes = children.reduce((sum, child) => sum + child.bytes, entryCost);
    const files = children.reduce((sum, child) => sum + child.files, 0);
    const largest = children.find((child) => child.bytes > bytes / 2);
    return { bytes, files, largest: largest ? [largest.name, ...largest.largest] : [] };
  }
  return measure(root);
}
