/**
 * The scheduler's loop. Informers update the cache and the queue; pods are scheduled serially and bound concurrently.
 * While its binding is in progress, a pod is "assumed": the cache already counts it on the chosen node.
 */

import { keyOf, PODS, type Pod, splitKey } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import type { Timer } from "../../client/component/types.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { errorMessage, ignoreErrors, isNotFound } from "../../client/errors.js";
import { createEventSeriesRecorder, type EventSeriesRecorder } from "../../client/events/series.js";
import type { DecisionNotes, DecisionStatement } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import {
  addClaimIndex,
  podClaimNames,
  podsUsingClaim,
  type ResourceClaim,
  usesClaims,
} from "../../client/helpers/resource-claims.js";
import { canStartWork } from "../../client/workqueue/work-queue.js";
import { describeError } from "../../host/user-error.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { claimKeysOf, PODS_BY_CLAIM } from "../volume/api.js";
import { AllocationError } from "./allocator/requests.js";
import { BindingCycle } from "./binding.js";
import { withPodScheduled } from "./conditions.js";
import { deviceClaims } from "./devices.js";
import { Evictions } from "./evictions.js";
import {
  explainPreemption,
  explainSchedulingError,
  explainSkippedPod,
  explainUnschedulable,
  explainUnscheduledClaim,
  explainVolumeWait,
  explainWaitingClaims,
} from "./explanations.js";
import type { SchedulingChoice } from "./filters.js";
import { type ClusterChangeListener, isEqual, shouldRequeuePod } from "./hints.js";
import { type PodInfo, podInfo } from "./node-info.js";
import { type NoFit, planPod } from "./plan.js";
import { SchedulingQueue } from "./queue.js";
import { findNodeRefusals } from "./refusals.js";
import { awaitsResizeEvaluation, planResize, withResizeEvaluated } from "./resize.js";
import { resizeState } from "./resources.js";
import { SchedulerCache } from "./view.js";

const NAME = "default-scheduler";
/** The node name that clears a pod's nomination. */
const NO_NOMINATION = "";
/** Scheduling yields to the event loop after it has checked about this many nodes. */
const NODE_CHECKS_PER_TURN = 4000;
/** The rest of a scheduling cycle costs about as much as checking this many nodes. */
const NODE_CHECKS_PER_POD = 100;
/** Unschedulable pods are retried after this time even if nothing has changed. */
const MAX_UNSCHEDULABLE_MS = 5 * 60_000;

const usesDefaultScheduler = (pod: Pod): boolean => (pod.spec.schedulerName ?? NAME) === NAME;
const isGated = (pod: Pod): boolean => (pod.spec.schedulingGates?.length ?? 0) > 0;

const hasNewSpecOrLabels = (pod: Pod, old: Pod): boolean =>
  old.metadata.generation !== pod.metadata.generation || !isEqual(old.metadata.labels, pod.metadata.labels);

/**
 * Most updates of a scheduled pod change only its status. Those do not affect scheduling, unless they report a resize.
 */
const affectsScheduling = (pod: Pod, old: Pod): boolean =>
  hasNewSpecOrLabels(pod, old) ||
  old.metadata.deletionTimestamp !== pod.metadata.deletionTimestamp ||
  !isEqual(resizeState(old), resizeState(pod));

export class Scheduler implements RunningController {
  private readonly client: Client;
  private readonly cache: SchedulerCache;
  private readonly queue: SchedulingQueue;
  private readonly binding: BindingCycle;
  private readonly evictions: Evictions;
  private readonly recordEvent: EventSeriesRecorder & { stop(): void };
  private readonly notes: DecisionNotes;
  private readonly cleanups: (() => void)[] = [];
  private flushTimer: Timer;
  /** The last pod added to a node. `podInfo` reuses its computed requests for a pod of the same template. */
  private lastPlacedPod: PodInfo | undefined;
  /** The node index at which the next scheduling cycle starts its search. */
  private nextStart = 0;
  private isDraining = false;
  private stopped = false;

