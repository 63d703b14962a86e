/**
 * Creates, updates and scales the ReplicaSets of a Deployment, and records upstream's Events. Source:
 * pkg/controller/deployment/sync.go.
 */

import type { Release } from "../../api/kinds/releases/types.js";
import { type Deployment, type ReplicaSet, withGvk } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import { controllerRef } from "../../client/helpers/pod-template.js";
import { computeHash } from "../runtime/hash.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { newSetAnnotations, nextRevision, withReplicaAnnotations } from "./annotations.js";
import { HASH_LABEL, type ScaleStep } from "./plan.js";
import { desiredReplicas, maxSurge, newSetSize, replicasOf, totalSpecReplicas } from "./replica-counts.js";

export const DEPLOYMENT = { apiVersion: "apps/v1", kind: "Deployment" } as const;
const MAX_NAME_LENGTH = 253;

/** Builds the ReplicaSet name `name-hash`, truncating the Deployment's name to fit the length limit. */
const replicaSetName = (deployment: string, hash: string): string =>
  `${deployment.slice(0, MAX_NAME_LENGTH - 1 - hash.length)}-${hash}`;

/** Builds the ReplicaSet for the Deployment's template. */
export function newReplicaSet(deployment: Deployment, oldSets: readonly ReplicaSet[], release: Release): ReplicaSet {
  const template = structuredClone(deployment.spec.template);
  const hash = computeHash(template, deployment.status?.collisionCount, release);
  const labels = { ...template.metadata?.labels, [HASH_LABEL]: hash };
  template.metadata = { ...template.metadata, labels };
  const selector = {
    ...deployment.spec.selector,
    matchLabels: { ...deployment.spec.selector?.matchLabels, [HASH_LABEL]: hash },
  };

  // The ReplicaSet does not exist yet, so it has no annotations or replicas to build on.
  const currentAnnotations = undefined;
  const currentSize = 0;
  const annotations = newSetAnnotations(deployment, currentAnnotations, nextRevision(oldSets), release.features);
  const desired = desiredReplicas(deployment);
  return {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    metadata: {
      name: replicaSetName(deployment.metadata.name ?? "", hash),
      namespace: deployment.metadata.namespace,
      labels,
      annotations: {
        ...annotations,
        ...withReplicaAnnotations(currentAnnotations, desired, desired + maxSurge(deployment)),
      },
      ownerReferences: [controllerRef(deployment, DEPLOYMENT)],
    },
    spec: {
      replicas: newSetSize(deployment, totalSpecReplicas(oldSets), currentSize),
      ...(deployment.spec.minReadySeconds ? { minReadySeconds: deployment.spec.minReadySeconds } : {}),
      selector,
      template,
    },
  };
}

const metadataWithAnnotations = (
  set: ReplicaSet,
  annotations: Readonly<Record<string, string>> | undefined,
): ReplicaSet["metadata"] =>
  annotations ? { ...set.metadata, annotations: { ...set.metadata.annotations, ...annotations } } : set.metadata;

/**
 * Updates the new ReplicaSet's annotations and minReadySeconds. Returns undefined instead of a promise if they are
 * already up to date.
 */
export function refreshNewSet(
  client: ResourceClient<ReplicaSet>,
  deployment: Deployment,
  set: ReplicaSet,
  oldSets: readonly ReplicaSet[],
  { features }: Release,
): Promise<ReplicaSet> | undefined {
  const annotations = newSetAnnotations(deployment, set.metadata.annotations, nextRevision(oldSets), features);
  const minReadySeconds = deployment.spec.minReadySeconds ?? 0;
  if (!annotations && (set.spec.minReadySeconds ?? 0) === minReadySeconds) return undefined;
  return modifyIfSameUid(client, set, (current) => {
    const { minReadySeconds: _, ...spec } = current.spec;
    return {
      ...current,
      metadata: metadataWithAnnotations(current, annotations),
      spec: minReadySeconds ? { ...spec, minReadySeconds } : spec,
    };
  });
}

/**
 * Scales a ReplicaSet, updates its replica annotations and records an Event. With `force`, the annotations are updated
 * even if the size stays the same. Returns undefined if nothing changed.
 */
export async function scaleSet(
  client: ResourceClient<ReplicaSet>,
  recorder: EventRecorder,
  deployment: Deployment,
  { set, replicas: to, force }: ScaleStep,
): Promise<ReplicaSet | undefined> {
  const from = replicasOf(set);
  if (!force && from === to) return undefined;
  const desired = desiredReplicas(deployment);
  const replicaAnnotations = withReplicaAnnotations(set.metadata.annotations, desired, desired + maxSurge(deployment));
  if (from === to && !replicaAnnotations) return undefined;

  const scaled = await modifyIfSameUid(client, set, (current) => ({
    ...current,
    metadata: metadataWithAnnotations(current, replicaAnnotations),
    spec: { ...current.spec, replicas: to },
  }));
  if (from !== to) {
    const message = `Scaled ${from < to ? "up" : "down"} replica set ${scaled.metadata.name} from ${from} to ${to}`;
    recorder.event(withGvk(deployment, DEPLOYMENT), "Normal", "ScalingReplicaSet", message);
  }
  return scaled;
}
