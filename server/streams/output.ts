import { Writable } from "node:stream";

/**
 * Creates a stream that keeps what is written to it, up to `maxBytes` bytes. `onOverflow` is called for writes beyond
 * that.
 */
export function collectOutput(
  maxBytes: number,
  onOverflow?: () => void,
): { readonly stream: Writable; bytes(): Buffer } {
  const chunks: Buffer[] = [];
  let size = 0;
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      // copied, because the writer may reuse its buffer
      if (size < maxBytes) chunks.push(Buffer.from(chunk.subarray(0, maxBytes - size)));
      size += chunk.length;
      if (size > maxBytes) onOverflow?.();
      done();
    },
  });
  return { stream, bytes: () => Buffer.concat(chunks) };
}
