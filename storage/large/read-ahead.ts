/**
 * Brings a large file into the system's cache, in another thread. A large cluster that starts again reads most of its
 * objects, which lie all over the file. If they come from the disk one by one, that takes longer than all else.
 */
import { closeSync, openSync, readv, statSync } from "node:fs";
import { totalmem } from "node:os";

const MIB = 1024 * 1024;
/** Smaller files are read soon enough when they are needed. */
const LARGE_BYTES = 256 * MIB;
/** One call fills the same buffer again and again, so that it goes on while the main thread is busy for seconds. */
const [BUFFER_BYTES, FILLS] = [4 * MIB, 400];

/**
 * Returns a function that ends it. Call that only after the database is closed: closing any descriptor of a file
 * removes the process's locks on it.
 */
export function readAhead(file: string, largeBytes = LARGE_BYTES): () => void {
  const { size } = statSync(file);
  // a cache that cannot keep the file would only lose what else it has
  if (size < largeBytes || size > totalmem() / 2) return () => {};
  const descriptor = openSync(file, "r");
  const buffers = new Array<Buffer>(FILLS).fill(Buffer.allocUnsafe(BUFFER_BYTES));
  let isClosed = false;
  // after an error, SQLite reads what it needs and reports it
  const read = (from: number): void =>
    readv(descriptor, buffers, from, (error, bytes) => error || isClosed || bytes === 0 || read(from + bytes));
  read(0);
  return () => {
    isClosed = true;
    closeSync(descriptor);
  };
}
