import type { PodRuntime } from "../runtime-manager/runtime.js";

/** How long (real time) a pod's status waits until its programs are idle: some never are. */
const IDLE_TIMEOUT_MS = 200;

export const waitAtMost = (work: Promise<unknown>, ms = IDLE_TIMEOUT_MS): Promise<void> =>
  new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    const done = (): void => {
      clearTimeout(timer);
      resolve();
    };
    work.then(done, done);
  });

/** Work that was started in the containers of pods, and for which the kubelet waits before it looks at them. */
export class PodWork {
  private readonly pending = new Map<PodRuntime, Promise<unknown>[]>();
  private readonly watched = new Set<PodRuntime>();

  begin(runtime: PodRuntime, ...work: (Promise<unknown> | undefined)[]): void {
    const known = this.pending.get(runtime) ?? [];
    this.pending.set(runtime, known);
    for (const promise of work) if (promise) known.push(promise);
  }

  /** Whether the kubelet waits for the pod's programs now, and so looks at the pod afterwards. */
  isWatched(runtime: PodRuntime): boolean {
    return this.watched.has(runtime);
  }

  /** Resolves when all work since the last call is idle or done. Undefined: there was none. */
  whenIdle(runtime: PodRuntime): Promise<void> | undefined {
    const work = this.pending.get(runtime);
    if (!work) return undefined;
    this.pending.delete(runtime);
    this.watched.add(runtime);
    return waitAtMost(Promise.all(work)).then(() => void this.watched.delete(runtime));
  }

  forget(runtime: PodRuntime): void {
    this.pending.delete(runtime);
  }
}
