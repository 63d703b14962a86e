/**
 * Builds the EvictionInProgress condition of a DeviceTaintRule. Source: pkg/controller/devicetainteviction
 * maybeUpdateRuleStatus.
 */
import type { Condition } from "../../api/kinds/schema/api/meta.v1.js";

export interface RuleImpact {
  /** The namespace of each pod that the rule evicts, or would evict if its effect were NoExecute. */
  readonly podNamespaces: readonly string[];
  /** The number of devices in ResourceSlices that the rule selects. */
  readonly publishedDevices: number;
  /** The number of allocated devices that the rule selects. */
  readonly allocatedDevices: number;
  /** The number of pods evicted since the controller started. */
  readonly evictedPods: number;
}

const formatCount = (amount: number, singular: string, plural = `${singular}s`): string =>
  `${amount} ${amount === 1 ? singular : plural}`;

export function evictionCondition(
  effect: string | undefined,
  { podNamespaces, publishedDevices, allocatedDevices, evictedPods }: RuleImpact,
): Pick<Condition, "type" | "status" | "reason" | "message"> {
  const evictedSentences =
    evictedPods > 0 ? [`${formatCount(evictedPods, "pod")} evicted since starting the controller.`] : [];
  const condition = (status: "True" | "False", reason: string, ...sentences: string[]) => ({
    type: "EvictionInProgress",
    status,
    reason,
    message: [...sentences, ...evictedSentences].join(" "),
  });
  const podCount = podNamespaces.length;
  const namespacesText = formatCount(new Set(podNamespaces).size, "namespace", "different namespaces");

  if (effect === "None")
    return condition(
      "False",
      "NoEffect",
      `${formatCount(publishedDevices, "published device")} selected.`,
      `${formatCount(allocatedDevices, "allocated device")} selected.`,
      `${formatCount(podCount, "pod")} would be evicted in ${namespacesText} if the effect was NoExecute.`,
      "This information will not be updated again. Recreate the DeviceTaintRule to trigger an update.",
    );
  if (effect !== "NoExecute")
    return condition("False", "OtherEffect", "Eviction only happens for the NoExecute effect.");
  if (podCount === 0) return condition("False", evictedPods > 0 ? "Completed" : "NotStarted");
  return condition(
    "True",
    "PodsPendingEviction",
    `${formatCount(podCount, "pod needs", "pods need")} to be evicted in ${namespacesText}.`,
  );
}
