/**
 * What a container runs: a small program in this process. It sees only what its Process gives it, and nothing of the
 * host. Only `files/disk.ts` touches the machine's disk; no file of `programs` opens a socket or starts a process.
 */
import type { Duplex } from "node:stream";
import type { ProcessFiles, ProcessUser } from "./files/files.js";
import type { FolderNode } from "./files/node.js";
import type { Descriptor } from "./kernel/descriptor.js";
import type { Signal } from "./kernel/signals.js";

/** Runs to its end and returns the exit code. An uncaught SystemError is printed, and the exit code is 1. */
export type Program = (process: Process) => number | Promise<number>;

export interface ProgramInput {
  /** The next bytes, at least one; undefined at the end. */
  read(): Promise<Uint8Array | undefined>;
  /** Puts back bytes that were read too far, for the next reader. */
  unread(bytes: Uint8Array): void;
}

export interface ProgramOutput {
  /** Resolves when there is room for more. When the reader has gone, SIGPIPE ends the program. */
  write(data: string | Uint8Array): Promise<void>;
}

/**
 * A running program. It must do all its waiting through this object: when the process ends, every wait throws `Ended`,
 * which the program may not swallow.
 */
export interface Process {
  readonly pid: number;
  readonly parent: number;
  /** The command line. The first word is the name that the program was called with. */
  readonly args: readonly string[];
  /** The process's own copy. */
  readonly env: Map<string, string>;
  /** The container's files, for the process's user and working directory. */
  readonly files: ProcessFiles;
  readonly stdin: ProgramInput;
  readonly stdout: ProgramOutput;
  readonly stderr: ProgramOutput;
  /** All open streams by number; 0 to 2 are those above. */
  readonly descriptors: ReadonlyMap<number, Descriptor>;
  readonly machine: ContainerMachine;
  /** Milliseconds of the cluster's clock. */
  now(): number;
  /** Waits on the cluster's clock. */
  sleep(ms: number): Promise<void>;
  /**
   * Calls `run` after this time, unless the returned function is called first, or the process ends. An error in `run`
   * ends the process.
   */
  after(ms: number, run: () => void): () => void;
  /** Lets other work run. Await it in every long loop that does not read, write or sleep. */
  turn(): Promise<void> | undefined;
  /**
   * Declares that the process now holds this many more bytes, or fewer if negative. Call it for all data that grows
   * with the input. Beyond the container's limit, or the memory of all containers, the OOM killer strikes, and the call
   * may throw `ProcessEnded`.
   */
  allocate(bytes: number): void;
  /** Waits for something outside the container. */
  until<T>(promise: Promise<T>): Promise<T>;
  /**
   * Sets the action for a signal. The default ends the process, except for a container's first process, which ignores
   * the signal.
   */
  on(signal: Signal, action: (() => void) | "ignore" | "default"): void;
  /**
   * Starts another program. Error: SystemError when it does not exist (ENOENT), or the user may not run it (EACCES,
   * ENOEXEC).
   */
  run(start: ProcessStart): Child;
  /**
   * Continues as another program, as a shell's `exec` does; the caller must return its exit code. Errors: as for `run`,
   * and then nothing has changed.
   */
  become(args: readonly string[], env?: ReadonlyMap<string, string>): Promise<number>;
  /** Replaces one of the process's streams, or closes it. */
  assign(number: number, descriptor: Descriptor | undefined): void;
}

export interface ProcessStart {
  readonly args: readonly string[];
  /** Runs this program instead of the one that `args[0]` names. */
  readonly program?: Program;
  /** The parent's when absent. */
  readonly env?: ReadonlyMap<string, string>;
  readonly descriptors?: ReadonlyMap<number, Descriptor>;
  readonly files?: ProcessFiles;
  /** The process leads a new process group, to which a terminal can send its signals. */
  readonly leads?: true;
}

export interface Child {
  readonly pid: number;
  /** The exit code; 128 plus the signal's number when a signal ended the process. */
  readonly exited: Promise<number>;
  /** The signal that ended the process. */
  readonly endedBy: Signal | undefined;
  signal(signal: Signal): void;
}

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly args: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly uid: number;
  readonly user: ProcessUser;
  /** The working directory. */
  readonly folder: string;
  /** Milliseconds of the clock. */
  readonly startedAt: number;
}

