import type { PodRuntime } from "../runtime-manager/runtime.js";

/** The maximum wall-clock time that a status update waits for programs to become idle. Some programs never do. */
const IDLE_TIMEOUT_MS = 200;

/** Resolves when `work` settles, or after `ms` of real time. Never rejects. */
export const waitAtMost = (work: Promise<unknown>, ms = IDLE_TIMEOUT_MS): Promise<void> =>
  new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    const done = (): void => {
      clearTimeout(timer);
      resolve();
    };
    work.then(done, done);
  });

/** Tracks work in pods' containers that the kubelet waits for before it syncs the pod. */
export class PodWork {
  private readonly pending = new Map<PodRuntime, Promise<unknown>[]>();
  private readonly watched = new Set<PodRuntime>();

  /** Registers work that the next call to `whenIdle` waits for. */
  track(runtime: PodRuntime, ...work: (Promise<unknown> | undefined)[]): void {
    const promises = this.pending.get(runtime) ?? [];
    this.pending.set(runtime, promises);
    for (const promise of work) if (promise) promises.push(promise);
  }

  /** Whether the kubelet is already waiting for the pod's work, and will sync the pod afterwards. */
  isAwaited(runtime: PodRuntime): boolean {
    return this.watched.has(runtime);
  }

  /**
   * Returns a promise that resolves when the work registered since the previous call has finished, or after
   * IDLE_TIMEOUT_MS. Returns undefined if no work was registered.
   */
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
