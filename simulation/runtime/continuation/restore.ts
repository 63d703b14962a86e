/** Brings back the processes of a container's command or hook in a copy, with their PIDs. */
import type { ProcessFiles } from "../../files/files.js";
import { ProcessCauses } from "../../kernel/causes.js";
import type { ReferenceResolver } from "../../kernel/checkpoint/process-checkpoint.js";
import type { SavedChild, SavedProcess } from "../../kernel/checkpoint/saved-process.js";
import type { Child } from "../../kernel/child.js";
import type { Kernel } from "../../kernel/kernel.js";
import type { RootProcessState } from "../../kernel/options.js";
import type { Program } from "../../kernel/program.js";
import type { Task } from "../../kernel/task.js";
import { continueScript } from "../../shell/main.js";
import { DescriptorRestorer } from "./descriptors.js";

const startAgain: Program = (process) => process.become(process.args);

/** A child that is not restored has exited, and its parent has yet to look at its status. */
const exitedChild = ({ pid, status = 0, endedBy }: SavedChild): Child => ({
  pid,
  exitCode: status,
  exited: Promise.resolve(status),
  endedBy,
  causes: new ProcessCauses(),
  signal() {},
});

export class ProcessRestorer {
  private readonly tasks = new Map<number, Task>();
  private readonly references: ReferenceResolver = {
    child: (saved) => this.tasks.get(saved.pid) ?? exitedChild(saved),
    descriptor: (saved) => this.descriptors.restore(saved),
  };

  private readonly descriptors: DescriptorRestorer;

  /** `state` is that of the container's command, or of a hook. `root` opens the files that the processes had open. */
  constructor(
    private readonly kernel: Kernel,
    private readonly state: RootProcessState,
    root: ProcessFiles,
    containerStreams = state.descriptors,
  ) {
    const files = Object.assign(root.fork(), { saving: state.files.saving });
    const opener = { files, random: kernel.random, machine: kernel, descriptors: new Map() };
    this.descriptors = new DescriptorRestorer(
      opener,
      containerStreams,
      state.role === "hook" ? state.descriptors : undefined,
    );
  }

  /** Restores a command's first process, and the orphans that it has adopted. `program` replaces its executable. */
  restore(first: SavedProcess, orphans: readonly SavedProcess[] = [], program?: Program): Task {
    const task = this.restoreTree(first, this.state, program);
    for (const orphan of orphans) this.restoreTree(orphan, task, undefined, true);
    // Each program begins in a microtask, in which it takes what it needs.
    queueMicrotask(() => this.descriptors.release());
    return task;
  }

  private restoreTree(
    saved: SavedProcess,
    from: Task | RootProcessState,
    program = startAgain,
    isOrphan = false,
  ): Task {
    const { pid, group, command, launch, kind, transfer, supervision } = saved;
    const descriptors = new Map([...saved.descriptors].map(([fd, stream]) => [fd, this.descriptors.restore(stream)]));
    for (const { fd, bytes } of transfer?.input.toReversed() ?? []) descriptors.get(fd)?.source?.unread(bytes);
    const start = {
      args: launch.args,
      program: kind === "script" ? continueScript : program,
      env: launch.env,
      files: this.createFiles(saved),
      descriptors,
      supervisor: supervision ? this.state.supervisor : null,
    };
    const identity = { pid: kind === "daemon" ? undefined : pid, group, command, isOrphan };
    const task = this.kernel.spawn(start, from, identity);
    this.tasks.set(pid, task);
    for (const signal of task.ignoredSignals()) task.on(signal, "default");
    for (const signal of saved.ignoredSignals) task.on(signal, "ignore");
    if (task.trace) task.trace.isBackground = supervision === "background";

    const children = saved.children.map((child) => ({ command: child.command, child: this.restoreTree(child, task) }));
    const ended = saved.endedChildren?.map((entry) => ({ ...entry, child: exitedChild(entry.child) })) ?? [];
    task.checkpoint?.restore(saved, this.references, [...ended, ...children]);
    return task;
  }

  private createFiles({ launch: { user, folder, umask, newFileOwner } }: SavedProcess): ProcessFiles {
    return Object.assign(this.state.files.fork(user), { folder, umask, newFileOwner } satisfies Partial<ProcessFiles>);
  }
}
