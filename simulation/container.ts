/**
 * The container runtime's interface. The kubelet imports only this file and syntax.ts. Programs are simulated, and one
 * that mockube cannot simulate is "skipped". A "placeholder" is a program that runs in place of a container's command
 * when that command cannot be simulated.
 */

import type { Readable, Writable } from "node:stream";
import type { CapabilityChanges } from "./files/capabilities.js";
import type { OnAttempt } from "./kernel/attempts.js";
import type { UnsavedData } from "./kernel/checkpoint.js";
import type { RelayedUdp, UdpRelay } from "./kernel/datagrams.js";
import type { ByteSink } from "./kernel/descriptor.js";
import type { DeclaredUsage, MemoryLimit } from "./kernel/memory.js";
import type { Connected, NetworkAddress } from "./kernel/network.js";
import type { Signal } from "./kernel/signals.js";
import type { Datagrams, NetworkStack, Program } from "./program.js";

export type * from "./kernel/attempts.js";
export type { UnsavedData } from "./kernel/checkpoint.js";
export type { ByteSink as Sink } from "./kernel/descriptor.js";
export type {
  NetworkAddress as Place,
  ServiceRoute as Route,
  TransportProtocol as Protocol,
} from "./kernel/network.js";
export type { PathFaults } from "./kernel/paths.js";
export { parseSignal, type Signal } from "./kernel/signals.js";
export type { Datagrams } from "./program.js";

/** A file in a ConfigMap, Secret, downward API or projected volume. */
export interface VolumeFile {
  /** The path relative to the volume, such as `config/app.yaml`. */
  readonly path: string;
  readonly content: string | Uint8Array;
  readonly mode: number;
  /** The file's owner. Defaults to root. */
  readonly uid?: number;
}

/** A file that a new disk starts with, or a folder if `content` is absent. Folders precede their contents. */
export interface InitialFile {
  readonly path: string;
  readonly mode: number;
  readonly content?: string | Uint8Array;
}

/** A folder on the host, created on first use. */
export interface FolderSource {
  readonly kind: "folder";
  /** For a node's disk: returns the host folder of the provisioned volume that has this path on the node. */
  readonly findProvisioned?: (path: string) => string | undefined;
  /** For a node's disk: lists the entries of a folder that are provisioned volumes, or lead to some. */
  readonly listProvisioned?: ((folder: string) => readonly string[]) | undefined;
  readonly folder: string;
  /** Whether the source is a single file instead of a folder. The file is created empty on first use. */
  readonly isFile?: boolean;
  /** The device name that the mount table shows, such as `/dev/sda1`. */
  readonly device?: string;
  /** The file system type that the mount table shows. */
  readonly type?: string;
  /** The capacity in bytes. */
  size?(): number | undefined;
  /** The folder's initial mode. Defaults to 0777, as for an emptyDir. */
  readonly mode?: number;
  /**
   * The fsGroup of a new volume. It is applied only if the folder has never had an owner or mode set, so a volume that
   * no program uses costs nothing. `changeVolumeGroup` applies an fsGroup to a volume that may have been used.
   */
  readonly group?: number;
  /** Set if the real folder has more entries than the simulated one. A mount point in it is assumed to exist. */
  readonly isPartial?: boolean;
  /** Set if the real source may be a file, although the simulated one is a folder. */
  readonly mayBeFile?: boolean;
  /** Replaces the folder with an empty one in memory, for `tryFileSystem`. */
  readonly isScratch?: boolean;
  /**
   * Set if the folder is part of a larger disk. Returns the files that the disk starts with. A folder on such a disk
   * keeps the mode that it was created with.
   */
  first?(): readonly InitialFile[];
}

/**
 * Files projected from API objects. The volume is updated whenever `files` returns a new list. It has the layout of
 * upstream's atomic writer: `..data`, and symlinks into it.
 */
