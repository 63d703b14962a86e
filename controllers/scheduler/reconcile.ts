/**
 * The scheduler's loop. Informers update the cache and the queue; pods are scheduled serially and bound concurrently.
 */
import type { Client } from "../../client/client.js";
import type { DecisionNotes } from "../../client/component/journal.js";
import type { ControllerContext, RunningController, Timer } from "../../client/component/types.js";
import { errorMessage, ignoreErrors, isNotFound } from "../../client/errors.js";
import { createEventSeriesRecorder, type EventSeriesRecorder } from "../../client/events/series.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import {
  addClaimIndex,
  podClaimNames,
  podsUsingClaim,
  type ResourceClaim,
  usesClaims,
} from "../../client/helpers/resource-claims.js";
import { describeError } from "../../client/user-error.js";
import { canStartWork } from "../../client/workqueue/work-queue.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { claimKeysOf, keyOf, PODS, type Pod, splitKey } from "../volume/api.js";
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
import { type Changed, same, shouldRequeuePod } from "./hints.js";
import { type PodInfo, podInfo } from "./node-info.js";
import { type NoFit, planPod } from "./plan.js";
import { SchedulingQueue } from "./queue.js";
import { resizeState } from "./resources.js";
import { SchedulerCache } from "./view.js";

const NAME = "default-scheduler";
/** How long scheduling may run before it yields to the event loop. */
const TIME_SLICE_MS = 4;
/** Unschedulable pods are retried after this time even if nothing has changed. */
const MAX_UNSCHEDULABLE_MS = 5 * 60_000;

const isOurs = (pod: Pod): boolean => (pod.spec.schedulerName ?? NAME) === NAME;
const isGated = (pod: Pod): boolean => (pod.spec.schedulingGates?.length ?? 0) > 0;

export class Scheduler implements RunningController {
  private readonly client: Client;
  private readonly view: SchedulerCache;
  private readonly queue: SchedulingQueue;
  private readonly binding: BindingCycle;
  private readonly evictions: Evictions;
  private readonly events: EventSeriesRecorder;
  private readonly notes: DecisionNotes;
  private readonly stops: (() => void)[] = [];
  private timer: Timer;
  private placedLast: PodInfo | undefined;
  private nextStart = 0;
  private pumping = false;
  private stopped = false;

  constructor(private readonly ctx: ControllerContext) {
    this.client = ctx.client.as("system:kube-scheduler", "kube-scheduler");
    this.view = new SchedulerCache(ctx.informers, () => ctx.clock.now(), ctx.release.features);
    addClaimIndex(this.view.pods);
    this.events = createEventSeriesRecorder(ctx, this.client, NAME);
    this.notes = ctx.journal.notes(NAME, "Pod");
    this.binding = new BindingCycle(ctx, this.client, this.events);
    this.evictions = new Evictions(this.client, ctx.clock, this.events, this.binding, (key) => this.queue.add(key));
    this.queue = new SchedulingQueue(
      ctx.clock,
      () => this.wake(),
      (key) => this.podAt(key) && (this.podAt(key)?.spec.priority ?? 0),
    );
    this.listen();
    const flushUnschedulable = (): void => {
      this.queue.stale(MAX_UNSCHEDULABLE_MS);
      this.timer = ctx.clock.setTimeout(flushUnschedulable, MAX_UNSCHEDULABLE_MS, "periodic");
    };
    this.timer = ctx.clock.setTimeout(flushUnschedulable, MAX_UNSCHEDULABLE_MS, "periodic");
  }

  stop(): void {
    this.stopped = true;
    this.ctx.clock.clearTimeout(this.timer);
    for (const stop of this.stops) stop();
    if (this.pumping) this.ctx.activity.end();
    this.pumping = false;
    this.queue.stop();
    this.binding.stop();
  }

  private podAt(key: string): Pod | undefined {
    const { namespace, name } = splitKey(key);
    return this.view.pods.get(namespace, name);
  }

