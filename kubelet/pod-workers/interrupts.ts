/** Timed actions that can interrupt any stage of a pod's lifecycle: probes, the active deadline and eviction. */
import { killingEvent, type PodEvent } from "../events.js";
import { atPace, type PacedDuration } from "../pace.js";
import { nextProbe } from "../prober.js";
import { hasStorageLimit } from "../programs/storage.js";
import { allContainers, inStopOrder, type PodRuntime } from "../runtime-manager/runtime.js";
import { endPod } from "../runtime-manager/stopping.js";
import type { PodView } from "./view.js";

export interface Interrupt {
  /** When the interrupt is due, in milliseconds on the cluster's clock. */
  readonly dueAt: number;
  /** Whether the interrupt recurs indefinitely, so that `settle()` must not wait for it. */
  readonly isRoutine?: boolean;
  /** Updates the pod's runtime. The result has `keepsStatus` set if the status is unaffected. */
  apply(): { readonly events: PodEvent[]; readonly keepsStatus?: true };
}

/**
 * Fails a pod: its containers are stopped, and its phase becomes Failed. Source: pod_workers.go, with
 * status_manager.go.
 */
function failPod(view: PodView, failure: NonNullable<PodRuntime["failure"]>): PodEvent[] {
  const running = inStopOrder(view.runtime);
  endPod(view);
  view.runtime.failure = failure;
  return running.map((container) => killingEvent(container));
}

const DEADLINE = {
  reason: "DeadlineExceeded",
  message: "Pod was active on the node longer than the specified deadline",
} as const;

/**
 * Creates an interrupt that is due `seconds` after the pod's start. Returns undefined if `seconds` is not set, or the
 * pod has not started.
 */
const scheduleAfterStart = (
  { runtime: { startTime } }: PodView,
  seconds: number | undefined,
  apply: () => PodEvent[],
): Interrupt | undefined =>
  seconds === undefined || !startTime
    ? undefined
    : { dueAt: Date.parse(startTime) + seconds * 1000, apply: () => ({ events: apply() }) };

/** Schedules the failure of a pod that exceeds its `activeDeadlineSeconds`. Source: pkg/kubelet/active_deadline.go. */
const scheduleDeadline = (view: PodView): Interrupt | undefined =>
  scheduleAfterStart(view, view.pod.spec.activeDeadlineSeconds, () => {
    const killingEvents = failPod(view, DEADLINE);
    return [{ type: "Normal", ...DEADLINE }, ...killingEvents];
  });

/** A made-up amount of available memory for the eviction message. It is below the eviction threshold of 100Mi. */
const AVAILABLE_MEMORY = "89364Ki";

/**
 * Builds the eviction message, with a simulated memory usage for each running container. Source:
 * pkg/kubelet/eviction/helpers.go evictionMessage.
 */
function evictionMessage(view: PodView): string {
  const usages = view.runtime.containers
    .filter((container) => container.role !== "init" && container.state.kind === "running")
    .map(
      (container) =>
        `Container ${container.spec.name} was using 1048576Ki, request is ${container.spec.resources?.requests?.memory ?? "0"}, has larger consumption of memory. `,
    );
  return `The node was low on resource: memory. Threshold quantity: 100Mi, available: ${AVAILABLE_MEMORY}. ${usages.join("")}`;
}

const scheduleMemoryEviction = (view: PodView): Interrupt | undefined =>
  scheduleAfterStart(view, view.behaviour.evictedAfterSeconds?.(view.pod), () => {
    const message = evictionMessage(view);
    view.onEviction(view.runtime.node);
    const killingEvents = failPod(view, { reason: "Evicted", message, disruption: true });
    return [{ type: "Warning", reason: "Evicted", message }, ...killingEvents];
  });

/** How often the disk usage of pods is checked: evictionMonitoringPeriod. */
const MONITORING_PERIOD: PacedDuration = { instant: 1000, brisk: 1000, real: 10_000 };

/** Schedules the next ephemeral storage check. Only pods in which a program may have written files are checked. */
function scheduleStorageCheck(view: PodView): Interrupt | undefined {
  const { runtime, pod, pace, now } = view;
  const programs = allContainers(runtime).flatMap(({ program }) => (program?.needsUsageCheck ? program : []));
  if (programs.length === 0 || !hasStorageLimit(pod)) {
    delete runtime.usageCheckAt;
    return undefined;
  }
  runtime.usageCheckAt ??= now + atPace(MONITORING_PERIOD, pace);
  return {
    dueAt: runtime.usageCheckAt,
    isRoutine: true,
    apply() {
      delete runtime.usageCheckAt;
      for (const program of programs) program.markUsageChecked();
      const message = view.runtimes.checkDiskUsage(pod, runtime);
      if (message === undefined) return { events: [], keepsStatus: true };
      const killingEvents = failPod(view, { reason: "Evicted", message });
      return { events: [{ type: "Warning", reason: "Evicted", message }, ...killingEvents] };
    },
  };
}

/** Returns the earliest interrupt, if any. It is marked as routine only if all later interrupts are routine too. */
export function nextInterrupt(view: PodView): Interrupt | undefined {
  const { pod, runtime } = view;
  if (runtime.terminated) return undefined;
  // A terminating pod only runs readiness probes. Source: prober/worker.go doProbe
  if (pod.metadata.deletionTimestamp) return nextProbe(view, ["readiness"]);

  const candidates = [
    scheduleDeadline(view),
    scheduleMemoryEviction(view),
    scheduleStorageCheck(view),
    nextProbe(view),
  ];
  let next: Interrupt | undefined;
  for (const interrupt of candidates) {
    if (interrupt && (!next || interrupt.dueAt < next.dueAt)) next = interrupt;
  }
  return next && { ...next, isRoutine: candidates.every((interrupt) => !interrupt || interrupt.isRoutine) };
}
