import type { Pod } from "../../api/kinds/schema/api/core.v1.js";
import { Latencies } from "./latencies.js";

/**
 * Measures how long pods take to be scheduled and to run, from watch events. ClusterLoader2 calls these
 * create_to_schedule and create_to_run, but derives them from whole-second timestamps.
 */
export class PodTimes {
  readonly createToSchedule = new Latencies();
  readonly createToRun = new Latencies();
  private readonly pending = new Map<string, { readonly since: number; isScheduled: boolean }>();

  /** The number of pods that are not running yet. */
  get pendingCount(): number {
    return this.pending.size;
  }

  /** Records a pod watch event at time `now`, in milliseconds. */
  observe(type: string, { metadata: { uid = "" }, spec, status }: Pod, now: number): void {
    if (type === "ADDED") this.pending.set(uid, { since: now, isScheduled: false });
    const pod = this.pending.get(uid);
    if (!pod) return;
    if (spec?.nodeName && !pod.isScheduled) {
      pod.isScheduled = true;
      this.createToSchedule.add(now - pod.since);
    }
    // Count Succeeded too, because a short Job's pod can finish before the watch has reported it as Running.
    const hasRun = status?.phase === "Running" || status?.phase === "Succeeded";
    if (hasRun) this.createToRun.add(now - pod.since);
    if (hasRun || type === "DELETED" || status?.phase === "Failed") this.pending.delete(uid);
  }
}
