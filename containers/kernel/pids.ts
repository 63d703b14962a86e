/** PID namespaces. Each container has its own, unless its pod shares one. */
import type { ProcessInfo } from "../program.js";
import type { Kernel } from "./kernel.js";

export class PidAllocator {
  private lastPid = 0;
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
    return [
      ...(this.pauseProcess ? [this.pauseProcess] : []),
      ...(this.kernels.size > 1 ? processes.sort((a, b) => a.pid - b.pid) : processes),
    ];
  }
}

const PAUSE_USER = { uid: 65535, gid: 65535, groups: [] };

/** Shared PID namespaces, by name. */
export class PidNamespaces {
  private readonly byName = new Map<string, PidAllocator>();
  private pruneThreshold = 100;

  constructor(private readonly now: () => number) {}

  /** Gets or creates a PID namespace. With `isPod`, the whole pod shares it, and the pause process is PID 1. */
  getOrCreate({ name, isPod }: { readonly name: string; readonly isPod: boolean }): PidAllocator {
    // Occasionally remove the namespaces that no container uses any more.
    if (this.byName.size >= this.pruneThreshold) {
      for (const [key, { kernels }] of this.byName) if (kernels.size === 0) this.byName.delete(key);
      this.pruneThreshold = Math.max(100, 2 * this.byName.size);
    }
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
    const allocator = this.byName.get(name) ?? new PidAllocator(isPod ? pause : undefined);
    this.byName.set(name, allocator);
    return allocator;
  }
}
