// Generated from facts.json (Kubernetes v1.36.3) by scripts/facts/types.mjs. Do not edit.

export interface PodSecurityConfiguration {
  kind?: string;
  apiVersion?: string;
  defaults?: PodSecurityDefaults;
  exemptions?: PodSecurityExemptions;
}

export interface PodSecurityDefaults {
  enforce?: string;
  "enforce-version"?: string;
  audit?: string;
  "audit-version"?: string;
  warn?: string;
  "warn-version"?: string;
}

export interface PodSecurityExemptions {
  usernames?: string[];
  namespaces?: string[];
  runtimeClasses?: string[];
}