export interface FilesSource {
  readonly kind: "files";
  files(): readonly VolumeFile[];
  /** The ID of the group that owns the files. */
  readonly group?: number;
  /** Whether the files are held in memory instead of on the node's disk. */
  readonly isInMemory?: boolean;
  /** Whether the volume holds just the files, without `..data` and its symlinks. */
  readonly isPlain?: boolean;
}

/** A single file that the kubelet or the container runtime writes, such as `/etc/hosts`. */
export interface FileSource {
  readonly kind: "file";
  content(): string;
  /**
   * Where the file is stored on the host once a container changes it. Containers with the same path see each other's
   * changes. If absent, changes are private to the container.
   */
  readonly sharedPath?: string;
}

export type VolumeSource =
  | FolderSource
  | FilesSource
  /** The files of an image. */
  | { readonly kind: "image"; readonly image: string }
  | FileSource;

/** When the files of a volume get an fsGroup: the values of `fsGroupChangePolicy`, or not at all. */
export type GroupChangePolicy = "Always" | "OnRootMismatch" | "Never";

/**
 * Which later mounts are shared. With `HostToContainer`, the container sees mounts that the node adds. With
 * `Bidirectional`, the node also sees mounts that the container adds.
 */
export type MountPropagation = "HostToContainer" | "Bidirectional";

export interface Mount {
  readonly path: string;
  readonly propagation?: MountPropagation;
  readonly source: VolumeSource;
  readonly readOnly?: boolean;
  /** A path within the volume, resolved once when the container starts. */
  readonly subPath?: string;
  /** If set, a symlink on a disk cannot lead into this mount, because another container may have created it. */
  readonly refusesLinks?: boolean;
}

/** The settings that decide whether a container's file system can be set up. */
export type FileSystemConfig = Pick<
  ContainerConfig,
  "image" | "mounts" | "workingDir" | "terminationMessagePath" | "isForeign"
>;

/** Why a container's file system cannot be set up. */
export interface SetUpError {
  readonly step: "mount" | "mkdir" | "chdir";
  /** The path in the container. */
  readonly place: string;
  readonly message: string;
}

export interface Limits {
  /** The relative CPU weight: 1024 per requested CPU. */
  readonly cpuShares?: number;
  /** Microseconds of CPU time per period of 100 ms. */
  readonly cpuQuota?: number;
  /** The memory limit in bytes. */
  readonly memoryBytes?: number;
  /** Processes with a higher value are killed first when the node runs out of memory. */
  readonly oomScoreAdj?: number;
}

/** A GPU that a container can use. */
export interface ContainerGPU {
  readonly uuid: string;
  readonly model: string;
  readonly memoryMiB: number;
}

/** What a stand-in knows of the image that it replaces. */
export interface StandInImage {
  /** Whether it is a built-in image, whose programs are known. */
  readonly isKnown: boolean;
  readonly stopSignal: Signal;
  /** Makes the result of a probe unknown if it is refused at this port, on which the real server may listen. */
  reportUnservedPort(port: number): void;
}

/** An image's name, and the local program that runs in its place. */
export interface MappingSummary {
  readonly image: string;
  /** `mockube run` sends only the program, because its request is logged. Version 1.4 sends nothing. */
  readonly command: readonly string[];
  readonly network: "host" | "pod";
}

/** Creates a program that runs instead of the image's. */
export interface StandIn {
  (config: ContainerConfig, image: StandInImage): Program;
  /** Set if the program stands for the process of a mapped image. It must call `ContainerConfig.onLaunched`. */
  readonly isMappedImage?: boolean;
  readonly mapping?: MappingSummary;
  /** False while the process is known to have no TCP port. */
  mayListen?(): boolean;
}

/** The prefix of mockube's messages about a mapped image's process, in the container's status and log. */
export const LAUNCHER_PREFIX = "mockube run: ";

/**
 * Called when a command is skipped because it cannot be simulated. `missing` names the unsupported program or feature,
 * and is undefined if the whole command was skipped. `failure` is the message of an error that was overridden, although
 * it may be the user's mistake.
 */
