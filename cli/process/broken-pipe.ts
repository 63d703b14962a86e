import { fstatSync } from "node:fs";
import { print } from "../output/print.js";
import { absorbWriteFailure } from "./hang-up.js";

/** How long `probePipe` waits before it writes. This gives a reader such as `head` time to exit. */
const PROBE_DELAY_MS = 1000;
const STDOUT_FD = 1;

let onBrokenPipe = (): void => process.exit();

/** Ends the command without an error when its output is no longer read, as in `mockube why pod/web-0 | head -1`. */
export function exitOnBrokenPipe(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      // Failing to write a warning to a full disk must not stop the cluster.
      if (stream === process.stderr && (error.code === "ENOSPC" || error.code === "EDQUOT")) return;
      const isTerminalClosed = stream.isTTY && error.code === "EIO";
      if (error.code !== "EPIPE" && !isTerminalClosed) throw error;
      if (!absorbWriteFailure({ isTerminalClosed })) onBrokenPipe();
    });
  }
}

/** Resolves when the output pipe closes. Replaces the default exit, for commands that must shut down gracefully. */
export const untilBrokenPipe = (): Promise<void> =>
  new Promise((resolve) => {
    onBrokenPipe = resolve;
  });

/**
 * Prints an empty line after a delay if stdout is a pipe, because a closed pipe can be detected only by writing to it.
 */
export function probePipe(): void {
  if (fstatSync(STDOUT_FD).isFIFO()) setTimeout(() => print(""), PROBE_DELAY_MS).unref();
}