  /** Retries the unschedulable pods that the change may help. */
  private readonly changed: Changed = (what, now, old) =>
    this.queue.activateMatching((waiting, plugins) =>
      shouldRequeuePod(what, plugins, { now, old, waiting, namespaceLabels: this.view.facts.namespaceLabels }),
    );

  /** Watches the cluster. Pods come last, so that their nodes are known at the start. */
  private listen(): void {
    const { pods, devices } = this.view;
    this.stops.push(
      this.ctx.journal.source(NAME, ({ kind, namespace = "", name }) => {
        const pod = kind === "Pod" ? pods.get(namespace, name) : undefined;
        if (pod) return explainSkippedPod(pod, NAME, this.waitsForDevices(pod));
        const { volumes } = this.view.facts;
        const claim = kind === "PersistentVolumeClaim" ? volumes.claim(namespace, name) : undefined;
        const users = (key: string): Pod[] =>
          pods.list(namespace).filter((pod) => !isPodTerminal(pod) && claimKeysOf(pod).includes(key));
        return claim ? explainUnscheduledClaim(claim, users(keyOf(claim)), volumes) : [];
      }),
      ...this.view.watch(this.changed, (claim) => this.binding.onClaimChange(claim)),
      devices.claims.handle({
        add: (claim) => this.deviceClaimSeen(claim),
        update: (claim) => this.deviceClaimSeen(claim),
      }),
      pods.handle({
        add: (pod) => this.onPodChange(pod),
        update: (pod, old) => this.onPodChange(pod, old),
        delete: (pod) => this.podGone(pod),
      }),
    );
  }

  private onPodChange(pod: Pod, old?: Pod): void {
    // The pod was replaced without a deletion event.
    if (old && old.metadata.uid !== pod.metadata.uid) this.podGone(old);
    if (isPodTerminal(pod)) this.podGone(pod);
    else if (pod.spec.nodeName) this.podPlaced(pod, old?.metadata.uid === pod.metadata.uid ? old : undefined);
    else if (isOurs(pod)) this.podWaits(pod, old);
  }

  private podPlaced(pod: Pod, old: Pod | undefined): void {
    const key = keyOf(pod);
    this.dequeue(key);
    this.view.assumed.delete(key);
    const before = old?.spec.nodeName ? old : undefined;
    // Most updates of a scheduled pod change only its status, where only a resize matters.
    const unchanged =
      before !== undefined &&
      this.view.cluster.nodeOfPod(key)?.name === pod.spec.nodeName &&
      before.metadata.generation === pod.metadata.generation &&
      same(before.metadata.labels, pod.metadata.labels) &&
      before.metadata.deletionTimestamp === pod.metadata.deletionTimestamp &&
      same(resizeState(before), resizeState(pod));
    if (unchanged) {
      this.view.cluster.renewPod(key, pod);
      return;
    }
    this.placedLast = podInfo(pod, key, this.placedLast);
    this.view.cluster.setPod(this.placedLast, pod.spec.nodeName ?? "");
    this.changed("Pod", pod, before);
  }

  private podWaits(pod: Pod, old: Pod | undefined): void {
    const key = keyOf(pod);
    if (pod.metadata.deletionTimestamp || isGated(pod) || this.waitsForDevices(pod)) {
      this.dequeue(key);
      return;
    }
    if (this.view.assumed.has(key)) return;
    // Another component may nominate a node, or this scheduler did so before a restart.
    const nominated = pod.status?.nominatedNodeName ?? "";
    if (nominated !== (old?.status?.nominatedNodeName ?? "")) this.nominate(podInfo(pod), nominated);
    if (!this.queue.has(key)) this.queue.add(key);
    else if (
      old &&
      (old.metadata.generation !== pod.metadata.generation || !same(old.metadata.labels, pod.metadata.labels))
    ) {
      const waiting = podInfo(pod);
      const { namespaceLabels } = this.view.facts;
      this.queue.changed(waiting, (plugins) =>
        shouldRequeuePod("Self", plugins, { now: pod, old, waiting, namespaceLabels }),
      );
    }
  }

