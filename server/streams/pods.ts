/**
 * The functions for running pods that the API server needs. `cluster/` provides them; without them, requests for logs
 * and streams are refused.
 */
import type { Duplex, Readable, Writable } from "node:stream";
import type { PodLogOptions } from "../../api/kinds/schema/api/core.v1.js";

/** One container of a pod that exists. */
export interface ContainerReference {
  readonly namespace: string;
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
}

export interface CommandStreams {
  readonly stdin?: Readable;
  readonly stdout?: Writable;
  readonly stderr?: Writable;
}

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

export interface ContainerSession {
  /** The exit code of the command or container. */
  readonly exited: Promise<number>;
  resize(size: TerminalSize): void;
  /** Called when the client has disconnected. */
  end(): void;
  /** The runtime's error for a command that could not start. `exited` then has the code that a shell would give. */
  readonly refusal?: string;
}

/** Each chunk is valid only until the next one is requested. */
export interface LogStream extends AsyncIterable<Uint8Array> {
  /** Called when the client has disconnected. */
  end(): void;
}

/** Refusals are errors with the kubelet's text; `status` is its HTTP status (500 when absent). */
export interface StreamingRuntime {
  /** The log as text that is ready to send. With `follow` it ends with the container. */
  logs(target: ContainerReference, options: PodLogOptions): Promise<LogStream>;
  /** `terminal`: the command gets a terminal of this size, and all of its output is on stdout. */
  exec(
    target: ContainerReference,
    command: readonly string[],
    streams: CommandStreams,
    terminal: TerminalSize | undefined,
  ): Promise<ContainerSession>;
  attach(target: ContainerReference, streams: CommandStreams): Promise<ContainerSession>;
  /** Connects to a port of the pod. */
  forward(target: Omit<ContainerReference, "container">, port: number): Promise<Duplex>;
  /**
   * Connects to the address of a pod or a service in the cluster's own network; never to a socket of the machine.
   * Errors have a `code`: ECONNREFUSED, EHOSTUNREACH; ETIMEDOUT (without a delay) for an address that would never
   * answer. `isSimulated`: no real program runs there, only a simulated answer.
   */
  connect(address: string, port: number): Promise<Duplex & { readonly isSimulated?: boolean }>;
}
