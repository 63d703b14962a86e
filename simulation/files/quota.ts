/**
 * Limits the size of in-memory files. Each file system has its own limit, and all containers share one quota, like a
 * node's disk.
 */
import { CapacityError, SystemError } from "../errors.js";

/**
 * The minimum quota for in-memory files, enough for one container's writable layer. The quota can exceed
 * `memoryLimitBytes`, because file contents are stored outside the heap.
 */
const MIN_FILE_BYTES = 320 * 1024 * 1024;
/** The heap that a file in memory needs, apart from its content. */
const ENTRY_BYTES = 512;

/** The limits of the quota that all containers of a cluster share. */
export const clusterFileLimits = (memoryLimitBytes: number): { readonly bytes: number; readonly entries: number } => ({
  bytes: Math.max(MIN_FILE_BYTES, 4 * memoryLimitBytes),
  entries: Math.floor(memoryLimitBytes / ENTRY_BYTES),
});

/** Limits bytes and directory entries. Usage also counts against the parent quota. */
export class FileQuota {
  bytes = 0;
  /** How many times the usage has changed. */
  changeCount = 0;
  /** Whether this quota or a parent has ever refused space that was asked of this one. */
  hasRefused = false;
  /** While this is false, usage is counted, but neither this quota nor a parent refuses it. */
  isEnforced = true;
  private entries = 0;

  constructor(
    private readonly limits: { readonly bytes?: number; readonly entries?: number },
    private parent?: FileQuota,
  ) {}

  /**
   * Reserves space, or releases it if the numbers are negative. If a limit would be exceeded, throws ENOSPC and
   * reserves nothing.
   */
  reserve(bytes: number, entries = 0, isEnforced = this.isEnforced): void {
    const { bytes: maxBytes = Number.POSITIVE_INFINITY, entries: maxEntries = Number.POSITIVE_INFINITY } = this.limits;
    const exceedsBytes = isEnforced && bytes > 0 && this.bytes + bytes > maxBytes;
    const exceedsEntries = isEnforced && entries > 0 && this.entries + entries > maxEntries;
    try {
      if (exceedsEntries) throw new SystemError("ENOSPC");
      if (exceedsBytes) throw new CapacityError(this.bytes + bytes - maxBytes);
      this.parent?.reserve(bytes, entries, isEnforced);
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

/** The limits for the files that one container hands over. docs/pods.md states them. */
export const CARRIED_FILE_LIMITS = { paths: 10_000, bytes: 64 * 1024 * 1024 } as const;
