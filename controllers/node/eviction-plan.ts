import type { Pod, Taint } from "../../api/kinds/schema/api/core.v1.js";
import { type Int64, secondsToMs } from "../../api/machinery/int64.js";
import { tolerates } from "../../client/helpers/nodes.js";

/** Whether the pod has a toleration for each taint, however short. */
export const toleratesAll = (pod: Pod, taints: readonly Taint[]): boolean =>
  taints.every((taint) => pod.spec?.tolerations?.some((toleration) => tolerates(toleration, taint)));

/**
 * How many milliseconds a pod tolerates the NoExecute taints, or undefined for forever. Source:
 * pkg/controller/tainteviction processPodOnNode, getMinTolerationTime.
 */
export function getTolerationTime(pod: Pod, taints: readonly Taint[]): number | undefined {
  let minSeconds: Int64 | undefined;
  for (const taint of taints) {
    if (taint.effect !== "NoExecute") continue;
    const toleration = (pod.spec?.tolerations ?? []).find((toleration) => tolerates(toleration, taint));
    if (!toleration) return 0;
    const seconds = toleration.tolerationSeconds;
    // A toleration without a time limit lasts forever.
    if (seconds == null) continue;
    if (seconds <= 0) return 0;
    if (minSeconds === undefined || seconds < minSeconds) minSeconds = seconds;
  }
  if (minSeconds === undefined) return undefined;

  const tolerationMs = secondsToMs(minSeconds);
  // A very large `tolerationSeconds` overflows int64 and gives a negative duration. The taint is then tolerated
  // forever.
  return tolerationMs < 0 ? undefined : tolerationMs;
}
