/**
 * Resizes pods in place. The node first allocates the new resources, and then applies them to the containers. Sources:
 * pkg/kubelet/allocation/allocation_manager.go, pkg/kubelet/status/status_manager.go.
 */

import { podRequirements } from "../../api/kinds/core/pod/requirements.js";
import type { Features } from "../../api/kinds/releases/types.js";
import type {
  ContainerStatus,
  PodCondition,
  PodStatus,
  ResourceRequirements,
} from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { podCondition } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import type { PodEvent } from "../pod/events.js";
import { atPace, type Pace } from "../pod/pace.js";
import { type ContainerRecord, clearBackOff, isRunning, type PodRecord } from "../pod/records.js";
import type { ContainerSpec } from "../pod/spec.js";
import type { PodStep } from "../pod/step.js";
import type { PodRejection } from "./admission.js";
import {
  isSameAllocation,
  needsRestart,
  type PodAllocation,
  readAllocationFromStatus,
  readRequestedAllocation,
  readRunningAllocation,
  resizeMessage,
  withAllocation,
} from "./resources.js";

/** The milliseconds that a container runtime takes to resize a container, for each simulation pace. */
const RESIZE_DURATION = { brisk: 300, real: 1500 };
/** Source: pod_workers.go backOffPeriod. */
const RETRY_MS = 10_000;
const PENDING = "PodResizePending";
const IN_PROGRESS = "PodResizeInProgress";

interface Resize {
  /** The resources that the node has allocated to the pod. */
  allocated: PodAllocation;
  /** The resources currently applied to the containers. */
  actual: PodAllocation;
  /** The PodResizePending condition, set while the node has no room for the new resources. */
  pending?: PodCondition;
  /** The PodResizeInProgress condition, with the time at which the resize completes. */
  progress?: PodCondition & { readonly due: number };
}

interface ResizingOptions {
  readonly pace: Pace;
  readonly features: Features;
  now(): number;
  /** Reserves the pod's current requests on the node, or returns the reason for rejecting them. */
  allocate(pod: Pod): PodRejection | undefined;
}

/**
 * Builds a PodResizePending or PodResizeInProgress condition. It keeps the transition time of `old` if the reason is
 * unchanged. Source: updatedPodResizeCondition.
 */
function resizeCondition(
  type: string,
  old: PodCondition | undefined,
  now: string,
  generation: number,
  rejection?: PodRejection,
): PodCondition {
  return {
    type,
    ...(generation ? { observedGeneration: generation } : {}),
    status: "True",
    lastProbeTime: now,
    lastTransitionTime: old && old.reason === rejection?.reason ? old.lastTransitionTime : now,
    ...rejection,
  };
}

const setResources = (container: ContainerRecord, resources: ResourceRequirements | undefined): void => {
  if (resources) (container as { spec: ContainerSpec }).spec = { ...container.spec, resources };
};

/**
 * Sorts deferred resizes by pod priority, highest first, then those that may have preempted pods to make room, and then
 * oldest first. The QoS class is not compared. Source: sortPendingResizes.
 */
const byUrgency = (a: PendingResize, b: PendingResize): number =>
  (b.pod.spec.priority ?? 0) - (a.pod.spec.priority ?? 0) ||
  Number(b.mayPreempt) - Number(a.mayPreempt) ||
  (a.since < b.since ? -1 : 1);

interface PendingResize {
  readonly pod: Pod;
  readonly since: string;
  readonly mayPreempt: boolean;
}

/** Whether this is the condition with which the scheduler says that it has found room for a deferred resize. */
const isEvaluation = ({ type, reason }: PodCondition): boolean =>
  type === "SchedulerEvaluationCompleted" && reason === "DeferredPodResize";

const toCondition = ({ due: _, ...condition }: NonNullable<Resize["progress"]>): PodCondition => condition;

/** Records that the node has allocated the pod's new resources. The containers get them after a delay. */
function startResize(pod: Pod, resize: Resize, { now, pace }: ResizingOptions): PodEvent[] {
  const generation = pod.metadata.generation ?? 0;
  delete resize.pending;
  resize.allocated = readRequestedAllocation(pod);
  resize.progress = {
    ...resizeCondition(IN_PROGRESS, undefined, formatTimestamp(now()), generation),
    due: now() + atPace(RESIZE_DURATION, pace),
  };
  return [{ type: "Normal", reason: "ResizeStarted", message: resizeMessage("Pod resize started", pod, generation) }];
}

