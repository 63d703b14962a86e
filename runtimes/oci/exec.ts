/** Connects a command in a real container to its client. */
import type { Readable, Writable } from "node:stream";
import { finished } from "node:stream/promises";
import type { ContainerCommand, ProcessStreams } from "../../containers/contract/index.js";
import type { RuncProcess } from "./runc.js";

/** Copies output to a client. A command goes on after its client has left, so its output is then discarded. */
async function copyOutput(output: Readable | undefined, client: Writable | undefined): Promise<void> {
  if (!output) return;
  if (client?.writable) output.pipe(client, { end: false }).once("unpipe", () => setImmediate(() => output.resume()));
  else output.resume();
  await finished(output);
}

export function connectCommand(
  start: (signal: AbortSignal) => Promise<RuncProcess>,
  { stdin, stdout, stderr }: ProcessStreams,
): ContainerCommand {
  const killing = new AbortController();
  const started = start(killing.signal);
  // A failed start is ignored here, because `startError` reports it.
  const whenRunning = (action: (running: RuncProcess) => void): void => void started.then(action, () => {});
  const run = async (running: RuncProcess): Promise<number> => {
    if (stdin) stdin.pipe(running.stdin);
    else running.stdin.end();
    await Promise.all([copyOutput(running.stdout, stdout), copyOutput(running.stderr, stderr)]);
    return running.exited;
  };
  return {
    startError: started.then(
      () => undefined,
      ({ message }: Error) => message,
    ),
    exited: started.then(run, () => 128),
    resize: (size) => whenRunning((running) => running.resize?.(size)),
    kill() {
      killing.abort();
      whenRunning((running) => running.kill());
    },
    disconnect: () =>
      whenRunning((running) => {
        running.stdin.end();
        for (const output of [running.stdout, running.stderr]) output?.unpipe().resume();
        // Only a command with a terminal gets SIGHUP, and only such a command has `resize`.
        if (running.resize) running.signal("SIGHUP");
      }),
  };
}
