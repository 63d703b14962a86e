/** The bodies of responses. A large one is sent in pieces, as fast as the client reads. */
import type { Writable } from "node:stream";
import { countWork } from "../../../api/machinery/work.js";
import { SystemError } from "../../errors.js";
import type { Handle } from "../../files/files.js";
import type { Process } from "../../kernel/program.js";
import { toByteSink } from "../../kernel/streams/node-streams.js";
import { toProgramOutput } from "../io/streams.js";

/** A body of at most this size is sent at once. */
export const PIECE_BYTES = 64 * 1024;

interface StreamedBody {
  readonly length: number;
  readonly pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
}

export type WebBody = string | Uint8Array | StreamedBody;

export const sizeOf = (body: WebBody = ""): number =>
  typeof body === "string" ? Buffer.byteLength(body) : body.length;

function* readPieces(handle: Handle, length: number): Generator<Uint8Array> {
  for (let remaining = length; remaining > 0;) {
    const piece = handle.read(Math.min(remaining, PIECE_BYTES));
    // The file has shrunk since its length was announced.
    if (piece.length === 0) throw new SystemError("EIO");
    remaining -= piece.length;
    yield piece;
  }
}

/**
 * Opens a file as a body, or its bytes from `first` to `last`. The file stays open until the request's process ends, so
 * replacing it does not affect a download. Throws SystemError.
 */
export function fileBody(
  process: Process,
  path: string,
  files = process.files,
  range?: { readonly first: number; readonly last: number },
): WebBody {
  const handle = files.open(path, { read: true });
  process.onExit(() => handle.close());
  if (range) handle.seek(range.first);
  const length = range ? range.last + 1 - range.first : handle.stat().size;
  // A file in /proc has content, but no size.
  return length <= PIECE_BYTES ? handle.read(length || PIECE_BYTES) : { length, pieces: readPieces(handle, length) };
}

/** Returns false if the client has left, or the body's source has failed. */
export async function sendPieces(process: Process, { pieces }: StreamedBody, response: Writable): Promise<boolean> {
  const output = toProgramOutput(process, toByteSink(response));
  try {
    for await (const piece of pieces) {
      await output.write(piece);
      countWork(piece.length);
      await process.turn();
    }
    return true;
  } catch (error) {
    if (error instanceof SystemError) return false;
    throw error;
  }
}
