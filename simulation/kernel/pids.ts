/** PID namespaces. Each container has its own, unless its pod shares one. */

import type { Kernel } from "./kernel.js";
import type { ProcessInfo } from "./program.js";

export class PidAllocator {
  lastPid = 0;
  /** The kernels of the containers in this namespace. */
  readonly kernels = new Set<Kernel>();

  /** `pauseProcess` appears in process listings, but runs no program. */
  constructor(readonly pauseProcess?: ProcessInfo) {
    if (pauseProcess) this.lastPid = pauseProcess.pid;
  }

  next(): number {
    return ++this.lastPid;
  }

  processes(): readonly ProcessInfo[] {
    const processes = [...this.kernels].flatMap((kernel) => kernel.containerProcesses());
    if (this.kernels.size > 1) processes.sort((a, b) => a.pid - b.pid);
    return this.pauseProcess ? [this.pauseProcess, ...processes] : processes;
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
      uid: PAUSE_USER.uid,
      user: PAUSE_USER,
      folder: "/",
      startedAt: this.now(),
    };
    const allocator = this.byName.get(name) ?? new PidAllocator(hasPauseProcess ? pause : undefined);
    this.byName.set(name, allocator);
    return allocator;
  }

  private pruneUnused(): void {
    for (const [name, { kernels }] of this.byName) {
      if (kernels.size === 0) this.byName.delete(name);
    }
    this.pruneThreshold = Math.max(MIN_PRUNE_THRESHOLD, 2 * this.byName.size);
  }
}
