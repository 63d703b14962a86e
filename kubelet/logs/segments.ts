/**
 * Stores a container's log in numbered files ("segments"). Appends to the newest file, starts a new one when it is
 * full, and deletes old ones.
 */
import {
  closeSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  statSync,
  writeFileSync,
  writevSync,
} from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { assertDiskRoom } from "../../host/files/disk-headroom.js";
import { removeFileSync } from "../../host/files/remove-tree.js";

/** The default of the kubelet's containerLogMaxSize. */
const MAX_SEGMENT_BYTES = 10 * 1024 * 1024;
/** Keep two segments, so that recent output is still available right after a rotation. */
const KEPT_SEGMENTS = 2;
/** The maximum number of segments kept for a client that follows the log and has fallen behind. */
const KEPT_FOR_READERS = 12;

export const listSegments = (folder: string): number[] => {
  const names = unlessThrows(() => readdirSync(folder)) ?? [];
  return names.map((name) => Number.parseInt(name, 10)).sort((a, b) => a - b);
};
export const segmentPath = (folder: string, segment: number): string => path.join(folder, `${segment}.log`);

export class LogSegments {
  private newest = 0;
  private size = 0;
  private fileDescriptor: number | undefined;

  /** `oldestRead` provides the oldest segment that a client is still reading. */
  constructor(
    private readonly folder: string,
    private readonly oldestRead: () => number,
  ) {}

  /** Appends all of the buffers to the log, or throws and appends none. `size` is their total length in bytes. */
  append(parts: readonly Uint8Array[], size: number): void {
    if (this.fileDescriptor === undefined) this.open();
    else if (this.size >= MAX_SEGMENT_BYTES) this.rotate();
    assertDiskRoom(this.folder, size);
    const descriptor = this.fileDescriptor as number;
    try {
      const bytesWritten = writevSync(descriptor, parts);
      // The operating system may perform a partial write.
      if (bytesWritten < size) writeFileSync(descriptor, Buffer.concat(parts).subarray(bytesWritten));
    } catch (error) {
      // A partial line would merge with the next one.
      ftruncateSync(descriptor, this.size);
      throw error;
    }
    this.size += size;
  }

  close(): void {
    if (this.fileDescriptor !== undefined) closeSync(this.fileDescriptor);
    this.fileDescriptor = undefined;
  }

  /** Opens the newest segment for appending. An earlier process may have created it. */
  private open(): void {
    mkdirSync(this.folder, { recursive: true });
    this.newest = listSegments(this.folder).at(-1) ?? 0;
    const name = segmentPath(this.folder, this.newest);
    this.fileDescriptor = openSync(name, "a", 0o600);
    this.size = statSync(name).size;
  }

  private rotate(): void {
    this.close();
    this.newest++;
    this.fileDescriptor = openSync(segmentPath(this.folder, this.newest), "a", 0o600);
    this.size = 0;
    this.prune();
  }

  /** Deletes all but the newest segments. Those that a follower still needs are kept, up to `KEPT_FOR_READERS`. */
  prune(): void {
    const lastUnneeded = Math.min(this.newest - KEPT_SEGMENTS, this.oldestRead() - 1);
    const lastOverLimit = this.newest - KEPT_FOR_READERS;
    const lastToDelete = Math.max(lastOverLimit, lastUnneeded);
    for (const segment of listSegments(this.folder))
      if (segment <= lastToDelete) removeFileSync(segmentPath(this.folder, segment));
  }
}
