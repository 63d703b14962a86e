/** The labels that say where a node is. Source: k8s.io/api core/v1/well_known_labels.go. */
export const HOSTNAME_LABEL = "kubernetes.io/hostname";
export const ZONE_LABEL = "topology.kubernetes.io/zone";
export const REGION_LABEL = "topology.kubernetes.io/region";
/** Deprecated, but still read. */
export const BETA_ZONE_LABEL = "failure-domain.beta.kubernetes.io/zone";
export const BETA_REGION_LABEL = "failure-domain.beta.kubernetes.io/region";
