import { fstatSync } from "node:fs";
import { print } from "./print.js";

/** `head` has ended after this time. */
const LAST_LINE_MS = 1000;

let react = (): void => process.exit();

/** Ends the command without an error when its output is no longer read, as in `mockube why pod/web-0 | head -1`. */
export function endWhenUnread(): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
      react();
    });
}

/** For a command that must stop in order: resolves when its output is no longer read. */
export const untilUnread = (): Promise<void> =>
  new Promise((resolve) => {
    react = resolve;
  });

/** Prints an empty line after the last output, because only a write shows that the reader of a pipe has ended. */
export function sayLastLine(): void {
  if (fstatSync(1).isFIFO()) setTimeout(() => print(""), LAST_LINE_MS).unref();
}