/** The parts of a container that all its processes share. */
export interface ContainerMachine {
  readonly hostname: string;
  /** The container's main process; 1 unless containers share their processes. */
  readonly first: number;
  readonly network: NetworkStack;
  /** What root may do in the container, as Linux's bits. */
  readonly capabilities: bigint;
  processes(): readonly ProcessInfo[];
  /** Sends a signal to a process, or with a negative number to a process group. False: it does not exist. */
  signal(pid: number, signal: Signal): boolean;
  /** `/proc/1/root` for a process of another container: its files without mounts. */
  rootOf(pid: number): FolderNode | undefined;
  /** An open stream of a process, as in `/proc/1/fd/1`. */
  descriptor(pid: number, number: number): Descriptor | undefined;
}

/** A network interface that a program has added. */
export interface NetworkLink {
  readonly index: number;
  /** `dummy` */
  readonly type: string;
  readonly isUp: boolean;
}

/** What CoreDNS does in a pod. */
export interface PodNames {
  /** Answers a DNS message; undefined: no answer. */
  answer(
    message: Uint8Array,
    from: { readonly address: string; readonly port: number },
  ): Promise<Uint8Array | undefined>;
  /** Serves DNS over TCP. */
  accept(connection: Duplex): void;
  /** What it serves over HTTP: its health and metrics. */
  readonly pages: readonly { readonly port: number; readonly path: string; text(): string }[];
}

export interface PodNamesOptions {
  readonly corefile: string;
  /** The container's `/etc/hosts`. */
  readonly hosts: string;
  readonly env: Readonly<Record<string, string>>;
  /** Gets the lines of its log. */
  print(line: string): void;
}

/** The pod's place in the cluster's network. */
export interface NetworkStack {
  readonly address: string;
  /** Interfaces that programs of this container have added, by name. */
  readonly links: Map<string, NetworkLink>;
  /** Sends a question to the pod's name server; question and answer are DNS messages. Undefined: no answer comes. */
  ask(message: Uint8Array): Promise<Uint8Array | undefined>;
  /** Whether another pod gets the questions to this name server. All others are answered by `ask`. */
  isPodServer(address: string): Promise<boolean>;
  /**
   * Makes a name server from a Corefile. A text says what is wrong with the file. Undefined: the cluster has no DNS.
   */
  serveNames?(options: PodNamesOptions): Promise<PodNames | string | undefined>;
  /**
   * Accepts connections until the returned function is called. `others`: all ports of the pod without another listener.
   * Error: SystemError EADDRINUSE.
   */
  listen(port: number | "others", accept: (connection: Duplex) => void): () => void;
  /**
   * For a program outside of this process: `find` is asked for each connection to a port without a listener, until the
   * returned function is called. It returns what accepts the connection, or undefined if that program does not listen
   * there. `isLocal`: the client is within the pod.
   */
  relay(find: (port: number, isLocal: boolean) => Promise<((connection: Duplex) => void) | undefined>): () => void;
  /**
   * Errors: SystemError ECONNREFUSED, EHOSTUNREACH; ETIMEDOUT when there is never an answer. This error also comes at
   * once; `dial` in `shell/system/connection.ts` waits as a real program does.
   */
  connect(address: string, port: number): Promise<Duplex>;
  /** The open ports of the pod. */
  ports(): Promise<{ readonly tcp: readonly number[]; readonly udp: readonly number[] }>;
  /** Opens a UDP port; 0: any free one. `hear` gets each message with its sender. Error: SystemError EADDRINUSE. */
  bind(
    port: number,
    hear: (message: Uint8Array, from: { readonly address: string; readonly port: number }) => void,
  ): Datagrams;
}

/** An open UDP port. */
export interface Datagrams {
  readonly port: number;
  /**
   * False: the other side reports that no program listens there. The sender does not learn of messages that are lost on
   * their way.
   */
  send(message: Uint8Array, address: string, port: number): Promise<boolean>;
  close(): void;
}
