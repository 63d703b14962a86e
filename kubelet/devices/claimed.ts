/** The devices that containers get from the claims of their pod. Pure. Source: pkg/kubelet/cm/dra/manager.go. */

import { quantityOf } from "../../api/kinds/resource-list.js";
import type { Container, ContainerStatus, PodStatus, ResourceStatus } from "../../api/kinds/schema/api/core.v1.js";
import type { DeviceRequestAllocationResult } from "../../api/kinds/schema/api/resource.v1.js";
import { quantityValue } from "../../api/machinery/quantity.js";
import type { Node, Pod } from "../../client/api.js";
import { type ResourceClaim, resolvePodClaim } from "../../client/helpers/resource-claims.js";
import type { ContainerGPU } from "../../containers/contract/index.js";
import { GPU_DRIVER, MAX_GPUS, makeGPU, nodeGPUs } from "./gpus.js";

/** Finds a claim in the namespace of the pod. */
export type ClaimLookup = (name: string) => ResourceClaim | undefined;

interface DevicesOfContainerClaim {
  /** The claim's name in the pod, followed by `/request` if the container names a request. */
  readonly name: string;
  readonly devices: readonly DeviceRequestAllocationResult[];
}

/** Returns the first part of a subrequest's name, `request/subrequest`. Other names are unchanged. */
const parentRequestOf = (request: string): string => request.split("/")[0];

/**
 * Finds the devices allocated to each of a container's claims. If the container names a request, only that request's
 * devices are included.
 */
function findClaimedDevices(pod: Pod, container: Container, findClaim: ClaimLookup): DevicesOfContainerClaim[] {
  return (container.resources?.claims ?? []).map(({ name, request }) => {
    const entry = pod.spec.resourceClaims?.find((podClaim) => podClaim.name === name);
    const reference = entry && resolvePodClaim(pod, entry);
    const claim = typeof reference === "object" ? findClaim(reference.name) : undefined;
    const results = claim?.status?.allocation?.devices?.results ?? [];
    if (!request) return { name, devices: results };

    const devices = results.filter((result) => parentRequestOf(result.request) === parentRequestOf(request));
    return { name: `${name}/${request}`, devices };
  });
}

function toResourceStatus({ name, devices }: DevicesOfContainerClaim): ResourceStatus {
  const ids = new Set(devices.map(({ driver, pool, device }) => `${driver}/${pool}/${device}`));
  return { name: `claim:${name}`, resources: [...ids].map((resourceID) => ({ resourceID, health: "Unknown" })) };
}

/**
 * Returns the pod status with each container's claimed devices added. Their health is always `Unknown`, because no
 * simulated driver reports it. Source: UpdateAllocatedResourcesStatus.
 */
export function withClaimedDevices(status: PodStatus, pod: Pod, findClaim: ClaimLookup): PodStatus {
  if (!pod.spec.resourceClaims?.length) return status;
  const addDevices = (containerStatus: ContainerStatus): ContainerStatus => {
    const container = pod.spec.containers.find(({ name }) => name === containerStatus.name);
    if (!container) return containerStatus;
    const claims = findClaimedDevices(pod, container, findClaim).filter(({ devices }) => devices.length > 0);
    if (claims.length === 0) return containerStatus;
    return { ...containerStatus, allocatedResourcesStatus: claims.map(toResourceStatus) };
  };
  return { ...status, containerStatuses: status.containerStatuses?.map(addDevices) };
}

/**
 * Returns the devices allocated for the container's extended resources, from the ResourceClaim that the scheduler
 * created for them. Returns undefined if the pod has no such claim.
 */
function findExtendedResourceDevices(
  { status }: Pod,
  container: Container,
  findClaim: ClaimLookup,
): readonly DeviceRequestAllocationResult[] | undefined {
  const { resourceClaimName = "", requestMappings } = status?.extendedResourceClaimStatus ?? {};
  if (!requestMappings) return undefined;

  const requests = requestMappings
    .filter(({ containerName }) => containerName === container.name)
    .map(({ requestName }) => requestName);
  const results = findClaim(resourceClaimName)?.status?.allocation?.devices?.results ?? [];
  return results.filter(({ request }) => requests.includes(request));
}

/**
 * Lists a container's GPUs, from its ResourceClaims and from its `nvidia.com/gpu` limit. The limit is capped at
 * MAX_GPUS.
 */
export function containerGPUs(
  pod: Pod,
  container: Container,
  node: Node | undefined,
  findClaim: ClaimLookup,
): readonly ContainerGPU[] {
  const { claims, limits } = container.resources ?? {};
  const limit = quantityOf(limits, "nvidia.com/gpu");
  if (!node || (!claims?.length && limit === undefined)) return [];

  const gpusOnNode = nodeGPUs(node);
  const extendedResourceDevices = findExtendedResourceDevices(pod, container, findClaim);
  const devices = [
    ...findClaimedDevices(pod, container, findClaim).flatMap((claim) => claim.devices),
    ...(extendedResourceDevices ?? []),
  ];
  const claimedGpuNames = new Set(devices.filter(({ driver }) => driver === GPU_DRIVER).map(({ device }) => device));
  const claimedGpus = gpusOnNode.filter((_, i) => claimedGpuNames.has(`gpu-${i}`));
  // If the scheduler allocated the limit's GPUs through a ResourceClaim, they are already included.
  if (extendedResourceDevices) return claimedGpus;

  const count = Math.min(MAX_GPUS, quantityValue(limit ?? "0"));
  const fromLimit = Array.from({ length: count }, (_, i) =>
    makeGPU(`${pod.metadata.uid}/${container.name}/${i}`, gpusOnNode[0]?.model),
  );
  return [...claimedGpus, ...fromLimit];
}
