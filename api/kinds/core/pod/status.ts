/**
 * Prepares and validates updates to `pods/status`. Source: pkg/registry/core/pod podStatusStrategy,
 * pkg/apis/core/validation ValidatePodStatusUpdate.
 */
import {
  duplicate,
  type FieldError,
  forbidden,
  internal,
  invalid,
  notSupported,
  required,
  tooLong,
  typed,
} from "../../../machinery/field.js";
import { isIPv4String, isIPv6String, isValidIPForLegacyField, warningsForIP } from "../../../machinery/ip.js";
import {
  byteLength,
  inclusiveRange,
  isDNS1123Subdomain,
  isValidGroupID,
  nameIsDNSSubdomain,
} from "../../../machinery/names.js";
import { isZeroQuantity } from "../../../machinery/quantity.js";
import type { PrepareContext } from "../../kind.js";
import type { Features, Release } from "../../releases/types.js";
import { amountOf } from "../../resource-list.js";
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import {
  validateDNS1123Label,
  validateDNS1123Subdomain,
  validateQualifiedName,
  validateRequired,
} from "../../validation/core.js";
import { validateImmutableType, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { validatePodAnnotationsUpdate } from "./annotations.js";
import { showInternal } from "./internal.js";
import { podValidationOptions } from "./options.js";

/**
 * Keeps the stored observedGeneration of the status and its conditions if the client omits it. Conditions are matched
 * by type, in order.
 */
function keepObservedGeneration(status: PodStatus, old: PodStatus): void {
  if (!status.observedGeneration && old.observedGeneration) status.observedGeneration = old.observedGeneration;
  const oldGenerationsByType = new Map<string, (number | undefined)[]>();
  for (const condition of old.conditions ?? [])
    oldGenerationsByType.set(condition.type, [
      ...(oldGenerationsByType.get(condition.type) ?? []),
      condition.observedGeneration,
    ]);
  for (const condition of status.conditions ?? []) {
    const oldGeneration = oldGenerationsByType.get(condition.type)?.shift();
    if (!condition.observedGeneration && oldGeneration) condition.observedGeneration = oldGeneration;
  }
}

function prepareStatusUpdate(object: Pod, old: Pod, { release }: PrepareContext): void {
  // Restore the stored deletionTimestamp and ownerReferences, because old kubelets send wrong values for them in status
  // updates.
  if (old.metadata.deletionTimestamp) object.metadata.deletionTimestamp = old.metadata.deletionTimestamp;
  else delete object.metadata.deletionTimestamp;
  if (old.metadata.ownerReferences) object.metadata.ownerReferences = old.metadata.ownerReferences;
  else delete object.metadata.ownerReferences;
  object.status ??= {};
  const status = object.status;
  const before = old.status ?? {};
  if (!status.qosClass && before.qosClass) status.qosClass = before.qosClass;
  keepObservedGeneration(status, before);
  if (!release.features.PodStatusKeepsClaims) return;
  if (before.resourceClaimStatuses) status.resourceClaimStatuses ??= before.resourceClaimStatuses;
  if (before.extendedResourceClaimStatus) status.extendedResourceClaimStatus ??= before.extendedResourceClaimStatus;
}

/** Whether a policy restarts a container after `exitCode`; undefined for unknown policies. */
function policyRestarts(policy: string | undefined, exitCode: number): boolean | undefined {
  if (policy === "Always") return true;
  if (policy === "OnFailure") return exitCode !== 0;
  return policy === "Never" ? false : undefined;
}

/**
 * Whether a container restarts after an exit code. Consults its restart rules, then its restart policy, then the pod's
 * policy. Source: pkg/api/v1/pod ContainerShouldRestart.
 */
function restartsAfter(container: Container, spec: PodSpec, exitCode: number): boolean {
  if (container.restartPolicy !== undefined) {
    const rule = (container.restartPolicyRules ?? []).find(({ exitCodes }) => {
      const isListed = (exitCodes?.values ?? []).includes(exitCode);
      return exitCodes?.operator === "In" ? isListed : exitCodes?.operator === "NotIn" && !isListed;
    });
    if (rule?.action === "Restart" || rule?.action === "RestartAllContainers") return true;
    const containerRestarts = policyRestarts(container.restartPolicy, exitCode);
    if (containerRestarts !== undefined) return containerRestarts;
  }
  return policyRestarts(spec.restartPolicy, exitCode) ?? true;
}

/**
 * Whether the exit of one container may restart the whole pod. Source: pkg/api/v1/pod/util.go
 * AllContainersCouldRestart.
 */
export const couldRestartAll = (spec: PodSpec): boolean =>
  [...(spec.initContainers ?? []), ...(spec.containers ?? [])].some((container) =>
    container.restartPolicyRules?.some((rule) => rule.action === "RestartAllContainers"),
  );

/**
 * Checks that no container leaves the terminated state, unless its restart policy allows a restart. `containers` and
 * `spec` are undefined for ephemeral containers.
 */
function validateTransitions(
  next: ContainerStatus[] | undefined,
  old: ContainerStatus[] | undefined,
  path: string,
  containers: readonly Container[] | undefined,
  spec: PodSpec | undefined,
): FieldError[] {
  if (spec && couldRestartAll(spec)) return [];
  return (old ?? []).flatMap((before, i) => {
    const terminated = before.state?.terminated;
    const notTerminated = (next ?? []).filter(
      (status) => (status.name ?? "") === (before.name ?? "") && !status.state?.terminated,
    );
    if (!terminated || notTerminated.length === 0) return [];
    const error = forbidden(`${path}[${i}].state`, "may not be transitioned to non-terminated state");
    // Ephemeral containers never restart. Upstream reports one error per non-terminated status with the container's
    // name.
    if (!spec) return notTerminated.map(() => error);
    const container = containers?.find((container) => (container.name ?? "") === (before.name ?? ""));
    return container && restartsAfter(container, spec, terminated.exitCode ?? 0) ? [] : [error];
  });
}

/**
 * Validates `podIPs` or `hostIPs`, which may hold one IP for each family. `goType` names upstream's type of an entry,
 * for error messages.
 */
function validateIPs(
  ips: readonly { ip?: string }[] | undefined,
  old: readonly { ip?: string }[] | undefined,
  path: string,
  goType: string,
): FieldError[] {
  const oldIPs = (old ?? []).map((entry) => entry.ip ?? "");
  const errors = (ips ?? []).flatMap((ip, i) => isValidIPForLegacyField(`${path}[${i}]`, ip.ip ?? "", true, oldIPs));
  if (ips && ips.length > 1) {
    const addresses = ips.map((ip) => ip.ip ?? "");
    const invalidIndex = addresses.findIndex((ip) => !isIPv4String(ip) && !isIPv6String(ip));
    if (invalidIndex >= 0)
      errors.push(
        internal(
          path,
          `failed to check for dual stack with error:invalid IP[${invalidIndex}]: ${addresses[invalidIndex]}`,
        ),
      );
    const isDualStack = invalidIndex < 0 && addresses.some(isIPv4String) && addresses.some(isIPv6String);
    if (!isDualStack || ips.length > 2)
      errors.push(
        invalid(path, showInternal(`[]${goType}`, ips), "may specify no more than one IP for each IP family"),
      );
  }
  return errors;
}

function validateUsers(
  statuses: readonly ContainerStatus[] | undefined,
  path: string,
  isWindows: boolean,
  features: Features,
): FieldError[] {
  const maxUID = 2 ** (features.RelaxedPodStatusValidation ? 32 : 31) - 1;
  return (statuses ?? []).flatMap((status, i) => {
    const linux = status.user?.linux;
    if (!linux) return [];
    const fieldPath = `${path}[${i}].user.linux`;
    if (isWindows) return [forbidden(fieldPath, "cannot be set for a windows pod")];
    return [
      ...(linux.uid < 0 || linux.uid > maxUID
        ? [invalid(`${fieldPath}.uid`, linux.uid, inclusiveRange(0, maxUID))]
        : []),
      ...isValidGroupID(linux.gid ?? 0).map((text) => invalid(`${fieldPath}.gid`, linux.gid ?? 0, text)),
      ...(linux.supplementalGroups ?? []).flatMap((gid, j) =>
        isValidGroupID(gid).map((text) => invalid(`${fieldPath}.supplementalGroups[${j}]`, gid, text)),
      ),
    ];
  });
}

const HEALTH_VALUES = ["Healthy", "Unhealthy", "Unknown"];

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
      !isZeroQuantity(amountOf(container.resources?.requests, resourceName) ?? "0"),
  );

