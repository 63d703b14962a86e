/** Decides whether a fork or a snapshot continues a container's processes, or runs its command again. */
import type { ContainerConfig, ContainerLoss, RerunReason } from "../../../containers/contract/index.js";
import type { ProcessFiles } from "../../files/files.js";
import type { CarriedChanges } from "../../files/saved/carried.js";
import { isSameCommand } from "../../kernel/checkpoint/saved-process.js";
import type { Kernel } from "../../kernel/kernel.js";
import type { RootProcessState } from "../../kernel/options.js";
import type { Supervisor } from "../../kernel/supervision/supervisor.js";
import { isTracked, ProcessCapture, type TrackedTask } from "./capture.js";
import { DescriptorSaver } from "./descriptors.js";
import type { ContainerProcesses } from "./processes.js";

interface ContinuationParts {
  readonly config: NonNullable<ContainerConfig["memory"]>;
  readonly kernel: Kernel;
  readonly main: { readonly pid: number; readonly supervisor: Supervisor; save(): ContainerProcesses["command"] };
  readonly streams: RootProcessState["descriptors"];
  /** The container's file system, as seen by root. */
  readonly root: ProcessFiles;
  readonly carried: CarriedChanges;
}

interface Decision {
  /** Undefined if the command runs again. */
  readonly processes?: ContainerProcesses;
  readonly losses: readonly ContainerLoss[];
}

export class Continuation {
  /** Set once a client has attached to the standard input. What that starts cannot be told from the command. */
  wasAttached = false;
  /** The hook that was running in the origin, until the kubelet runs it here. */
  private hook: ContainerProcesses["hook"];

  constructor(private readonly parts: ContinuationParts) {
    this.hook = parts.config.inherited?.processes?.hook;
  }

  takeHook(command: readonly string[]): ContainerProcesses["hook"] {
    const { hook } = this;
    if (!hook || !isSameCommand(hook.process.command, command)) return undefined;
    this.hook = undefined;
    return hook;
  }

  decide(): Decision {
    const { kernel, carried } = this.parts;
    const { hasEffects, hasChangedFiles } = kernel.effects.save();
    if (kernel.isMetered) return { losses: hasEffects || hasChangedFiles ? [{ kind: "module" }] : [] };
    // A first start that is cut short has its own notice, and each database has its own way to recover from it.
    if (this.servers.isInFirstStart) return { losses: [] };
    const tasks = kernel.tasks.list().filter(isTracked);
    if (!this.hasProgress(tasks)) return { losses: [] };

    const { omittedPath } = carried.capture(true);
    if (omittedPath) return this.runAgain("files");
    if (carried.hasOwnKernelChange || kernel.network.links.size > 0) return this.runAgain("kernel");
    if (this.wasAttached) return this.runAgain("attached");
    if (this.parts.config.isStarting()) return this.runAgain("starting");
    return this.save(tasks) ?? this.runAgain("process");
  }

  private get servers() {
    return this.parts.main.supervisor.options.knowledge.servers;
  }

  /** A server, or a program that only waits, gets to the same point by starting again. It can then stay deferred. */
  private hasProgress(tasks: readonly TrackedTask[]): boolean {
    const { config, kernel } = this.parts;
    if (kernel.timers.isContinued || config.hasRunHook() || this.servers.hasDataOutsideVolumes?.()) return true;
    // The containers of a pod must agree on their PIDs.
    if (kernel.tasks.pids.pauseProcess) return true;
    if (config.isIdle) return false;
    if (kernel.effects.save().hasRunScript) return true;
    return tasks.some(
      ({ checkpoint }) => checkpoint.keepsProgress || (checkpoint.hasEffects && checkpoint.kind !== "server"),
    );
  }

  private runAgain(reason: RerunReason): Decision {
    const hasData = this.servers.hasDataOutsideVolumes?.() === true;
    return { losses: hasData || this.parts.kernel.effects.save().hasEffects ? [{ kind: "rerun", reason }] : [] };
  }

  private save(tasks: readonly TrackedTask[]): Decision | undefined {
    const { kernel, main, root, streams } = this.parts;
    const capture = new ProcessCapture(tasks, new DescriptorSaver(root, streams));
    const first = tasks.find(({ pid }) => pid === main.pid);
    const hook = tasks.find(({ isCommand, checkpoint }) => isCommand && checkpoint.origin.hookStreams);
    if (!first) return undefined;
    const processes: ContainerProcesses = {
      first: capture.save(first),
      orphans: capture.saveOrphans(),
      hook: hook ? { process: capture.save(hook), supervisor: hook.trace?.supervisor.save() } : this.hook,
      command: main.save(),
      history: kernel.effects.save(),
      lastPid: kernel.tasks.pids.lastPid,
    };
    return capture.isComplete ? { processes, losses: capture.losses } : undefined;
  }
}
