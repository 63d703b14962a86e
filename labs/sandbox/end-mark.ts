/** Detects the end of a command in terminal output, which is signalled by `<mark><exit code>;`. */

export interface MarkedOutput {
  /** What the command has written. */
  readonly bytes: Uint8Array;
  /** The exit code, set once the command has ended. */
  readonly exitCode?: number;
}

/**
 * Returns a function that searches each chunk of output for the end mark. Bytes that may be the start of the mark are
 * held back until the next chunk. The mark's first character must occur only once in the mark.
 */
export function createEndFinder(mark: string): (chunk: Uint8Array) => MarkedOutput {
  let pending = Buffer.alloc(0);
  return (chunk) => {
    const buffered = Buffer.concat([pending, chunk]);
    const markIndex = buffered.lastIndexOf(mark[0] ?? "");
    const tail = markIndex < 0 ? "" : buffered.toString("latin1", markIndex);
    const mayBeMark = tail !== "" && (mark.startsWith(tail) || tail.startsWith(mark));
    if (!mayBeMark) {
      pending = Buffer.alloc(0);
      return { bytes: buffered };
    }

    pending = buffered.subarray(markIndex);
    const bytes = buffered.subarray(0, markIndex);
    const [, code] = /^(\d+);/.exec(tail.slice(mark.length)) ?? [];
    return code === undefined ? { bytes } : { bytes, exitCode: Number(code) };
  };
}
