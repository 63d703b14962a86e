/**
 * The DynamicResources plugin: filters and scores nodes for pods with ResourceClaims. Source:
 * pkg/scheduler/framework/plugins/dynamicresources.
 */
import type { ContainerExtendedResourceRequest } from "../../api/kinds/schema/api/core.v1.js";
import type { AllocationResult, DeviceRequest } from "../../api/kinds/schema/api/resource.v1.js";
import type { Pod } from "../../client/api.js";
import { nodeSelectorMatches } from "../../client/helpers/nodes.js";
import { isClaimForPod, type ResourceClaim, resolvePodClaim } from "../../client/helpers/resource-claims.js";
import { type AllocationNode, allocateDevices, type DeviceAllocatorInput } from "./allocator/index.js";
import { nameOfClaim } from "./allocator/requests.js";
import type { SearchBudget } from "./allocator/search.js";
import { buildExtendedClaim, type ExtendedResourceListers, type ExtendedResourceState } from "./extended.js";
import { skipsNodeOperations } from "./features.js";
import type { NodeInfo, PodInfo } from "./node-info.js";
import { hasFailed } from "./readiness.js";

export interface DeviceListers extends DeviceAllocatorInput, ExtendedResourceListers {
  claim(namespace: string, name: string): ResourceClaim | undefined;
  now(): number;
  /** Whether the scheduler is writing an allocation into the claim. */
  isPending(claim: ResourceClaim): boolean;
}

/** A pod's ResourceClaims. */
export type DeviceClaims = readonly ResourceClaim[];

/** A claim to reserve for the pod. `allocation` is set if the claim is not allocated yet. */
export interface ClaimChoice {
  readonly claim: ResourceClaim;
  readonly allocation?: AllocationResult;
  /**
   * Set if the scheduler built this claim for the pod's extended resources. Such a claim does not exist in the API yet,
   * and must be created first.
   */
  readonly mappings?: readonly ContainerExtendedResourceRequest[];
}

/** The devices that a pod requests. */
export interface DeviceDemand {
  readonly info: PodInfo;
  /** The pod's ResourceClaims; none for most pods. */
  readonly resourceClaims: DeviceClaims;
  /** The pod's extended resources that devices provide, if any. */
  readonly extendedResources: ExtendedResourceState | undefined;
  /** The remaining number of steps that the search for the pod's devices may take. */
  readonly budget: SearchBudget;
}

/**
 * Looks up the pod's ResourceClaims. Returns undefined if a claim is missing, terminating or owned by another pod; the
 * pod cannot be scheduled then.
 */
export function deviceClaims(pod: Pod, listers: Pick<DeviceListers, "claim">): DeviceClaims | undefined {
  const claims: ResourceClaim[] = [];
  for (const entry of pod.spec.resourceClaims ?? []) {
    const reference = resolvePodClaim(pod, entry);
    if (reference === "unneeded") continue;
    if (reference === "missing") return undefined;
    const claim = listers.claim(pod.metadata.namespace ?? "", reference.name);
    if (!claim || claim.metadata.deletionTimestamp) return undefined;
    if (reference.isGenerated && !isClaimForPod(pod, claim)) return undefined;
    if (!claims.includes(claim)) claims.push(claim);
  }
  return claims;
}

/** Lists the DeviceClass of an exact request, or that of each of its `firstAvailable` alternatives. */
function requestedClasses({
  name,
  exactly,
  firstAvailable = [],
}: DeviceRequest): { requestName: string; className: string }[] {
  if (exactly) return [{ requestName: name, className: exactly.deviceClassName }];
  return firstAvailable.map((alternative) => ({
    requestName: `${name}/${alternative.name}`,
    className: alternative.deviceClassName,
  }));
}

/**
 * Checks for problems that rule out every node: a claim is being allocated for another pod, or its DeviceClass is
 * missing. Returns the message for the first problem.
 */
