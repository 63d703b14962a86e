/** The maximum data that Go puts in one message or frame of a stream: the buffer size of io.Copy. */
export const COPY_BUFFER_BYTES = 32 * 1024;

/** Splits data into chunks of at most `size` bytes, without copying. Empty data is one empty chunk. */
export const splitChunks = (bytes: Buffer, size: number): Buffer[] =>
  Array.from({ length: Math.ceil(bytes.length / size) || 1 }, (_, index) =>
    bytes.subarray(index * size, (index + 1) * size),
  );
