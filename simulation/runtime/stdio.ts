/** Connects a process's standard streams to a client or terminal. */
import type { ByteSink, ProcessStreams, WindowSize } from "../../containers/contract/index.js";
import type { Kernel } from "../kernel/kernel.js";
import {
  type ByteSource,
  DEV_NULL,
  type Descriptor,
  readableDescriptor,
  writableDescriptor,
} from "../kernel/streams/descriptor.js";
import { toByteSink, toByteSource } from "../kernel/streams/node-streams.js";
import { createTerminal, type OpenTerminal } from "../kernel/streams/terminal.js";

interface Stdio {
  readonly descriptors: ReadonlyMap<number, Descriptor>;
  readonly terminal?: OpenTerminal;
}

/** An input that never produces data. */
const IDLE_INPUT: ByteSource = { read: () => () => {}, unread: () => {} };
const NULL_SINK = DEV_NULL.sink as ByteSink;

export const createStdio = (stdin: Descriptor, stdout: Descriptor, stderr: Descriptor): Stdio => ({
  descriptors: new Map([stdin, stdout, stderr].entries()),
});

/** Creates streams on a new terminal. The caller must then make its process the foreground process. */
export function terminalStdio(
  kernel: Kernel,
  size: WindowSize,
  input: ByteSource = IDLE_INPUT,
  output: ByteSink = NULL_SINK,
): Stdio {
  // As in kill(2), a negative ID addresses a process group.
  const terminal = createTerminal({ input, output, size, signal: (group, name) => void kernel.signal(-group, name) });
  return { ...createStdio(terminal.descriptor, terminal.descriptor, terminal.descriptor), terminal };
}

/** Creates the standard streams for an exec command. If `size` is given, they are on a new terminal of that size. */
export function commandStdio(
  kernel: Kernel,
  { stdin, stdout, stderr }: ProcessStreams,
  size: WindowSize | undefined,
): Stdio {
  const source = stdin && toByteSource(stdin);
  const sink = stdout && toByteSink(stdout);
  if (size) return terminalStdio(kernel, size, source, sink);
  return createStdio(
    source ? readableDescriptor(source) : DEV_NULL,
    sink ? writableDescriptor(sink) : DEV_NULL,
    stderr ? writableDescriptor(toByteSink(stderr)) : DEV_NULL,
  );
}

/** Sends the terminal's signals to this process and its group. */
export function setForeground({ terminal }: Stdio, pid: number): void {
  if (terminal) terminal.descriptor.terminal.foreground = pid;
}
