import { fstatSync } from "node:fs";
import { print } from "./print.js";

/** Long enough for a reader such as `head` to exit. */
const PROBE_DELAY_MS = 1000;

let onBrokenPipe = (): void => process.exit();

/** Ends the command without an error when its output is no longer read, as in `mockube why pod/web-0 | head -1`. */
export function exitOnBrokenPipe(): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on("error", (error: NodeJS.ErrnoException) => {
      // a warning that does not fit on the disk must not end a cluster
      if (stream === process.stderr && (error.code === "ENOSPC" || error.code === "EDQUOT")) return;
      if (error.code !== "EPIPE") throw error;
      onBrokenPipe();
    });
}

/** For a command that must shut down gracefully: resolves when its output is no longer read. */
export const untilBrokenPipe = (): Promise<void> =>
  new Promise((resolve) => {
    onBrokenPipe = resolve;
  });

/** Prints an empty line after the last output, because only a write shows that the reader of a pipe has ended. */
export function probePipe(): void {
  if (fstatSync(1).isFIFO()) setTimeout(() => print(""), PROBE_DELAY_MS).unref();
}