  constructor(private readonly ctx: ControllerContext) {
    this.client = ctx.client.as("system:kube-scheduler", "kube-scheduler");
    this.cache = new SchedulerCache(ctx.informers, () => ctx.clock.now(), ctx.release.features, ctx.newUuid);
    addClaimIndex(this.cache.pods);
    this.recordEvent = createEventSeriesRecorder(ctx, this.client, NAME);
    this.notes = ctx.journal.createNotes(NAME, "Pod");
    this.binding = new BindingCycle(ctx, this.client, this.recordEvent);

    const requeue = (key: string): void => this.queue.add(key);
    this.evictions = new Evictions(this.client, ctx.clock, this.recordEvent, this.binding, requeue);
    const priorityOf = (key: string): number | undefined => {
      const pod = this.getPod(key);
      return pod ? (pod.spec.priority ?? 0) : undefined;
    };
    this.queue = new SchedulingQueue(ctx.clock, () => this.wake(), priorityOf);
    this.registerHandlers();

    const flushUnschedulable = (): void => {
      this.retryUnschedulable(MAX_UNSCHEDULABLE_MS);
      this.flushTimer = ctx.clock.setTimeout(flushUnschedulable, MAX_UNSCHEDULABLE_MS, "periodic");
    };
    this.flushTimer = ctx.clock.setTimeout(flushUnschedulable, MAX_UNSCHEDULABLE_MS, "periodic");
  }

  stop(): void {
    this.stopped = true;
    this.ctx.clock.clearTimeout(this.flushTimer);
    for (const stop of this.cleanups) stop();
    if (this.isDraining) this.ctx.activity.end();
    this.isDraining = false;
    this.queue.stop();
    this.binding.stop();
    this.recordEvent.stop();
  }

  /** Retries the unschedulable pods that have waited for at least `minWaitMs`. */
  retryUnschedulable(minWaitMs = 0): void {
    this.queue.activateStale(minWaitMs);
  }

  private getPod(key: string): Pod | undefined {
    const { namespace, name } = splitKey(key);
    return this.cache.pods.get(namespace, name);
  }

  /** Retries the unschedulable pods that the change may help. */
  private readonly onClusterChange: ClusterChangeListener = (resource, current, old) =>
    this.queue.activateMatching((waitingPod, plugins) =>
      shouldRequeuePod(resource, plugins, { current, old, waitingPod, context: this.cache.context }),
    );

  /**
   * Retries the pods that wait for their victims on a node, after it has changed or lost a pod. Whichever plugin
   * rejected them, they may have to preempt again.
   */
  private retryNominatedPods(node: string): void {
    for (const { key } of this.cache.nominations.podsOn(node)) this.queue.activateIfUnschedulable(key);
  }

  /**
   * Registers the informer handlers. The pod handlers are added last, so that nodes are already in the cache when the
   * existing pods arrive.
   */
  private registerHandlers(): void {
    const { pods, devices, context } = this.cache;
    this.ctx.journal.refusals.nodes = (pod) => findNodeRefusals(pod, context);
    this.cleanups.push(
      this.ctx.journal.registerSource(NAME, (object) => this.explain(object)),
      ...this.cache.watch(
        this.onClusterChange,
        (claim) => this.binding.recheck(claim),
        (node) => {
          this.binding.recheck(node);
          this.retryNominatedPods(node);
        },
      ),
      devices.claims.handle({
        add: (claim) => this.onDeviceClaim(claim),
        update: (claim) => this.onDeviceClaim(claim),
      }),
      pods.handle({
        add: (pod) => this.onPodChange(pod),
        update: (pod, old) => this.onPodChange(pod, old),
        delete: (pod) => this.onPodGone(pod),
      }),
    );
  }

  /** Tells `mockube why` what a pod or PersistentVolumeClaim is waiting for. */
  private explain({ kind, namespace = "", name }: NamedObject): readonly DecisionStatement[] {
    const { pods, context } = this.cache;
    if (kind === "Pod") {
      const pod = pods.get(namespace, name);
      return pod ? explainSkippedPod(pod, NAME, this.waitsForDevices(pod)) : [];
    }
    const claim = kind === "PersistentVolumeClaim" ? context.volumes.claim(namespace, name) : undefined;
    if (!claim) return [];
    pods.addIndex(PODS_BY_CLAIM, claimKeysOf);
    const activePods = pods.byIndex(PODS_BY_CLAIM, keyOf(claim)).filter((pod) => !isPodTerminal(pod));
    return explainUnscheduledClaim(claim, activePods, context.volumes);
  }

