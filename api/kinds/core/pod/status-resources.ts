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
import { flagDuplicates } from "../../../machinery/lists.js";
import { byteLength, isDNS1123Label, isDNS1123Subdomain } from "../../../machinery/names.js";
import { isZeroQuantity } from "../../../machinery/quantity.js";
import type { Features } from "../../releases/types.js";
import { quantityOf } from "../../resource-list.js";
import type { Container, PodSpec, PodStatus, ResourceHealth } from "../../schema/api/core.v1.js";
import { errorsOfItems, FieldReport } from "../../validation/field-report.js";

const HEALTH_VALUES = ["Healthy", "Unhealthy", "Unknown"];
const MAX_HEALTH_MESSAGE_BYTES = 1024;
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

/** Checks that each claim status belongs to a different claim in the spec. */
export function validateClaimStatuses(spec: PodSpec, status: PodStatus): FieldError[] {
  const entries = status.resourceClaimStatuses;
  if (!entries) return [];
  const declared = new Set(spec.resourceClaims?.map(({ name }) => name ?? ""));
  const isRepeated = flagDuplicates(entries.map(({ name }) => name ?? ""));
  return errorsOfItems("status.resourceClaimStatuses", entries, ({ name = "", resourceClaimName }, report, i) => {
    if (!declared.has(name)) report.invalid("name", name, "must match the name of an entry in `spec.resourceClaims`");
    if (isRepeated[i]) report.duplicate("name", name);
    report.checkFormat("resourceClaimName", resourceClaimName, isDNS1123Subdomain, printAsJson);
  });
}

const MAPPING_FIELDS = ["containerName", "resourceName", "requestName"] as const;

/** Validates the mapping from the containers' extended resources to the requests of the claim that provides them. */
export function validateExtendedClaimStatus(spec: PodSpec, status: PodStatus): FieldError[] {
  const claim = status.extendedResourceClaimStatus;
  if (!claim) return [];
  const mappings = claim.requestMappings ?? [];
  const containers = new Map(
    [...(spec.initContainers ?? []), ...(spec.containers ?? [])].map((container) => [container.name ?? "", container]),
  );
  const isRepeated = flagDuplicates(mappings.map((mapping) => MAPPING_FIELDS.map((field) => mapping[field]).join("/")));

  const report = new FieldReport("status.extendedResourceClaimStatus");
  if (mappings.length === 0) report.required("requestMappings", "at least one request mapping is required");
  report.each("requestMappings", mappings, (mapping, item, i) => {
    const { containerName = "", resourceName = "", requestName = "" } = mapping;
    const container = containers.get(containerName);
    if (!container)
      item.invalid(
        "containerName",
        containerName,
        "must match the name of an entry in spec.initContainers.name or spec.containers.name",
      );
    else if (!requestsResource(container, resourceName))
      item.invalid(
        "resourceName",
        resourceName,
        "must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests",
      );
    // Upstream reports this outside the mapping.
    report.checkFormat("requestName", requestName, isDNS1123Label);
    if (!isRepeated[i]) return;
    for (const field of MAPPING_FIELDS) item.duplicate(field, mapping[field] ?? "");
  });
  report.checkRequired("resourceClaimName", claim.resourceClaimName, isDNS1123Subdomain);
  return report.errors;
}
