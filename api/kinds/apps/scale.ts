import type { ScaleSubresource } from "../kind.js";
import { labelSelectorAsSelector } from "../labels.js";
import type { Deployment, ReplicaSet, StatefulSet } from "../schema/api/apps.v1.js";

/**
 * The scale subresource of StatefulSets, Deployments and ReplicaSets. Source: pkg/registry/apps/…/storage scaleFrom….
 */
export const workloadScale: ScaleSubresource<StatefulSet | Deployment | ReplicaSet> = {
  getReplicas: (object) => object.spec?.replicas ?? 0,
  setReplicas(object, replicas) {
    object.spec ??= {};
    object.spec.replicas = replicas;
  },
  getStatusReplicas: (object) => object.status?.replicas ?? 0,
  getSelector: (object) => labelSelectorAsSelector(object.spec?.selector).toString(),
};
