import type { Process } from "../../kernel/program.js";
import { Allocation, CHUNK_OVERHEAD } from "../process/memory.js";

/** Small chunks are joined once they add up to this. */
const BLOCK_BYTES = 4096;

/**
 * Collects input, and charges it to the process's memory. Each chunk costs its overhead too, so a reader that collects
 * chunks without getting any further is OOMKilled. Small chunks are joined, so the same bytes cost about the same
 * however they arrive.
 */
export class ChunkBuffer {
  length = 0;
  private readonly memory: Allocation;
  /** The chunks at the end that do not fill a block yet. */
  private looseCount = 0;
  private looseBytes = 0;

  /** The buffer keeps its content in `chunks`, and begins with what is there. */
  constructor(
    process: Pick<Process, "allocate">,
    private readonly chunks: Uint8Array[] = [],
  ) {
    this.memory = new Allocation(process);
    for (const { length } of chunks) this.length += length;
    this.charge();
  }

  add(bytes: Uint8Array): void {
    const { chunks } = this;
    chunks.push(bytes);
    this.length += bytes.length;
    this.looseCount++;
    this.looseBytes += bytes.length;
    if (this.looseBytes >= BLOCK_BYTES) {
      if (this.looseCount > 1) chunks.push(Buffer.concat(chunks.splice(-this.looseCount)));
      this.looseCount = 0;
      this.looseBytes = 0;
    }
    this.charge();
  }

  /** Empties the buffer, and returns its content followed by `last`. */
  take(last?: Uint8Array): Buffer {
    const bytes = Buffer.concat(last ? [...this.chunks, last] : this.chunks);
    this.clear();
    return bytes;
  }

  clear(): void {
    this.chunks.length = 0;
    this.length = 0;
    this.looseCount = 0;
    this.looseBytes = 0;
    this.memory.free();
  }

  private charge(): void {
    this.memory.resize(this.length + this.chunks.length * CHUNK_OVERHEAD);
  }
}
