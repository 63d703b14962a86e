/** A container stays ready while its liveness probe fails, and only an Event shows that it is about to be killed. */
import { EVENTS, type Event, PODS, type Pod } from "../../client/api.js";
import { verbatim } from "../../client/component/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import type { ControlPlane } from "../types.js";
import type { RawFinding } from "./finding.js";
import { podSpecField, topWorkloadOf } from "./workloads.js";

/** One finding for each workload. This is not a rule, because Events are not cached, and `why` must stay cheap. */
export async function findFailingLivenessProbes(
  { client, clock, informers }: ControlPlane,
  namespace = "",
): Promise<RawFinding[]> {
  const { items } = await client.resource<Event>(EVENTS).list(namespace, { fieldSelector: "reason=Unhealthy" });
  const findings = new Map<string | undefined, RawFinding>();
  for (const { involvedObject: involved, message = "", lastTimestamp, count = 1 } of items) {
    const pod = informers.informer<Pod>(PODS).get(involved.namespace ?? "", involved.name ?? "");
    if (!pod || pod.metadata.uid !== involved.uid || !isPodActive(pod)) continue;
    const container = pod.spec.containers.find(({ name }) => involved.fieldPath === `spec.containers{${name}}`);
    if (!container?.livenessProbe || !message.startsWith("Liveness probe failed")) continue;
    const { periodSeconds = 10, failureThreshold = 3 } = container.livenessProbe;
    const isKilled = count >= failureThreshold;
    // the kubelet does not probe a container that it is stopping
    const pauseSeconds = 2 * periodSeconds + (isKilled ? Number(pod.spec.terminationGracePeriodSeconds ?? 0) : 0);
    if (clock.now() - (parseTime(lastTimestamp) ?? 0) > pauseSeconds * 1000) continue;
    const { ref, object } = topWorkloadOf(informers, pod);
    if (findings.get(object.metadata.uid)?.severity === "error") continue;
    findings.set(object.metadata.uid, {
      severity: isKilled ? "error" : "warning",
      code: "LivenessProbeFails",
      object: ref,
      field: podSpecField(ref, `containers[${container.name}].livenessProbe`),
      message: verbatim(message.replace(/[:\s]{1,8}$/, "")),
      fix: verbatim("correct the probe, or add a startupProbe if the container starts slowly"),
    });
  }
  return [...findings.values()];
}
