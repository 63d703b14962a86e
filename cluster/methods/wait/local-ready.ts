/** The state `local-ready`: a workload is ready, and its pods run the user's process (`mockube run`). */
import type { Kind } from "../../../api/kinds/kind.js";
import { matchesLabelSelector } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Deployment } from "../../../api/kinds/schema/api/apps.v1.js";
import { PODS } from "../../../client/api.js";
import { isPodActive, isPodReady } from "../../../client/helpers/pod-util.js";
import type { WaitVerdict } from "../../../diagnosis/context.js";
import { badRequest } from "../../../server/errors.js";
import { createReadyCheck } from "../../waiting/conditions.js";
import type { CallContext } from "../context/call-context.js";

export const isLocalReadyState = (state: string | undefined): boolean => state?.toLowerCase() === "local-ready";

export function createLocalReadyCheck(
  kind: Kind,
  { informers, runsLocalProcess }: CallContext,
): (workload: ApiObject) => WaitVerdict {
  if (kind.group !== "apps" || kind.kind === "ControllerRevision")
    throw badRequest(`a ${kind.kind} cannot be local-ready: name the workload that you pass to mockube run`);

  const checkReady = createReadyCheck(kind, informers);
  return (workload) => {
    const { selector } = (workload as Deployment).spec;
    const pods = informers
      .informer(PODS)
      .list(workload.metadata.namespace)
      .filter((pod) => isPodActive(pod) && matchesLabelSelector(selector, pod.metadata.labels));
    if (pods.length === 0) return { because: "it has no pods" };

    const simulated = pods.find(({ metadata }) => !runsLocalProcess(metadata.uid ?? ""));
    if (simulated)
      return {
        because: `pod ${simulated.metadata.name} runs no process of mockube run, which has not started or has exited`,
      };
    const unready = pods.find((pod) => !isPodReady(pod));
    return unready ? { because: `pod ${unready.metadata.name} is not ready` } : checkReady(workload);
  };
}
