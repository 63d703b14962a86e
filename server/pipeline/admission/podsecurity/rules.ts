import {
  defaultPolicy,
  type PodSecuritySettings,
  validatePodSecuritySettings,
} from "../../../../api/kinds/podsecurity/settings.js";
import type { ModeStandards } from "../../../../api/kinds/podsecurity/standards.js";

/** The compiled PodSecurity defaults and exemptions. */
export interface PodSecurityRules {
  readonly defaults: ModeStandards;
  readonly exemptNamespaces: ReadonlySet<string | undefined>;
  readonly exemptUsers: ReadonlySet<string | undefined>;
  readonly exemptRuntimeClasses: ReadonlySet<string | undefined>;
}

/** Compiles the plugin's settings. Throws an error for invalid settings, with upstream's message. */
export function compilePodSecurityRules(settings: PodSecuritySettings): PodSecurityRules {
  const error = validatePodSecuritySettings(settings);
  if (error)
    throw new Error(`failed to apply admission: failed to initialize admission plugin "PodSecurity": ${error}`);
  const { namespaces, usernames, runtimeClasses } = settings.exemptions ?? {};
  return {
    defaults: defaultPolicy(settings),
    exemptNamespaces: new Set(namespaces),
    exemptUsers: new Set(usernames),
    exemptRuntimeClasses: new Set(runtimeClasses),
  };
}
