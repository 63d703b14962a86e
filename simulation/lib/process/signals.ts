import type { Signal } from "../../../containers/contract/index.js";
import type { ContainerMachine, Process } from "../../kernel/program.js";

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

/** Splits off a leading signal option, such as `-9`, `-TERM` or `-s TERM`. */
export function splitSignal(words: readonly string[]): { readonly name: string; readonly rest: readonly string[] } {
  const [first = "", second = ""] = words;
  const operandsFrom = (index: number): readonly string[] => words.slice(words[index] === "--" ? index + 1 : index);
  if (first === "-s" || first === "-n") return { name: second, rest: operandsFrom(2) };
  if (/^-[^-]/.test(first)) return { name: first.slice(1), rest: operandsFrom(1) };
  return { name: "TERM", rest: operandsFrom(0) };
}

/**
 * Sends a signal, and returns whether the process exists. A negative `pid` names a process group. If `signal` is
 * undefined, nothing is sent.
 */
export const sendSignal = (machine: ContainerMachine, pid: number, signal: Signal | undefined): boolean =>
  signal
    ? machine.signal(pid, signal)
    : machine.processes().some((info) => (pid < 0 ? info.group === -pid : info.pid === pid));
