/** PID namespaces. Each container has its own, unless its pod shares one. */
import type { ProcessInfo } from "../program.js";
import type { Kernel } from "./kernel.js";

export class PidAllocator {
  private last = 0;
  /** The kernels of the containers in this namespace. */
  readonly kernels = new Set<Kernel>();

  /** `pauseProcess` is only listed. It runs no program. */
  constructor(readonly first?: ProcessInfo) {
    if (first) this.last = first.pid;
  }

  next(): number {
    return ++this.last;
  }

  processes(): readonly ProcessInfo[] {
    const all = [...this.kernels].flatMap((kernel) => kernel.ownProcesses());
    return [...(this.first ? [this.first] : []), ...(this.kernels.size > 1 ? all.sort((a, b) => a.pid - b.pid) : all)];
  }
}

const PAUSE = { uid: 65535, gid: 65535, groups: [] };

/** Shared PID namespaces, by name. */
export class PidNamespaces {
  private readonly known = new Map<string, PidAllocator>();
  private max = 100;

  constructor(private readonly now: () => number) {}

  /** Gets or creates a PID namespace. With `isPod`, the whole pod shares it, and the pause process is PID 1. */
  of({ name, isPod }: { readonly name: string; readonly isPod: boolean }): PidAllocator {
    if (this.known.size >= this.max) {
      for (const [key, { kernels }] of this.known) if (kernels.size === 0) this.known.delete(key);
      this.max = Math.max(100, 2 * this.known.size);
    }
    const pause = {
      pid: 1,
      parent: 0,
      group: 1,
      args: ["/pause"],
      env: new Map(),
      uid: PAUSE.uid,
      user: PAUSE,
      folder: "/",
      startedAt: this.now(),
    };
    const numbers = this.known.get(name) ?? new PidAllocator(isPod ? pause : undefined);
    this.known.set(name, numbers);
    return numbers;
  }
}
