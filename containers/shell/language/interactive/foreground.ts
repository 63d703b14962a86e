/** Programs in the foreground of a terminal: ^C ends them, and ^Z stops them. */
import type { Descriptor } from "../../../kernel/descriptor.js";
import type { Child } from "../../../program.js";
import { jobLine, stateOf } from "../jobs.js";
import type { Shell } from "../shell.js";
import { TerminalGate } from "./gate.js";

/** 128 + SIGTSTP. */
const STOPPED = 148;

/** Creates the streams for a program that ^Z can suspend. Undefined if the shell has no terminal. */
export function gateFor({
  process,
  isInteractive,
}: Shell): { readonly gate: TerminalGate; readonly descriptors: ReadonlyMap<number, Descriptor> } | undefined {
  const { descriptors } = process;
  const own = [...descriptors.values()].find(({ terminal }) => terminal);
  if (!isInteractive || !own?.terminal) return undefined;
  const { terminal } = own;
  const gate = new TerminalGate({ ...own, terminal });
  const gated = [...descriptors].map(([number, descriptor]): [number, Descriptor] => [
    number,
    descriptor.terminal === terminal ? gate.descriptor : descriptor,
  ]);
  return { gate, descriptors: new Map(gated) };
}

/** Waits until the programs exit, or become a stopped job through ^Z. Returns the last one's exit code. */
export async function waitInForeground(
  shell: Shell,
  children: readonly Child[],
  gate: TerminalGate,
  text: string,
): Promise<number> {
  const { terminal } = gate.descriptor;
  const before = terminal.stop;
  const last = children[children.length - 1];
  for (const { pid } of children) terminal.groups.add(pid);
  gate.set("foreground");
  const stopped = new Promise<undefined>((resolve) => {
    terminal.stop = () => resolve(undefined);
  });
  try {
    const status = await shell.process.until(Promise.race([last.exited, stopped]));
    if (status !== undefined) return status;
    gate.set("stopped");
    const job = shell.jobs.list().find((candidate) => candidate.gate === gate) ?? shell.jobs.add(children, text, gate);
    await shell.print(`\n${jobLine(shell, job, stateOf(job), "+")}`);
    return STOPPED;
  } finally {
    for (const { pid } of children) terminal.groups.delete(pid);
    terminal.stop = before;
  }
}
