/** Connects the standard streams of a real container to its log, and to the clients that attach. */
import type { Readable, Writable } from "node:stream";
import type { Clock } from "../../client/component/types.js";
import type { ContainerConfig, ProcessSession, ProcessStreams, WindowSize } from "../../containers/contract/index.js";
import { ContainerInput } from "../../simulation/runtime/input.js";
import { ContainerOutput } from "../../simulation/runtime/output.js";
import type { RuncProcess } from "./runc.js";

async function copyOutput(from: Readable | undefined, to: ContainerOutput): Promise<void> {
  for await (const bytes of from ?? []) await new Promise((resolve) => to.write(bytes, resolve));
}

async function copyInput({ reader: { source } }: ContainerInput, to: Writable): Promise<void> {
  const read = () => new Promise<Uint8Array | undefined>((resolve) => source?.read(resolve));
  for (let bytes = await read(); bytes; bytes = await read()) await new Promise((resolve) => to.write(bytes, resolve));
  to.end();
}

export class ContainerStreams {
  terminalSize: WindowSize = { columns: 80, rows: 24 };
  private readonly stdout: ContainerOutput;
  private readonly stderr: ContainerOutput;
  private readonly input: ContainerInput | undefined;
  private readonly isOnce: boolean;
  private main: RuncProcess | undefined;

  constructor({ stdin = false, stdinOnce, tty, stdout, stderr }: ContainerConfig, clock: Clock) {
    this.stdout = new ContainerOutput(stdout, clock, stdin);
    this.stderr = new ContainerOutput(stderr, clock, stdin);
    // As with containerd, `stdinOnce` has no effect with a terminal.
    this.isOnce = stdinOnce === true && !tty;
    this.input = stdin ? new ContainerInput(this.isOnce) : undefined;
  }

  /** Resolves once all output of the process is in the log. */
  async connect(main: RuncProcess): Promise<void> {
    this.main = main;
    main.resize?.(this.terminalSize);
    if (this.input) void copyInput(this.input, main.stdin);
    else main.stdin.end();
    await Promise.all([copyOutput(main.stdout, this.stdout), copyOutput(main.stderr, this.stderr)]);
  }

  attach({ stdin, stdout, stderr }: ProcessStreams, exited: Promise<number>): ProcessSession {
    const detached = Promise.withResolvers<void>();
    const cleanups = [
      // With `stdinOnce`, a client that has closed its input keeps receiving output.
      stdin && this.input?.attach(stdin, () => this.isOnce || detached.resolve()),
      stdout && this.stdout.attach(stdout),
      stderr && this.stderr.attach(stderr),
    ];
    const disconnect = (): void => {
      for (const cleanup of cleanups) cleanup?.();
    };
    return {
      exited: Promise.race([exited, detached.promise.then(disconnect).then(() => 0)]),
      resize: (size) => {
        this.terminalSize = size;
        this.main?.resize?.(size);
      },
      disconnect,
    };
  }

  markLogRead(): void {
    this.stdout.markLogRead();
    this.stderr.markLogRead();
  }
}
