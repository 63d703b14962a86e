/**
 * Validates the resource claims and allocated devices in a pod's status. Source: pkg/apis/core/validation
 * ValidatePodStatusUpdate.
 */
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notSupported,
  printAsJson,
  required,
  tooLong,
} from "../../../machinery/field.js";
import { byteLength, isDNS1123Subdomain, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { isZeroQuantity } from "../../../machinery/quantity.js";
import type { Features } from "../../releases/types.js";
import { quantityOf } from "../../resource-list.js";
import type {
  Container,
  ContainerExtendedResourceRequest,
  PodSpec,
  PodStatus,
  ResourceHealth,
} from "../../schema/api/core.v1.js";
import { validateDNS1123Label, validateRequired } from "../../validation/core.js";

const HEALTH_VALUES = ["Healthy", "Unhealthy", "Unknown"];
const MAX_HEALTH_MESSAGE_BYTES = 1024;
/** The fields that together identify a request mapping. */
const MAPPING_FIELDS = ["containerName", "resourceName", "requestName"] as const;

const requestsResource = (container: Container, name: string): boolean =>
  Object.keys(container.resources?.requests ?? {}).includes(name);

/** Whether `name` refers to a request that provides one of the container's extended resources. */
const isExtendedResourceRequest = (
  name: string,
  container: Container,
  { extendedResourceClaimStatus: claim }: PodStatus,
): boolean =>
  (claim?.requestMappings ?? []).some(
    ({ containerName, requestName, resourceName }) =>
      containerName === container.name &&
      name === `claim:${claim?.resourceClaimName}/${requestName}` &&
      !isZeroQuantity(quantityOf(container.resources?.requests, resourceName) ?? "0"),
  );

/** Checks that an entry of `allocatedResourcesStatus` names a request or claim of its container. */
function validateAllocatedName(
  name: string,
  path: string,
  container: Container,
  podStatus: PodStatus,
  features: Features,
): FieldError[] {
  if (!name.startsWith("claim:")) {
    if (requestsResource(container, name)) return [];
    return [invalid(path, printAsJson(name), "must match one of the container's resource requests")];
  }

  const claimNames = (container.resources?.claims ?? []).map((claim) =>
    claim.request ? `claim:${claim.name}/${claim.request}` : `claim:${claim.name}`,
  );
  if (claimNames.includes(name)) return [];
  if (features.RelaxedPodStatusValidation && isExtendedResourceRequest(name, container, podStatus)) return [];

  const claimFormat = features.CorrectedValidationErrors
    ? "as 'claim:<claimName>/<requestName>' when container.resources.claims[*].request is set or 'claim:<claimName>' when it is empty"
    : "in a format 'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty";
  return [invalid(path, printAsJson(name), `must match one of the container's resource claims ${claimFormat}`)];
}

function validateResourceHealth(resources: readonly ResourceHealth[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, resource] of resources.entries()) {
    const resourcePath = `${path}[${i}]`;
    if (!HEALTH_VALUES.includes(resource.health ?? ""))
      errors.push(notSupported(`${resourcePath}.health`, resource.health ?? "", HEALTH_VALUES));

    if (resource.message === "") errors.push(required(`${resourcePath}.message`, "must be non-empty if specified"));
    else if (resource.message !== undefined && byteLength(resource.message) > MAX_HEALTH_MESSAGE_BYTES)
      errors.push(tooLong(`${resourcePath}.message`, MAX_HEALTH_MESSAGE_BYTES));

    if (seen.has(resource.resourceID ?? ""))
      errors.push(duplicate(`${resourcePath}.resourceID`, printAsJson(resource.resourceID)));
    seen.add(resource.resourceID ?? "");
  }
  return errors;
}

function validateContainerAllocations(
  podStatus: PodStatus,
  field: "containerStatuses" | "initContainerStatuses",
  containers: readonly Container[] | undefined,
  features: Features,
): FieldError[] {
  return (podStatus[field] ?? []).flatMap((status, i) =>
    (status.allocatedResourcesStatus ?? []).flatMap(({ name, resources }, j) => {
      const path = `status.${field}[${i}].allocatedResourcesStatus[${j}]`;
      const container = containers?.find((container) => (container.name ?? "") === (status.name ?? ""));
      return [
        ...(container ? validateAllocatedName(name ?? "", `${path}.name`, container, podStatus, features) : []),
        ...validateResourceHealth(resources ?? [], `${path}.resources`),
      ];
    }),
  );
}

