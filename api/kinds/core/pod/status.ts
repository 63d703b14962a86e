/**
 * Prepares and validates updates to `pods/status`. Source: pkg/registry/core/pod podStatusStrategy,
 * pkg/apis/core/validation ValidatePodStatusUpdate.
 */
import { type FieldError, forbidden, internal, invalid } from "../../../machinery/field.js";
import { isIPv4String, isIPv6String, isValidIPForLegacyField, warningsForIP } from "../../../machinery/ip.js";
import { inclusiveRangeError, isValidGroupID } from "../../../machinery/names.js";
import type { PrepareContext } from "../../kind.js";
import type { Features, Release } from "../../releases/types.js";
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import { validateDNS1123Subdomain, validateQualifiedName } from "../../validation/core.js";
import { validateImmutableType, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { validatePodAnnotationsUpdate } from "./annotations.js";
import { showInternal } from "./internal.js";
import { podValidationOptions } from "./options.js";
import { validateAllocatedResources, validateClaimStatuses, validateExtendedClaimStatus } from "./status-resources.js";

const CONTAINER_STATUS_FIELDS = ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"] as const;
type ContainerStatusField = (typeof CONTAINER_STATUS_FIELDS)[number];

/**
 * Keeps the stored observedGeneration of the status and its conditions if the client omits it. Conditions are matched
 * by type, in order.
 */
function keepObservedGeneration(status: PodStatus, old: PodStatus): void {
  if (!status.observedGeneration && old.observedGeneration) status.observedGeneration = old.observedGeneration;

  const oldGenerationsByType = new Map<string, (number | undefined)[]>();
  for (const { type, observedGeneration } of old.conditions ?? []) {
    const generations = oldGenerationsByType.get(type) ?? [];
    generations.push(observedGeneration);
    oldGenerationsByType.set(type, generations);
  }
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
      if (exitCodes?.operator === "In") return isListed;
      return exitCodes?.operator === "NotIn" && !isListed;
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

/** Checks that no container leaves the terminated state, unless its restart policy allows a restart. */
function validateTransitions(status: PodStatus, old: Pod, field: ContainerStatusField): FieldError[] {
  const { spec } = old;
  const isEphemeral = field === "ephemeralContainerStatuses";
  if (!isEphemeral && couldRestartAll(spec)) return [];

  return (old.status?.[field] ?? []).flatMap((before, i) => {
    const terminated = before.state?.terminated;
    if (!terminated) return [];
    const hasSameName = ({ name }: { name?: string }): boolean => (name ?? "") === (before.name ?? "");
    const notTerminated = (status[field] ?? []).filter((after) => hasSameName(after) && !after.state?.terminated);
    if (notTerminated.length === 0) return [];

    const error = forbidden(`status.${field}[${i}].state`, "may not be transitioned to non-terminated state");
    // Ephemeral containers never restart. Upstream reports one error per non-terminated status with the container's
    // name.
    if (isEphemeral) return notTerminated.map(() => error);
    const containers = field === "initContainerStatuses" ? spec.initContainers : spec.containers;
    const container = containers?.find(hasSameName);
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
  if (!ips || ips.length <= 1) return errors;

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
    errors.push(invalid(path, showInternal(`[]${goType}`, ips), "may specify no more than one IP for each IP family"));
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
        ? [invalid(`${fieldPath}.uid`, linux.uid, inclusiveRangeError(0, maxUID))]
        : []),
      ...isValidGroupID(linux.gid ?? 0).map((text) => invalid(`${fieldPath}.gid`, linux.gid ?? 0, text)),
      ...(linux.supplementalGroups ?? []).flatMap((gid, j) =>
        isValidGroupID(gid).map((text) => invalid(`${fieldPath}.supplementalGroups[${j}]`, gid, text)),
      ),
    ];
  });
}

const BUILT_IN_CONDITIONS = ["PodScheduled", "Ready", "Initialized"];

const validateObservedGeneration = (generation: number | undefined, path: string): FieldError[] =>
  (generation ?? 0) < 0 ? [invalid(path, generation, "must be a non-negative integer")] : [];

function validateConditions(status: PodStatus): FieldError[] {
  return (status.conditions ?? []).flatMap(({ type, observedGeneration }, i) => {
    const path = `status.conditions[${i}]`;
    const errors = validateObservedGeneration(observedGeneration, `${path}.observedGeneration`);
    if (!BUILT_IN_CONDITIONS.includes(type)) errors.push(...validateQualifiedName(type ?? "", `${path}.Type`));
    return errors;
  });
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

function validateNominatedNode({ nominatedNodeName }: PodStatus, old: Pod): FieldError[] {
  if (!nominatedNodeName || nominatedNodeName === old.status?.nominatedNodeName) return [];
  const path = "status.nominatedNodeName";
  const errors = validateDNS1123Subdomain(nominatedNodeName, path);
  if (!old.spec.nodeName) return errors;
  return [...errors, forbidden(path, "may not be set on pods that are already bound to a node")];
}

function validatePodIPs(status: PodStatus, before: PodStatus, features: Features): FieldError[] {
  const errors = validateIPs(status.podIPs, before.podIPs, "status.podIPs", "PodIP");
  if (features.InternalTypesMatchV1 && status.podIPs?.length && !status.podIP)
    errors.push(
      invalid(
        "status.podIPs",
        showInternal("[]PodIP", status.podIPs),
        "podIP and podIPs must either both be set or both be unset",
      ),
    );
  return errors;
}

function validateHostIPs(status: PodStatus, before: PodStatus): FieldError[] {
  const errors: FieldError[] = [];
  const firstIP = status.hostIPs?.[0]?.ip ?? "";
  if (status.hostIPs?.length && (status.hostIP ?? "") !== firstIP)
    errors.push(invalid("status.hostIPs[0].ip", firstIP, "must be equal to `hostIP`"));
  return [...errors, ...validateIPs(status.hostIPs, before.hostIPs, "status.hostIPs", "HostIP")];
}

function validateStatusUpdate(pod: Pod, old: Pod, release: Release): FieldError[] {
  const { features } = release;
  const status = pod.status ?? {};
  const before = old.status ?? {};
  const isWindows = pod.spec.os?.name === "windows";
  return [
    ...validateKubeObjectMetaUpdate(pod.metadata, old.metadata),
    ...validateAnnotationsUpdate(pod, old, release),
    ...validateConditions(status),
    ...validateNominatedNode(status, old),
    ...validateObservedGeneration(status.observedGeneration, "status.observedGeneration"),
    ...validateImmutableType(status.qosClass ?? "", before.qosClass ?? "", "status.qosClass"),
    ...CONTAINER_STATUS_FIELDS.flatMap((field) => validateTransitions(status, old, field)),
    ...validateClaimStatuses(pod.spec, status),
    ...validateExtendedClaimStatus(pod.spec, status),
    ...validatePodIPs(status, before, features),
    ...validateHostIPs(status, before),
    ...CONTAINER_STATUS_FIELDS.flatMap((field) => validateUsers(status[field], `status.${field}`, isWindows, features)),
    ...validateAllocatedResources(pod.spec, status, features),
  ];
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
