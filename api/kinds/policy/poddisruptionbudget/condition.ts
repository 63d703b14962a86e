/**
 * The only condition of a PodDisruptionBudget; the controller and the eviction endpoint both write it. Source:
 * component-helpers apps/poddisruptionbudget.
 */
import type { Condition } from "../../schema/api/meta.v1.js";

export const DISRUPTION_ALLOWED = "DisruptionAllowed";

type DisruptionCondition = Pick<Condition, "status" | "reason" | "message">;

/** Returns the condition for a number of allowed disruptions. */
export const disruptionCondition = (allowed: number): DisruptionCondition =>
  allowed > 0
    ? { status: "True", reason: "SufficientPods", message: "" }
    : { status: "False", reason: "InsufficientPods", message: "" };

/**
 * Returns a copy of `conditions` with the DisruptionAllowed condition added or replaced. The transition time is updated
 * only if the condition's status changes. Source: apimachinery meta.SetStatusCondition.
 */
export function withDisruptionCondition(
  conditions: readonly Condition[] | undefined,
  condition: DisruptionCondition,
  observedGeneration: number | undefined,
  now: string,
): Condition[] {
  const list = conditions ?? [];
  const old = list.find(({ type }) => type === DISRUPTION_ALLOWED);
  const next: Condition = {
    type: DISRUPTION_ALLOWED,
    ...condition,
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
    lastTransitionTime: old?.status === condition.status ? old.lastTransitionTime : now,
  };
  return old ? list.map((existing) => (existing === old ? next : existing)) : [...list, next];
}