export type OnSkipped = (missing: string | undefined, failure?: string) => void;

/**
 * The prefix of `OnSkipped`'s `missing` argument when a database's init scripts could not load some rows. The affected
 * tables and scripts follow it.
 */
export const INCOMPLETE_DATA_PREFIX = "loading the rows of ";

/** Source: pkg/kubelet/container/runtime.go MaxContainerTerminationMessageLength. */
export const MAX_TERMINATION_MESSAGE_BYTES = 4096;

/** The sysctl that holds the lowest port that a process may bind without NET_BIND_SERVICE. */
export const LOWEST_PORT_SYSCTL = "net.ipv4.ip_unprivileged_port_start";

/** Kernel settings that outlast a container. Names that are not among them are ignored. */
export interface SharedSysctls {
  get(name: string): string | undefined;
  set(name: string, value: string): void;
}

/** What a container's real processes are doing at one moment. */
export interface ProcessSample {
  /** Changes when one of them starts, exits or uses CPU time. */
  readonly usage: string;
  /** Whether one of them runs, or waits only for a CPU, a disk or the end of a pause. */
  readonly isRunnable: boolean;
}

/** The process of a real image or a local program, whose first start can only be seen from outside. */
export interface ObservedProcess {
  listensOn(port: number): boolean;
  /** Resolves to undefined until the process runs. */
  sample(): Promise<ProcessSample | undefined>;
}

/** The init scripts of a simulated database. */
export interface InitScripts {
  areRunning(): boolean;
  /** The steps that the container has done so far. */
  countSteps(): number;
  /** Resolves when the container is idle, or has done some more steps, even if it is endless. */
  awaitWork(): Promise<void>;
  /** Whether a timer or a connection can wake the container in this much of the cluster's time. */
  mayWakeWithin(ms: number): boolean;
}