/** Changes the cgroups of the real containers that keep running. Returns the first error. */
function resizeRealContainers(pod: Pod, podRecord: PodRecord, { actual, allocated }: Resize): string | undefined {
  for (const container of podRecord.containers) {
    const { spec, program } = container;
    const resources = allocated.get(spec.name);
    if (!program?.realContainer || !resources || needsRestart(spec, actual.get(spec.name), resources)) continue;
    const error = program.realContainer.resize(withAllocation(pod, allocated), { ...spec, resources });
    if (error) return error;
    setResources(container, resources);
  }
  return undefined;
}

/** Keeps the resize in progress, and tries again later. Source: SetPodResizeInProgressCondition. */
function failResize(pod: Pod, resize: Resize, message: string, now: number): PodEvent[] {
  const { observedGeneration: generation = 0, reason } = resize.progress ?? {};
  resize.progress = {
    ...resizeCondition(IN_PROGRESS, resize.progress, formatTimestamp(now), generation, { reason: "Error", message }),
    due: now + RETRY_MS,
  };
  if (reason) return [];
  return [
    { type: "Warning", reason: "ResizeError", message: resizeMessage("Pod resize error", pod, generation, message) },
  ];
}

/** Applies the allocated resources to the containers, and restarts those whose resize policy requires it. */
function applyResize(pod: Pod, podRecord: PodRecord, resize: Resize, now: number): PodEvent[] {
  const error = resizeRealContainers(pod, podRecord, resize);
  if (error) return failResize(pod, resize, error, now);
  for (const container of podRecord.containers) {
    const from = resize.actual.get(container.spec.name);
    const to = resize.allocated.get(container.spec.name);
    if (!to) continue;
    if (isRunning(container) && needsRestart(container.spec, from, to)) {
      container.needsResizeRestart = true;
      clearBackOff(container);
    }
    setResources(container, to);
  }

  const generation = resize.progress?.observedGeneration ?? 0;
  resize.actual = resize.allocated;
  delete resize.progress;
  const message = resizeMessage("Pod resize completed", withAllocation(pod, resize.allocated), generation);
  return [{ type: "Normal", reason: "ResizeCompleted", message }];
}

/** Sums the limits and the requests of a pod. Omits a list that is empty. */
function totalPodResources(pod: Pod): ResourceRequirements {
  const limits = podRequirements(pod, "limits");
  const requests = podRequirements(pod, "requests");
  return {
    ...(Object.keys(limits).length > 0 ? { limits } : {}),
    ...(Object.keys(requests).length > 0 ? { requests } : {}),
  };
}

export class Resizing {
  private readonly resizes = new WeakMap<PodRecord, Resize>();
  /** Deferred resizes, by pod UID. */
  private readonly deferredResizes = new Map<string, PendingResize>();

  constructor(private readonly options: ResizingOptions) {}

  /** Restores a resize that was in progress before a restart. */
  recover(pod: Pod, podRecord: PodRecord): void {
    const allocated = readAllocationFromStatus(pod);
    const pending = podCondition(pod, PENDING);
    const progress = podCondition(pod, IN_PROGRESS);
    if (!pending && !progress && isSameAllocation(allocated, readRequestedAllocation(pod))) return;

    this.resizes.set(podRecord, {
      allocated,
      actual: allocated,
      ...(pending ? { pending } : {}),
      ...(progress ? { progress: { ...progress, due: this.options.now() } } : {}),
    });
    for (const container of podRecord.containers) setResources(container, allocated.get(container.spec.name));
    // This makes `needsSync` true, so that the pod is synced.
    delete podRecord.generation;
  }

  /** Whether `sync` is needed: the spec has changed, or a resize is deferred. */
  needsSync(pod: Pod, podRecord: PodRecord): boolean {
    return podRecord.generation !== pod.metadata.generation || this.deferredResizes.has(podRecord.uid);
  }

  /** Allocates the pod's requested resources if they fit. Returns the pod with its actual resources, and any Events. */
  sync(pod: Pod, podRecord: PodRecord): { readonly pod: Pod; readonly events: PodEvent[] } {
    const resize = this.resizes.get(podRecord);
    const allocated = resize?.allocated ?? readRunningAllocation(pod, podRecord);
    if (isSameAllocation(readRequestedAllocation(pod), allocated)) {
      // The pod already has what its spec asks for, so cancel any deferred resize.
      if (resize?.pending) podRecord.needsStatusWrite = true;
      delete resize?.pending;
      this.deferredResizes.delete(podRecord.uid);
      return { pod: resize ? withAllocation(pod, resize.actual) : pod, events: [] };
    }
    if (podRecord.terminated || pod.metadata.deletionTimestamp)
      return { pod: withAllocation(pod, allocated), events: [] };

    const activeResize = resize ?? { allocated, actual: allocated };
    this.resizes.set(podRecord, activeResize);
    const events = this.allocateOrDefer(pod, activeResize);
    if (events.length > 0) podRecord.needsStatusWrite = true;
    return { pod: withAllocation(pod, activeResize.actual), events };
  }