/**
 * Validates each container's `allocatedResourcesStatus`. Its entries must name a request or claim of the container, and
 * report a valid health.
 */
function validateAllocatedResources(
  statuses: readonly ContainerStatus[] | undefined,
  path: string,
  containers: readonly Container[] | undefined,
  podStatus: PodStatus,
  features: Features,
): FieldError[] {
  const errors: FieldError[] = [];
  const claimFormat = features.CorrectedValidationErrors
    ? "as 'claim:<claimName>/<requestName>' when container.resources.claims[*].request is set or 'claim:<claimName>' when it is empty"
    : "in a format 'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty";
  for (const [i, status] of (statuses ?? []).entries())
    for (const [j, allocated] of (status.allocatedResourcesStatus ?? []).entries()) {
      const itemPath = `${path}[${i}].allocatedResourcesStatus[${j}]`;
      const container = containers?.find((container) => (container.name ?? "") === (status.name ?? ""));
      const name = allocated.name ?? "";
      if (container) {
        const isClaim = name.startsWith("claim:");
        const isDeclared = isClaim
          ? (container.resources?.claims ?? []).some(
              (claim) => name === `claim:${claim.name}${claim.request ? `/${claim.request}` : ""}`,
            ) ||
            (features.RelaxedPodStatusValidation && isExtendedResourceRequest(name, container, podStatus))
          : Object.keys(container.resources?.requests ?? {}).includes(name);
        const text = isClaim
          ? `must match one of the container's resource claims ${claimFormat}`
          : "must match one of the container's resource requests";
        if (!isDeclared) errors.push(invalid(`${itemPath}.name`, typed(name), text));
      }
      const seen = new Set<string>();
      for (const [k, resource] of (allocated.resources ?? []).entries()) {
        const resourcePath = `${itemPath}.resources[${k}]`;
        if (!HEALTH_VALUES.includes(resource.health ?? ""))
          errors.push(notSupported(`${resourcePath}.health`, resource.health ?? "", HEALTH_VALUES));
        if (resource.message === "") errors.push(required(`${resourcePath}.message`, "must be non-empty if specified"));
        else if (resource.message !== undefined && byteLength(resource.message) > 1024)
          errors.push(tooLong(`${resourcePath}.message`, 1024));
        if (seen.has(resource.resourceID ?? ""))
          errors.push(duplicate(`${resourcePath}.resourceID`, typed(resource.resourceID)));
        seen.add(resource.resourceID ?? "");
      }
    }
  return errors;
}

