import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import { timestamp } from "../../client/helpers/time.js";
import { isOldID, resolveImage } from "../identity.js";
import { allContainers, type ContainerExit, isJobPod, newRuntime, type PodRuntime, statusesOf } from "./runtime.js";

/**
 * Clamps a timestamp to now. After the clock was set back, a future one would delay the container's exit and probes.
 */
const notAfter = (now: number, time: string | null | undefined): string | null =>
  time && Date.parse(time) > now ? timestamp(now) : (time ?? null);

const exitOf = (t: core.ContainerStateTerminated, now: number): ContainerExit => ({
  exitCode: t.exitCode,
  reason: t.reason ?? "",
  ...(t.message ? { message: t.message } : {}),
  startedAt: notAfter(now, t.startedAt),
  finishedAt: notAfter(now, t.finishedAt),
  containerID: t.containerID ?? "",
});

/** Restores a pod's runtime from its status, after a restart of the process or from a snapshot of the cluster. */
export function recoverRuntime(pod: Pod, now: number): PodRuntime {
  const runtime = newRuntime(pod, now);
  const { status } = pod;
  if (!status?.startTime) return runtime;
  runtime.startTime = status.startTime;
  if (status.podIP) {
    runtime.mounted = true;
    runtime.ip = status.podIP;
    runtime.sandbox = { ip: status.podIP, running: true };
  }
  if (pod.metadata.deletionTimestamp && isPodTerminal(pod)) {
    runtime.killed = true;
    runtime.terminated = true;
  }
  const known = new Map<string, core.ContainerStatus>();
  for (const s of statusesOf(pod)) known.set(s.name, s);
  for (const c of allContainers(runtime)) {
    const s = known.get(c.spec.name);
    if (!s) continue;
    c.restarts = s.restartCount ?? 0;
    c.ready = s.ready ?? false;
    c.started = s.started ?? false;
    if (s.containerID) {
      c.id = s.containerID;
      c.image = resolveImage(c.spec.image ?? "");
    }
    // Earlier versions of mockube never let containers outside Jobs exit. Keep that behaviour for containers that such
    // a version started.
    if (c.id && !isJobPod(pod) && isOldID(c.id, runtime.uid, c.spec.name, c.restarts)) c.prediction = { stopCode: 0 };
    const last = s.lastState?.terminated && exitOf(s.lastState.terminated, now);
    if (last) c.last = last;
    if (s.state?.running) c.state = { kind: "running", startedAt: notAfter(now, s.state.running.startedAt) ?? "" };
    else if (s.state?.terminated) c.state = { kind: "terminated", ...exitOf(s.state.terminated, now) };
    // the status does not contain the end of the back-off, so that the container restarts at once
    else if (s.state?.waiting?.reason === "CrashLoopBackOff" && last) c.state = { kind: "terminated", ...last };
  }
  return runtime;
}
