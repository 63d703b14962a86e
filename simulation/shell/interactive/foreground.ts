/** Programs in the foreground of a terminal: ^C ends them, and ^Z stops them. */

import type { Child } from "../../kernel/child.js";
import type { Descriptor } from "../../kernel/streams/descriptor.js";
import { describeJobState, type ShellJob } from "../state/jobs.js";
import type { Shell } from "../state/shell.js";
import { TerminalGate } from "./gate.js";

/** 128 + SIGTSTP. */
const STOPPED_STATUS = 148;

/**
 * Wraps the shell's terminal in a `TerminalGate`, which holds back a program's I/O after ^Z. Returns the gate and the
 * program's descriptors, or undefined if the shell is not interactive or has no terminal.
 */
export function createTerminalGate({
  process,
  isInteractive,
}: Shell): { readonly gate: TerminalGate; readonly descriptors: ReadonlyMap<number, Descriptor> } | undefined {
  const { descriptors } = process;
  const terminalDescriptor = isInteractive ? descriptors.values().find(({ terminal }) => terminal) : undefined;
  if (!terminalDescriptor?.terminal) return undefined;
  const { terminal } = terminalDescriptor;
  const gate = new TerminalGate({ ...terminalDescriptor, terminal });
  const gated = [...descriptors].map(([fd, descriptor]): [number, Descriptor] => [
    fd,
    descriptor.terminal === terminal ? gate.descriptor : descriptor,
  ]);
  return { gate, descriptors: new Map(gated) };
}

/**
 * Waits for the last child to exit, and returns its exit code. If the user presses ^Z first, the children become a
 * stopped job, and the result is STOPPED_STATUS.
 */
export async function waitInForeground(
  shell: Shell,
  children: readonly Child[],
  gate: TerminalGate,
  commandText: string,
): Promise<number> {
  const { terminal } = gate.descriptor;
  const previousStopHandler = terminal.stop;
  const last = children[children.length - 1];
  for (const { pid } of children) terminal.groups.add(pid);
  gate.setState("foreground");
  const stopped = new Promise<undefined>((resolve) => {
    terminal.stop = () => resolve(undefined);
  });

  try {
    const status = await shell.process.until(Promise.race([last.exited, stopped]));
    if (status !== undefined) return status;

    // The user pressed ^Z. The job is already listed if it was resumed with `fg`.
    gate.setState("stopped");
    const job =
      shell.jobs.list().find((candidate) => candidate.gate === gate) ?? shell.jobs.add(children, commandText, gate);
    await shell.printStderr(`\n${formatJobLine(shell, job, describeJobState(job), "+")}`);
    return STOPPED_STATUS;
  } finally {
    for (const { pid } of children) terminal.groups.delete(pid);
    terminal.stop = previousStopHandler;
  }
}

/** Formats a line of `jobs`. Dash and busybox include the command only in interactive shells. */
export function formatJobLine(
  { isBash, isDash, isInteractive }: Shell,
  { number, text, status }: ShellJob,
  state: string,
  mark: string,
): string {
  if (isBash)
    return `[${number}]${mark}  ${state.padEnd(23)} ${text}${status === undefined && state === "Running" ? " &" : ""}\n`;
  const head = isDash ? `[${number}] ${mark} ${state}` : `[${number}]${mark}  ${state}`;
  return `${head.padEnd(33)}${isInteractive ? text : ""}\n`;
}