  private onPodChange(pod: Pod, old?: Pod): void {
    // A pod can be replaced without a deletion event.
    const wasReplaced = old !== undefined && old.metadata.uid !== pod.metadata.uid;
    if (wasReplaced) this.onPodGone(old);
    const previous = wasReplaced ? undefined : old;

    if (isPodTerminal(pod)) this.onPodGone(pod);
    else if (pod.spec.nodeName) this.onAssignedPod(pod, previous);
    else if (usesDefaultScheduler(pod)) this.onPendingPod(pod, previous);
  }

  private hasResizeToEvaluate(pod: Pod): boolean {
    const isEnabled = this.ctx.release.features.InPlacePodVerticalScalingSchedulerPreemption;
    return isEnabled && usesDefaultScheduler(pod) && !pod.metadata.deletionTimestamp && awaitsResizeEvaluation(pod);
  }

  private onAssignedPod(pod: Pod, old: Pod | undefined): void {
    const key = keyOf(pod);
    if (!this.hasResizeToEvaluate(pod)) this.dequeue(key);
    else if (!old || !this.hasResizeToEvaluate(old) || hasNewSpecOrLabels(pod, old)) this.queue.add(key);
    this.cache.assumedPodUids.delete(key);

    const isCachedOnNode = this.cache.cluster.placementOf(key)?.node.name === pod.spec.nodeName;
    if (old?.spec.nodeName && isCachedOnNode && !affectsScheduling(pod, old)) {
      this.cache.cluster.renewPod(key, pod);
      return;
    }
    this.lastPlacedPod = podInfo(pod, key, this.lastPlacedPod);
    this.place(this.lastPlacedPod, pod.spec.nodeName ?? "");
  }

  /**
   * Counts a bound or assumed pod on a node. The hints get the difference from what the cache held, because that is
   * what the unschedulable pods were checked against.
   */
  private place(info: PodInfo, node: string): void {
    const { cluster } = this.cache;
    const previous = cluster.placementOf(info.key);
    const stays = previous?.node.name === node;
    if (previous && !stays) this.removeFromNode(info.key);
    cluster.setPod(info, node);
    this.nominate(info, NO_NOMINATION);
    this.onClusterChange("Pod", info, stays ? previous.info : undefined);
  }

  private onPendingPod(pod: Pod, old: Pod | undefined): void {
    const key = keyOf(pod);
    if (this.cache.assumedPodUids.has(key)) {
      const node = this.cache.cluster.placementOf(key)?.node.name;
      if (node && old && affectsScheduling(pod, old)) this.place(podInfo(pod), node);
      return;
    }
    if (pod.metadata.deletionTimestamp || isGated(pod) || this.waitsForDevices(pod)) {
      this.dequeue(key);
      if (pod.metadata.deletionTimestamp) this.nominate(podInfo(pod), NO_NOMINATION);
      return;
    }

    // Adopt the nomination in the pod's status. It may come from another component, or from this scheduler before a
    // restart.
    const nominated = pod.status?.nominatedNodeName ?? "";
    if (nominated !== (old?.status?.nominatedNodeName ?? "")) this.nominate(podInfo(pod), nominated);

    if (!this.queue.has(key)) {
      this.queue.add(key);
    } else if (old && hasNewSpecOrLabels(pod, old)) {
      const waitingPod = podInfo(pod);
      this.nominate(waitingPod, this.cache.nominations.nodeOf(key) ?? NO_NOMINATION);
      this.queue.onPodUpdate(waitingPod, (plugins) =>
        shouldRequeuePod("Self", plugins, { current: pod, old, waitingPod, context: this.cache.context }),
      );
    }
  }

