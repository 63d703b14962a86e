import { countWork, type Pausable } from "../../../../api/machinery/work.js";
import type { Process } from "../../../kernel/program.js";
import { Allocation } from "../../../lib/process/memory.js";
import { isArray, isObject, type JqJson } from "./json.js";
import { forEach, type JqStream } from "./stream.js";

const ELEMENT_BYTES = 8;
const ENTRY_BYTES = 32;
const MIN_BYTES_BETWEEN_MEASUREMENTS = 1024 * 1024;
/** Looking for other references to a smaller value costs more than it is worth. */
const MIN_SHARED_BYTES = 256;

/** The size of a value without that of its children, in bytes. */
export function shallowSize(value: JqJson): number {
  if (typeof value === "string") return value.length;
  if (isArray(value)) return value.length * ELEMENT_BYTES;
  return isObject(value) ? value.size * ENTRY_BYTES : 0;
}

/** Stops at `maxBytes`, because values that share their parts can be exponentially large. */
function measure(roots: JqJson[], maxBytes: number): number {
  const pending = roots;
  const seen = new Set<JqJson>();
  let bytes = 0;
  for (let value = pending.pop(); value !== undefined && bytes < maxBytes; value = pending.pop()) {
    const size = shallowSize(value);
    if (isArray(value) || isObject(value)) {
      if (size >= MIN_SHARED_BYTES && seen.size === seen.add(value).size) continue;
      for (const child of value.values()) if (typeof child !== "number") pending.push(child);
    }
    bytes += size;
  }
  countWork(bytes);
  return Math.min(bytes, maxBytes);
}

/**
 * Accounts for the memory that a filter accumulates. Whenever that may have doubled, it measures the values that
 * unfinished loops and calls are holding.
 */
export class JqMemory {
  private readonly holders = new Set<{ readonly value: JqJson }>();
  private readonly allocation: Allocation;
  private bytesSinceMeasurement = 0;

  constructor(process: Pick<Process, "allocate">) {
    this.allocation = new Allocation(process);
  }

  /** Records a value that has just been computed, and returns it. */
  track<T extends JqJson>(value: T, bytes = shallowSize(value)): T {
    countWork(bytes);
    this.bytesSinceMeasurement += bytes;
    const { size } = this.allocation;
    if (this.bytesSinceMeasurement < MIN_BYTES_BETWEEN_MEASUREMENTS + size) return value;
    const roots = Array.from(this.holders, (holder) => holder.value);
    this.allocation.resize(measure([value, ...roots], size + this.bytesSinceMeasurement));
    this.bytesSinceMeasurement = 0;
    return value;
  }

  /** Counts the holder's value until the returned function is called. */
  hold(holder: { readonly value: JqJson }): () => void {
    if (this.holders.has(holder)) return () => {};
    this.holders.add(holder);
    return () => this.holders.delete(holder);
  }

  *collect<T extends JqJson>(values: JqStream<T>): Pausable<T[]> {
    const array: T[] = [];
    const release = this.hold({ value: array });
    try {
      yield* forEach(values, (value) => array.push(value));
      return array;
    } finally {
      release();
    }
  }

  /** Forgets the holders of a filter that has ended. */
  reset(): void {
    if (this.holders.size > 0) this.holders.clear();
  }
}
