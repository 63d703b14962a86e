/**
 * Drives each pod through its lifecycle. A pod's record is the kubelet's in-memory state for it, and a step (step.ts)
 * changes that state at a known time. Source: pkg/kubelet/pod_workers.go, kubelet.go SyncPod.
 */

import { keyOf, type Node, type Pod, splitKey } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import type { ControllerContext, ReconcileResult, RunningController } from "../../client/controller/types.js";
import { isAddon } from "../../client/helpers/addons.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import type { PodRejection } from "../allocation/admission.js";
import type { Allocations } from "../allocation/index.js";
import type { Resizing } from "../allocation/resizing.js";
import { reactsToStop } from "../containers/graceful-stop.js";
import { ignoreGone } from "../node/clients.js";
import type { Behaviour } from "../placeholder/behaviour.js";
import type { PodEvent } from "../pod/events.js";
import type { PodRecord } from "../pod/records.js";
import { earliestStep, type PodStep, timerKindOf } from "../pod/step.js";
import { Prober } from "../prober/index.js";
import type { SimulatedRestore } from "../restore/simulated/index.js";
import { nextExitStep } from "../runtime-manager/exits.js";
import type { RuntimeManager } from "../runtime-manager/index.js";
import { nextBackOffStep } from "../runtime-manager/restarts.js";
import { nextSignalStep } from "../runtime-manager/stopping.js";
import { nextSyncStep } from "../runtime-manager/sync.js";
import { nextTerminationStep, observeDeletion } from "../runtime-manager/termination.js";
import type { StatusManager } from "../status-manager/index.js";
import type { VolumeManager } from "../volume-manager/index.js";
import { createEventRepeater } from "../volume-manager/mounting.js";
import { applySpec } from "./apply-spec.js";
import { nextEvictionStep } from "./evictions.js";
import { nextStageStep } from "./stages.js";
import type { WorkerView } from "./view.js";
import { retryNow, WaitingPods } from "./waiting.js";

export interface PodWorkersOptions
  extends Pick<WorkerView, "pace" | "shortestStopMs" | "shortestUnreadyMs" | "images" | "devices" | "onEviction"> {
  podOf(namespace: string, name: string): Pod | undefined;
  /** The pod's node; undefined if it does not exist or is offline. */
  nodeOf(pod: Pod): Node | undefined;
  /** A client with the identity of a node's kubelet. */
  client(node: string): Pick<ResourceClient<Pod>, "delete">;
  behaviourOn(node: string): Behaviour;
  /** See `ProberOptions.maySkipRounds`. */
  maySkipProbes?(pod: Pod): boolean;
  recordEvents(pod: Pod, events: readonly PodEvent[]): void;
  readonly volumes: WorkerView["volumes"] & Pick<VolumeManager, "onMountsChanged">;
  readonly runtimeManager: WorkerView["runtimeManager"] &
    Pick<RuntimeManager, "runner" | "probeSender" | "realRestore" | "getOrCreate" | "find">;
  /** Set after a fork or a restore, if anything served before it. */
  readonly simulatedRestore?: Pick<SimulatedRestore, "holds" | "holdsStatus"> | undefined;
  readonly statuses: StatusManager;
  readonly allocations: Pick<Allocations, "admit" | "release">;
  readonly resizing: Pick<Resizing, "needsSync" | "sync" | "nextStep">;
}

export interface PodWorkers extends RunningController {
  /** Enqueues a pod by its `namespace/name`. */
  update(key: string): void;
  /** Enqueues a pod, also if its node is offline. */
  wake(podRecord: PodRecord): void;
  /** Retries a namespace's pods that are waiting for a claim ("volumes"), or for a ConfigMap or Secret ("config"). */
  retry(dependency: "volumes" | "config", namespace: string | undefined): void;
  /** When the pod's containers next start or exit, or its current stage ends, in milliseconds; undefined if only a change in the API can end it. */
  stageEndsAt(pod: Pod): number | undefined;
  /** The pods whose objects are gone, and whose programs are being terminated. */
  listRemoved(): readonly Pick<RemovedPod, "pod" | "podRecord">[];
  /** Stops tracking a pod whose object is gone. Its programs are terminated first, and then `cleanUp` is called. */
  remove(pod: Pod, cleanUp: () => void): void;
}

