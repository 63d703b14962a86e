/** What the kubelet gives the runtime to start a container. */

import type { ImageReference } from "../../api/machinery/image-reference.js";
import type { OnAttempt } from "./attempts.js";
import type { ContainerMemory } from "./carryover.js";
import type { OnAssumption, OnSkipped } from "./evidence.js";
import type { NetworkStack } from "./network-stack.js";
import type { ContainerProcess } from "./running.js";
import type { Signal } from "./signals.js";
import type { SimulationType } from "./simulation-types.js";
import type { ByteSink } from "./streams.js";
import type { FolderSource, Mount } from "./volume-sources.js";

/** What the container's security context allows. */
interface ContainerPrivileges {
  /** The user to run as. Defaults to the image's user. */
  readonly uid?: number;
  readonly gid?: number;
  /** Supplementary groups. */
  readonly groups?: readonly number[];
  readonly isRootReadOnly?: boolean;
  readonly isPrivileged?: boolean;
  /** Whether a seccomp profile filters the container's system calls. */
  readonly hasSeccompFilter?: boolean;
  readonly capabilities?: CapabilityChanges;
  /** Sets no_new_privs: a program cannot gain more privileges than its parent. */
  readonly noNewPrivileges?: boolean;
  /** Kernel settings by name: `net.ipv4.tcp_syncookies`. */
  readonly sysctls?: ReadonlyMap<string, string>;
  /** Set for a privileged container in a cluster with real images. */
  readonly sharedSysctls?: SharedSysctls | undefined;
}

/** What runs in place of the real program, and what the simulation cannot know. */
interface SimulationTerms {
  readonly externalProgram?: ExternalProgram | undefined;
  /**
   * If set, an idle process runs instead of the container's command. "silent" means that the idle process has already
   * written its log in an earlier run.
   */
  readonly placeholder?: "new" | "silent" | undefined;
  /**
   * Set for init containers and Jobs, which are expected to exit. If mockube cannot simulate the command, such a
   * container succeeds immediately.
   */
  readonly isExpectedToExit?: boolean;
  /** Whether the command is background work, whose timers do not count as pending when the clock is advanced. */
  readonly isBackgroundWork?: boolean;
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
  /** What else the cluster runs, for a placeholder's advice. */
  readonly listImages?: (() => ImageInventory) | undefined;
  readonly onAssumption?: OnAssumption | undefined;
}

/** What the container reports to the kubelet. */
interface ContainerCallbacks {
  /** Called when the process of a mapped or real image has started, or with the reason why it cannot. */
  onLaunched?(error?: string): void;
  /** Called when the container's real process is certain to be started. */
  onProcess?(process: ContainerProcess): void;
  /** Called when a program opens a TCP port. */
  onListen?(): void;
  /** Called when a timer of a program fires, with how late it is. */
  onWakeUp?(lateMs: number): void;
  /** Called for each lookup, connection, login or other attempt of the container's command. */
  readonly onAttempt?: OnAttempt;
  readonly onSkipped?: OnSkipped;
  /** Called with a list of the settings that a server has not applied. */
  readonly onIgnored?: (names: string) => void;
  /** Called when a placeholder accepts a connection from the container's command. */
  readonly onPlaceholderReached?: ((port: string) => void) | undefined;
  /**
   * Called when the command's result cannot be simulated, and an idle process replaces it to keep the container
   * running.
   */
  onAbandoned?(): void;
  /** Receives the container's output. */
  readonly stdout: ByteSink;
  readonly stderr: ByteSink;
}

/** Everything that the runtime needs to start one run of a container. */
export interface ContainerConfig extends ContainerPrivileges, SimulationTerms, ContainerCallbacks {
  /** The container's pod, as `namespace/name`, for `UnsavedData`. */
  readonly pod?: string;
  readonly name?: string;
  /** Tells this run of the container from all others in the cluster. Its random values follow from it. */
  readonly runId?: string;
  /** Whether this run began before a fork, restart or restore. */
  readonly isResumed?: boolean;
  readonly image: ImageReference;
  /** The image's name with its digest. */
  readonly imageId?: string | undefined;
  /** Replaces the image's entry point. */
  readonly command?: readonly string[];
  /** Replaces the image's own arguments. */
  readonly args?: readonly string[];
  /** Environment variables, which override the image's. */
  readonly env: ReadonlyMap<string, string>;
  readonly workingDir?: string;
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
  /** Only for an external program: where each mount of a folder is on the host, after its links and its subPath. */
  readonly hostPaths?: readonly (string | undefined)[];
  /** A folder that replaces the image's files and the writable layer. The image's programs must then be mounted. */
  readonly rootFolder?: FolderSource;
  /** A host folder that saves what clients change in the writable layer through `exec` and `attach`. */
  readonly changesFolder?: string | undefined;
  /** Makes the container remember what `captureMemory` returns. `inherited` is what it had in the origin of a copy. */
  readonly memory?:
    | {
        readonly inherited: ContainerMemory | undefined;
        /** Whether its command only waits. */
        readonly isIdle: boolean;
        hasRunHook(): boolean;
        /** Whether its status does not show it as running yet, so that a copy would start it anew. */
        isStarting(): boolean;
      }
    | undefined;
  /** How far the time that scripts read is behind the cluster's. It passes as a resumed container skips its sleeps. */
  dateLagMs?(): number;
  /**
   * The PID namespace, shared by containers that use the same name. With `hasPauseProcess`, the pause process is PID 1.
   */
  readonly pidNamespace?: { readonly name: string; readonly hasPauseProcess: boolean };
  /** Returns the current resource limits. */
  limits?(): Limits;
  /** The container's GPUs. If it has any, the `nvidia-smi` command is available. */
  readonly gpus?: readonly ContainerGPU[];
  readonly stdin?: boolean;
  readonly stdinOnce?: boolean;
  readonly tty?: boolean;
  /** Where the container may write its termination message. */
  readonly terminationMessagePath?: string;
  /** The container's start time on the cluster's clock, in milliseconds. Its programs may start later, on demand. */
  readonly startedAt: number;
  /** Replaces the image's STOPSIGNAL. */
  readonly stopSignal?: Signal | undefined;
}

