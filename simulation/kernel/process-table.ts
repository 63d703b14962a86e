/** The running processes of one container. Other containers of its PID namespace see them through `pids.ts`. */

import { SIGNALS } from "../../containers/contract/index.js";
import type { FolderNode } from "../files/node.js";
import type { ProcessInfo } from "../files/process-info.js";
import type { NamespaceMember, PidAllocator } from "./pids.js";
import type { Task } from "./task.js";

export class ProcessTable implements NamespaceMember {
  private readonly byPid = new Map<number, Task>();
  private firstPid: number | undefined;
  private rootFolder: FolderNode | undefined;

  constructor(readonly pids: PidAllocator) {}

  get size(): number {
    return this.byPid.size;
  }

  /** It is 1 unless containers share a PID namespace. */
  get mainPid(): number {
    return this.firstPid ?? 1;
  }

  get main(): Task | undefined {
    return this.byPid.get(this.firstPid ?? 1);
  }

  /** The root of the processes' file system, without mounts. */
  get root(): FolderNode | undefined {
    return this.rootFolder;
  }

  mountRoot(folder: FolderNode): void {
    this.rootFolder = folder;
  }

  get(pid: number): Task | undefined {
    return this.byPid.get(pid);
  }

  list(): Task[] {
    return [...this.byPid.values()];
  }

  add(task: Task): void {
    this.firstPid ??= task.pid;
    this.byPid.set(task.pid, task);
    this.pids.members.add(this);
  }

  remove({ pid }: Task): void {
    this.byPid.delete(pid);
    if (this.byPid.size === 0) this.pids.members.delete(this);
  }

  adoptChildrenOf({ pid }: Task): void {
    for (const task of this.byPid.values()) if (task.parent === pid) task.onAdopted(this.mainPid);
  }

  findClientProcess(): Task | undefined {
    return this.byPid.values().find(({ owner }) => owner === "client");
  }

  /** Whether a command of `exec`, a probe or a hook is running. */
  get hasExtraCommand(): boolean {
    return this.list().some(({ isCommand, pid }) => isCommand && pid !== this.mainPid);
  }

  isRunning(program: string): boolean {
    return this.list().some(({ args }) => args[0]?.split("/").at(-1) === program);
  }

  describe(): ProcessInfo[] {
    return this.list().map((task) => {
      const { pid, parent, group, args, title, env, startedAt } = task;
      const { user, folder } = task.files;
      const ignoredSignalMask = task.ignoredSignals().reduce((mask, name) => mask | (1 << (SIGNALS[name] - 1)), 0);
      return { pid, parent, group, args, title, env, ignoredSignalMask, uid: user.uid, user, folder, startedAt };
    });
  }
}
