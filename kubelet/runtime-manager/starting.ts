/**
 * Starts one container: pulls its images, checks its configuration, runs it. Source: kuberuntime_container.go
 * startContainer.
 */

import { secondsToMs } from "../../api/machinery/int64.js";
import type { Pod } from "../../client/api.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { neededImages } from "../images/manager.js";
import { verifyRunAsNonRoot } from "../launch-config/user.js";
import {
  creationFailedEvent,
  hookFailedEvent,
  killingEvent,
  type NeededImage,
  type PodEvent,
  startedEvents,
  startFailedEvents,
} from "../pod/events.js";
import type { ContainerPrediction } from "../pod/prediction.js";
import {
  type ContainerRecord,
  clearBackOff,
  type PostStartHook,
  startContainer,
  stopContainer,
} from "../pod/records.js";
import { updateRestore } from "../pod/restore-state.js";
import { runcErrorMessage, START_ERROR, START_ERROR_EXIT_CODE } from "../pod/runtime-errors.js";
import type { ContainerSpec } from "../pod/spec.js";
import { NEVER, NO_EFFECTS, type StepEffects } from "../pod/step.js";
import { listResumeImages } from "../restore/real/steps.js";
import { resumeProgram } from "../restore/resume.js";
import { isMemoryLimitTooLow } from "../volume-manager/memory.js";
import { gracePeriodMs, killContainer } from "./stopping.js";
import type { RuntimeView } from "./view.js";

/** How long the kubelet waits before it retries a failed start. Source: pod_workers.go backOffPeriod. */
const RETRY_MS = 10_000;
/** containerd's start time for a container that could not start. */
const ZERO_START_TIME = "1970-01-01T00:00:00Z";

/**
 * Pulls an image if needed, and appends to `events`. If the pull fails, records the failure and returns false.
 */
function ensureImage(
  { pod, behaviour, now, images }: RuntimeView,
  container: ContainerRecord,
  needed: NeededImage,
  events: PodEvent[],
): boolean {
  const { events: pullEvents, fault } = images.ensureImageExists({ pod, container, needed, behaviour, now });
  events.push(...pullEvents);
  if (!fault) return true;
  container.pullBackoff = fault.pullBackoff;
  container.startFailure = { reason: fault.reason, message: fault.pullBackoff.message, at: now };
  return false;
}

/** Starts the postStart hook, if the container has one. A placeholder or a held container runs no hooks. */
function runPostStart({ podRecord, runner, now }: RuntimeView, container: ContainerRecord, isRepeated: boolean): void {
  const handler = container.spec.lifecycle?.postStart;
  if (!handler || !runner || !container.program?.runsCommand || container.externalProgram?.hold) return;
  if (handler.sleep) {
    // The sleep has no effect that would need to be repeated.
    if (!isRepeated) container.postStart = { endsAt: now + secondsToMs(handler.sleep.seconds ?? 0), isRepeated };
    return;
  }
  const hook: PostStartHook = { endsAt: NEVER, isRepeated };
  container.postStart = hook;
  runner.runHook(podRecord, container, "postStart", (error) => {
    hook.error = error;
    hook.endsAt = 0;
  });
}

/**
 * Handles the end of a postStart hook. A failure kills the container. A repeated hook's failure is only reported: the
 * hook may not expect its own earlier changes to a volume, and a real container would still be running.
 */
export function finishPostStart(view: RuntimeView, container: ContainerRecord): StepEffects {
  const { error, isRepeated } = container.postStart ?? {};
  container.postStart = undefined;
  if (error === undefined) return NO_EFFECTS;
  const events = [hookFailedEvent(container, "PostStart")];
  if (isRepeated) return { events, keepsStatus: true };

  container.startFailure = { reason: "PostStartHookError", message: error, at: view.now };
  container.endCause = { containerID: container.id ?? "", by: "postStart", error };
  killContainer(view, container, gracePeriodMs(view.pod));
  return { events: [...events, killingEvent(container, "FailedPostStartHook")], keepsStatus: true };
}

