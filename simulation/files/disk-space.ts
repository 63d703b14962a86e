/** Tracks how much of a volume's capacity its files use. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { CapacityError } from "../errors.js";
import { lstatIfExists } from "./host-calls.js";

/** The default capacity, equal to that of a node's disk. */
const DEFAULT_CAPACITY = 20 * 1024 ** 3;
/** The maximum number of files to measure for a disk's initial usage. Further files count as empty. */
export const MAX_COUNTED_FILES = 20_000;

/** Returns the current capacity in bytes, or undefined for the default. */
export type SizeLimit = () => number | undefined;

/** A volume's usage and capacity. */
export class DiskSpace {
  limit: SizeLimit = () => undefined;
  private usedBytes: number | undefined;

  constructor(private readonly measureUsage: () => number) {}

  space(): { readonly size: number; readonly used: number } {
    this.usedBytes ??= this.measureUsage();
    return { size: this.limit() ?? DEFAULT_CAPACITY, used: this.usedBytes };
  }

  /** Adds to the usage, or frees space if `bytes` is negative. Throws ENOSPC if the capacity would be exceeded. */
  reserve(bytes: number): void {
    const { size, used } = this.space();
    if (bytes > 0 && used + bytes > size) throw new CapacityError(used + bytes - size);
    this.correct(bytes);
  }

  /** Makes the next reader measure the usage again. */
  forgetUsage(): void {
    this.usedBytes = undefined;
  }

  /** Changes the usage, whatever the capacity is. */
  correct(bytes: number): void {
    this.usedBytes = this.space().used + bytes;
  }
}

/** A dummy usage tracker for read-only lookups, which need no space accounting. */
export const UNTRACKED_SPACE = new DiskSpace(() => 0);

/** The state of one measurement. `remainingFiles` becomes negative if files were left out. */
export const startMeasurement = () => ({ remainingFiles: MAX_COUNTED_FILES, hardLinks: new Set<number>() });

/** Returns the total size of a path in bytes. Unreadable files count as empty, and hard links count once. */
export function measureSize(path: string, measurement = startMeasurement()): number {
  const stats = lstatIfExists(path);
  if (stats?.isFile() && stats.nlink > 1) {
    if (measurement.hardLinks.has(stats.ino)) return 0;
    measurement.hardLinks.add(stats.ino);
  }
  if (!stats?.isDirectory()) return stats?.isFile() ? stats.size : 0;
  let bytes = 0;
  for (const name of listIfReadable(path))
    if (measurement.remainingFiles-- > 0) bytes += measureSize(join(path, name), measurement);
  return bytes;
}

export const listIfReadable = (path: string): readonly string[] => unlessThrows(() => readdirSync(path)) ?? [];
