/** The evaluators by resource. Source: pkg/quota/v1/evaluator/core/registry.go, pkg/quota/v1/install/registry.go. */
import { claimEvaluator } from "./claims.js";
import { countEvaluator, type QuotaEvaluator } from "./evaluator.js";
import { podEvaluator } from "./pods.js";
import { resourceClaimEvaluator } from "./resourceclaims.js";
import { serviceEvaluator } from "./services.js";

export { chargeQuotas } from "./charge.js";
export type { QuotaEvaluationContext, QuotaEvaluator as Evaluator } from "./evaluator.js";
export { calculateUsage } from "./measure.js";
export { shouldReplenishQuota } from "./replenish.js";

/** Evaluators for resources that need more than an object count, or have a legacy count name. */
const EVALUATORS = new Map<string, QuotaEvaluator>(
  [
    podEvaluator,
    serviceEvaluator,
    claimEvaluator,
    resourceClaimEvaluator,
    ...["configmaps", "resourcequotas", "replicationcontrollers", "secrets"].map((resource) =>
      countEvaluator("", resource, resource),
    ),
  ].map((evaluator) => [`${evaluator.group}/${evaluator.resource}`, evaluator]),
);

/** Kinds that are never stored, and Events, which quotas never count. */
const IGNORED = new Set([
  "/bindings",
  "/componentstatuses",
  "authentication.k8s.io/tokenreviews",
  "authentication.k8s.io/selfsubjectreviews",
  "authorization.k8s.io/subjectaccessreviews",
  "authorization.k8s.io/selfsubjectaccessreviews",
  "authorization.k8s.io/localsubjectaccessreviews",
  "authorization.k8s.io/selfsubjectrulesreviews",
  "/events",
  "events.k8s.io/events",
]);

/** Returns the evaluator for a namespaced resource, or undefined if quotas ignore the resource. */
export function evaluatorOf(group: string, resource: string): QuotaEvaluator | undefined {
  const id = `${group}/${resource}`;
  return IGNORED.has(id) ? undefined : (EVALUATORS.get(id) ?? countEvaluator(group, resource));
}
