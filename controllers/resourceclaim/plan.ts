/**
 * Plans the creation, reservation and cleanup of pods' ResourceClaims, without side effects. Sources:
 * pkg/controller/resourceclaim, k8s.io/dynamic-resource-allocation/resourceclaim.
 */
import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type * as v1 from "../../api/kinds/schema/api/resource.v1.js";
import type { Pod } from "../../client/api.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import type { ResourceClaim, ResourceClaimTemplate } from "../../client/helpers/resource-claims.js";

type Consumer = v1.ResourceClaimConsumerReference;

/**
 * The finalizer that protects an allocated claim from deletion. The scheduler adds it, and whichever component
 * deallocates the claim removes it.
 */
export const DELETE_PROTECTION_FINALIZER = "resource.kubernetes.io/delete-protection";
/** Names the entry of the pod's `spec.resourceClaims` that a claim was created for. */
export const POD_CLAIM_ANNOTATION = "resource.kubernetes.io/pod-claim-name";
const MAX_BASE_NAME_LENGTH = 57;
const MAX_CONSUMERS = 256;

/** Whether the pod has terminated or will never run. */
export const isDone = (pod: Pod): boolean =>
  isPodTerminal(pod) || (pod.metadata.deletionTimestamp !== undefined && !pod.spec.nodeName);

/**
 * Builds a claim's `generateName` from the names of the pod and of its `spec.resourceClaims` entry. If the result is
 * too long, both names are truncated proportionally.
 */
function baseName(pod: string, entry: string): string {
  const fullName = `${pod}-${entry}-`;
  if (fullName.length <= MAX_BASE_NAME_LENGTH) return fullName;
  const truncate = (name: string): string =>
    name.slice(0, Math.trunc((name.length * MAX_BASE_NAME_LENGTH) / fullName.length));
  return `${truncate(pod)}-${truncate(entry)}`;
}

/** Builds a ResourceClaim from a template, for one entry of the pod's `spec.resourceClaims`. */
export function buildClaim(template: ResourceClaimTemplate, pod: Pod, entry: core.PodResourceClaim): ResourceClaim {
  const { labels, annotations } = template.spec.metadata ?? {};
  const { name = "", uid = "", namespace } = pod.metadata;
  return {
    apiVersion: "resource.k8s.io/v1",
    kind: "ResourceClaim",
    metadata: {
      generateName: baseName(name, entry.name),
      namespace,
      annotations: { ...annotations, [POD_CLAIM_ANNOTATION]: entry.name },
      ...(labels ? { labels } : {}),
      ownerReferences: [{ apiVersion: "v1", kind: "Pod", name, uid, controller: true }],
    },
    spec: template.spec.spec,
  };
}

const isPod = (consumer: Consumer): boolean => !consumer.apiGroup && consumer.resource === "pods";

/**
 * Builds the `reservedFor` entry for a pod. Returns undefined if the pod is unscheduled, or if the claim is
 * unallocated, full or already reserved for the pod.
 */
export function buildReservation(pod: Pod, claim: ResourceClaim): Consumer | undefined {
  const { allocation, reservedFor = [] } = claim.status ?? {};
  if (!allocation || !pod.spec.nodeName || reservedFor.length >= MAX_CONSUMERS) return undefined;
  if (reservedFor.some((consumer) => consumer.uid === pod.metadata.uid)) return undefined;
  return { resource: "pods", name: pod.metadata.name ?? "", uid: pod.metadata.uid ?? "" };
}

/** The writes for a claim: a status update, the removal of its finalizer, or its deletion. */
interface ClaimPlan {
  readonly status?: v1.ResourceClaimStatus;
  /** Whether to remove the finalizer. */
  readonly shouldRemoveFinalizer?: true;
  /** Whether to delete the claim. */
  readonly shouldDelete?: true;
}

/** Whether the pod that owns the claim is done or replaced. A missing pod is left to the garbage collector. */
function hasOutlivedOwner(claim: ResourceClaim, podOf: (name: string) => Pod | undefined): boolean {
  const owner = controllerOf(claim);
  if (owner?.apiVersion !== "v1" || owner.kind !== "Pod") return false;
  const pod = podOf(owner.name);
  return pod !== undefined && !isLiveInstance(pod, owner.uid);
}

const isLiveInstance = (pod: Pod | undefined, uid: string): boolean =>
  pod !== undefined && pod.metadata.uid === uid && !isDone(pod);

/**
 * Plans the cleanup of a claim: drops stale reservations, deallocates an unused claim, and deletes a generated claim
 * that its pod no longer needs.
 */
export function planClaim(claim: ResourceClaim, podOf: (name: string) => Pod | undefined): ClaimPlan {
  const { allocation, reservedFor = [], ...otherStatus } = claim.status ?? {};
  const users = reservedFor.filter((user) => !isPod(user) || isLiveInstance(podOf(user.name), user.uid));
  const hasLostUser = users.length < reservedFor.length;
  const isUnused = users.length === 0;
  const isProtected = claim.metadata.finalizers?.includes(DELETE_PROTECTION_FINALIZER) ?? false;
  const isFreed = isUnused && isProtected && (hasLostUser || claim.metadata.deletionTimestamp !== undefined);

  const status = {
    ...otherStatus,
    ...(allocation && !isFreed && { allocation }),
    ...(!isUnused && { reservedFor: users }),
  };
  const hasStatusChanged = hasLostUser || (isFreed && allocation !== undefined);
  const protectsNothing = isFreed || (isProtected && hasLostUser && !allocation);
  return {
    ...(hasStatusChanged && { status }),
    ...(protectsNothing && { shouldRemoveFinalizer: true }),
    ...(isUnused && hasOutlivedOwner(claim, podOf) && { shouldDelete: true }),
  };
}