export interface ContainerConfig {
  /** The container's pod, as `namespace/name`, for `UnsavedData`. */
  readonly pod?: string;
  readonly name?: string;
  /** Tells this run of the container from all others in the cluster. Its random values follow from it. */
  readonly runId?: string;
  /** Whether this run began before a fork, restart or restore. */
  readonly isResumed?: boolean;
  readonly standIn?: StandIn | undefined;
  /** The fully qualified name, such as `docker.io/library/nginx:1.27`. */
  readonly image: string;
  /** The image's name with its digest. */
  readonly imageId?: string | undefined;
  /** Replaces the image's entry point. */
  readonly command?: readonly string[];
  /** Replaces the image's own arguments. */
  readonly args?: readonly string[];
  /** Environment variables, which override the image's. */
  readonly env: ReadonlyMap<string, string>;
  readonly workingDir?: string;
  /** The user to run as. Defaults to the image's user. */
  readonly uid?: number;
  readonly gid?: number;
  /** Supplementary groups. */
  readonly groups?: readonly number[];
  readonly hostname: string;
  /** The pod's address, or its node's. */
  readonly address: string;
  /**
   * Set if several pods share one IP address. A simulated server that would otherwise accept connections on every port
   * listens only on these.
   */
  readonly ports?: readonly number[];
  /** Connects a container that is not in a pod to another network. */
  wrapNetwork?(own: NetworkStack): NetworkStack;
  readonly mounts: readonly Mount[];
  /** Only for a stand-in: where each mount of a folder is on the host, after its links and its subPath. */
  readonly hostPaths?: readonly (string | undefined)[];
  /** A folder that replaces the image's files and the writable layer. The image's programs must then be mounted. */
  readonly rootFolder?: FolderSource;
  /** A host folder that saves what clients change in the writable layer through `exec` and `attach`. */
  readonly changesFolder?: string | undefined;
  /**
   * Whether the volume at this mount path may lack files, because another container's program that could write them was
   * not simulated.
   */
  isForeign?(mountPath: string): boolean;
  /**
   * Whether the volume at this mount path has a Secret with unknown contents, because the program that would fill it
   * was not simulated.
   */
  hasUnknownSecret?(mountPath: string): boolean;
  /**
   * If set, an idle process runs instead of the container's command. "resumed" means that the idle process has already
   * written its log in an earlier run.
   */
  readonly placeholder?: "new" | "resumed" | undefined;
  /**
   * Set for init containers and Jobs, which are expected to exit. If mockube cannot simulate the command, such a
   * container succeeds immediately.
   */
  readonly isExpectedToExit?: boolean;
  readonly isRootReadOnly?: boolean;
  readonly isPrivileged?: boolean;
  /** Whether a seccomp profile filters the container's system calls. */
  readonly hasSeccompFilter?: boolean;
  readonly capabilities?: CapabilityChanges;
  /** Sets no_new_privs: a program cannot gain more privileges than its parent. */
  readonly noNewPrivileges?: boolean;
  /**
   * The PID namespace, shared by containers that use the same name. With `hasPauseProcess`, the pause process is PID 1.
   */
  readonly pidNamespace?: { readonly name: string; readonly hasPauseProcess: boolean };
  /** Returns the current resource limits. */
  limits?(): Limits;
  /** Kernel settings by name: `net.ipv4.tcp_syncookies`. */
  readonly sysctls?: ReadonlyMap<string, string>;
  /** Set for a privileged container in a cluster with real images. */
  readonly sharedSysctls?: SharedSysctls | undefined;
  /** The container's GPUs. If it has any, the `nvidia-smi` command is available. */
  readonly gpus?: readonly ContainerGPU[];
  readonly stdin?: boolean;
  readonly stdinOnce?: boolean;
  readonly tty?: boolean;
  /** Where the container may write its termination message. */
  readonly terminationMessagePath?: string;
  /** The container's start time on the cluster's clock, in milliseconds. Its programs may start later, on demand. */
  readonly startedAt: number;
  /** Whether the command is background work, whose timers do not count as pending when the clock is advanced. */
  readonly isBackgroundWork?: boolean;
  /** Called when a timer of a program fires, with how late it is. */
  onWakeUp?(lateMs: number): void;
  readonly onSkipped?: OnSkipped;
  /** Called with a list of the settings that a server has not applied. */
  readonly onIgnored?: (names: string) => void;
  /** Replaces the image's STOPSIGNAL. */
  readonly stopSignal?: Signal | undefined;
  /** Called when a placeholder accepts a connection from the container's command. */
  readonly onPlaceholderReached?: ((port: string) => void) | undefined;
  /**
   * Called when the command's result cannot be simulated, and an idle process replaces it to keep the container
   * running.
   */
  onAbandoned?(): void;
  /** Called for each lookup, connection, login or other attempt of the container's command. */
  readonly onAttempt?: OnAttempt;
  /** Called when the process of a mapped or real image has started, or with the reason why it cannot. */
  onLaunched?(error?: string): void;
  /** Called when a program opens a TCP port. */
  onListen?(): void;
  /** Called when the container's real process is certain to be started. */
  onProcess?(process: ObservedProcess): void;
  /** Receives the container's output. */
  readonly stdout: ByteSink;
  readonly stderr: ByteSink;
}

/** A client's streams to and from a process. The client closes them after `exited`. */
export interface ProcessStreams {
  readonly stdin?: Readable;
  readonly stdout?: Writable;
  readonly stderr?: Writable;
}

export interface ContainerCommandStreams extends ProcessStreams {
  /** Receives the errors about commands that are missing or not simulated, even if they do not reach `stderr`. */
  readonly onUnavailable?: ((message: string) => void) | undefined;
  /** Receives each command that a shell is about to run, with the name of its script. */
  readonly onShellCommand?: ((script: string, line: number, args: readonly string[]) => void) | undefined;
}

export interface WindowSize {
  readonly columns: number;
  readonly rows: number;
}

