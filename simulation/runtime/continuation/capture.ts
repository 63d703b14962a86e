/** Describes the processes of a container's command and of its running hook, for a fork or a snapshot. */
import { posix } from "node:path";
import type { ContainerLoss } from "../../container/index.js";
import { isSameCommand, type ProcessHistory, type ReferenceSaver } from "../../kernel/history.js";
import type { SavedProcess, SavedTransfer } from "../../kernel/saved-process.js";
import type { Task } from "../../kernel/task.js";
import type { DescriptorSaver } from "./descriptors.js";

export type TrackedTask = Task & { readonly history: ProcessHistory };

export const isTracked = (task: Task): task is TrackedTask => task.history !== undefined;

function describeTransfer({ history: { transfer }, descriptors }: TrackedTask): SavedTransfer | undefined {
  if (!transfer?.isRepeatable) return undefined;
  const input = transfer.input.flatMap(({ source, bytes }) => {
    const [fd] = [...descriptors].find(([, descriptor]) => descriptor.source === source) ?? [];
    return fd === undefined || bytes.length === 0 ? [] : { fd, bytes };
  });
  if (transfer.dependsOnPeer) return { input, stdoutBytes: 0, stderrBytes: 0 };
  const [, stdoutBytes, stderrBytes] = transfer.written.map((bytes, fd) => Math.max(bytes, transfer.delivered[fd]));
  return { input, stdoutBytes, stderrBytes };
}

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
    for (const { history } of tasks) this.childrenByLaunch.set(history.launch, []);
    for (const task of tasks) this.childrenByLaunch.get(task.history.startedBy)?.push(task);
  }

  get isComplete(): boolean {
    return !this.hasFailed && !this.descriptors.hasFailed;
  }

  /** Saves the processes that have outlived the program that started them. */
  saveOrphans(): SavedProcess[] {
    return this.tasks
      .filter(({ history: { startedBy } }) => startedBy && !this.childrenByLaunch.has(startedBy))
      .map((task) => this.save(task));
  }

  save(task: TrackedTask): SavedProcess {
    const { pid, group, history, descriptors } = task;
    const { command, launch, describeProgress, hookStreams, endedChildren } = history;
    const references: ReferenceSaver = {
      child: ({ pid: childPid, exitCode, endedBy }) => ({ pid: childPid, status: exitCode, endedBy }),
      descriptor: (descriptor) => this.descriptors.save(descriptor, hookStreams),
    };
    const progress = describeProgress ? describeProgress(references) : history.resumed?.progress;
    this.hasFailed ||= (describeProgress !== undefined && progress === undefined) || task.files.isChrooted === true;

    const children = this.childrenOf(task);
    // A program that starts again starts its children again too, unless it only passes on the result of one.
    const kept =
      progress !== undefined || endedChildren
        ? children
        : children.filter((child) => task.causes.foreground.includes(child));
    const repeatsEffects =
      history.hasEffects || children.some((child) => !kept.includes(child) && this.hasEffects(child));
    const name = posix.basename(launch.args[0] ?? "");
    if (repeatsEffects && progress === undefined && !history.isServer) this.losses.push({ kind: "command", name });
    else if (history.transfer?.isRepeatable === false) this.losses.push({ kind: "input", name });

    const kind = this.kindOf(task);
    // A daemon's parent starts again in its place, and must not hold the files that the daemon locks.
    const streams = [...descriptors].filter(([fd]) => kind !== "daemon" || fd <= 2);
    return {
      pid,
      group,
      command,
      launch,
      kind,
      progress,
      transfer: describeTransfer(task),
      descriptors: new Map(streams.map(([fd, descriptor]) => [fd, references.descriptor(descriptor)])),
      ignoredSignals: task.ignoredSignals(),
      supervision: describeSupervision(task),
      children: kept.map((child) => this.save(child)),
      endedChildren: endedChildren && [...endedChildren],
    };
  }

  private childrenOf({ history }: TrackedTask): readonly TrackedTask[] {
    return this.childrenByLaunch.get(history.launch) ?? [];
  }

  private hasEffects(task: TrackedTask): boolean {
    return task.history.hasEffects || this.childrenOf(task).some((child) => this.hasEffects(child));
  }

  private kindOf({ history: { isScript, startedBy, launch }, pid, group }: TrackedTask): SavedProcess["kind"] {
    if (isScript) return "script";
    const isOrphan = startedBy !== undefined && !this.childrenByLaunch.has(startedBy);
    return isOrphan && pid === group && isSameCommand(startedBy.args, launch.args) ? "daemon" : "program";
  }
}
