/** Streams a program's data through zlib. */
import type { Gunzip, Gzip } from "node:zlib";
import type { Process } from "../../kernel/program.js";

/** The input chunk size. It is small because decompression can expand it a thousandfold. */
const INPUT_CHUNK_BYTES = 8192;

/** The input is not compressed, or is broken. */
export class ZipError extends Error {}

export async function* streamThroughZlib(
  process: Process,
  chunks: AsyncIterable<Uint8Array>,
  engine: Gzip | Gunzip,
): AsyncGenerator<Uint8Array, void> {
  const outputChunks: Uint8Array[] = [];
  let failure: ZipError | undefined;
  engine.on("data", (bytes: Uint8Array) => outputChunks.push(bytes));
  engine.on("error", ({ code }: NodeJS.ErrnoException) => {
    failure ??= new ZipError(code === "Z_BUF_ERROR" ? "unexpected end of file" : "invalid magic");
  });

  // On an error, zlib closes the stream without calling the write callback. So "close" must also end the current wait.
  let wake = (): void => {};
  engine.on("close", () => wake());
  const runAndWait = async (operation: (done: () => void) => void): Promise<void> => {
    const ended = new Promise<void>((resolve) => {
      wake = resolve;
      operation(resolve);
    });
    await process.until(process.awaitHost(ended));
    if (failure) throw failure;
  };

  try {
    for await (const bytes of chunks) {
      for (let offset = 0; offset < bytes.length; offset += INPUT_CHUNK_BYTES) {
        await runAndWait((done) => engine.write(bytes.subarray(offset, offset + INPUT_CHUNK_BYTES), () => done()));
        yield* outputChunks.splice(0);
      }
    }
    // After `end`, the wait finishes with the "close" event.
    await runAndWait(() => engine.end());
    yield* outputChunks.splice(0);
  } finally {
    engine.destroy();
  }
}