  /**
   * Nominates a node for the pod; "" clears the nomination. Releasing a node may make other pods schedulable, and so may
   * a new spec or new labels of a pod that keeps its node.
   */
  private nominate(info: PodInfo, node: string): void {
    const { nominations } = this.cache;
    const previousNode = nominations.nodeOf(info.key);
    const previous = nominations.delete(info.key);
    if (node) nominations.set(info, node);
    if (!previous) return;
    if (previousNode !== node) this.onClusterChange("Pod", undefined, previous);
    else if (hasNewSpecOrLabels(info.pod, previous.pod)) this.onClusterChange("Pod", info, previous);
  }

  /** Whether the pod must wait for its ResourceClaims before it is scheduled. Source: dynamicresources PreEnqueue. */
  private waitsForDevices = (pod: Pod): boolean =>
    pod.spec.resourceClaims !== undefined && deviceClaims(pod, this.cache.context.devices) === undefined;

  private onDeviceClaim(claim: ResourceClaim): void {
    this.binding.recheck(keyOf(claim));
    for (const pod of podsUsingClaim(this.cache.pods, keyOf(claim))) {
      // A failed binding also updates the claim. That update must not cut the pod's backoff short.
      if (this.queue.isInBackoff(keyOf(pod))) continue;
      if (this.queue.has(keyOf(pod))) this.queue.add(keyOf(pod));
      else this.onPodChange(pod);
    }
  }

  /** Handles a pod that was deleted or has terminated. */
  private onPodGone(pod: Pod): void {
    const key = keyOf(pod);
    this.dequeue(key);
    if (this.cache.assumedPodUids.get(key) === pod.metadata.uid) this.cache.assumedPodUids.delete(key);
    this.removeFromNode(key);
    const nominated = this.cache.nominations.delete(key);
    if (nominated) this.onClusterChange("Pod", undefined, nominated);
    for (const claim of claimKeysOf(pod)) this.binding.recheck(claim);
    if (usesClaims(pod)) {
      for (const name of podClaimNames(pod)) this.binding.recheck(`${pod.metadata.namespace}/${name}`);
    }
  }

  private removeFromNode(key: string): void {
    const placement = this.cache.cluster.placementOf(key);
    if (!placement) return;
    this.cache.cluster.removePod(key);
    this.onClusterChange("Pod", undefined, placement.info);
    this.retryNominatedPods(placement.node.name);
  }

  /** Removes a pod from the queue, and clears its `mockube why` notes. */
  private dequeue(key: string): void {
    this.queue.remove(key);
    this.notes.record(key);
  }

  /** Starts draining the active queue in the next turn of the event loop, unless that is already under way. */
  private wake(): void {
    if (this.isDraining || this.stopped) return;
    this.isDraining = true;
    this.ctx.activity.begin();
    setImmediate(() => this.drainQueue());
  }

  /**
   * Schedules the active pods one by one. Continues in a later turn after enough node checks, or if no more work may start.
   */
  private drainQueue(): void {
    if (this.stopped) return;
    const maxCount = NODE_CHECKS_PER_TURN / (NODE_CHECKS_PER_POD + this.cache.context.cluster.nodes.length);
    let scheduledCount = 0;
    for (let key = this.queue.pop(); key !== undefined; key = this.queue.pop()) {
      this.schedule(key);
      scheduledCount++;
      this.ctx.activity.recordProgress(1);
      const mustYield = scheduledCount >= maxCount || !canStartWork(this.ctx, scheduledCount);
      if (mustYield && this.queue.length > 0) {
        setImmediate(() => this.drainQueue());
        return;
      }
    }
    this.isDraining = false;
    this.ctx.activity.end();
  }