/** Validates each container's `allocatedResourcesStatus`. Ephemeral containers must not have one. */
export function validateAllocatedResources(spec: PodSpec, status: PodStatus, features: Features): FieldError[] {
  const errors = [
    ...validateContainerAllocations(status, "containerStatuses", spec.containers, features),
    ...validateContainerAllocations(status, "initContainerStatuses", spec.initContainers, features),
  ];
  for (const [i, containerStatus] of (status.ephemeralContainerStatuses ?? []).entries()) {
    if (!containerStatus.allocatedResourcesStatus?.length) continue;
    const path = `status.ephemeralContainerStatuses[${i}].allocatedResourcesStatus`;
    errors.push(forbidden(path, "must not be specified in container status"));
  }
  return errors;
}

export function validateClaimStatuses(spec: PodSpec, status: PodStatus): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, claimStatus] of (status.resourceClaimStatuses ?? []).entries()) {
    const itemPath = `status.resourceClaimStatuses[${i}]`;
    const name = claimStatus.name ?? "";
    const isInSpec = spec.resourceClaims?.some((claim) => (claim.name ?? "") === name);
    if (!isInSpec)
      errors.push(invalid(`${itemPath}.name`, name, "must match the name of an entry in `spec.resourceClaims`"));
    if (seen.has(name)) errors.push(duplicate(`${itemPath}.name`, name));
    seen.add(name);

    if (claimStatus.resourceClaimName === undefined) continue;
    for (const text of nameIsDNSSubdomain(claimStatus.resourceClaimName, false))
      errors.push(invalid(`${itemPath}.resourceClaimName`, printAsJson(claimStatus.resourceClaimName), text));
  }
  return errors;
}

/** Checks that a request mapping names a container, and a resource that the container requests. */
function validateMappingTarget(mapping: ContainerExtendedResourceRequest, spec: PodSpec, path: string): FieldError[] {
  const containerName = mapping.containerName ?? "";
  const containers = [...(spec.initContainers ?? []), ...(spec.containers ?? [])];
  const container = containers.findLast(({ name }) => (name ?? "") === containerName);
  if (!container) {
    const text = "must match the name of an entry in spec.initContainers.name or spec.containers.name";
    return [invalid(`${path}.containerName`, containerName, text)];
  }

  const resourceName = mapping.resourceName ?? "";
  if (requestsResource(container, resourceName)) return [];
  return [
    invalid(
      `${path}.resourceName`,
      resourceName,
      "must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests",
    ),
  ];
}

export function validateExtendedClaimStatus(spec: PodSpec, status: PodStatus): FieldError[] {
  const extended = status.extendedResourceClaimStatus;
  if (!extended) return [];
  const errors: FieldError[] = [];
  const path = "status.extendedResourceClaimStatus";
  const mappings = extended.requestMappings ?? [];
  if (mappings.length === 0)
    errors.push(required(`${path}.requestMappings`, "at least one request mapping is required"));

  const seenMappings = new Set<string>();
  for (const [i, mapping] of mappings.entries()) {
    const itemPath = `${path}.requestMappings[${i}]`;
    errors.push(...validateMappingTarget(mapping, spec, itemPath));
    errors.push(...validateDNS1123Label(mapping.requestName ?? "", `${path}.requestName`));
    const mappingKey = MAPPING_FIELDS.map((field) => mapping[field] ?? "").join("/");
    if (seenMappings.has(mappingKey)) {
      for (const field of MAPPING_FIELDS) errors.push(duplicate(`${itemPath}.${field}`, mapping[field] ?? ""));
    }
    seenMappings.add(mappingKey);
  }

  errors.push(...validateRequired(extended.resourceClaimName, isDNS1123Subdomain, `${path}.resourceClaimName`));
  return errors;
}
