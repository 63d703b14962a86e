/** What the kubelet asks of a container runtime. The kubelet knows only this file and syntax.ts. */
import type { Readable, Writable } from "node:stream";
import type { CapabilityChanges } from "./files/capabilities.js";
import type { ByteSink } from "./kernel/descriptor.js";
import type { Signal } from "./kernel/signals.js";
import type { Connected } from "./kernel/wires.js";
import type { Datagrams, Program } from "./program.js";

export type { ByteSink as Sink } from "./kernel/descriptor.js";
export type { Signal } from "./kernel/signals.js";
export type {
  Connected,
  NetworkAddress as Place,
  ServiceRoute as Route,
  TransportProtocol as Protocol,
} from "./kernel/wires.js";
export type { Datagrams } from "./program.js";

/** A file of a volume that comes from an object of the API. */
export interface VolumeFile {
  /** `config/app.yaml` */
  readonly path: string;
  readonly content: string | Uint8Array;
  readonly mode: number;
  /** Root's when absent. */
  readonly uid?: number;
}

/** The first content of a disk: a file, or a folder when there is no content. Folders come before what is in them. */
export interface FirstFile {
  readonly path: string;
  readonly mode: number;
  readonly content?: string | Uint8Array;
}

/** A folder on the machine's disk, made when it is needed first. */
export interface FolderSource {
  readonly kind: "folder";
  readonly folder: string;
  /** It is a single file instead, made empty when it is needed first. */
  readonly isFile?: boolean;
  readonly device?: string;
  readonly type?: string;
  /** How many bytes fit into it. */
  size?(): number | undefined;
  /** The folder's own mode, until a program changes it; 0777 when absent, as for an emptyDir. */
  readonly mode?: number;
  readonly group?: number;
  /**
   * It is one folder of a whole disk, which has this content when it is new. The folder keeps the mode that it was made
   * with.
   */
  first?(): readonly FirstFile[];
}

/**
 * Files from objects of the API. When `files` returns another list, they are written again as by upstream's atomic
 * writer, with `..data` and links into it.
 */
export interface FilesSource {
  readonly kind: "files";
  files(): readonly VolumeFile[];
  readonly group?: number;
  /** The files are not on the node's disk. */
  readonly isInMemory?: boolean;
}

export type VolumeSource =
  | FolderSource
  | FilesSource
  /** The files of an image. */
  | { readonly kind: "image"; readonly image: string }
  /** One file, written by the kubelet: `/etc/hosts`. */
  | { readonly kind: "file"; content(): string };

/** Which later mounts a container shares with its node: it sees those of the node, or the node also sees its own. */
export type MountPropagation = "HostToContainer" | "Bidirectional";

export interface Mount {
  readonly path: string;
  readonly propagation?: MountPropagation;
  readonly source: VolumeSource;
  readonly readOnly?: boolean;
  /** A path below the volume. What it points at does not change after the container has started. */
  readonly subPath?: string;
}

export interface Limits {
  /** The container's share of the processors when they are busy: 1024 for each requested one. */
  readonly cpuShares?: number;
  /** Microseconds of processor time in each 100,000. */
  readonly cpuQuota?: number;
  /** Bytes. */
  readonly memory?: number;
  /** The higher, the sooner its processes are killed when the node has no memory left. */
  readonly oomScoreAdj?: number;
}

/** A GPU that a container can use. */
export interface ContainerGPU {
  readonly uuid: string;
  readonly model: string;
  readonly memoryMiB: number;
}

/** Makes the program that runs in a container in place of its image's. */
export type StandIn = (config: ContainerConfig) => Program;

/** Called when a command is not really run. `missing`: what mockube lacks; undefined for the command as a whole. */
export type OnSkipped = (missing: string | undefined) => void;