/** A client's session with a process, from `exec` or `attach`. */
export interface ProcessSession {
  /** The exit code. */
  readonly exited: Promise<number>;
  /** Resizes the process's terminal. */
  resize(size: WindowSize): void;
  /** Called when the client disconnects. */
  disconnect(): void;
}

/** A command that runs in a container. Without a terminal, it keeps running after its client disconnects. */
export interface ContainerCommand extends ProcessSession {
  /** Only in a real container: resolves when the command runs, or to the runtime's message if it cannot. */
  readonly startError?: Promise<string | undefined>;
  kill(): void;
}

/** A password variable of a database image that does not match the account in the data directory. */
export interface StalePassword {
  readonly variable: string;
  readonly user: string;
  /** The data directory. */
  readonly folder: string;
  /** Whether the server has refused this password to a client in its own pod. */
  readonly wasRefused: boolean;
}

/** How a container's real servers may differ from the simulated ones, by what those have reported. */
export interface ServerUnknowns {
  mayListenOn(port: number): boolean;
  readonly mayRespondDifferently: boolean;
  readonly maySpeakH2c?: boolean;
  readonly stalePasswords?: readonly StalePassword[] | undefined;
  /** The data directory of a database whose first start has ended before its init scripts did. */
  readonly unfinishedFolder?: string | undefined;
  /** Whether clients have stored data in a database whose data directory is on no volume. */
  readonly hasDataOutsideVolumes?: (() => boolean) | undefined;
}

export interface ProgramInputs {
  /** The variables that a shell has expanded, and whether each was set the last time. */
  readonly variables?: ReadonlyMap<string, boolean> | undefined;
  /** The latest paths that a program has looked for in vain. */
  readonly missingPaths?: ReadonlySet<string> | undefined;
}

/** What one run of a container has read, and the limits that it has reached. */
export interface RunEvidence extends ProgramInputs {
  readonly memoryLimit?: MemoryLimit | undefined;
  /** Whether mockube's limit for the files outside volumes has refused a write. */
  readonly hasFilledRoot?: boolean | undefined;
  /** Whether the cluster has stopped waiting for the programs, because they worked for too many steps. */
  readonly wasEndless?: boolean | undefined;
  readonly declaredUsage?: DeclaredUsage | undefined;
}

/** The timers of a simulated container, which no longer follow the cluster's clock. */
export interface HeldTimers {
  /** Infinite if there is no timer. */
  nextDelayMs(): number;
  /** Fires the timers that are due within this time. */
  skip(ms: number): void;
  /** Whether a connection that the container has requested since the hold is still open or pending. */
  hasNewConnections(): boolean;
}

