import type { Writable } from "node:stream";
import { finished } from "node:stream/promises";

/** Ends a stream, and resolves when all data written to it has been sent. */
export async function endAndFlush(stream: Writable | undefined): Promise<void> {
  if (!stream) return;
  if (!stream.writableEnded) stream.end();
  // Ignore errors, because the client may have disconnected.
  await finished(stream, { readable: false }).catch(() => {});
}
