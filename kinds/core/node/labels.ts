/** Source: k8s.io/api core/v1/well_known_labels.go LabelTopologyZone. */
export const ZONE = "topology.kubernetes.io/zone";
