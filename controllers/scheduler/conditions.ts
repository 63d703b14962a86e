/** The conditions that the scheduler writes into a pod's status. Pure. */
import type { PodStatus } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { formatTimestamp } from "../../client/helpers/time.js";

/**
 * Returns a copy of the pod with PodScheduled set to False, or undefined if nothing would change. `nominated` sets the
 * nominated node: pass "" to clear it, or omit the argument to keep it.
 */
export function withPodScheduled(
  pod: Pod,
  reason: string,
  message: string,
  now: number,
  nominated?: string,
): Pod | undefined {
  const conditions = pod.status?.conditions ?? [];
  const oldCondition = conditions.find((condition) => condition.type === "PodScheduled");
  const observedGeneration = pod.metadata.generation;
  const { nominatedNodeName, ...otherStatus } = pod.status ?? {};
  const node = nominated ?? nominatedNodeName;
  const isConditionUnchanged =
    oldCondition?.status === "False" &&
    oldCondition.reason === reason &&
    oldCondition.message === message &&
    oldCondition.observedGeneration === observedGeneration;
  const isNodeUnchanged = (node ?? "") === (nominatedNodeName ?? "");
  if (isConditionUnchanged && isNodeUnchanged) return undefined;

  const condition = {
    type: "PodScheduled",
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
    status: "False",
    lastTransitionTime:
      oldCondition?.status === "False" && oldCondition.lastTransitionTime
        ? oldCondition.lastTransitionTime
        : formatTimestamp(now),
    reason,
    message,
  };
  const status: PodStatus = otherStatus;
  if (node) status.nominatedNodeName = node;
  status.conditions = oldCondition
    ? conditions.with(conditions.indexOf(oldCondition), condition)
    : [...conditions, condition];
  return { ...pod, status };
}
