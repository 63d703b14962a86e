/**
 * Starts one container: pulls its images, checks its configuration, runs it. Source: kuberuntime_container.go
 * startContainer.
 */

import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { creationFailedEvent, type NeededImage, type PodEvent, startedEvents, startFailedEvents } from "../events.js";
import type { PodView } from "../pod-workers/view.js";
import { verifyRunAsNonRoot } from "../user.js";
import {
  type ContainerRuntime,
  type ContainerSpec,
  START_ERROR,
  START_ERROR_EXIT_CODE,
  startContainer,
  stopContainer,
} from "./runtime.js";

/** How long the kubelet waits before it retries a failed start. Source: pod_workers.go backOffPeriod. */
const RETRY_MS = 10_000;
/** containerd's start time for a container that could not start. */
const ZERO_START_TIME = "1970-01-01T00:00:00Z";

/**
 * Lists the images that a container needs: first those of its image volumes, and then its own. Source:
 * kuberuntime_manager.go getImageVolumes.
 */
function neededImages({ spec }: Pod, { image = "", imagePullPolicy, volumeMounts = [] }: ContainerSpec): NeededImage[] {
  const mounted = (spec.volumes ?? []).flatMap(({ name, image: source }: Volume): NeededImage[] =>
    source && volumeMounts.some((mount) => mount.name === name)
      ? [{ image: source.reference ?? "", imagePullPolicy: source.pullPolicy, isMounted: true }]
      : [],
  );
  return [...mounted, { image, imagePullPolicy }];
}

/**
 * Pulls an image if needed, and appends to `events`. If the pull fails, sets the container to waiting and returns
 * false.
 */
function ensureImage(
  { pod, behaviour, now, images }: PodView,
  container: ContainerRuntime,
  needed: NeededImage,
  events: PodEvent[],
): boolean {
  const { events: pullEvents, fault } = images.ensureImageExists({ pod, container, needed, behaviour, now });
  events.push(...pullEvents);
  if (!fault) return true;
  container.pullBackoff = fault.pullBackoff;
  container.state = { kind: "waiting", reason: fault.reason, message: fault.pullBackoff.message };
  return false;
}

export function startPodContainer(view: PodView, container: ContainerRuntime): PodEvent[] {
  const { pod, runtime, behaviour, now } = view;
  const events: PodEvent[] = [];
  for (const needed of neededImages(pod, container.spec)) {
    const isPresent = ensureImage(view, container, needed, events);
    if (!isPresent) return events;
  }
  delete container.pullBackoff;

  const prediction = behaviour.predict(pod, container.spec, container.role);
  const configError =
    view.runtimes.checkEnvironment(pod, container) ?? verifyRunAsNonRoot(pod, container.spec, prediction.user);
  const fault = configError ?? view.runtimes.checkCreation(pod, container);
  if (fault !== undefined) {
    container.configRetryAt = now + RETRY_MS;
    container.state = {
      kind: "waiting",
      reason: configError === undefined ? "CreateContainerError" : "CreateContainerConfigError",
      message: fault,
    };
    return [...events, creationFailedEvent(container, fault)];
  }

  container.prediction = prediction;
  startContainer(runtime, container, formatTimestamp(now));
  const startError =
    view.runtimes.checkMounts(pod, container) ??
    (view.runner ? view.runner.start(pod, runtime, container) : prediction.fault);
  if (startError === undefined) {
    view.runner?.runPostStartHook(runtime, container);
    return [...events, ...startedEvents(container)];
  }

  // `stopContainer` copies the start time from the running state, so set containerd's zero time there first.
  container.state = { kind: "running", startedAt: ZERO_START_TIME };
  stopContainer(container, START_ERROR_EXIT_CODE, formatTimestamp(now), START_ERROR, startError);
  return [...events, ...startFailedEvents(container, startError)];
}
