/**
 * Limits the size of in-memory files. Each file system has its own limit, and all containers share one quota, like a
 * node's disk.
 */
import { CapacityError, SystemError } from "../errors.js";

/** Limits bytes and directory entries. Usage also counts against the parent quota. */
export class FileQuota {
  bytes = 0;
  /** How many times the usage has changed. */
  changeCount = 0;
  /** Whether this quota or a parent has ever refused space that was asked of this one. */
  hasRefused = false;
  private entries = 0;

  constructor(
    private readonly limits: { readonly bytes?: number; readonly entries?: number },
    private parent?: FileQuota,
  ) {}

  /**
   * Reserves space, or releases it if the numbers are negative. If a limit would be exceeded, throws ENOSPC and
   * reserves nothing.
   */
  reserve(bytes: number, entries = 0): void {
    const { bytes: maxBytes = Number.POSITIVE_INFINITY, entries: maxEntries = Number.POSITIVE_INFINITY } = this.limits;
    const exceedsBytes = bytes > 0 && this.bytes + bytes > maxBytes;
    const exceedsEntries = entries > 0 && this.entries + entries > maxEntries;
    try {
      if (exceedsEntries) throw new SystemError("ENOSPC");
      if (exceedsBytes) throw new CapacityError(this.bytes + bytes - maxBytes);
      this.parent?.reserve(bytes, entries);
    } catch (error) {
      this.hasRefused = true;
      // Other containers share the parent, so no partial write takes its last bytes.
      throw exceedsBytes ? error : new SystemError("ENOSPC");
    }
    this.bytes += bytes;
    this.entries += entries;
    this.changeCount++;
  }

  /** Adds this quota's usage to `parent`, even if that exceeds the parent's limit. */
  attach(parent: FileQuota): void {
    this.parent = parent;
    parent.bytes += this.bytes;
    parent.entries += this.entries;
  }

  /** Removes this quota's usage from its parent. */
  detach(): void {
    this.parent?.reserve(-this.bytes, -this.entries);
    this.parent = undefined;
  }
}
