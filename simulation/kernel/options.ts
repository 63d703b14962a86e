/** What the runtime gives to a container's kernel, and to each process without a parent. */
import type { RandomStream } from "../../api/machinery/random-stream.js";
import type { NetworkStack, OnAttempt } from "../../containers/contract/index.js";
import type { ProcessFiles } from "../files/files.js";
import type { DataSaves } from "./checkpoint/save-hooks.js";
import type { ServerSettings } from "./checkpoint/server-settings.js";
import type { MemoryPool } from "./memory.js";
import type { PidAllocator } from "./pids.js";
import type { Process } from "./program.js";
import type { TimeSlicer } from "./scheduling/turns.js";
import type { ContainerWork } from "./scheduling/work.js";
import type { Descriptor } from "./streams/descriptor.js";
import type { Supervisor } from "./supervision/supervisor.js";

/** The parts of the cluster's clock that programs need. */
export interface KernelClock {
  now(): number;
  /** A recurring timer does not count as pending work. Advancing the clock may jump over a `periodic` one. */
  setTimeout(run: () => void, ms: number, repeats?: "periodic" | "background"): unknown;
  /** Sets a timer that no catching up after a fork brings forward. */
  setFixedTimeout?(run: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}

export interface KernelOptions {
  /** Default: an unpredictable stream. */
  readonly random?: RandomStream | undefined;
  readonly hostname: string;
  readonly network: NetworkStack;
  readonly clock: KernelClock;
  readonly turns: TimeSlicer;
  /** The memory pool shared by all containers. Defaults to unlimited. */
  readonly memory?: MemoryPool;
  /** Returns the container's memory limit in bytes. */
  memoryLimit?(): number | undefined;
  /** Whether the OOM killer kills only one process, as on an ordinary machine, instead of the whole container. */
  readonly killsSingleProcess?: boolean;
  /** A shared PID namespace. By default, the container gets its own. */
  readonly pids?: PidAllocator | undefined;
  /** Sets no_new_privs: a program cannot gain more privileges than its parent. */
  readonly noNewPrivileges?: boolean | undefined;
  readonly capabilities?: bigint;
  /** Prints uncaught errors with stack traces. Set for programs written by the user. */
  readonly printsStackTraces?: boolean | undefined;
  /** Shared by all containers. */
  readonly dataSaves?: DataSaves;
  readonly settings?: ServerSettings | undefined;
  readonly dateLagMs?: (() => number) | undefined;
  /** The container's pod, as `namespace/name`. */
  readonly pod?: string | undefined;
  readonly container?: string | undefined;
  readonly work: ContainerWork;
  /** Called when a process starts or ends a wait in a system call. Only programs that count no steps need it. */
  readonly onBusyChange?: ((isBusy: boolean) => void) | undefined;
}

/** The kubelet owns a container's command, probes and hooks. No copy of the container has the processes of a client. */
export type TaskOwner = "kubelet" | "client";

/** What all processes of one command have in common. Children inherit it. */
export interface InheritedContext extends Pick<Process, "onUnavailable" | "onShellCommand"> {
  /** Default: a client. */
  readonly owner?: TaskOwner;
  /** Reports a command as skipped because it is not simulated. Without it, such commands just fail. */
  readonly skip?: Process["skip"] | undefined;
  readonly onAttempt?: OnAttempt | undefined;
}

/** The initial state of a process that has no parent. */
export interface RootProcessState extends InheritedContext {
  readonly env: ReadonlyMap<string, string>;
  readonly files: ProcessFiles;
  readonly descriptors: ReadonlyMap<number, Descriptor>;
  readonly supervisor?: Supervisor | undefined;
  /** Set if a fork or a snapshot can continue the process and its children. */
  readonly role?: "command" | "hook" | undefined;
}
