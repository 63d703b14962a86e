/** Detects the end of a command in terminal output, which is signalled by `<mark><exit code>;`. */

export interface MarkedOutput {
  /** What the command has written. */
  readonly bytes: Uint8Array;
  /** The exit code, set once the command has ended. */
  readonly code?: number;
}

/**
 * Returns a function that scans each chunk of output, holding back only a possible start of the mark. The mark's first
 * character must not recur in it.
 */
export function createEndFinder(mark: string): (chunk: Uint8Array) => MarkedOutput {
  let pending = Buffer.alloc(0);
  return (chunk) => {
    const all = Buffer.concat([pending, chunk]);
    const markIndex = all.lastIndexOf(mark[0] ?? "");
    const rest = markIndex < 0 ? "" : all.toString("latin1", markIndex);
    const isPart = rest !== "" && (mark.startsWith(rest) || rest.startsWith(mark));
    pending = isPart ? all.subarray(markIndex) : Buffer.alloc(0);
    const [, code] = /^(\d+);/.exec(isPart ? rest.slice(mark.length) : "") ?? [];
    return { bytes: isPart ? all.subarray(0, markIndex) : all, ...(code === undefined ? {} : { code: Number(code) }) };
  };
}
