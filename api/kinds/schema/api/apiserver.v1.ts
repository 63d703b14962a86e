// Generated from facts.json (Kubernetes v1.36.3) by scripts/facts/types.mjs. Do not edit.

export interface AdmissionConfiguration {
  kind?: string;
  apiVersion?: string;
  plugins?: AdmissionPluginConfiguration[] | null;
}

export interface AdmissionPluginConfiguration {
  name?: string;
  path?: string;
  configuration?: unknown;
}
