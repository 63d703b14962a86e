/** Describes the processes of a container's command and of its running hook, for a fork or a snapshot. */
import { posix } from "node:path";
import type { ContainerLoss } from "../../../containers/contract/index.js";
import type { ProcessCheckpoint, ReferenceSaver } from "../../kernel/checkpoint/process-checkpoint.js";
import { isSameCommand, type SavedProcess } from "../../kernel/checkpoint/saved-process.js";
import type { Task } from "../../kernel/task.js";
import type { DescriptorSaver } from "./descriptors.js";

export type TrackedTask = Task & { readonly checkpoint: ProcessCheckpoint };

export const isTracked = (task: Task): task is TrackedTask => task.checkpoint !== undefined;

function describeSupervision({ trace }: Task): SavedProcess["supervision"] {
  if (!trace) return undefined;
  return trace.runsInBackground ? "background" : "foreground";
}

export class ProcessCapture {
  /** The commands that start again although they have had effects. */
  readonly losses: ContainerLoss[] = [];
  /** Set if a process holds something that no copy can have. */
  private hasFailed = false;
  private readonly childrenByLaunch = new Map<unknown, TrackedTask[]>();

  constructor(
    private readonly tasks: readonly TrackedTask[],
    private readonly descriptors: DescriptorSaver,
  ) {
    for (const { checkpoint } of tasks) this.childrenByLaunch.set(checkpoint.launch, []);
    for (const task of tasks) this.childrenByLaunch.get(task.checkpoint.origin.startedBy)?.push(task);
  }

  get isComplete(): boolean {
    return !this.hasFailed && !this.descriptors.hasFailed;
  }

  /** Saves the processes that have outlived the program that started them. */
  saveOrphans(): SavedProcess[] {
    return this.tasks.filter((task) => this.isOrphan(task)).map((task) => this.save(task));
  }

  save(task: TrackedTask): SavedProcess {
    const { pid, group, checkpoint, descriptors } = task;
    const { launch, origin, transfer } = checkpoint;
    const endedChildren = checkpoint.children.saveEnded();
    const references: ReferenceSaver = {
      child: ({ pid: childPid, exitCode, endedBy }) => ({ pid: childPid, status: exitCode, endedBy }),
      descriptor: (descriptor) => this.descriptors.save(descriptor, origin.hookStreams),
    };
    const progress = checkpoint.saveProgress(references);
    this.hasFailed ||= (checkpoint.keepsProgress && progress === undefined) || task.files.isChrooted === true;

    const children = this.childrenOf(task);
    // A program that starts again starts its children again too, unless it only passes on the result of one.
    const kept =
      progress !== undefined || endedChildren
        ? children
        : children.filter((child) => task.causes.foreground.includes(child));
    const repeatsEffects =
      checkpoint.hasEffects || children.some((child) => !kept.includes(child) && this.hasEffects(child));
    const name = posix.basename(launch.args[0] ?? "");
    if (repeatsEffects && progress === undefined && checkpoint.kind !== "server")
      this.losses.push({ kind: "command", name });
    else if (transfer?.isRepeatable === false) this.losses.push({ kind: "input", name });

    const kind = this.kindOf(task);
    // A daemon's parent starts again in its place, and must not hold the files that the daemon locks.
    const streams = [...descriptors].filter(([fd]) => kind !== "daemon" || fd <= 2);
    return {
      pid,
      group,
      command: origin.command,
      launch,
      kind,
      progress,
      transfer: transfer?.save(descriptors),
      descriptors: new Map(streams.map(([fd, descriptor]) => [fd, references.descriptor(descriptor)])),
      ignoredSignals: task.ignoredSignals(),
      supervision: describeSupervision(task),
      children: kept.map((child) => this.save(child)),
      endedChildren,
    };
  }

  private childrenOf({ checkpoint }: TrackedTask): readonly TrackedTask[] {
    return this.childrenByLaunch.get(checkpoint.launch) ?? [];
  }

  private hasEffects(task: TrackedTask): boolean {
    return task.checkpoint.hasEffects || this.childrenOf(task).some((child) => this.hasEffects(child));
  }

  private isOrphan({ checkpoint: { origin } }: TrackedTask): boolean {
    return origin.startedBy !== undefined && !this.childrenByLaunch.has(origin.startedBy);
  }

  private kindOf(task: TrackedTask): SavedProcess["kind"] {
    const { kind, origin, launch } = task.checkpoint;
    if (kind === "script") return "script";
    const hasParentsCommand = origin.startedBy && isSameCommand(origin.startedBy.args, launch.args);
    return hasParentsCommand && this.isOrphan(task) && task.pid === task.group ? "daemon" : "program";
  }
}
