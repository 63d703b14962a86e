import type { WorkLength } from "../../api/machinery/budgets.js";
import type { ActivityTracker } from "../../client/component/types.js";
import type { RunningContainer } from "../../simulation/container.js";
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../real-processes.js";
import type { PodRuntime } from "../runtime-manager/records.js";

/** Work can begin more work, as when a program starts and is then probed. Overlapping probes would never end. */
const MAX_ROUNDS = 8;

const ignore = (): void => {};

/** Tracks work in pods' containers. The sync of the pod waits for it, and so do callers that wait for an idle cluster. */
export class PodWork {
  private readonly pending = new Map<PodRuntime, Set<Promise<void>>>();
  private readonly awaited = new Set<PodRuntime>();

  /** Whether a real process or a user's module has run. Any program may then be waiting for its response. */
  hasUncountedPrograms = false;

  constructor(private readonly activity: ActivityTracker) {}

  /** Waits for something that a program may never do, such as a response, for as long as any work can lead to it. */
  async awaitOutcome(running: RunningContainer, outcome: Promise<unknown>): Promise<void> {
    const ended = outcome.then(() => true);
    if (await Promise.race([ended, running.whenIdle("brief", ended)])) return;
    if (running.isBusy || (await Promise.race([ended, this.activity.whenBlocked("component").then(ignore)]))) return;
    if (this.hasUncountedPrograms) await waitAtMost(ended, REAL_PROCESS_WAIT_MS.result);
  }

  /** Registers work that the cluster waits for, but the pod's sync does not. */
  trackInBackground(work: Promise<unknown>, length?: WorkLength): void {
    this.activity.begin(length);
    void work.catch(ignore).then(() => this.activity.end(length));
  }

  /** Registers work, which must end without the help of the clock or the sync. */
  track(runtime: PodRuntime, work: Promise<unknown>): void {
    const promises = this.pending.get(runtime) ?? new Set();
    this.pending.set(runtime, promises);
    this.activity.begin();
    const finished: Promise<void> = work.catch(ignore).then(() => {
      promises.delete(finished);
      if (promises.size === 0) this.pending.delete(runtime);
      this.activity.end();
    });
    promises.add(finished);
  }

  has(runtime: PodRuntime): boolean {
    return this.pending.has(runtime);
  }

  /** Whether the kubelet is already waiting for the pod's work, and will sync the pod afterwards. */
  isAwaited(runtime: PodRuntime): boolean {
    return this.awaited.has(runtime);
  }

  /** Returns a promise that resolves when the pod's work has finished, or undefined if it has none. */
  whenIdle(runtime: PodRuntime): Promise<void> | undefined {
    return this.pending.has(runtime) ? this.waitForAll(runtime) : undefined;
  }

  private async waitForAll(runtime: PodRuntime): Promise<void> {
    this.awaited.add(runtime);
    for (let round = 0; round < MAX_ROUNDS && this.pending.has(runtime); round++)
      await Promise.all(this.pending.get(runtime) ?? []);
    this.awaited.delete(runtime);
  }
}