/** The settings that decide whether a container's file system can be set up. */
export type FileSystemConfig = Pick<
  ContainerConfig,
  "image" | "mounts" | "workingDir" | "terminationMessagePath" | "isForeign"
>;

export interface CapabilityChanges {
  readonly add?: readonly string[];
  readonly drop?: readonly string[];
}

/** Kernel settings that outlast a container. Names that are not among them are ignored. */
export interface SharedSysctls {
  get(name: string): string | undefined;
  set(name: string, value: string): void;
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

/** The sysctl that holds the lowest port that a process may bind without NET_BIND_SERVICE. */
export const LOWEST_PORT_SYSCTL = "net.ipv4.ip_unprivileged_port_start";

/** Source: pkg/kubelet/container/runtime.go MaxContainerTerminationMessageLength. */
export const MAX_TERMINATION_MESSAGE_BYTES = 4096;

/** Creates a program from outside the simulation, such as a local program, which runs instead of the image's. */
export interface ExternalProgram {
  (config: ContainerConfig, image: ReplacedImage): SimulationType<"program">;
  /** Set if the program stands for the process of a mapped image. It must call `ContainerConfig.onLaunched`. */
  readonly isMappedImage?: boolean;
  readonly mapping?: MappingSummary;
  /** The variables that the mapping gives the image. They may be secrets. */
  readonly imageEnv?: Readonly<Record<string, string>> | undefined;
  /** What a mapped image's process runs, once it has started. Variables are not expanded. */
  commandLine?: readonly string[];
  /** The release of the machine's server, if the image's tag names another one. */
  otherRelease?: string | undefined;
  /** Whether the process is a manifest's command, whose writes to the user's files may be discarded. */
  hasPrivateView?: boolean | undefined;
  /** The file in the data of the machine's server which shows that its first start did not finish. */
  unfinishedSetupMark?: string | undefined;
  /** Set if no process will start. */
  readonly hold?: ImageHold;
  /** False while the process is known to have no TCP port. */
  mayListen?(): boolean;
}

/** What an external program knows of the image that it replaces. */
export interface ReplacedImage {
  /** Whether it is a built-in image, whose programs are known. */
  readonly isKnown: boolean;
  readonly stopSignal: Signal;
  /** Makes the result of a probe unknown if it is refused at this port, on which the real server may listen. */
  reportUnservedPort(port: number): void;
}

/** An image's name, and the local program that runs in its place. */
export interface MappingSummary {
  readonly image: string;
  /** `mockube run` sends only the program, because its request is logged. */
  readonly command: readonly string[];
  readonly network: "host" | "pod";
  /** Set if the mapping has no command, and runs this machine's server with the image's entry point. */
  readonly isServer?: true;
  /** The official image on which the mapped one is built, if the mapping names it. */
  readonly server?: string | undefined;
}

/** A mapped image whose program cannot run in this cluster. Nothing else starts in its containers. */
export type ImageHold = Pick<MappingSummary, "image" | "isServer" | "server"> &
  (
    | { readonly cause: "keptWithoutMapping" | "forkOfHostNetwork" | "forkOfRunCommand" }
    /** `problem` has the machine's error and its remedy. */
    | { readonly cause: "noPodNetwork"; readonly problem: string }
  );

/** The prefix of mockube's messages about a mapped image's process, in the container's status and log. */
export const LAUNCHER_PREFIX = "mockube run: ";

/** What a cluster runs for real, and what it simulates that a real app could not do without. */
export interface ImageInventory {
  /** The names in the `realImages` option. */
  readonly real: readonly string[];
  readonly placeholders: readonly string[];
  /** The simulated databases and their tools, which do not speak the wire protocols of the real ones. */
  readonly databases: readonly string[];
}