const requeueFor = (step: PodStep, clock: ControllerContext["clock"]): ReconcileResult => ({
  requeueAfterMs: step.dueAt - clock.now(),
  periodic: timerKindOf(step),
});

/** Returns the next step that prepares the pod, or starts or stops its containers. */
function nextLifecycleStep(view: WorkerView): PodStep | undefined {
  const { podRecord } = view;
  if (podRecord.terminated) return undefined;
  if (!podRecord.sandbox) return podRecord.termination ? nextTerminationStep(view) : nextStageStep(view);
  return earliestStep([
    nextExitStep(view),
    nextSignalStep(view),
    podRecord.termination ? undefined : nextBackOffStep(view),
    nextSyncStep(view),
    nextTerminationStep(view),
  ]);
}

/** A pod that a client has marked as finished stays as it is. */
const isLeftAlone = (pod: Pod): boolean => isPodTerminal(pod) && !pod.metadata.deletionTimestamp;

/** Syncs a pod: admits it, runs its due steps and writes its status. */
class PodSyncer {
  private readonly nextRepeatedEvents = createEventRepeater();
  readonly prober: Prober;
  isStopped = false;

  constructor(
    private readonly clock: ControllerContext["clock"],
    private readonly options: PodWorkersOptions,
    private readonly waiting: WaitingPods,
    wake: (podRecord: PodRecord) => void,
  ) {
    this.prober = new Prober({
      clock,
      recordEvents: options.recordEvents,
      maySkipRounds: options.maySkipProbes,
      onChange: wake,
      viewOf: (podRecord) => {
        if (podRecord.held)
          return podRecord.held.isSupervised ? this.createView(podRecord.held.pod, podRecord) : undefined;
        const pod = options.podOf(podRecord.namespace, podRecord.name);
        const isActive = pod?.metadata.uid === podRecord.uid && options.nodeOf(pod) && !isLeftAlone(pod);
        return isActive ? this.createView(pod, podRecord) : undefined;
      },
    });
  }

  async sync(pod: Pod, node: Node): Promise<ReconcileResult> {
    const { runtimeManager, allocations, resizing, statuses, recordEvents, simulatedRestore } = this.options;
    const podRecord = runtimeManager.getOrCreate(pod);
    if (simulatedRestore?.holds(pod, podRecord)) return undefined;
    podRecord.syncedAt = this.clock.now();
    const needsAdmission = !podRecord.startTime && !isPodTerminal(pod) && !pod.metadata.deletionTimestamp;
    const rejection = needsAdmission ? allocations.admit(pod, node) : undefined;
    if (rejection) return this.rejectPod(pod, podRecord, rejection);

    const resized = resizing.needsSync(pod, podRecord) ? resizing.sync(pod, podRecord) : { pod, events: [] };
    recordEvents(pod, resized.events);
    applySpec(resized.pod, podRecord);
    const next = await this.runDueSteps(pod, podRecord);
    // The node has gone offline in the meantime.
    if (podRecord.held) return undefined;
    this.waiting.add(keyOf(pod), podRecord);

    const isStatusFinal = !next && isPodTerminal(pod) && podRecord.terminated;
    if (!isStatusFinal && !simulatedRestore?.holdsStatus(podRecord)) await statuses.sync(pod, podRecord);
    if (next) return requeueFor(next, this.clock);
    if (!pod.metadata.deletionTimestamp || !podRecord.terminated) return undefined;

    const removalDelayMs = (podRecord.termination?.removableAt ?? 0) - this.clock.now();
    if (removalDelayMs > 0) return { requeueAfterMs: removalDelayMs };
    await this.deletePodObject(pod, podRecord);
    return undefined;
  }

