// Generated from facts.json (Kubernetes v1.36.3) by scripts/facts/types.mjs. Do not edit.
import type * as metaV1 from "./meta.v1.js";

export interface ContainerMetrics {
  name: string;
  usage: Record<string, string> | null;
}

/** metrics.k8s.io/v1beta1 NodeMetrics */
export interface NodeMetrics {
  kind?: string;
  apiVersion?: string;
  metadata: metaV1.ObjectMeta;
  timestamp: string;
  window: string;
  usage: Record<string, string> | null;
}

/** metrics.k8s.io/v1beta1 NodeMetricsList */
export interface NodeMetricsList {
  kind?: string;
  apiVersion?: string;
  metadata?: metaV1.ListMeta;
  items: NodeMetrics[];
}

/** metrics.k8s.io/v1beta1 PodMetrics */
export interface PodMetrics {
  kind?: string;
  apiVersion?: string;
  metadata: metaV1.ObjectMeta;
  timestamp: string;
  window: string;
  containers: ContainerMetrics[];
}

/** metrics.k8s.io/v1beta1 PodMetricsList */
export interface PodMetricsList {
  kind?: string;
  apiVersion?: string;
  metadata?: metaV1.ListMeta;
  items: PodMetrics[];
}
