import type { Readable } from "node:stream";

/** Reads everything that a stream has buffered. `read()` without a size returns only the first chunk. */
export function readBuffered(stream: Readable): Buffer {
  const chunks: Buffer[] = [];
  for (let chunk = stream.read(); chunk !== null; chunk = stream.read()) chunks.push(chunk);
  return Buffer.concat(chunks);
}
