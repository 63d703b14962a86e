import type { Writable } from "node:stream";
import { finished } from "node:stream/promises";

/** Resolves when all written data is sent. */
export async function flush(stream: Writable | undefined): Promise<void> {
  if (!stream) return;
  if (!stream.writableEnded) stream.end();
  // the client may have disconnected
  await finished(stream, { readable: false }).catch(() => {});
}