/** Finds or pulls the images of a real container that has failed to resume. Returns whether they are all there. */
function ensureResumeImages(view: RuntimeView, container: ContainerRecord, events: PodEvent[]): boolean {
  const needed = listResumeImages(view, container);
  if (view.images.awaitsRealImage(view.pod, container, needed)) return false;
  const arePresent = needed.every((image) => ensureImage(view, container, image, events));
  const id = container.pull?.outcome?.image?.id;
  container.pull = undefined;
  if (!arePresent) return false;
  clearBackOff(container);
  if (id && container.image) container.image = { ...container.image, id };
  return true;
}

/** Runs the command and the postStart hook of a running container again, after mockube has restarted. */
export function resumePodContainer(view: RuntimeView, container: ContainerRecord): PodEvent[] {
  const { isWaiting, attempts } = container.restore ?? {};
  const events: PodEvent[] = [];
  if (!isWaiting || (attempts?.needsPull && !ensureResumeImages(view, container, events))) return events;
  updateRestore(container, { type: "resume", at: performance.now() });
  if (view.runner) resumeProgram(view.runner, view.podRecord, container);
  const hasHookEnded = container.program?.isContinued && !container.restore?.run?.hooks?.isPostStartRunning;
  if (!hasHookEnded) runPostStart(view, container, true);
  return events;
}

/** What runc refuses, whatever the image. Sources: runc's utils_linux.go, libcontainer/process_linux.go. */
function validateProcess(pod: Pod, spec: ContainerSpec): string | undefined {
  if (spec.workingDir && !spec.workingDir.startsWith("/")) return runcErrorMessage("Cwd must be an absolute path");
  if (!isMemoryLimitTooLow(pod, spec)) return undefined;
  return runcErrorMessage("unable to start container process: container init was OOM-killed (memory limit too low?)");
}

export function startPodContainer(view: RuntimeView, container: ContainerRecord): PodEvent[] {
  const { pod, podRecord, behaviour, now } = view;
  const events: PodEvent[] = [];
  for (const needed of neededImages(pod, container.spec)) {
    const isPresent = ensureImage(view, container, needed, events);
    if (!isPresent) return events;
  }
  if (container.pullBackoff) container.pullBackoff = undefined;

  const realImage = container.pull?.outcome?.image;
  const prediction: ContainerPrediction = realImage
    ? { user: realImage.user, stopCode: 0 }
    : behaviour.predict(pod, container.spec, container.role);
  const configError =
    view.runtimeManager.checkEnvironment(pod, container) ?? verifyRunAsNonRoot(pod, container.spec, prediction.user);
  const fault = configError ?? view.runtimeManager.checkCreation(pod, container);
  if (fault !== undefined) {
    container.configRetryAt = now + RETRY_MS;
    const reason = configError === undefined ? "CreateContainerError" : "CreateContainerConfigError";
    container.startFailure = { reason, message: fault, at: now };
    return [...events, creationFailedEvent(container, fault)];
  }

  container.prediction = prediction;
  startContainer(podRecord, container, now);
  if (realImage && container.image) container.image = { ...container.image, id: realImage.id };
  const startError =
    validateProcess(pod, container.spec) ??
    (realImage ? undefined : view.runtimeManager.prepareMounts(pod, podRecord, container)) ??
    (view.runner ? view.runner.start(pod, podRecord, container) : prediction.fault);
  if (startError === undefined) {
    runPostStart(view, container, false);
    return [...events, ...startedEvents(container)];
  }

  // `stopContainer` copies the start time from the running state, so set containerd's zero time there first.
  container.state = { kind: "running", startedAt: ZERO_START_TIME };
  stopContainer(container, START_ERROR_EXIT_CODE, formatTimestamp(now), START_ERROR, startError);
  container.startFailure = { reason: "RunContainerError", message: startError, at: now };
  return [...events, ...startFailedEvents(container, startError)];
}
