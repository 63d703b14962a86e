/** Helpers for commands to report memory use that grows with their input. See `Process.allocate`. */
import type { Process } from "../../kernel/program.js";

/** V8's memory overhead per short string, in bytes. */
export const STRING_OVERHEAD = 40;
/** The overhead of a Uint8Array, whatever its length. */
export const CHUNK_OVERHEAD = 120;
/** The overhead of a Map entry, including its key and value. */
export const ENTRY_OVERHEAD = 120;

/**
 * Returns a string's size in bytes. Measuring also makes V8 flatten the string, which frees the extra memory that a
 * concatenated string holds.
 */
export const textSize = (text: string): number => Buffer.byteLength(text);

/** Accounts for the memory of one buffer. It is released at the latest when the process exits. */
export class Allocation {
  private bytes = 0;

  constructor(private readonly process: Pick<Process, "allocate">) {}

  get size(): number {
    return this.bytes;
  }

  resize(bytes: number): void {
    const growth = bytes - this.bytes;
    this.bytes = bytes;
    if (growth !== 0) this.process.allocate(growth);
  }

  grow(bytes: number): void {
    this.resize(this.bytes + bytes);
  }

  free(): void {
    this.resize(0);
  }
}

const MIN_BYTES_BETWEEN_MEASUREMENTS = 64 * 1024;

/**
 * Tracks the memory of an interpreter's variables. Callers report how many bytes they write, but not what they delete.
 * Once the writes add up to about a quarter of the last total, all variables are measured again.
 */
export class VariableMemory {
  private readonly allocation: Allocation;
  private bytesSinceMeasurement = 0;

  constructor(
    process: Pick<Process, "allocate">,
    private readonly measure: () => number,
  ) {
    this.allocation = new Allocation(process);
  }

  /** Records the bytes written by an assignment. */
  recordWrite(bytes: number): void {
    this.bytesSinceMeasurement += bytes;
    if (this.bytesSinceMeasurement < MIN_BYTES_BETWEEN_MEASUREMENTS + this.allocation.size / 4) return;
    this.bytesSinceMeasurement = 0;
    this.allocation.resize(this.measure());
  }
}
