/** Deletes the victims of a preemption. Source: pkg/scheduler/framework/preemption/executor.go. */

import { PODS, type Pod } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import type { Clock } from "../../client/component/types.js";
import type { EventSeriesRecorder } from "../../client/events/series.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { addConditionAndDeletePod } from "../runtime/writes.js";
import type { BindingCycle } from "./binding.js";
import type { PodInfo } from "./node-info.js";
import { PREEMPTED } from "./preemption.js";

export class Evictions {
  /**
   * The pods whose victims are being deleted right now, by pod key. The value says whether to requeue the pod when the
   * deletions have finished.
   */
  private readonly needsRetryByPreemptor = new Map<string, boolean>();

  constructor(
    private readonly client: Client,
    private readonly clock: Clock,
    private readonly events: EventSeriesRecorder,
    private readonly binding: BindingCycle,
    /** Called for a pod that has to be tried again. */
    private readonly requeue: (key: string) => void,
  ) {}

  /** Returns true if the pod's victims are still being deleted, and arranges for `requeue` to be called afterwards. */
  deferRetry(key: string): boolean {
    if (!this.needsRetryByPreemptor.has(key)) return false;
    this.needsRetryByPreemptor.set(key, true);
    return true;
  }

  async run(preemptor: PodInfo, node: string, victims: readonly PodInfo[]): Promise<void> {
    const { key } = preemptor;
    this.needsRetryByPreemptor.set(key, false);
    try {
      const activeVictims = victims.filter(({ pod }) => !pod.metadata.deletionTimestamp);
      await Promise.all(activeVictims.map(({ pod }) => this.preempt(pod, preemptor.pod, node)));
    } finally {
      const needsRetry = this.needsRetryByPreemptor.get(key);
      this.needsRetryByPreemptor.delete(key);
      if (needsRetry) this.requeue(key);
    }
  }

  private async preempt(victim: Pod, preemptor: Pod, node: string): Promise<void> {
    const note = `Preempted by pod ${preemptor.metadata.uid} on node ${node}`;
    // A victim that is still waiting for its volumes is requeued instead of deleted.
    const wasBindingCancelled = this.binding.cancel(victim, "preempted by DefaultPreemption");
    if (!wasBindingCancelled) await this.delete(victim, preemptor);
    this.events(
      { regarding: victim, related: preemptor },
      "Normal",
      "Preempted",
      "Preempting",
      wasBindingCancelled ? `${note} (in kube-scheduler memory).` : note,
    );
  }

  private delete(victim: Pod, preemptor: Pod): Promise<void> {
    const message = `${preemptor.spec.schedulerName ?? "default-scheduler"}: preempting to accommodate a higher priority pod`;
    return addConditionAndDeletePod(
      this.client.resource(PODS),
      victim,
      PREEMPTED,
      message,
      formatTimestamp(this.clock.now()),
    );
  }
}
