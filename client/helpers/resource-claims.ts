/**
 * Pure helpers that resolve the ResourceClaims that a pod uses. Source:
 * k8s.io/dynamic-resource-allocation/resourceclaim.
 */

import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type {
  DeviceClass,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
} from "../../api/kinds/schema/api/resource.v1.js";
import type { Pod } from "../api.js";
import type { Informer } from "../client.js";
import { controllerOf } from "./pod-template.js";

export { DEVICE_CLASSES, RESOURCE_CLAIM_TEMPLATES, RESOURCE_CLAIMS, RESOURCE_SLICES } from "../api.js";
export type { DeviceClass, ResourceClaim, ResourceClaimTemplate, ResourceSlice };

/**
 * The resolved claim of a pod's `resourceClaims` entry. `isGenerated` means that it was generated for the pod,
 * "missing" that it has not been generated yet, and "unneeded" that no claim is required.
 */
type PodClaimReference = { readonly name: string; readonly isGenerated: boolean } | "missing" | "unneeded";

export function resolvePodClaim(pod: Pod, entry: core.PodResourceClaim): PodClaimReference {
  if (entry.resourceClaimName) return { name: entry.resourceClaimName, isGenerated: false };
  const claimStatus = pod.status?.resourceClaimStatuses?.find((status) => status.name === entry.name);
  if (!claimStatus) return "missing";
  return claimStatus.resourceClaimName ? { name: claimStatus.resourceClaimName, isGenerated: true } : "unneeded";
}

/** Whether a pod declares ResourceClaims, or has a scheduler-generated claim for extended resources. */
export const usesClaims = ({ spec, status }: Pod): boolean =>
  spec.resourceClaims !== undefined || status?.extendedResourceClaimStatus !== undefined;

/** Returns the known names of the claims that a pod uses. */
export function podClaimNames(pod: Pod): string[] {
  const names = (pod.spec.resourceClaims ?? []).flatMap((entry) => {
    const reference = resolvePodClaim(pod, entry);
    return typeof reference === "object" ? [reference.name] : [];
  });
  const extended = pod.status?.extendedResourceClaimStatus?.resourceClaimName;
  return extended ? [...names, extended] : names;
}

export const isClaimForPod = (pod: Pod, claim: ResourceClaim): boolean => controllerOf(claim)?.uid === pod.metadata.uid;

const BY_CLAIM = "resourceclaim/claim";

/** Adds the index for `podsUsingClaim`. */
export const addClaimIndex = (pods: Informer<Pod>): void =>
  pods.addIndex(BY_CLAIM, (pod) =>
    usesClaims(pod) ? podClaimNames(pod).map((name) => `${pod.metadata.namespace}/${name}`) : [],
  );

/** Returns the pods that use the claim with the key `namespace/name`. */
export const podsUsingClaim = (pods: Informer<Pod>, key: string): readonly Pod[] => pods.byIndex(BY_CLAIM, key);
