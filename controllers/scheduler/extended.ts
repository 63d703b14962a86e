/**
 * Extended resources backed by Dynamic Resource Allocation (DRA). If a pod requests `example.com/gpu` and a DeviceClass
 * provides it, the scheduler creates a ResourceClaim for the pod. This file has no side effects. Source:
 * dynamicresources/extendeddynamicresources.go.
 */
import type { Container, ContainerExtendedResourceRequest } from "../../api/kinds/schema/api/core.v1.js";
import type { DeviceRequest } from "../../api/kinds/schema/api/resource.v1.js";
import { byEntryKey } from "../../api/machinery/compare.js";
import type { Pod } from "../../client/api.js";
import type { DeviceClass, ResourceClaim } from "../../client/helpers/resource-claims.js";
import { quantityToNumber } from "../volume/amount.js";
import type { NodeInfo, PodInfo } from "./node-info.js";

/** The annotation of claims that the scheduler makes. */
export const EXTENDED_CLAIM_ANNOTATION = "resource.kubernetes.io/extended-resource-claim";
/** The claim's temporary name until the API server generates one. It is not a valid object name. */
const UNNAMED = "<extended-resources>";
/** A pod can request any DeviceClass as an extended resource, by putting this prefix before the class name. */
const CLASS_RESOURCE_PREFIX = "deviceclass.resource.kubernetes.io/";

/** The extended resources that a class provides. */
export const resourcesOfClass = ({ metadata, spec }: DeviceClass): string[] => [
  `${CLASS_RESOURCE_PREFIX}${metadata.name}`,
  ...(spec.extendedResourceName ? [spec.extendedResourceName] : []),
];

/** Maps each DRA-backed extended resource of a pod to the name of its DeviceClass. */
type ExtendedResources = ReadonlyMap<string, string>;

export interface ExtendedResourceListers {
  classFor(resource: string): DeviceClass | undefined;
  /** The claim that the scheduler has made for the pod with this UID. */
  extendedClaimOf(pod: string): ResourceClaim | undefined;
  newId(): string;
}

export interface ExtendedResourceState {
  readonly resources: ExtendedResources;
  /** A temporary UID for the claim, until it is created. */
  readonly uid: string;
  /** A claim from an earlier attempt, which must be deleted first. */
  readonly staleClaim?: ResourceClaim;
}

/** Computes the state for a pod's DRA-backed extended resources. Returns undefined if the pod requests none. */
export function extendedResourceState(
  { pod, requests }: PodInfo,
  listers: ExtendedResourceListers,
): ExtendedResourceState | undefined {
  if (requests.scalars.size === 0) return undefined;
  const resources = new Map<string, string>();
  for (const name of requests.scalars.keys()) {
    const deviceClass = listers.classFor(name);
    if (deviceClass) resources.set(name, deviceClass.metadata.name ?? "");
  }
  if (resources.size === 0) return undefined;
  const staleClaim = listers.extendedClaimOf(pod.metadata.uid ?? "");
  return { resources, uid: listers.newId(), ...(staleClaim ? { staleClaim } : {}) };
}

/** Whether the resource must come from DRA, because it is not in the node's allocatable resources. */
export const comesFromDevices = (
  state: ExtendedResourceState | undefined,
  resource: string,
  { allocatable }: NodeInfo,
): boolean => state?.resources.has(resource) === true && !allocatable.scalars.get(resource);

/** A container and its position in the pod, with init containers first. */
interface IndexedContainer {
  readonly container: Container;
  readonly index: number;
}

const requestedCount = ({ container }: IndexedContainer, resource: string): number =>
  quantityToNumber(container.resources?.requests?.[resource] ?? 0);

function buildContainerRequest(
  { container, index }: IndexedContainer,
  resource: string,
  deviceClassName: string,
  count: number,
): DeviceRequest {
  const position = Object.keys(container.resources?.requests ?? {})
    .sort()
    .indexOf(resource);
  return {
    name: `container-${index}-request-${position}`,
    exactly: { deviceClassName, allocationMode: "ExactCount", count },
  };
}