export interface ContainerConfig {
  readonly standIn?: StandIn | undefined;
  /** The full name, as the runtime asks a registry for it: `docker.io/library/nginx:1.27`. */
  readonly image: string;
  /** Replaces the image's entry point. */
  readonly command?: readonly string[];
  /** Replaces the image's own arguments. */
  readonly args?: readonly string[];
  /** Takes precedence over the image's variables. */
  readonly env: ReadonlyMap<string, string>;
  readonly workingDir?: string;
  /** The image's own when absent. */
  readonly uid?: number;
  readonly gid?: number;
  readonly groups?: readonly number[];
  readonly hostname: string;
  /** The pod's address, or its node's. */
  readonly address: string;
  /** The container's ports, when other pods have the same address. */
  readonly ports?: readonly number[];
  readonly mounts: readonly Mount[];
  /** Whether a skipped program of another container could have written to the volume at this mount path. */
  isForeign?(mountPath: string): boolean;
  /** A placeholder runs instead of its command. One that is `resumed` has already written its log. */
  readonly placeholder?: "new" | "resumed" | undefined;
  /** Something waits for its end, as for an init container or a Job. If its result is unknown, it succeeds at once. */
  readonly mustEnd?: boolean;
  readonly isRootReadOnly?: boolean;
  readonly isPrivileged?: boolean;
  /** A seccomp profile filters its system calls. */
  readonly isFiltered?: boolean;
  readonly capabilities?: CapabilityChanges;
  /** No program gets more rights than the process that starts it. */
  readonly isBound?: boolean;
  /**
   * Containers with the same name here see each other's processes. When a whole pod shares them, the pod's own process
   * is the first.
   */
  readonly processes?: { readonly name: string; readonly isPod: boolean };
  /** The present limits. */
  limits?(): Limits;
  /** Kernel settings by name: `net.ipv4.tcp_syncookies`. */
  readonly sysctls?: ReadonlyMap<string, string>;
  /** With them, it also gets `nvidia-smi`. */
  readonly gpus?: readonly ContainerGPU[];
  readonly stdin?: boolean;
  readonly stdinOnce?: boolean;
  readonly tty?: boolean;
  /** Where the container may write its termination message. */
  readonly terminationMessagePath?: string;
  /** When the container started, in milliseconds of the clock, even if its programs were not run until now. */
  readonly startedAt: number;
  /** No caller waits for this command: a clock that moves until no work is left does not stop for its timers. */
  readonly isRoutine?: boolean;
  readonly skipped?: OnSkipped;
  /** Called when a placeholder takes over, because the result of the container's command is unknown. */
  abandoned?(): void;
  /** Gets what the container writes, as attached clients do. */
  readonly stdout: ByteSink;
  readonly stderr: ByteSink;
}

/** The streams of a client that talks to a process. The client ends them, after `exited`. */
export interface ProcessStreams {
  readonly stdin?: Readable;
  readonly stdout?: Writable;
  readonly stderr?: Writable;
}

export interface WindowSize {
  readonly columns: number;
  readonly rows: number;
}

export interface Execution {
  /** The exit code. */
  readonly exited: Promise<number>;
  /** Sets the size of its terminal. */
  resize(size: WindowSize): void;
  /** The client has gone. */
  end(): void;
}

/** A command that runs in a container. Without a terminal, it goes on when its client has gone. */
export interface ContainerCommand extends Execution {
  kill(): void;
}

