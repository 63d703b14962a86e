/** PID namespaces. Each container has its own, unless its pod shares one. */

import type { Signal } from "../../containers/contract/index.js";
import type { FolderNode } from "../files/node.js";
import type { ProcessInfo } from "../files/process-info.js";

/** The processes of one container in a namespace. */
export interface NamespaceMember {
  readonly root: FolderNode | undefined;
  list(): readonly { readonly pid: number; readonly group: number; signal(signal: Signal): void }[];
  describe(): readonly ProcessInfo[];
}

export class PidAllocator {
  /** The containers that have a process. */
  readonly members = new Set<NamespaceMember>();
  private last: number;

  /** `pauseProcess` appears in process listings, but runs no program. */
  constructor(readonly pauseProcess?: ProcessInfo) {
    this.last = pauseProcess?.pid ?? 0;
  }

  get lastPid(): number {
    return this.last;
  }

  next(): number {
    return ++this.last;
  }

  skipTo(lastPid: number): void {
    this.last = Math.max(this.last, lastPid);
  }

  processes(): readonly ProcessInfo[] {
    const processes = [...this.members].flatMap((member) => member.describe());
    if (this.members.size > 1) processes.sort((a, b) => a.pid - b.pid);
    return this.pauseProcess ? [this.pauseProcess, ...processes] : processes;
  }

  /** Signals a process, or the process group `-pid` if `pid` is negative. Returns whether any process matched. */
  signal(pid: number, signal: Signal): boolean {
    const all = [...this.members].flatMap((member) => member.list());
    const targets = all.filter((task) => (pid < 0 ? task.group === -pid : task.pid === pid));
    for (const task of targets) task.signal(signal);
    return targets.length > 0;
  }

  rootOf(pid: number): FolderNode | undefined {
    return [...this.members].find((member) => member.list().some((task) => task.pid === pid))?.root;
  }
}

const PAUSE_USER = { uid: 65535, gid: 65535, groups: [] };
const MIN_PRUNE_THRESHOLD = 100;

/** Shared PID namespaces, by name. */
export class PidNamespaces {
  private readonly byName = new Map<string, PidAllocator>();
  /** The number of namespaces at which the unused ones are removed next. */
  private pruneThreshold = MIN_PRUNE_THRESHOLD;

  constructor(private readonly now: () => number) {}

  /**
   * Gets or creates a PID namespace. With `hasPauseProcess`, the whole pod shares it, and the pause process is PID 1.
   */
  getOrCreate({ name, hasPauseProcess }: { readonly name: string; readonly hasPauseProcess: boolean }): PidAllocator {
    if (this.byName.size >= this.pruneThreshold) this.pruneUnused();
    const pause = {
      pid: 1,
      parent: 0,
      group: 1,
      args: ["/pause"],
      env: new Map(),
      ignoredSignalMask: 0,
      uid: PAUSE_USER.uid,
      user: PAUSE_USER,
      folder: "/",
      startedAt: this.now(),
    };
    return this.byName.getOrInsertComputed(name, () => new PidAllocator(hasPauseProcess ? pause : undefined));
  }

  private pruneUnused(): void {
    for (const [name, { members }] of this.byName) {
      if (members.size === 0) this.byName.delete(name);
    }
    this.pruneThreshold = Math.max(MIN_PRUNE_THRESHOLD, 2 * this.byName.size);
  }
}