export interface RunningContainer {
  /** Resolves to the exit code of the container's main process. */
  readonly exited: Promise<number>;
  readonly isOomKilled: boolean;
  readonly evidence?: RunEvidence;
  /** Whether the container's command skipped a program, which may have been a server. */
  readonly hasSkippedProgram?: boolean;
  readonly servers?: ServerUnknowns;
  /** Set while a simulated database is in its first start. */
  readonly initScripts?: InitScripts | undefined;
  /** Whether the container has created or written files outside its volumes. */
  readonly hasWrittenToRootFs?: boolean;
  /** Whether a program will go on by itself, and has not used up its budget of steps (simulation/kernel/work.ts). */
  readonly isBusy?: boolean;
  /**
   * Resolves once all the container's processes wait or have exited, or else when the budget is used up. A
   * "brief" wait has a small budget of its own. The wait also ends with `outcome`.
   */
  whenIdle(patience?: "brief", outcome?: Promise<unknown>): Promise<void>;
  /**
   * Whether the signal has an effect on the main process. PID 1 ignores signals that it has no handler for. TERM is
   * first mapped to the container's stop signal.
   */
  handlesSignal(signal: Signal): boolean;
  signal(signal: Signal): void;
  kill(): void;
  /** Suspends its current processes as SIGSTOP does, or continues them. Later commands run as usual. */
  setFrozen(isFrozen: boolean): Promise<void>;
  /**
   * Runs a command in the container, or throws SystemError if it cannot be started. Probes and hooks pass `skipped`.
   * Their command counts as successful if its result cannot be simulated, even if it is killed.
   */
  exec(
    command: readonly string[],
    streams: ContainerCommandStreams,
    tty?: WindowSize,
    skipped?: OnSkipped,
    onAttempt?: OnAttempt,
  ): ContainerCommand;
  /**
   * Connects a client to the container's program until the program ends, stdin ends, or `disconnect` is called.
   * `exited` resolves to the program's exit code, or to 0 if the client detaches first.
   */
  attach(streams: ProcessStreams): ProcessSession;
  /**
   * Applies the changes in `changesFolder`, once. Call it when the command has started up, and again when it has opened
   * a port. A client's `exec` or `attach` applies them at the latest.
   */
  restoreChanges?(): void;
  /** How often timers and other containers have woken the programs. Undefined if they can act at any time. */
  readonly wakeUps?: { readonly count: number; readonly sleepEndedAt: number | undefined } | undefined;
  /** Whether a timer of a program, such as a `sleep`, is due by this time. */
  wakesUpBy?(time: number): boolean;
  /** Tells a simulated container that the cluster is stopping. This cannot be undone. */
  holdTimers?(): HeldTimers;
  /** Stops the clock of the programs at an earlier time, or returns it to the current time. */
  backdate?(time: number | undefined): void;
  /** Marks the log as read, so that it is not replayed to the first client that attaches. */
  markLogRead(): void;
  /** Returns the end of the file at `terminationMessagePath`, or "" if it cannot be read. */
  readTerminationMessage(): string;
  /** Returns how many bytes the container has written outside its volumes. */
  rootFsUsedBytes?(): number;
}

/** What is certain about a program that has no effect outside its log until a client accesses its container. */
export interface IdleProgram {
  /** How long it waits before it does anything else. Infinite for a server. */
  readonly seconds: number;
  /** The TCP ports on which it is certain to listen. */
  readonly ports: readonly number[];
  /** Whether it responds to `GET /` with 200. */
  readonly servesRoot?: boolean;
  /** Its exit code when the container is stopped, if that is certain. */
  readonly stopCode?: number | undefined;
  /** Set if it ignores the stop signal, and is killed. */
  readonly ignoresSigterm?: true | undefined;
}

/**
 * When a container's program must start.
 * - `acts`: immediately.
 * - an idle program: when something needs its container, or when it has finished waiting.
 * - `none`: on first access, and a placeholder runs because the program is not simulated.
 */
export type ProgramActivity = "none" | "acts" | IdleProgram;

export interface WriteRestriction {
  /** The user to run as. Defaults to the image's user. */
  readonly uid: number | undefined;
  readonly isRootReadOnly: boolean;
  readonly dropsCapabilities?: boolean;
  /** Paths that stay writable: the mount paths of emptyDirs with the default mode. */
  readonly writablePaths: readonly string[];
}

/** The container settings that affect how its command is classified. */
export interface CommandContext {
  /** The mount paths of the container's volumes, if they are known. */
  readonly volumeMounts?: readonly { readonly mountPath: string }[] | undefined;
  /** The names of the container's environment variables. */
  readonly variables?: readonly string[] | undefined;
  /** Set if the container has limited write access, which can make its server fail. */
  readonly writeRestriction?: WriteRestriction | undefined;
}