  /**
   * Starts a resize if the node has room for it, and defers it otherwise. Returns the Events to record. Source:
   * handlePodResourcesResize.
   */
  private allocateOrDefer(pod: Pod, resize: Resize): PodEvent[] {
    const rejection = this.options.allocate(pod);
    this.deferredResizes.delete(pod.metadata.uid ?? "");
    return rejection ? this.deferResize(pod, resize, rejection) : startResize(pod, resize, this.options);
  }

  /** A resize that does not fit is deferred instead of rejected, because the node may have capacity later. */
  private deferResize(pod: Pod, resize: Resize, rejection: PodRejection): PodEvent[] {
    const generation = pod.metadata.generation ?? 0;
    const previousPending = resize.pending;
    resize.pending = resizeCondition(PENDING, previousPending, formatTimestamp(this.options.now()), generation, {
      reason: "Deferred",
      message: rejection.message,
    });
    const mayPreempt =
      this.options.features.InPlacePodVerticalScalingSchedulerPreemption && pod.spec.preemptionPolicy !== "Never";
    this.deferredResizes.set(pod.metadata.uid ?? "", {
      pod,
      since: resize.pending.lastTransitionTime ?? "",
      mayPreempt,
    });

    const isAlreadyReported =
      previousPending?.reason === resize.pending.reason &&
      previousPending?.observedGeneration === resize.pending.observedGeneration;
    if (isAlreadyReported) return [];
    const message = resizeMessage(`Pod resize ${rejection.reason}`, pod, generation, rejection.message);
    return [{ type: "Warning", reason: "ResizeDeferred", message }];
  }

  /**
   * Returns the step that applies the allocated resources to the containers, if a resize is in
   * progress.
   */
  nextStep(pod: Pod, podRecord: PodRecord): PodStep | undefined {
    const resize = this.resizes.get(podRecord);
    return (
      resize?.progress && {
        dueAt: resize.progress.due,
        isRoutine: resize.progress.reason !== undefined,
        apply: () => ({ events: applyResize(pod, podRecord, resize, this.options.now()) }),
      }
    );
  }

  /** The pods on a node whose resize is deferred, most urgent first. */
  deferredPodsOn(node: string): Pod[] {
    return [...this.deferredResizes.values()]
      .filter(({ pod }) => pod.spec.nodeName === node)
      .sort(byUrgency)
      .map(({ pod }) => pod);
  }

  forget(pod: Pod): void {
    this.deferredResizes.delete(pod.metadata.uid ?? "");
  }

  /** The pod with its allocated resources and resize conditions, as input for its status. */
  podForStatus(pod: Pod, podRecord: PodRecord): Pod {
    const resize = this.resizes.get(podRecord);
    if (!resize) return pod;

    const endsEvaluation = this.options.features.InPlacePodVerticalScalingSchedulerPreemption && !resize.pending;
    const conditions = (pod.status?.conditions ?? [])
      .filter(({ type }) => type !== PENDING && type !== IN_PROGRESS)
      .filter((condition) => !(endsEvaluation && isEvaluation(condition)));
    if (!podRecord.terminated) {
      if (resize.pending) conditions.push(resize.pending);
      if (resize.progress) conditions.push(toCondition(resize.progress));
    }
    return { ...withAllocation(pod, resize.allocated), status: { ...pod.status, conditions } };
  }

  /** During a resize, adds the containers' allocated requests and the pod's actual totals to the status. */
  addResizeStatus(status: PodStatus, pod: Pod, podRecord: PodRecord): PodStatus {
    const resize = this.resizes.get(podRecord);
    if (!resize?.progress) return status;

    const withAllocated = (container: ContainerStatus): ContainerStatus => {
      const requests = resize.allocated.get(container.name)?.requests;
      return container.allocatedResources && requests ? { ...container, allocatedResources: requests } : container;
    };
    const { initContainerStatuses, containerStatuses } = status;
    return {
      ...status,
      ...(initContainerStatuses ? { initContainerStatuses: initContainerStatuses.map(withAllocated) } : {}),
      ...(containerStatuses ? { containerStatuses: containerStatuses.map(withAllocated) } : {}),
      resources: totalPodResources(withAllocation(pod, resize.actual)),
    };
  }
}