  private schedule(key: string): void {
    const pod = this.getPod(key);
    if (!pod || pod.metadata.deletionTimestamp) return;
    if (pod.spec.nodeName) {
      if (this.hasResizeToEvaluate(pod) && !this.evictions.deferRetry(key)) this.evaluateResize(pod);
      return;
    }
    if (this.cache.assumedPodUids.has(key) || this.waitsForDevices(pod)) return;
    // If the pod's preemption victims are still being evicted, the pod is requeued afterwards.
    if (this.evictions.deferRetry(key)) return;

    const info = podInfo(pod);
    const plan = this.runSchedulingCycle(info);
    if (!plan) return;
    this.nextStart = plan.nextStartIndex;
    if ("message" in plan) {
      this.handleUnschedulable(info, plan);
    } else {
      this.cache.assume(info, plan.node.name, plan.choice);
      this.place(info, plan.node.name);
      this.runInBackground(this.bind(info, plan.node.name, plan.choice));
    }
  }

  /** Preempts pods for a deferred resize, or tells the kubelet that there is room. The pod is never nominated. */
  private evaluateResize(pod: Pod): void {
    const info = podInfo(pod);
    const node = this.cache.cluster.node(pod.spec.nodeName ?? "");
    const failure = node?.node && planResize(info, node, this.cache.context);
    if (node?.node && !failure) {
      this.runInBackground(this.completeResizeEvaluation(info));
      return;
    }
    this.queue.addUnschedulable(info, new Set(["DeferredPodScheduling"]));
    if (!failure) return;
    this.recordEvent(pod, "Warning", "FailedScheduling", "Scheduling", failure.message);
    if (failure.victims.length > 0) this.preempt(info, node.name, failure.victims);
  }

  private async completeResizeEvaluation({ pod, key }: PodInfo): Promise<void> {
    const complete = (current: Pod): Pod | undefined =>
      current.metadata.generation === pod.metadata.generation && awaitsResizeEvaluation(current)
        ? withResizeEvaluated(current, this.ctx.clock.now())
        : undefined;
    await modifyIfSameUid(this.client.resource(PODS), pod, complete, "status").catch((error) => {
      if (!isNotFound(error) && !this.stopped) this.queue.retry(key);
    });
  }

  /**
   * Runs a scheduling cycle. Returns undefined if device allocation fails with an error; the pod is then retried with
   * backoff.
   */
  private runSchedulingCycle(info: PodInfo): ReturnType<typeof planPod> | undefined {
    try {
      return planPod(info, this.cache.context, this.nextStart);
    } catch (error) {
      if (!(error instanceof AllocationError)) throw error;
      const message = `running "DynamicResources" filter plugin: ${error.message}`;
      this.nominate(info, NO_NOMINATION);
      this.queue.retry(info.key);
      this.notes.record(info.key, [explainSchedulingError(info.pod, message)]);
      this.runInBackground(this.reportFailure(info.pod, "SchedulerError", message, NO_NOMINATION));
      return undefined;
    }
  }

  private handleUnschedulable(
    info: PodInfo,
    {
      message,
      filterMessage,
      plugins,
      preemptionPlugins = [],
      nominatedNode,
      victims,
      claimToDeallocate: claimToRelease,
    }: NoFit,
  ): void {
    const { pod, key } = info;
    // Changing a nomination reactivates parked pods. Change it before this pod is parked, so that the pod does not
    // reactivate itself.
    if (nominatedNode !== undefined) this.nominate(info, nominatedNode);
    this.queue.addUnschedulable(info, new Set([...plugins, ...preemptionPlugins]));

    const claimStatements = plugins.has("VolumeBinding") ? explainWaitingClaims(pod, this.cache.context) : [];
    this.notes.record(key, [
      victims.length > 0
        ? explainPreemption(pod, nominatedNode ?? "", victims)
        : explainUnschedulable(pod, filterMessage, plugins, info.pvcKeys),
      ...claimStatements,
    ]);
    this.runInBackground(this.reportFailure(pod, "Unschedulable", message, nominatedNode), key);

    if (claimToRelease) this.runInBackground(this.binding.reservations.deallocate(claimToRelease), key);
    if (nominatedNode && victims.length > 0) this.preempt(info, nominatedNode, victims);
  }

  /** Makes room for a pod on its nominated node. */
  private preempt(info: PodInfo, nominated: string, victims: NoFit["victims"]): void {
    const displaced = this.cache.nominations.podsOn(nominated).filter((other) => other.priority < info.priority);
    for (const other of displaced) this.runInBackground(this.displace(other), other.key);
    this.runInBackground(this.evictions.run(info, nominated, victims), info.key);
  }

