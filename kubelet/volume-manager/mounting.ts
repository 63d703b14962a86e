/** The stages in which a pod's volumes are mounted. */
import { NO_DELAY } from "../pace.js";
import type { Interrupt } from "../pod-workers/interrupts.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import type { PodRuntime } from "../runtime-manager/runtime.js";
import { isBackingOff } from "../runtime-manager/start-order.js";
import { createFailedMountEvent } from "./volumes.js";

/** The stages between a pod's admission and the creation of its sandbox. */
export const MOUNTING: readonly PodStage[] = [
  {
    name: "volumes fail",
    match: ({ runtime, volumes, pod }) => !runtime.mounted && !runtime.terminated && volumes.faults(pod).length > 0,
    duration: () => NO_DELAY,
    notBefore: ({ runtime }) => runtime.mounting?.retryAt ?? 0,
    apply: ({ runtime, now, volumes, pod }) => {
      const failures = runtime.mounting?.failures ?? 0;
      // Source: exponentialbackoff.go: 500 ms, doubling up to 2 min 2 s
      runtime.mounting = { failures: failures + 1, retryAt: now + Math.min(500 * 2 ** failures, 122_000) };
      return volumes.faults(pod).map((fault) => fault.event);
    },
    silent: true,
  },
  {
    name: "volumes mounted",
    match: ({ runtime, volumes, pod }) => !runtime.mounted && !runtime.terminated && volumes.areReady(pod),
    duration: () => ({ brisk: 200, real: 1000 }),
    apply: (view) => {
      view.runtime.mounted = true;
      return [...view.volumes.setUp(view.pod), ...view.images.syncWarnings(view.pod)];
    },
    silent: true,
  },
];

/** How long the kubelet waits before it first checks the volumes: podAttachAndMountRetryInterval. */
const FIRST_CHECK_MS = 300;
/**
 * How often the kubelet checks a pod again, after a failure (backOffPeriod) and without one (resyncInterval). Source:
 * pod_workers.go.
 */
const BACK_OFF_MS = 10_000;
const RESYNC_MS = 60_000;

/**
 * Repeats events while their cause lasts: volumes that cannot be mounted, and missing pull secrets. The returned
 * function gives the next repetition, if any.
 */
export function createEventRepeater(): (view: PodView) => Interrupt | undefined {
  const checks = new WeakMap<PodRuntime, { readonly isMounted: boolean; readonly at: number }>();
  return (view) => {
    const { runtime, now, pod, volumes, images } = view;
    if (!runtime.startTime || runtime.terminated || pod.metadata.deletionTimestamp) return undefined;
    const isMounted = runtime.mounted;
    const problems = isMounted ? images.syncWarnings(pod) : volumes.unprocessed(pod);
    if (problems.length === 0) return undefined;
    const period = isMounted && !runtime.containers.some(isBackingOff) ? RESYNC_MS : BACK_OFF_MS;
    let check = checks.get(runtime);
    if (check?.isMounted !== isMounted) {
      check = { isMounted, at: now + (isMounted ? period : FIRST_CHECK_MS) };
      checks.set(runtime, check);
    }
    return {
      at: check.at,
      apply() {
        checks.set(runtime, { isMounted, at: now + period });
        if (isMounted) return { events: images.syncWarnings(pod), silent: true };
        const failed = volumes.faults(pod).map((failure) => failure.volume);
        return {
          events: [createFailedMountEvent(volumes.unprocessed(pod), failed, volumes.unattached(pod))],
          silent: true,
        };
      },
    };
  };
}
