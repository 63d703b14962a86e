/** Connects a process's standard streams to a client or terminal. */
import type { ProcessStreams, WindowSize } from "../container.js";
import { type ByteSink, type ByteSource, type Descriptor, NULL, reading, writing } from "../kernel/descriptor.js";
import type { Kernel } from "../kernel/kernel.js";
import { sinkOf, sourceOf } from "../kernel/node-streams.js";
import { createTerminal, type OpenTerminal } from "../kernel/terminal.js";

interface Wiring {
  readonly descriptors: ReadonlyMap<number, Descriptor>;
  readonly terminal?: OpenTerminal;
}

/** An input that never produces data. */
const SILENCE: ByteSource = { take: () => () => {}, untake: () => {} };
const NOWHERE = NULL.sink as ByteSink;

export const joined = (stdin: Descriptor, stdout: Descriptor, stderr: Descriptor): Wiring => ({
  descriptors: new Map([stdin, stdout, stderr].entries()),
});

/** Creates streams on a new terminal. The caller must then make its process the foreground process. */
export function onTerminal(
  kernel: Kernel,
  size: WindowSize,
  input: ByteSource = SILENCE,
  output: ByteSink = NOWHERE,
): Wiring {
  const terminal = createTerminal({ input, output, size, signal: (group, name) => void kernel.signal(-group, name) });
  return { ...joined(terminal.descriptor, terminal.descriptor, terminal.descriptor), terminal };
}

/** The streams of a command that a client runs in a container. */
export function forCommand(
  kernel: Kernel,
  { stdin, stdout, stderr }: ProcessStreams,
  size: WindowSize | undefined,
): Wiring {
  const [source, sink] = [stdin && sourceOf(stdin), stdout && sinkOf(stdout)];
  if (size) return onTerminal(kernel, size, source, sink);
  return joined(source ? reading(source) : NULL, sink ? writing(sink) : NULL, stderr ? writing(sinkOf(stderr)) : NULL);
}

/** Sends the terminal's signals to this process and its group. */
export function lead({ terminal }: Wiring, pid: number): void {
  if (terminal) terminal.descriptor.terminal.foreground = pid;
}