export function findClaimProblem(claims: DeviceClaims, listers: DeviceListers): string | undefined {
  for (const claim of claims) {
    if (claim.status?.allocation) continue;
    if (listers.isPending(claim)) return `resource claim ${nameOfClaim(claim)} is in the process of being allocated`;
    const requests = claim.spec.devices?.requests ?? [];
    const missing = requests.flatMap(requestedClasses).find(({ className }) => !listers.classes(className));
    if (missing) return `request ${missing.requestName}: device class ${missing.className} does not exist`;
  }
  return undefined;
}

/** Whether the devices of an allocated claim are unavailable on this node. */
function isUnavailable(claim: ResourceClaim, node: AllocationNode, now: number): boolean {
  const { nodeSelector, devices } = claim.status?.allocation ?? {};
  const needsSkipping = devices?.results?.some(({ skipNodeOperations }) => skipNodeOperations?.length);
  if (needsSkipping && !skipsNodeOperations(node.node)) return true;
  return (nodeSelector !== undefined && !nodeSelectorMatches(nodeSelector, node)) || hasFailed(claim, now);
}

/** Allocates devices on a node for a pod's claims, or returns the reason why that is impossible. */
export function chooseDevices(
  { info, resourceClaims, extendedResources, budget }: DeviceDemand,
  node: NodeInfo,
  listers: DeviceListers,
): readonly ClaimChoice[] | string {
  if (extendedResources?.staleClaim) return "cannot schedule extended resource claim";
  const newClaim = extendedResources && buildExtendedClaim(info.pod, extendedResources, node);
  const claims = newClaim ? [...resourceClaims, newClaim.claim] : resourceClaims;

  const unallocated = claims.filter((claim) => !claim.status?.allocation);
  const allocations = unallocated.length > 0 ? allocateDevices(unallocated, node, listers, budget) : [];
  if (typeof allocations === "string") return allocations;
  if (claims.some((claim) => isUnavailable(claim, node, listers.now())))
    return "resourceclaim not available on the node";

  return claims.map((claim) => ({
    claim,
    ...(claim.status?.allocation ? {} : { allocation: allocations[unallocated.indexOf(claim)] }),
    ...(claim === newClaim?.claim ? { mappings: newClaim.mappings } : {}),
  }));
}

/**
 * Finds a claim to deallocate, so that an unschedulable pod can get other devices. The claim's devices must be
 * unavailable on some node, and no other pod may use the claim. Source: PostFilter.
 */
export function claimToFree(
  claims: DeviceClaims,
  pod: Pod,
  nodes: Iterable<AllocationNode>,
  now: number,
): ResourceClaim | undefined {
  const unsharedClaims = claims.filter(
    ({ status }) => status?.allocation && (status.reservedFor ?? []).every(({ uid }) => uid === pod.metadata.uid),
  );
  if (unsharedClaims.length === 0) return undefined;
  for (const node of nodes) {
    const unavailableClaim = unsharedClaims.find((claim) => isUnavailable(claim, node, now));
    if (unavailableClaim) return unavailableClaim;
  }
  return undefined;
}

/** The maximum number of `firstAvailable` alternatives in a request, and the score of the first one. */
const MAX_SUBREQUESTS = 8;

/** Scores device choices, favouring earlier `firstAvailable` alternatives. Source: computeScore. */
export function scoreDevices(choices: readonly ClaimChoice[]): number {
  return choices
    .flatMap(({ claim, allocation = claim.status?.allocation }) => {
      const isServed = (name: string): boolean =>
        allocation?.devices?.results?.some(({ request }) => request === name) ?? false;
      return (claim.spec.devices?.requests ?? []).flatMap(({ name, firstAvailable = [] }) =>
        firstAvailable.map((alternative, i) => (isServed(`${name}/${alternative.name}`) ? MAX_SUBREQUESTS - i : 0)),
      );
    })
    .reduce((sum, score) => sum + score, 0);
}
