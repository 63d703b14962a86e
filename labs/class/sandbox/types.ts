/** The sandbox in which a learner's kubectl runs. */
import type { Duplex, Readable } from "node:stream";
import type { WindowSize } from "../../../containers/container.js";

export interface SandboxedCommand {
  /** The arguments of kubectl. */
  readonly args: readonly string[];
  /**
   * A path in the sandbox, which is the same in the learner's shell. Where the sandbox has no such folder, kubectl runs
   * in `/`.
   */
  readonly folder: string;
  /** HOME, KUBECONFIG, TERM, KUBE_EDITOR, …: the sandbox leaves out what kubectl does not know. */
  readonly env: Readonly<Record<string, string>>;
  /** Its standard streams are a terminal of this size; otherwise three pipes. */
  readonly terminal?: WindowSize;
}

export interface SandboxedProcess {
  /** What it writes; on a terminal, everything is in `stdout`. */
  readonly stdout: Readable;
  readonly stderr?: Readable;
  /**
   * Undefined is the end: of the input, or of the terminal and with it of kubectl. False: wait for `ready` before
   * writing more.
   */
  write(bytes: Uint8Array | undefined): boolean;
  ready(): Promise<void>;
  resize(size: WindowSize): void;
  signal(name: SandboxSignal): void;
  /** The exit code, as a shell has it: 128 and the signal's number. What it has written may still be in the streams. */
  readonly exited: Promise<number>;
}

export type SandboxSignal = "SIGINT" | "SIGTERM" | "SIGKILL";

/** kubectl was not started. The message is a sentence for the learner. */
export class SandboxBusy extends Error {
  override readonly name = "SandboxBusy";
}

export interface Sandbox {
  /** Error: SandboxBusy, when too many commands run already, or the arguments are too long. */
  run(command: SandboxedCommand): Promise<SandboxedProcess>;
  /**
   * Connects to a port on which a command in the sandbox listens, for `kubectl port-forward`. Errors: the system's,
   * such as ECONNREFUSED.
   */
  connect(port: number): Promise<Duplex>;
  /** Ends all commands, and resolves when nothing of the sandbox is left on the machine. */
  close(): Promise<void>;
}

export interface SandboxOptions {
  /** The learner's folder on this machine, and its path in the sandbox. */
  readonly home: { readonly source: string; readonly path: string };
  readonly kubectl: string;
  /** What the sandbox reaches, by the port on 127.0.0.1 there: the learner's API server. Gets each connection. */
  readonly ports: Readonly<Record<number, (connection: Duplex) => void>>;
}
