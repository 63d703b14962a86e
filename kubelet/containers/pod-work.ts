import type { WorkLength } from "../../api/machinery/budgets.js";
import type { ActivityTracker } from "../../client/component/types.js";
import type { RunningContainer } from "../../containers/contract/index.js";
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../pod/real-time.js";
import type { PodRecord } from "../pod/records.js";

/** Work can begin more work, as when a program starts and is then probed. Overlapping probes would never end. */
const MAX_ROUNDS = 8;

const ignore = (): void => {};

/** Tracks work in pods' containers. The sync of the pod waits for it, and so do callers that wait for an idle cluster. */
export class PodWork {
  private readonly pending = new Map<PodRecord, Set<Promise<void>>>();
  private readonly awaited = new Set<PodRecord>();

  /** Whether a real process or a user's module has run. Any program may then be waiting for its response. */
  hasUncountedPrograms = false;

  constructor(private readonly activity: ActivityTracker) {}

  /** Waits for something that a program may never do, such as a response, for as long as any work can lead to it. */
  async awaitOutcome(running: RunningContainer, outcome: Promise<unknown>): Promise<void> {
    const ended = outcome.then(() => true);
    if (await Promise.race([ended, running.whenIdle("brief", ended)])) return;
    if (
      running.simulation?.isBusy ||
      (await Promise.race([ended, this.activity.whenBlocked("component").then(ignore)]))
    )
      return;
    if (this.hasUncountedPrograms) await waitAtMost(ended, REAL_PROCESS_WAIT_MS.result);
  }

  /** Registers work that the cluster waits for, but the pod's sync does not. */
  trackInBackground(work: Promise<unknown>, length?: WorkLength): void {
    this.activity.begin(length);
    void work.catch(ignore).then(() => this.activity.end(length));
  }

  /** Registers work, which must end without the help of the clock or the sync. */
  track(podRecord: PodRecord, work: Promise<unknown>): void {
    const promises = this.pending.getOrInsertComputed(podRecord, () => new Set());
    this.activity.begin();
    const finished: Promise<void> = work.catch(ignore).then(() => {
      promises.delete(finished);
      if (promises.size === 0) this.pending.delete(podRecord);
      this.activity.end();
    });
    promises.add(finished);
  }

  has(podRecord: PodRecord): boolean {
    return this.pending.has(podRecord);
  }

  /** Whether the kubelet is already waiting for the pod's work, and will sync the pod afterwards. */
  isAwaited(podRecord: PodRecord): boolean {
    return this.awaited.has(podRecord);
  }

  /** Returns a promise that resolves when the pod's work has finished, or undefined if it has none. */
  whenIdle(podRecord: PodRecord): Promise<void> | undefined {
    return this.pending.has(podRecord) ? this.waitForAll(podRecord) : undefined;
  }

  private async waitForAll(podRecord: PodRecord): Promise<void> {
    this.awaited.add(podRecord);
    for (let round = 0; round < MAX_ROUNDS && this.pending.has(podRecord); round++)
      await Promise.all(this.pending.get(podRecord) ?? []);
    this.awaited.delete(podRecord);
  }
}