  /** Nominates a node for the pod; "" clears the nomination. Releasing a node may make other pods schedulable. */
  private nominate(info: PodInfo, node: string): void {
    const before = this.view.nominations.nodeOf(info.key) ?? "";
    if (before === node) return;
    if (node) this.view.nominations.set(info, node);
    else this.view.nominations.delete(info.key);
    if (before) this.roomLeft(info.pod);
  }

  /** Call this when a pod releases its assigned or nominated node. */
  private roomLeft(pod: Pod): void {
    this.changed("Pod", undefined, pod);
  }

  /** Whether the pod must wait for its ResourceClaims before it is scheduled. Source: dynamicresources PreEnqueue. */
  private waitsForDevices = (pod: Pod): boolean =>
    pod.spec.resourceClaims !== undefined && deviceClaims(pod, this.view.facts.devices) === undefined;

  private deviceClaimSeen(claim: ResourceClaim): void {
    this.binding.onClaimChange(keyOf(claim));
    for (const pod of podsUsingClaim(this.view.pods, keyOf(claim))) {
      // A failed binding also updates the claim. That update must not cut the pod's backoff short.
      if (this.queue.isDelayed(keyOf(pod))) continue;
      if (this.queue.has(keyOf(pod))) this.queue.add(keyOf(pod));
      else this.onPodChange(pod);
    }
  }

  /** Handles a pod that was deleted or has terminated. */
  private podGone(pod: Pod): void {
    const key = keyOf(pod);
    this.dequeue(key);
    if (this.view.assumed.get(key) === pod.metadata.uid) this.view.assumed.delete(key);
    this.leaves(pod);
    for (const claim of claimKeysOf(pod)) this.binding.onClaimChange(claim);
    if (usesClaims(pod))
      for (const name of podClaimNames(pod)) this.binding.onClaimChange(`${pod.metadata.namespace}/${name}`);
  }

  private leaves(pod: Pod): void {
    const key = keyOf(pod);
    const placed = this.view.cluster.nodeOfPod(key) !== undefined;
    if (placed) this.view.cluster.removePod(key);
    if (this.view.nominations.delete(key) || placed) this.roomLeft(pod);
  }

  private dequeue(key: string): void {
    this.queue.remove(key);
    this.notes.state(key);
  }

  /** Schedules pods until the active queue is empty. */
  private wake(): void {
    if (this.pumping || this.stopped) return;
    this.pumping = true;
    this.ctx.activity.begin();
    setImmediate(() => this.pump());
  }

  private pump(): void {
    if (this.stopped) return;
    const until = performance.now() + TIME_SLICE_MS;
    for (let key = this.queue.next(), count = 1; key !== undefined; key = this.queue.next(), count++) {
      this.schedule(key);
      if ((performance.now() > until || !canStartWork(this.ctx, count)) && this.queue.length) {
        setImmediate(() => this.pump());
        return;
      }
    }
    this.pumping = false;
    this.ctx.activity.end();
  }

  private schedule(key: string): void {
    const pod = this.podAt(key);
    if (
      !pod ||
      pod.spec.nodeName ||
      pod.metadata.deletionTimestamp ||
      this.view.assumed.has(key) ||
      this.waitsForDevices(pod)
    )
      return;
    if (this.evictions.deferRetry(key)) return;
    const info = podInfo(pod);
    const plan = this.plan(info);
    if (!plan) return;
    this.nextStart = plan.next;
    if ("message" in plan) this.rejected(info, plan);
    else {
      this.view.assume(info, plan.node.name, plan.choice);
      this.background(this.bind(info, plan.node.name, plan.choice));
    }
  }

  /**
   * Runs a scheduling cycle. Returns undefined if device allocation fails with an error; the pod is then retried with
   * backoff.
   */
  private plan(info: PodInfo): ReturnType<typeof planPod> | undefined {
    try {
      return planPod(info, this.view.facts, this.nextStart);
    } catch (error) {
      if (!(error instanceof AllocationError)) throw error;
      const message = `running "DynamicResources" filter plugin: ${error.message}`;
      this.nominate(info, "");
      this.queue.retry(info.key);
      this.notes.state(info.key, [explainSchedulingError(info.pod, message)]);
      this.background(this.failed(info.pod, "SchedulerError", message, ""));
      return undefined;
    }
  }