function validateConditions(status: PodStatus): FieldError[] {
  return (status.conditions ?? []).flatMap((condition, i) => [
    ...((condition.observedGeneration ?? 0) < 0
      ? [
          invalid(
            `status.conditions[${i}].observedGeneration`,
            condition.observedGeneration,
            "must be a non-negative integer",
          ),
        ]
      : []),
    ...(["PodScheduled", "Ready", "Initialized"].includes(condition.type)
      ? []
      : validateQualifiedName(condition.type ?? "", `status.conditions[${i}].Type`)),
  ]);
}

function validateClaimStatuses(pod: Pod, status: PodStatus): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, claimStatus] of (status.resourceClaimStatuses ?? []).entries()) {
    const itemPath = `status.resourceClaimStatuses[${i}]`;
    if (!(pod.spec.resourceClaims ?? []).some((claim) => (claim.name ?? "") === (claimStatus.name ?? "")))
      errors.push(
        invalid(`${itemPath}.name`, claimStatus.name ?? "", "must match the name of an entry in `spec.resourceClaims`"),
      );
    if (seen.has(claimStatus.name ?? "")) errors.push(duplicate(`${itemPath}.name`, claimStatus.name ?? ""));
    seen.add(claimStatus.name ?? "");
    if (claimStatus.resourceClaimName !== undefined)
      for (const text of nameIsDNSSubdomain(claimStatus.resourceClaimName, false))
        errors.push(invalid(`${itemPath}.resourceClaimName`, typed(claimStatus.resourceClaimName), text));
  }
  const extended = status.extendedResourceClaimStatus;
  if (!extended) return errors;
  const path = "status.extendedResourceClaimStatus";
  const mappings = extended.requestMappings ?? [];
  if (mappings.length === 0)
    errors.push(required(`${path}.requestMappings`, "at least one request mapping is required"));
  const seenMappings = new Set<string>();
  for (const [i, mapping] of mappings.entries()) {
    const itemPath = `${path}.requestMappings[${i}]`;
    const container = [...(pod.spec.initContainers ?? []), ...(pod.spec.containers ?? [])].findLast(
      (candidate) => (candidate.name ?? "") === (mapping.containerName ?? ""),
    );
    if (!container)
      errors.push(
        invalid(
          `${itemPath}.containerName`,
          mapping.containerName ?? "",
          "must match the name of an entry in spec.initContainers.name or spec.containers.name",
        ),
      );
    else if (!Object.keys(container.resources?.requests ?? {}).includes(mapping.resourceName ?? ""))
      errors.push(
        invalid(
          `${itemPath}.resourceName`,
          mapping.resourceName ?? "",
          "must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests",
        ),
      );
    errors.push(...validateDNS1123Label(mapping.requestName ?? "", `${path}.requestName`));
    const mappingKey = [mapping.containerName, mapping.resourceName, mapping.requestName]
      .map((part) => part ?? "")
      .join("/");
    if (seenMappings.has(mappingKey))
      for (const field of ["containerName", "resourceName", "requestName"] as const)
        errors.push(duplicate(`${itemPath}.${field}`, mapping[field] ?? ""));
    seenMappings.add(mappingKey);
  }
  errors.push(...validateRequired(extended.resourceClaimName, isDNS1123Subdomain, `${path}.resourceClaimName`));
  return errors;
}

