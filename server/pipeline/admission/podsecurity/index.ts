/** Sources: plugin/pkg/admission/security/podsecurity, pod-security-admission admission/admission.go. */
import type { PodSecuritySettings } from "../../../../kinds/podsecurity/settings.js";
import type { AdmissionPlugin } from "../types.js";
import { judgeNamespace } from "./namespaces.js";
import { judgePod, judgeTemplate, templateIn } from "./pods.js";
import { rulesOf } from "./rules.js";

/** Labels of a namespace decide which pods it allows. Pods are refused, their templates only cause warnings. */
export function podSecurity(settings: PodSecuritySettings = {}): AdmissionPlugin {
  const rules = rulesOf(settings);
  return {
    name: "PodSecurity",
    operations: ["CREATE", "UPDATE"],
    validate(a, ctx, services) {
      if (!a.object) return;
      const { group, resource } = a.kind;
      if (group === "" && resource === "pods") return judgePod(rules, a, ctx, services);
      if (a.subresource !== "") return;
      if (group === "" && resource === "namespaces") return judgeNamespace(rules, a, ctx, services);
      const templateOf = templateIn(a.kind);
      if (templateOf) judgeTemplate(rules, a, templateOf(a.object), ctx, services);
    },
  };
}
