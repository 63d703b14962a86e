/** Helpers for CRD status conditions. Source: apiextensions-apiserver pkg/apihelpers/helpers.go. */
import type { CustomResourceDefinition, CustomResourceDefinitionCondition } from "../../schema/api/apiextensions.v1.js";
import { formatTime } from "../../time.js";

export type ConditionType =
  "NamesAccepted" | "Established" | "NonStructuralSchema" | "KubernetesAPIApprovalPolicyConformant" | "Terminating";

/** A condition without its times. */
export interface DefinitionCondition {
  readonly type: ConditionType;
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

export const conditionsOf = (definition: CustomResourceDefinition): readonly CustomResourceDefinitionCondition[] =>
  definition.status?.conditions ?? [];

export const conditionOf = (
  definition: CustomResourceDefinition,
  type: ConditionType,
): CustomResourceDefinitionCondition | undefined =>
  conditionsOf(definition).find((condition) => condition.type === type);

export const isConditionTrue = (definition: CustomResourceDefinition, type: ConditionType): boolean =>
  conditionOf(definition, type)?.status === "True";

export const isEquivalentCondition = (
  condition: CustomResourceDefinitionCondition | undefined,
  desired: DefinitionCondition,
): boolean =>
  condition?.status === desired.status && condition.reason === desired.reason && condition.message === desired.message;

/** Replaces or appends a condition. Its transition time changes only with its status. */
export function withCondition(
  conditions: readonly CustomResourceDefinitionCondition[],
  desired: DefinitionCondition,
  now: number,
): CustomResourceDefinitionCondition[] {
  const { type, status, reason, message } = desired;
  const index = conditions.findIndex((condition) => condition.type === type);
  const old = conditions[index];
  const lastTransitionTime =
    old?.status === status && old.lastTransitionTime ? old.lastTransitionTime : formatTime(now);
  const next = { ...old, type, status, lastTransitionTime, reason, message };
  return old ? conditions.map((condition, i) => (i === index ? next : condition)) : [...conditions, next];
}
