/**
 * Finds failing liveness probes. A container stays ready while its liveness probe fails, and only an Event shows that
 * it is about to be killed.
 */
import { EVENTS, type Event, PODS, type Pod } from "../client/api.js";
import { say, verbatim } from "../client/component/phrase.js";
import { isPodActive } from "../client/helpers/pod-util.js";
import { parseTime } from "../client/helpers/time.js";
import { changePodSpec } from "./causes/spec-change.js";
import type { CheckContext } from "./context.js";
import type { RawFinding } from "./finding.js";
import { maskSecrets } from "./secret-masking.js";
import { type CheckSubject, podSpecField, podsOf, topWorkloadOf } from "./workloads.js";

const hasLivenessProbe = ({ spec }: Pod): boolean => spec.containers.some(({ livenessProbe }) => livenessProbe);

interface LivenessFailure {
  readonly pod: Pod;
  readonly containerName: string;
  readonly message: string;
  /** Whether the probe has failed often enough for the container to be killed. */
  readonly isKilled: boolean;
}

/** Reads an Unhealthy Event. Returns undefined unless it reports a recent liveness failure of an active pod. */
function recentLivenessFailure({ informers, now }: CheckContext, event: Event): LivenessFailure | undefined {
  const { involvedObject: involved, message = "", lastTimestamp, count = 1 } = event;
  const pod = informers.informer<Pod>(PODS).get(involved.namespace ?? "", involved.name ?? "");
  if (!pod || pod.metadata.uid !== involved.uid || !isPodActive(pod)) return undefined;
  const container = pod.spec.containers.find(({ name }) => involved.fieldPath === `spec.containers{${name}}`);
  if (!container?.livenessProbe || !message.startsWith("Liveness probe failed")) return undefined;

  const { periodSeconds = 10, failureThreshold = 3 } = container.livenessProbe;
  const isKilled = count >= failureThreshold;
  // Ignore Events older than two probe periods. A container that is being killed is no longer probed and gets no new
  // Events, so also allow for its termination grace period.
  const maxEventAgeSeconds = 2 * periodSeconds + (isKilled ? Number(pod.spec.terminationGracePeriodSeconds ?? 0) : 0);
  if (now() - (parseTime(lastTimestamp) ?? 0) > maxEventAgeSeconds * 1000) return undefined;
  return { pod, containerName: container.name, message, isKilled };
}

const trimTrailingColon = (message: string): string => message.replace(/[:\s]{1,8}$/, "");

const toFinding = (
  { informers }: CheckContext,
  { ref }: CheckSubject,
  { pod, containerName, message, isKilled }: LivenessFailure,
): RawFinding => ({
  severity: isKilled ? "error" : "warning",
  code: "LivenessProbeFails",
  object: ref,
  field: podSpecField(ref, `containers[${containerName}].livenessProbe`),
  message: verbatim(trimTrailingColon(maskSecrets(informers, pod, message))),
  fix: changePodSpec(informers, pod, say`correct the probe, or add a startupProbe if the container starts slowly`).fix,
});

/**
 * Returns at most one finding per workload in the namespace. If `subject` is given, only that workload is checked.
 * Unlike a `Rule`, this is asynchronous, because Events are not cached and must be listed.
 */
export async function findFailingLivenessProbes(
  context: CheckContext,
  namespace = "",
  subject?: CheckSubject,
): Promise<RawFinding[]> {
  const { informers, client } = context;
  const probedPods = subject && podsOf(informers, subject).filter(hasLivenessProbe);
  if (probedPods?.length === 0) return [];
  const probedPodUids = probedPods && new Set(probedPods.map(({ metadata }) => metadata.uid));

  const { items } = await client.resource<Event>(EVENTS).list(namespace, { fieldSelector: "reason=Unhealthy" });
  const findingsByWorkload = new Map<string | undefined, RawFinding>();
  for (const event of items) {
    if (probedPodUids && !probedPodUids.has(event.involvedObject.uid)) continue;
    const failure = recentLivenessFailure(context, event);
    if (!failure) continue;

    const workload = subject ?? topWorkloadOf(informers, failure.pod);
    const { uid } = workload.object.metadata;
    // Keep an error from another pod of this workload, so that a warning cannot replace it.
    if (findingsByWorkload.get(uid)?.severity === "error") continue;
    findingsByWorkload.set(uid, toFinding(context, workload, failure));
  }
  return [...findingsByWorkload.values()];
}