function validateAnnotationsUpdate({ metadata, spec }: Pod, old: Pod, release: Release): FieldError[] {
  // Return early if possible, because computing the options is slow: it reads the whole spec.
  if (!metadata.annotations && !old.metadata.annotations) return [];
  const options = podValidationOptions(release, true, old.spec, old.metadata);
  return validatePodAnnotationsUpdate(
    metadata.annotations,
    old.metadata.annotations,
    spec,
    "metadata.annotations",
    options,
  );
}

function validateStatusUpdate(pod: Pod, old: Pod, release: Release): FieldError[] {
  const { features } = release;
  const status = pod.status ?? {};
  const before = old.status ?? {};
  const errors = [
    ...validateKubeObjectMetaUpdate(pod.metadata, old.metadata),
    ...validateAnnotationsUpdate(pod, old, release),
    ...validateConditions(status),
  ];
  const nominated = status.nominatedNodeName ?? "";
  if (nominated && nominated !== (before.nominatedNodeName ?? "")) {
    errors.push(...validateDNS1123Subdomain(nominated, "status.nominatedNodeName"));
    if (old.spec.nodeName)
      errors.push(forbidden("status.nominatedNodeName", "may not be set on pods that are already bound to a node"));
  }
  if ((status.observedGeneration ?? 0) < 0)
    errors.push(invalid("status.observedGeneration", status.observedGeneration, "must be a non-negative integer"));
  errors.push(
    ...validateImmutableType(status.qosClass ?? "", before.qosClass ?? "", "status.qosClass"),
    ...validateTransitions(
      status.containerStatuses,
      before.containerStatuses,
      "status.containerStatuses",
      old.spec.containers,
      old.spec,
    ),
    ...validateTransitions(
      status.initContainerStatuses,
      before.initContainerStatuses,
      "status.initContainerStatuses",
      old.spec.initContainers,
      old.spec,
    ),
    ...validateTransitions(
      status.ephemeralContainerStatuses,
      before.ephemeralContainerStatuses,
      "status.ephemeralContainerStatuses",
      undefined,
      undefined,
    ),
    ...validateClaimStatuses(pod, status),
    ...validateIPs(status.podIPs, before.podIPs, "status.podIPs", "PodIP"),
  );
  if (features.InternalTypesMatchV1 && status.podIPs?.length && !status.podIP)
    errors.push(
      invalid(
        "status.podIPs",
        showInternal("[]PodIP", status.podIPs),
        "podIP and podIPs must either both be set or both be unset",
      ),
    );
  const hostIP = status.hostIPs?.[0]?.ip ?? "";
  if (status.hostIPs?.length && (status.hostIP ?? "") !== hostIP)
    errors.push(invalid("status.hostIPs[0].ip", hostIP, "must be equal to `hostIP`"));
  errors.push(...validateIPs(status.hostIPs, before.hostIPs, "status.hostIPs", "HostIP"));
  const isWindows = pod.spec.os?.name === "windows";
  for (const field of ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"] as const)
    errors.push(...validateUsers(status[field], `status.${field}`, isWindows, features));
  errors.push(
    ...validateAllocatedResources(
      status.containerStatuses,
      "status.containerStatuses",
      pod.spec.containers,
      status,
      features,
    ),
    ...validateAllocatedResources(
      status.initContainerStatuses,
      "status.initContainerStatuses",
      pod.spec.initContainers,
      status,
      features,
    ),
  );
  for (const [i, containerStatus] of (status.ephemeralContainerStatuses ?? []).entries())
    if (containerStatus.allocatedResourcesStatus?.length)
      errors.push(
        forbidden(
          `status.ephemeralContainerStatuses[${i}].allocatedResourcesStatus`,
          "must not be specified in container status",
        ),
      );
  return errors;
}

export const podStatusView = statusView<Pod>({
  resetFields: [["spec"], ["metadata", "deletionTimestamp"], ["metadata", "ownerReferences"]],
  prepareForUpdate: prepareStatusUpdate,
  validateUpdate: validateStatusUpdate,
  warningsOnUpdate: (object) => {
    const status = object.status ?? {};
    return [
      ...(status.podIPs ?? []).flatMap((ip, i) => warningsForIP(`status.podIPs[${i}].ip`, ip.ip ?? "")),
      ...(status.hostIPs ?? []).flatMap((ip, i) => warningsForIP(`status.hostIPs[${i}].ip`, ip.ip ?? "")),
    ];
  },
});
