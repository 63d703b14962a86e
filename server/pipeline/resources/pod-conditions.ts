import type { PodCondition } from "../../../api/kinds/schema/api/core.v1.js";

/**
 * Returns the conditions with one added or replaced. The transition time changes only if the status does. Source:
 * podutil.UpdatePodCondition.
 */
export function withPodCondition(
  conditions: readonly PodCondition[] = [],
  condition: PodCondition,
  now: string,
): PodCondition[] {
  const next: PodCondition = { ...condition, lastProbeTime: null as never, lastTransitionTime: now };
  const index = conditions.findIndex((c) => c.type === condition.type);
  if (index < 0) return [...conditions, next];
  const previous = conditions[index];
  const lastTransitionTime = previous.status === next.status ? previous.lastTransitionTime : now;
  return conditions.with(index, { ...next, lastTransitionTime });
}