  /** Syncs a pod whose object is gone or out of reach, and writes no status. */
  async syncLocally(pod: Pod, podRecord: PodRecord): Promise<ReconcileResult> {
    const next = await this.runDueSteps(pod, podRecord);
    return next && requeueFor(next, this.clock);
  }

  createView(pod: Pod, podRecord: PodRecord): WorkerView {
    const { pace, shortestStopMs, shortestUnreadyMs, images, volumes, devices, runtimeManager, onEviction } =
      this.options;
    const behaviour = this.options.behaviourOn(podRecord.node);
    return {
      pod,
      podRecord,
      now: this.clock.now(),
      behaviour,
      // The cluster only becomes ready once its add-on pods are. Run them instantly, so that a slow pace or a manual
      // clock cannot delay its start.
      pace: isAddon(pod) ? "instant" : pace,
      shortestStopMs,
      shortestUnreadyMs,
      images,
      volumes,
      devices,
      runtimeManager,
      runner: runtimeManager.runner,
      probeSender: runtimeManager.probeSender,
      realRestore: runtimeManager.realRestore,
      onEviction,
    };
  }

  /** Marks a pod that failed admission as Failed, without starting its containers. Source: kubelet.go rejectPod. */
  private async rejectPod(pod: Pod, podRecord: PodRecord, rejection: PodRejection): Promise<void> {
    const { statuses, recordEvents } = this.options;
    await statuses.reject(pod, podRecord, rejection);
    podRecord.startTime = formatTimestamp(this.clock.now());
    podRecord.terminated = true;
    recordEvents(pod, [{ type: "Warning", ...rejection }]);
  }

  private nextStep(view: WorkerView): PodStep | undefined {
    const { pod, podRecord } = view;
    const lifecycleStep = nextLifecycleStep(view);
    if (podRecord.termination || podRecord.terminated) return earliestStep([lifecycleStep]);
    const resizeStep = this.options.resizing.nextStep(pod, podRecord);
    return earliestStep([lifecycleStep, nextEvictionStep(view), resizeStep, this.nextRepeatedEvents(view)]);
  }

  /**
   * Takes all steps that are due, and returns the next one; undefined if only an outside event can change the pod.
   * Consecutive steps without a delay share one status write.
   */
  private async runDueSteps(pod: Pod, podRecord: PodRecord): Promise<PodStep | undefined> {
    const { runtimeManager } = this.options;
    if (isLeftAlone(pod)) return undefined;
    for (;;) {
      // Let short commands finish, so that the status reports them as terminated instead of running.
      const idle = runtimeManager.runner?.work.whenIdle(podRecord);
      if (idle) await idle;
      // The pod may have been removed, or the kubelet stopped, in the meantime.
      if (this.isStopped || (idle && runtimeManager.find(podRecord.uid) !== podRecord)) return undefined;
      if (podRecord.held?.isSupervised === false) return undefined;

      const view = this.createView(pod, podRecord);
      observeDeletion(view);
      const next = this.nextStep(view);
      if (next && next.dueAt <= view.now) this.applyStep(view, next);
      else if (!this.prober.sync(view)) return next;
    }
  }

  private applyStep({ pod, podRecord, now }: WorkerView, step: PodStep): void {
    const { volumes, allocations, recordEvents } = this.options;
    const { events, keepsStatus } = step.apply();
    if (!keepsStatus) {
      podRecord.needsStatusWrite = true;
      if (podRecord.stageName === undefined) podRecord.stageStartedAt = now;
    }
    if (podRecord.terminated) {
      volumes.onMountsChanged(pod);
      allocations.release(pod);
    }
    recordEvents(pod, events);
  }

