/**
 * The space for files in memory. Each file system has its size, and those of all containers share one quota, as they
 * share the disk of a real node.
 */
import { SystemError } from "../errors.js";

/** Counts bytes and directory entries against limits, and against those of its parent. */
export class FileQuota {
  bytes = 0;
  /** How often space was taken or given back. */
  changes = 0;
  private entries = 0;

  constructor(
    private readonly limits: { readonly bytes?: number; readonly entries?: number },
    private parent?: FileQuota,
  ) {}

  /** Negative numbers give space back. Error: SystemError ENOSPC, and then nothing has changed. */
  take(bytes: number, entries = 0): void {
    const { bytes: maxBytes = Number.POSITIVE_INFINITY, entries: maxEntries = Number.POSITIVE_INFINITY } = this.limits;
    if ((bytes > 0 && this.bytes + bytes > maxBytes) || (entries > 0 && this.entries + entries > maxEntries))
      throw new SystemError("ENOSPC");
    this.parent?.take(bytes, entries);
    this.bytes += bytes;
    this.entries += entries;
    this.changes++;
  }

  /** From now on it also counts against `parent`, even if that is full already. */
  attach(parent: FileQuota): void {
    this.parent = parent;
    parent.bytes += this.bytes;
    parent.entries += this.entries;
  }

  /** Gives everything back to the parent. */
  detach(): void {
    this.parent?.take(-this.bytes, -this.entries);
    this.parent = undefined;
  }
}
