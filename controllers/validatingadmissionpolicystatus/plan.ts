import { typeWarnings } from "../../api/kinds/admissionregistration/validatingadmissionpolicy/type-checks.js";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type {
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyStatus,
} from "../../api/kinds/schema/api/admissionregistration.v1.js";

/**
 * Type-checks a policy and returns its new status. Returns undefined if this generation of the policy was already
 * checked. Source: pkg/controller/validatingadmissionpolicystatus reconcile.
 */
export function planStatus(
  policy: ValidatingAdmissionPolicy,
  kinds: KindCatalogue,
): ValidatingAdmissionPolicyStatus | undefined {
  const { generation = 0 } = policy.metadata;
  if (generation <= (policy.status?.observedGeneration ?? 0)) return undefined;
  const expressionWarnings = typeWarnings(policy.spec ?? {}, kinds, generation);
  return { observedGeneration: generation, typeChecking: expressionWarnings.length > 0 ? { expressionWarnings } : {} };
}