  private rejected(info: PodInfo, { message, because, plugins, nominated, victims, frees }: NoFit): void {
    const { pod, key } = info;
    // do this before requeueing, so that releasing its own nomination does not reactivate the pod
    if (nominated !== undefined) this.nominate(info, nominated);
    this.queue.park(info, plugins);
    const claimStatements = plugins.has("VolumeBinding") ? explainWaitingClaims(pod, this.view.facts) : [];
    this.notes.state(key, [
      victims.length > 0
        ? explainPreemption(pod, nominated ?? "", victims)
        : explainUnschedulable(pod, because, plugins, info.claims),
      ...claimStatements,
    ]);
    this.background(this.failed(pod, "Unschedulable", message, nominated));
    if (frees) this.background(this.binding.reservations.free(frees));
    if (!nominated || victims.length === 0) return;
    const displaced = this.view.nominations.on(nominated).filter((other) => other.priority < info.priority);
    for (const other of displaced) this.background(this.displace(other));
    this.background(this.evictions.run(info, nominated, victims));
  }

  /** Removes the nomination of a pod whose room a higher-priority pod takes. */
  private async displace(info: PodInfo): Promise<void> {
    this.nominate(info, "");
    const drop = (now: Pod): Pod | undefined => {
      if (!now.status?.nominatedNodeName) return undefined;
      const { nominatedNodeName: _, ...status } = now.status;
      return { ...now, status };
    };
    await modifyIfSameUid(this.client.resource(PODS), info.pod, drop, "status").catch(ignoreErrors(isNotFound));
  }

  private background(work: Promise<void>): void {
    this.ctx.activity.begin();
    void work
      .catch((error) => this.ctx.log.warn({ error: describeError(error) }, "scheduling"))
      .finally(() => this.ctx.activity.end());
  }

  private async bind(info: PodInfo, node: string, choice: SchedulingChoice): Promise<void> {
    const { pod, key } = info;
    const waiting = [...choice.bindings.map(({ claim }) => keyOf(claim)), ...choice.provisions.map(keyOf)];
    this.notes.state(key, waiting.length > 0 ? [explainVolumeWait(pod, node, waiting)] : undefined);
    try {
      await this.binding.run(pod, node, choice);
    } catch (error) {
      if (this.stopped) return;
      this.view.forgetChoice(choice);
      // The pod may have been deleted, and replaced by a new pod with the same name.
      if (this.view.assumed.get(key) !== pod.metadata.uid) return;
      this.view.assumed.delete(key);
      const now = this.podAt(key);
      if (now?.spec.nodeName) return;
      this.leaves(pod);
      if (!now || now.metadata.uid !== pod.metadata.uid) return;
      this.queue.retry(key);
      if (choice.devices) this.background(this.binding.reservations.release(pod, choice.devices));
      this.notes.state(key, [explainSchedulingError(now, errorMessage(error))]);
      return this.failed(now, "SchedulerError", errorMessage(error), "");
    }
    this.view.forgetChoice(choice);
    this.events(
      pod,
      "Normal",
      "Scheduled",
      "Binding",
      `Successfully assigned ${pod.metadata.namespace}/${pod.metadata.name} to ${node}`,
    );
  }

  /** Reports in the pod's status and in an Event why it was not scheduled. Source: handleSchedulingFailure. */
  private async failed(pod: Pod, reason: string, message: string, nominated?: string): Promise<void> {
    this.events(pod, "Warning", "FailedScheduling", "Scheduling", message);
    const unscheduled = (now: Pod): Pod | undefined =>
      now.spec.nodeName ? undefined : withPodScheduled(now, reason, message, this.ctx.clock.now(), nominated);
    await modifyIfSameUid(this.client.resource(PODS), pod, unscheduled, "status").catch(ignoreErrors(isNotFound));
  }
}