  /** Clears a pod's nominated node, because a higher-priority pod needs the capacity. */
  private async displace(info: PodInfo): Promise<void> {
    this.nominate(info, NO_NOMINATION);
    this.queue.activateIfUnschedulable(info.key);
    const clearNomination = (current: Pod): Pod | undefined => {
      if (!current.status?.nominatedNodeName) return undefined;
      const { nominatedNodeName: _, ...status } = current.status;
      return { ...current, status };
    };
    await modifyIfSameUid(this.client.resource(PODS), info.pod, clearNomination, "status").catch(
      ignoreErrors(isNotFound),
    );
  }

  /** If the work fails, the unschedulable pod `retryKey` gets another scheduling cycle, which repeats the work. */
  private runInBackground(work: Promise<void>, retryKey?: string): void {
    this.ctx.activity.begin();
    void work
      .catch((error) => {
        this.ctx.log.warn({ error: describeError(error) }, "scheduling");
        if (retryKey) this.queue.retryIfUnschedulable(retryKey);
      })
      .finally(() => this.ctx.activity.end());
  }

  /** Binds an assumed pod to its node. */
  private async bind(info: PodInfo, node: string, choice: SchedulingChoice): Promise<void> {
    const { pod, key } = info;
    const pendingClaimKeys = [...choice.bindings.map(({ claim }) => keyOf(claim)), ...choice.provisions.map(keyOf)];
    this.notes.record(key, pendingClaimKeys.length > 0 ? [explainVolumeWait(pod, node, pendingClaimKeys)] : undefined);
    try {
      await this.binding.run(pod, node, choice);
    } catch (error) {
      if (this.stopped) return;
      this.cache.forgetChoice(choice);
      // No object changes if the chosen volumes or devices were not written yet.
      if (pendingClaimKeys.length > 0 || choice.devices)
        this.queue.activateMatching((_, plugins) => plugins.has("VolumeBinding") || plugins.has("DynamicResources"));
      return this.handleBindingError(info, choice, error);
    }
    this.cache.forgetChoice(choice);
    this.recordEvent(
      pod,
      "Normal",
      "Scheduled",
      "Binding",
      `Successfully assigned ${pod.metadata.namespace}/${pod.metadata.name} to ${node}`,
    );
  }

  /** Frees the pod's place in the cache, and retries the pod with backoff. */
  private handleBindingError(
    { pod, key }: PodInfo,
    choice: SchedulingChoice,
    error: unknown,
  ): Promise<void> | undefined {
    // The pod may have been deleted, and replaced by a new pod with the same name.
    if (this.cache.assumedPodUids.get(key) !== pod.metadata.uid) return;
    this.cache.assumedPodUids.delete(key);

    const current = this.getPod(key);
    // The pod has a node despite the error, so it stays in the cache.
    if (current?.spec.nodeName) return;
    this.removeFromNode(key);
    if (!current || current.metadata.uid !== pod.metadata.uid) return;

    this.queue.retry(key);
    if (choice.devices) this.runInBackground(this.binding.reservations.unreserve(pod, choice.devices));
    this.notes.record(key, [explainSchedulingError(current, errorMessage(error))]);
    return this.reportFailure(current, "SchedulerError", errorMessage(error), NO_NOMINATION);
  }

  /** Reports in the pod's status and in an Event why it was not scheduled. Source: handleSchedulingFailure. */
  private async reportFailure(pod: Pod, reason: string, message: string, nominated?: string): Promise<void> {
    this.recordEvent(pod, "Warning", "FailedScheduling", "Scheduling", message);
    const withUnscheduledCondition = (current: Pod): Pod | undefined =>
      current.spec.nodeName ? undefined : withPodScheduled(current, reason, message, this.ctx.clock.now(), nominated);
    await modifyIfSameUid(this.client.resource(PODS), pod, withUnscheduledCondition, "status").catch(
      ignoreErrors(isNotFound),
    );
  }
}
