/**
 * Warms the page cache with a large file, on the thread pool. A large cluster reads most of its objects after a
 * restart, and random disk reads would dominate its start time.
 */
import { closeSync, openSync, readv, statSync } from "node:fs";
import { totalmem } from "node:os";

const MIB = 1024 * 1024;
/** Smaller files are fast enough to read on demand. */
const LARGE_BYTES = 256 * MIB;
const BUFFER_BYTES = 4 * MIB;
/** One readv call refills the same buffer many times, so that reading continues while the main thread is blocked. */
const FILLS_PER_READ = 400;

/**
 * Starts reading the file in the background, and returns a function that stops. Call that function only after the
 * database is closed, because closing any descriptor of a file releases the process's locks on it.
 */
export function readAhead(file: string, largeBytes = LARGE_BYTES): () => void {
  const { size } = statSync(file);
  // A file that does not fit in the page cache would only evict other data.
  if (size < largeBytes || size > totalmem() / 2) return () => {};

  const descriptor = openSync(file, "r");
  const buffers = new Array<Buffer>(FILLS_PER_READ).fill(Buffer.allocUnsafe(BUFFER_BYTES));
  let isClosed = false;
  // read errors are ignored here, because SQLite reports them when it reads the file
  const read = (from: number): void =>
    readv(descriptor, buffers, from, (error, bytes) => {
      if (!error && !isClosed && bytes !== 0) read(from + bytes);
    });
  read(0);
  return () => {
    isClosed = true;
    closeSync(descriptor);
  };
}