export interface RunningContainer {
  /** The exit code of its program. */
  readonly exited: Promise<number>;
  /** The OOM killer has ended it. */
  readonly isOomKilled: boolean;
  /** Its command has skipped a program, which may be a server. */
  readonly hasSkippedProgram?: boolean;
  /** Its programs have created or written files outside its volumes. */
  readonly hasWritten?: boolean;
  /** Resolves as soon as all its programs wait or have ended. */
  rest(): Promise<void>;
  /** Whether its program handles the signal; otherwise it goes on. TERM stands for the image's own stop signal. */
  minds(signal: Signal): boolean;
  signal(signal: Signal): void;
  kill(): void;
  /**
   * Runs a command in the container. With `skipped` it is a probe or hook, which succeeds if its result is unknown, even
   * when it is killed. Error: SystemError when the command cannot be started.
   */
  exec(command: readonly string[], streams: ProcessStreams, tty?: WindowSize, skipped?: OnSkipped): ContainerCommand;
  /**
   * Connects a client to the container's program until the program ends, stdin ends, or `end` is called. `exited` is
   * its exit code, or 0.
   */
  attach(streams: ProcessStreams): Execution;
  /** A client has read the log, so the first one that attaches does not need that output again. */
  heard(): void;
  /** The first bytes of a file; undefined when it cannot be read. */
  read(path: string, length: number): Uint8Array | undefined;
  /** How many bytes it has written outside its volumes. */
  used(): number;
}

/**
 * When a container's program must start. `acts`: at once. `waits`: only when a client looks into the container or
 * connects to it, as it has no visible effect before; this includes a `sleep` of ten minutes or more. `none`: the same,
 * and it leads straight to a program that mockube lacks, so the container is a placeholder.
 */
export type ProgramActivity = "none" | "waits" | "acts";

export interface WriteRestriction {
  /** The image's own when absent. */
  readonly uid: number | undefined;
  readonly isRootReadOnly: boolean;
  /** Where it may write all the same: the mount paths of emptyDirs. */
  readonly open: readonly string[];
}

/** Where a command runs. */
export interface Where {
  /** The mount paths of the volumes, where they are known. */
  readonly places?: readonly { readonly mountPath: string }[] | undefined;
  /** For a container that may not write everywhere, so that its server can fail. */
  readonly restriction?: WriteRestriction | undefined;
}

export interface Containers {
  classifyCommand(
    image: string,
    command: readonly string[] | undefined,
    args: readonly string[] | undefined,
    where?: Where,
  ): ProgramActivity;
  /** Whether the image is for a program of the user's. */
  isOwn(image: string): boolean;
  /** The ports on which the servers of an image listen, where mockube has these servers. */
  portsOf(image: string): readonly number[];
  /** What an image has at a path, after links; undefined when there is nothing. */
  kindAt(image: string, path: string): "file" | "directory" | undefined;
  /**
   * Starts a container. Error: SystemError when its program cannot be started; with a `place` when a volume cannot be
   * mounted.
   */
  start(config: ContainerConfig): RunningContainer;
  /** How many bytes are in a folder on the machine's disk that containers have as a volume. */
  used(folder: string): number;
  /** Creates such a folder or file if it is missing, as mounting it would. Error: SystemError. */
  create(source: FolderSource): void;
  /**
   * The path on the machine's disk for a path below such a folder. Names that the machine cannot store are escaped.
   * Creates nothing, and does not follow links.
   */
  hostPath(folder: string, path: string): string;
  /** Drops what is cached about such folders, because they were replaced while no container ran. */
  forgetDisks(): void;
  /** All programs have been ended. Containers that start again under the same IDs get new PID namespaces. */
  forgetProcesses(): void;
  /**
   * Connects to a port of a pod. `from`: the client's address; when absent, the connection comes from within the pod.
   * Errors: SystemError ECONNREFUSED, EHOSTUNREACH.
   */
  connect(address: string, port: number, from?: string): Promise<Connected>;
  /**
   * Connects to the address of a pod or service, as `from` reaches it. Errors: SystemError ECONNREFUSED, EHOSTUNREACH;
   * ETIMEDOUT at once when there is never an answer.
   */
  dial(address: string, port: number, from: string): Promise<Connected>;
  /** Opens any free UDP port at an address that no container has. */
  bind(address: string, hear: (message: Uint8Array) => void): Datagrams;
  /** Whether a program listens at the address now. Starts nothing. */
  listens(address: string): boolean;
}
