/** NetworkPolicy of networking.k8s.io/v1. Sources: pkg/registry/networking/networkpolicy, pkg/apis/networking. */
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { formatLabelSelector } from "../../labels.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { NetworkPolicy } from "../../schema/api/networking.v1.js";
import { reflectEqual } from "../../validation/equality.js";
import { networkPolicyWarnings, validateNetworkPolicy, validateNetworkPolicyUpdate } from "./validate.js";

const SELECTOR_DESCRIPTION =
  "podSelector selects the pods to which this NetworkPolicy object applies. The array of rules is applied to any pods selected by this field. An empty selector matches all pods in the policy's namespace. Multiple network policies can select the same set of pods. In this case, the ingress rules for each are combined additively. This field is optional. If it is not specified, it defaults to an empty selector.";

export const networkPolicy: Kind<NetworkPolicy> = {
  ...builtInKind("networking.k8s.io/v1", "NetworkPolicy"),
  shortNames: ["netpol"],
  namespaced: true,
  defaults(object) {
    object.spec ??= {};
    const { spec } = object;
    for (const rule of [...(spec.ingress ?? []), ...(spec.egress ?? [])]) {
      for (const port of rule.ports ?? []) port.protocol ??= "TCP";
    }
    // By default, a policy always applies to ingress. It applies to egress only if it has egress rules.
    if (!spec.policyTypes?.length) spec.policyTypes = spec.egress?.length ? ["Ingress", "Egress"] : ["Ingress"];
  },
  validate: validateNetworkPolicy,
  validateUpdate: validateNetworkPolicyUpdate,
  warnings: networkPolicyWarnings,
  generation: (object, old) => !reflectEqual(object.spec, old.spec),
  printer: objectPrinter([column("Pod-Selector", "string", SELECTOR_DESCRIPTION), AGE_COLUMN], (policy) => [
    formatLabelSelector(policy.spec?.podSelector ?? {}),
  ]),
};
