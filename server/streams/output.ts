import { Writable } from "node:stream";

/** A stream that keeps what is written to it, up to `most` bytes. `onOverflow` is called for writes beyond that. */
export function collectOutput(most: number, onOverflow?: () => void): { readonly stream: Writable; bytes(): Buffer } {
  const chunks: Buffer[] = [];
  let size = 0;
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      // copied, because the writer may reuse its buffer
      if (size < most) chunks.push(Buffer.from(chunk.subarray(0, most - size)));
      size += chunk.length;
      if (size > most) onOverflow?.();
      done();
    },
  });
  return { stream, bytes: () => Buffer.concat(chunks) };
}
