import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { isLegacyContainerID, resolveImage } from "../pod/identity.js";
import {
  allContainers,
  type ContainerExit,
  type ContainerRecord,
  hasSucceeded,
  isRunning,
  newContainer,
  newPodRecord,
  type PodRecord,
} from "../pod/records.js";
import { isJobPod, statusesOf } from "../pod/spec.js";

/**
 * Limits a timestamp to the current time. If the clock was set back, a stored timestamp can lie in the future, which
 * would delay the container's exit and probes.
 */
const notAfter = (now: number, time: string | null | undefined): string | null =>
  time && Date.parse(time) > now ? formatTimestamp(now) : (time ?? null);

const toContainerExit = (terminated: core.ContainerStateTerminated, now: number): ContainerExit => ({
  exitCode: terminated.exitCode,
  reason: terminated.reason ?? "",
  ...(terminated.message ? { message: terminated.message } : {}),
  startedAt: notAfter(now, terminated.startedAt),
  finishedAt: notAfter(now, terminated.finishedAt),
  containerID: terminated.containerID ?? "",
});

function recoverContainer(container: ContainerRecord, containerStatus: core.ContainerStatus, now: number): void {
  container.restartCount = containerStatus.restartCount ?? 0;
  container.ready = containerStatus.ready ?? false;
  container.started = containerStatus.started ?? false;
  if (containerStatus.containerID) {
    container.id = containerStatus.containerID;
    container.image = resolveImage(container.spec.image);
  }

  const { state, lastState } = containerStatus;
  const last = lastState?.terminated && toContainerExit(lastState.terminated, now);
  if (last) container.lastExit = last;
  if (state?.running) {
    container.state = { kind: "running", startedAt: notAfter(now, state.running.startedAt) ?? "" };
    container.runningSince = Date.parse(container.state.startedAt) || now;
  } else if (state?.terminated) {
    container.state = { kind: "terminated", ...toContainerExit(state.terminated, now) };
  } else if (last && container.id) {
    // The status does not say when the back-off ends. Treat the container as just terminated, so that it restarts at
    // once.
    container.state = { kind: "terminated", ...last };
    container.lastExit = undefined;
  }
}

/** Restores a pod's runtime from its status, after a restart of the process or from a snapshot of the cluster. */
export function recoverPodRecord(pod: Pod, now: number): PodRecord {
  const podRecord = newPodRecord(pod, now);
  const { status } = pod;
  if (!status?.startTime) return podRecord;
  podRecord.startTime = status.startTime;
  if (status.podIP) {
    podRecord.areVolumesMounted = true;
    podRecord.ip = status.podIP;
    podRecord.sandbox = { ip: status.podIP, running: true };
  }
  if (pod.metadata.deletionTimestamp && isPodTerminal(pod)) podRecord.terminated = true;

  const statusByName = new Map<string, core.ContainerStatus>();
  for (const containerStatus of statusesOf(pod)) statusByName.set(containerStatus.name, containerStatus);
  for (const container of allContainers(podRecord)) {
    const containerStatus = statusByName.get(container.spec.name);
    if (!containerStatus) continue;
    recoverContainer(container, containerStatus, now);
    // Earlier versions of mockube never let containers outside Jobs exit. Keep that behaviour for containers that such
    // a version started.
    if (
      container.id &&
      !isJobPod(pod) &&
      isLegacyContainerID(container.id, podRecord.uid, container.spec.name, container.restartCount)
    )
      container.prediction = { stopCode: 0 };
  }
  // A container has run before an init container that precedes it only if the node has rebooted.
  const pendingInit = podRecord.containers.findIndex(
    (container) => container.role === "init" && container.id && !hasSucceeded(container),
  );
  for (const later of pendingInit < 0 ? [] : podRecord.containers.slice(pendingInit + 1))
    if (later.state.kind === "terminated") later.isFromEarlierBoot = true;
  return podRecord;
}

/**
 * Makes a recovered pod wait for its volumes. Its running containers have not failed, so they start again whatever the
 * restart policy is. Init containers that have succeeded do not.
 */
export function returnToMounting(pod: Pod, podRecord: PodRecord): void {
  if (isPodTerminal(pod)) return;
  podRecord.areVolumesMounted = false;
  podRecord.sandbox = undefined;
  podRecord.needsStatusWrite = true;
  for (const container of allContainers(podRecord).filter(isRunning)) {
    container.state = newContainer(pod, container.spec, container.role).state;
    container.id = undefined;
    container.probes = undefined;
    container.failedProbe = undefined;
    container.ready = false;
    container.started = false;
  }
}

/** A real image's digest cannot be derived from its name, and its tag may have moved since the container started. */
export function recoverImageId(pod: Pod, container: ContainerRecord): void {
  const { image, imageID } = statusesOf(pod).find(({ name }) => name === container.spec.name) ?? {};
  if (imageID && container.image && container.image.canonicalName === image)
    container.image = { ...container.image, id: imageID };
}
