/**
 * The container runtime interface that `cluster/` provides to the API server. Without it, log and streaming requests
 * are rejected.
 */
import type { Duplex, Readable, Writable } from "node:stream";
import type { Pod, PodLogOptions } from "../../api/kinds/schema/api/core.v1.js";

/** Identifies a container of an existing pod. */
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
  disconnect(): void;
  /** The runtime's error for a command that could not start. `exited` then has the code that a shell would give. */
  readonly refusal?: string | undefined;
  /** Resolves if the node loses its power. `exited` then stays pending for as long as the node is off, and rejects. */
  readonly poweredOff?: Promise<void>;
}

/** Follows a node through its next loss of power. */
export interface PowerWatch {
  isLost(): boolean;
  readonly lost: Promise<void>;
  /** Resolves after the loss, when the node has returned or was removed. */
  readonly silenceEnded: Promise<void>;
  close(): void;
}

/** Each chunk is valid only until the next one is requested. */
export interface LogStream extends AsyncIterable<Uint8Array> {
  /** Called when the client has disconnected. */
  end(): void;
}

export interface KubeletDialError {
  /** As `address:port`. */
  readonly endpoint: string;
  /** In the words of Go's net package. */
  readonly message: string;
}

export type ServedAt = { readonly kind: "Service" } | { readonly kind: "Pod"; readonly port: number };

/** Streaming operations on pods. Errors have the kubelet's message, and an HTTP `status` that defaults to 500. */
export interface StreamingRuntime {
  /** Says why the API server cannot connect to a node's kubelet, if that is known without trying. */
  findKubeletError?(node: string): KubeletDialError | undefined;
  /** Says why nothing will ever answer at a Service or at a pod's port, if that is known without trying. */
  explainUnserved?(target: { readonly namespace: string; readonly name: string } & ServedAt): string | undefined;
  watchPower?(node: string): PowerWatch;
  /**
   * Opens a container's log, formatted for the client. With `follow`, the stream stays open until the container exits.
   */
  logs(target: ContainerReference, options: PodLogOptions): Promise<LogStream>;
  /** Runs a command. With `terminal`, it gets a TTY of that size, and all output goes to stdout. */
  exec(
    target: ContainerReference,
    command: readonly string[],
    streams: CommandStreams,
    terminal: TerminalSize | undefined,
  ): Promise<ContainerSession>;
  attach(target: ContainerReference, streams: CommandStreams): Promise<ContainerSession>;
  /**
   * Called before a client's port-forward session is accepted. The returned function is called whenever the session
   * forwards a connection, and when it ends.
   */
  onPortForwardSession?(pod: Pod): (() => void) | undefined;
  /** Connects to a port of the pod. */
  portForward(target: Omit<ContainerReference, "container">, port: number): Promise<Duplex>;
  /**
   * Connects to a pod or Service address in the simulated network, never to a host socket. Rejects with ECONNREFUSED,
   * EHOSTUNREACH or an immediate ETIMEDOUT. `isSimulated` means that no real program is behind the connection.
   * `from` is the client as NetworkPolicies see it, which is the host by default.
   */
  connect(address: string, port: number, from?: string): Promise<Duplex & { readonly isSimulated?: boolean }>;
}
