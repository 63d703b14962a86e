import type { Pod, Taint } from "../../api/kinds/schema/api/core.v1.js";
import { type Int64, milliseconds } from "../../api/machinery/int64.js";
import { tolerates } from "../../client/helpers/nodes.js";

/**
 * How many milliseconds a pod tolerates the NoExecute taints, or undefined for forever. Source:
 * pkg/controller/tainteviction processPodOnNode, getMinTolerationTime.
 */
export function getTolerationTime(pod: Pod, taints: readonly Taint[]): number | undefined {
  let least: Int64 | undefined;
  for (const taint of taints) {
    if (taint.effect !== "NoExecute") continue;
    const used = (pod.spec?.tolerations ?? []).find((t) => tolerates(t, taint));
    if (!used) return 0;
    if (used.tolerationSeconds === undefined || used.tolerationSeconds === null) continue;
    if (used.tolerationSeconds <= 0) return 0;
    if (least === undefined || used.tolerationSeconds < least) least = used.tolerationSeconds;
  }
  if (least === undefined) return undefined;
  const stay = milliseconds(least);
  // the maximum value means forever, and so does an overflow
  return stay < 0 ? undefined : stay;
}
