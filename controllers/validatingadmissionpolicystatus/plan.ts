import { typeWarnings } from "../../api/kinds/admissionregistration/validatingadmissionpolicy/type-checks.js";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { KubeObject } from "../../api/kinds/object.js";

/**
 * The status to apply to a policy; undefined when its generation was checked already. Source:
 * pkg/controller/validatingadmissionpolicystatus reconcile.
 */
export function planStatus(policy: KubeObject, kinds: KindCatalogue): object | undefined {
  const { generation = 0 } = policy.metadata;
  if (generation <= (policy.status?.observedGeneration ?? 0)) return undefined;
  const expressionWarnings = typeWarnings(policy.spec ?? {}, kinds, generation);
  return { observedGeneration: generation, typeChecking: expressionWarnings.length > 0 ? { expressionWarnings } : {} };
}