export interface Containers {
  /** Decides when the program of a container with this image and command must start. */
  classifyCommand(
    image: string,
    command: readonly string[] | undefined,
    args: readonly string[] | undefined,
    context?: CommandContext,
  ): ProgramActivity;
  /** Whether a command is certain to succeed in this image without doing anything. */
  isNoOp(image: string, command: readonly string[]): boolean;
  /** Whether a failure counts even if it may be due to something that is not simulated. */
  readonly isStrict: boolean;
  /** Whether a host name is on the public internet, so that the result of a request to it is unknown. */
  isOnInternet(host: string): boolean;
  /** Whether the user has registered a program for the image. */
  hasUserProgram(image: string): boolean;
  /** The ports that an image's simulated servers listen on. */
  portsOf(image: string): readonly number[];
  /** What the image has at a path. `other` is a file or a link, at the path or on the way to it. */
  lookUpFolder(image: string, path: string): "folder" | "missing" | "other";
  /**
   * Starts a container. Throws a `SetUpError`, or SystemError if its program cannot start.
   */
  start(config: ContainerConfig): RunningContainer;
  /** The bytes used by a volume's folder on the host. */
  usedBytes(folder: string): number;
  /**
   * Updates and returns `usedBytes`, after a real program has written to the folder. Undefined if the folder has too
   * many files to be measured. Throws SystemError.
   */
  remeasure(folder: string): number | undefined;
  /** Creates a volume's folder or file if it is missing, as mounting it would. Throws SystemError. */
  ensureVolumeSource(source: FolderSource): void;
  /**
   * Applies an fsGroup to a volume, which replaces the source's own `group`. Returns the group of the volume's root
   * afterwards. Throws SystemError.
   */
  changeVolumeGroup(source: FolderSource, gid: number, policy: GroupChangePolicy): number;
  /**
   * Sets up a container's file system as `start` does, and discards it. The subPath folders and mount points that this
   * creates in volumes remain.
   */
  tryFileSystem(config: FileSystemConfig): SetUpError | undefined;
  /** Discards the changes to a shared file. */
  resetSharedFile(source: FileSource): void;
  /** Makes sure that a shared file is at its `sharedPath`, for a real container to mount. Throws SystemError. */
  storeSharedFile(source: FileSource): void;
  /**
   * Maps a path within a volume's folder to a host path, escaping names that the host cannot store. Creates nothing,
   * and does not follow links.
   */
  hostPath(folder: string, path: string): string;
  /** Returns the target of a symbolic link that a volume stores as an empty file, as it does on Windows. */
  readStoredLink(hostPath: string): string | undefined;
  /**
   * Lets programs save the data that they hold in memory, and returns the failures. Call it before stopping or copying
   * the cluster.
   */
  checkpoint(): readonly UnsavedData[];
  /**
   * Clears cached information about volume folders. Call this after the folders have been replaced on the host, while
   * no container is running.
   */
  forgetDisks(): void;
  /**
   * Discards the shared PID namespaces, so that restarted containers get new ones. Call it only after all processes
   * have exited.
   */
  forgetProcesses(): void;
  /**
   * Connects to a pod's port from the address `from`, or by default from within the pod. Throws SystemError
   * ECONNREFUSED or EHOSTUNREACH.
   */
  connect(address: string, port: number, from?: string): Promise<Connected>;
  /**
   * Connects from the address `from` to a pod or Service. Throws SystemError ECONNREFUSED or EHOSTUNREACH, or ETIMEDOUT
   * immediately if the packets would be dropped. `party` is the client as partitions see it, if that is not `from`.
   */
  dial(address: string, port: number, from: string, party?: string): Promise<Connected>;
  /** The network as the pod at an address sees it. */
  networkStackOf(address: string): NetworkStack;
  /** Returns where the mount of a folder is on the host, after its links and its subPath. Throws SystemError. */
  resolveMount(mount: Mount): string | undefined;
  /** Lists the TCP sockets of a pod's started programs. Undefined if it may accept connections on other ports too. */
  findListeners(address: string): readonly NetworkAddress[] | undefined;
  /** Binds an ephemeral UDP port at an address that belongs to no container. */
  bindUdp(address: string, onMessage: (message: Uint8Array, from: NetworkAddress) => void): Datagrams;
  /** Exchanges datagrams with real pods. */
  relayUdp(relay: UdpRelay): RelayedUdp;
}
