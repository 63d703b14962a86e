import type { Process } from "../../kernel/program.js";
import type { Signal } from "../../kernel/signals.js";

/** Handles these signals from now on. The returned function waits for the next one. */
export function waitForSignals(process: Process, ...names: readonly Signal[]): () => Promise<Signal> {
  const received: Signal[] = [];
  let notify: (() => void) | undefined;
  for (const name of names)
    process.on(name, () => {
      received.push(name);
      notify?.();
    });
  return async () => {
    while (received.length === 0) {
      const nextSignal = new Promise<void>((resolve) => {
        notify = resolve;
      });
      await process.until(nextSignal);
    }
    return received.shift() as Signal;
  };
}

/** Installs handlers for the termination signals, and returns a function that waits for one. */
export const trapStopSignals = (process: Process): (() => Promise<Signal>) =>
  waitForSignals(process, "TERM", "INT", "QUIT");
