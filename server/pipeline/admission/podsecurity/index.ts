/** Sources: plugin/pkg/admission/security/podsecurity, pod-security-admission admission/admission.go. */
import type { PodSecuritySettings } from "../../../../api/kinds/podsecurity/settings.js";
import type { AdmissionPlugin } from "../types.js";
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
    validate(a, ctx, services) {
      if (!a.object) return;
      const { group, resource } = a.kind;
      if (group === "" && resource === "pods") return validatePod(rules, a, ctx, services);
      if (a.subresource !== "") return;
      if (group === "" && resource === "namespaces") return validateNamespace(rules, a, ctx, services);
      const templateOf = getTemplateExtractor(a.kind);
      if (templateOf) validatePodController(rules, a, templateOf(a.object), ctx, services);
    },
  };
}