  /** Deletes the API object of a pod that has stopped. Source: status_manager.go syncPod. */
  private async deletePodObject({ metadata }: Pod, { uid, node }: PodRecord): Promise<void> {
    // A zero grace period means that the final deletion was already requested, so a pod with finalizers only waits for
    // them. A pod without finalizers is deleted again, because deletion takes two commits, and a restart, fork or
    // snapshot may have come between them.
    if (metadata.deletionGracePeriodSeconds === 0 && metadata.finalizers?.length) return;
    await this.options
      .client(node)
      .delete(metadata.namespace ?? "", metadata.name ?? "", { gracePeriodSeconds: 0, preconditions: { uid } });
  }
}

interface RemovedPod {
  readonly pod: Pod;
  readonly podRecord: PodRecord;
  cleanUp(): void;
}

/**
 * Creates the pod workers, which share one queue for all nodes. Each sync runs the pod's due steps, writes its status
 * once, and requeues it for its next step.
 */
export function createPodWorkers(ctx: ControllerContext, options: PodWorkersOptions): PodWorkers {
  const { runtimeManager } = options;
  const waiting = new WaitingPods();
  /** Pods that were removed without a grace period, and still have programs to stop. */
  const removed = new Map<string, RemovedPod>();
  // The key of a held pod is its UID, because a pod on another node may have taken its name.
  const wake = ({ namespace, name, uid, held }: PodRecord): void => queue.add(held ? uid : `${namespace}/${name}`);
  const syncer = new PodSyncer(ctx.clock, options, waiting, wake);

  const release = (pod: Pod, cleanUp: () => void): void => {
    syncer.prober.forget(pod.metadata.uid ?? "");
    cleanUp();
  };

  const queue = createWorkQueue(ctx, {
    name: "kubelet",
    // Many workers are cheap: each only waits for its API writes, and writes in one event loop turn share a commit.
    workers: 256,
    reconcile: async (key) => {
      if (!key.includes("/")) {
        const podRecord = runtimeManager.find(key);
        return podRecord?.held && syncer.syncLocally(podRecord.held.pod, podRecord);
      }

      // A pod with the same name waits for the removed one. A real node needs longer to start it than to stop that.
      const old = removed.get(key);
      if (old) {
        const result = await syncer.syncLocally(old.pod, old.podRecord);
        if (!old.podRecord.terminated) return result;
        removed.delete(key);
        release(old.pod, old.cleanUp);
      }

      const { namespace, name } = splitKey(key);
      waiting.delete(key);
      const pod = options.podOf(namespace, name);
      const node = pod && options.nodeOf(pod);
      return node && syncer.sync(pod, node).catch(ignoreGone);
    },
  });

  return {
    update: queue.add,
    wake,
    retry(dependency, namespace = "") {
      for (const key of waiting.list(dependency, namespace)) {
        const pod = dependency === "config" ? options.podOf(namespace, splitKey(key).name) : undefined;
        const podRecord = pod && runtimeManager.find(pod.metadata.uid ?? "");
        if (podRecord) retryNow(podRecord, ctx.clock.now());
        queue.add(key);
      }
    },
    stageEndsAt(pod) {
      const podRecord = runtimeManager.find(pod.metadata.uid ?? "");
      return podRecord && earliestStep([nextLifecycleStep(syncer.createView(pod, podRecord))])?.dueAt;
    },
    listRemoved: () => [...removed.values()],
    remove(pod, cleanUp) {
      const key = keyOf(pod);
      const podRecord = runtimeManager.find(pod.metadata.uid ?? "");
      waiting.delete(key);
      // A pod without a deletion timestamp has only left this kubelet's view, with its node.
      const mustStop =
        pod.metadata.deletionTimestamp && options.nodeOf(pod) && podRecord?.containers.some(reactsToStop);
      if (!podRecord || !mustStop || removed.has(key)) return release(pod, cleanUp);
      podRecord.removedPod = pod;
      removed.set(key, { pod, podRecord, cleanUp });
      queue.add(key);
    },
    stop() {
      syncer.isStopped = true;
      queue.stop();
      syncer.prober.stop();
    },
  };
}