interface ExtendedRequests {
  readonly requests: readonly DeviceRequest[];
  /** Assigns the requests to the containers that use them. */
  readonly mappings: readonly ContainerExtendedResourceRequest[];
}

/**
 * Builds the device requests for one extended resource. An init container reuses the devices of containers that start
 * after it. If init containers need more devices than that, they share one extra request.
 */
function buildResourceRequests(
  entries: readonly IndexedContainer[],
  initContainerCount: number,
  resource: string,
  className: string,
): ExtendedRequests {
  const mapping = ({ container }: IndexedContainer, requestName: string) => ({
    containerName: container.name,
    resourceName: resource,
    requestName,
  });
  const isRegularInitContainer = ({ container, index }: IndexedContainer): boolean =>
    index < initContainerCount && container.restartPolicy !== "Always";
  const requesting = entries.filter((entry) => requestedCount(entry, resource) > 0);

  // Each main container and sidecar gets its own request.
  const longRunning = requesting
    .filter((entry) => !isRegularInitContainer(entry))
    .map((entry) => ({
      entry,
      request: buildContainerRequest(entry, resource, className, requestedCount(entry, resource)),
    }));

  const reusedMappings: ContainerExtendedResourceRequest[] = [];
  const shortfalls: { readonly entry: IndexedContainer; readonly count: number }[] = [];
  for (const entry of requesting.filter(isRegularInitContainer)) {
    let missingCount = requestedCount(entry, resource);
    for (const { entry: lender, request } of longRunning) {
      if (missingCount <= 0) break;
      const isLenderRunning = lender.index < entry.index;
      if (isLenderRunning) continue;
      reusedMappings.push(mapping(entry, request.name));
      missingCount -= request.exactly?.count ?? 0;
    }
    if (missingCount > 0) shortfalls.push({ entry, count: missingCount });
  }

  const requests = longRunning.map(({ request }) => request);
  const mappings = [...longRunning.map(({ entry, request }) => mapping(entry, request.name)), ...reusedMappings];
  if (shortfalls.length === 0) return { requests, mappings };

  // Regular init containers run one at a time, so the largest shortfall covers all of them.
  const [largest] = [...shortfalls].sort((a, b) => b.count - a.count);
  const sharedRequest = buildContainerRequest(largest.entry, resource, className, largest.count);
  return {
    requests: [sharedRequest, ...requests],
    mappings: [...mappings, ...shortfalls.map(({ entry }) => mapping(entry, sharedRequest.name))],
  };
}

/** Builds the claim for the resources that must come from DRA on this node, if there are any. */
export function buildExtendedClaim(
  pod: Pod,
  state: ExtendedResourceState,
  node: NodeInfo,
): { readonly claim: ResourceClaim; readonly mappings: ExtendedRequests["mappings"] } | undefined {
  const { initContainers = [], containers } = pod.spec;
  const entries = [...initContainers, ...containers].map((container, index) => ({ container, index }));
  const wanted = [...state.resources].filter(([resource]) => comesFromDevices(state, resource, node)).sort(byEntryKey);
  if (wanted.length === 0) return undefined;
  const requestsPerResource = wanted.map(([resource, className]) =>
    buildResourceRequests(entries, initContainers.length, resource, className),
  );

  const { namespace, name = "", uid = "" } = pod.metadata;
  const claim: ResourceClaim = {
    apiVersion: "resource.k8s.io/v1",
    kind: "ResourceClaim",
    metadata: {
      name: UNNAMED,
      generateName: `${name}-extended-resources-`,
      namespace,
      uid: state.uid,
      annotations: { [EXTENDED_CLAIM_ANNOTATION]: "true" },
      ownerReferences: [{ apiVersion: "v1", kind: "Pod", name, uid, controller: true }],
    },
    spec: {
      devices: {
        requests: requestsPerResource.flatMap(({ requests }) => requests).sort((a, b) => (a.name < b.name ? -1 : 1)),
      },
    },
  };
  return { claim, mappings: requestsPerResource.flatMap(({ mappings }) => mappings) };
}
