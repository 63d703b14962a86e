/** Sources: plugin/pkg/admission/security/podsecurity, pod-security-admission admission/admission.go. */
import type { PodSecuritySettings } from "../../../../api/kinds/podsecurity/settings.js";
import type { AdmissionPlugin } from "../../contracts/admission.js";
import { validateNamespace } from "./namespaces.js";
import { getTemplateExtractor, validatePod, validatePodController } from "./pods.js";
import { compilePodSecurityRules } from "./rules.js";

/**
 * Enforces the Pod Security Standards selected by namespace labels. Violating pods are rejected, while pod templates
 * only get warnings.
 */
export function podSecurity(settings: PodSecuritySettings = {}): AdmissionPlugin {
  const rules = compilePodSecurityRules(settings);
  return {
    name: "PodSecurity",
    operations: ["CREATE", "UPDATE"],
    validate(attributes, ctx, services) {
      if (!attributes.object) return;
      const { group, resource } = attributes.kind;
      if (group === "" && resource === "pods") return validatePod(rules, attributes, ctx, services);
      if (attributes.subresource !== "") return;
      if (group === "" && resource === "namespaces") return validateNamespace(rules, attributes, ctx, services);
      const templateOf = getTemplateExtractor(attributes.kind);
      if (templateOf) validatePodController(rules, attributes, templateOf(attributes.object), ctx, services);
    },
  };
}
