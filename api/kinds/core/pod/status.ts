/**
 * Prepares and validates updates to `pods/status`. Source: pkg/registry/core/pod podStatusStrategy,
 * pkg/apis/core/validation ValidatePodStatusUpdate.
 */

import { type FieldError, forbidden, internal, invalid } from "../../../machinery/field.js";
import {
  isIPv4String,
  isIPv6String,
  isValidIPForLegacyField,
  parseIPSloppy,
  warningsForIP,
} from "../../../machinery/ip.js";
import { contains } from "../../../machinery/lists.js";
import { inclusiveRangeError, isQualifiedName, isValidGroupID } from "../../../machinery/names.js";
import type { PrepareContext } from "../../kind.js";
import type { Features, Release } from "../../releases/types.js";
import type { Container, ContainerStatus, Pod, PodCondition, PodSpec, PodStatus } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import { validateDNS1123Subdomain } from "../../validation/core.js";
import { errorsOfItems } from "../../validation/field-report.js";
import { validateImmutableType, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { setOrDelete } from "../optional-fields.js";
import { validatePodAnnotationsUpdate } from "./annotations.js";
import { showInternal } from "./internal.js";
import { validateAllocatedResources, validateClaimStatuses, validateExtendedClaimStatus } from "./status-resources.js";
import { podValidationOptions } from "./stored-exceptions.js";

const CONTAINER_STATUS_FIELDS = ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"] as const;
type ContainerStatusField = (typeof CONTAINER_STATUS_FIELDS)[number];

/** Fills in the observedGeneration of the nth condition of each type from the nth stored condition of that type. */
function inheritConditionGenerations(conditions: PodCondition[] = [], stored: readonly PodCondition[] = []): void {
  if (conditions.every(({ observedGeneration }) => observedGeneration)) return;
  // Each stack has the first condition of its type on top.
  const unmatched = new Map<string, PodCondition[]>();
  for (const condition of conditions.toReversed()) {
    const stack = unmatched.get(condition.type);
    if (stack) stack.push(condition);
    else unmatched.set(condition.type, [condition]);
  }
  for (const { type, observedGeneration } of stored) {
    const successor = unmatched.get(type)?.pop();
    if (successor && observedGeneration) successor.observedGeneration ||= observedGeneration;
  }
}

/** Keeps the metadata that a kubelet may not change, and the status fields that older clients drop. */
function prepareStatusUpdate(object: Pod, old: Pod, { release }: PrepareContext): void {
  setOrDelete(object.metadata, "deletionTimestamp", old.metadata.deletionTimestamp);
  setOrDelete(object.metadata, "ownerReferences", old.metadata.ownerReferences);

  object.status ??= {};
  const { status } = object;
  const stored = old.status ?? {};
  if (stored.qosClass) status.qosClass ||= stored.qosClass;
  if (stored.observedGeneration) status.observedGeneration ||= stored.observedGeneration;
  inheritConditionGenerations(status.conditions, stored.conditions);
  if (!release.features.PodStatusKeepsClaims) return;
  if (stored.resourceClaimStatuses) status.resourceClaimStatuses ??= stored.resourceClaimStatuses;
  if (stored.extendedResourceClaimStatus) status.extendedResourceClaimStatus ??= stored.extendedResourceClaimStatus;
}

/** Whether a container restarts after an exit. Its rules take precedence over its policy, and that over the pod's. */
function restartsAfter(container: Container, spec: PodSpec, exitCode: number): boolean {
  const rules = container.restartPolicy === undefined ? [] : container.restartPolicyRules;
  const rule = rules?.find(
    ({ exitCodes }) => exitCodes?.operator === (exitCodes?.values?.includes(exitCode) ? "In" : "NotIn"),
  );
  if (rule?.action === "Restart" || rule?.action === "RestartAllContainers") return true;
  const byPolicy = new Map<string | undefined, boolean>([
    ["Always", true],
    ["OnFailure", exitCode !== 0],
    ["Never", false],
  ]);
  return byPolicy.get(container.restartPolicy) ?? byPolicy.get(spec.restartPolicy) ?? true;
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

/** Validates a list with at most one address of each family. Stored addresses may stay in a legacy format. */
function validateIPs(
  ips: readonly { ip?: string }[] | undefined,
  old: readonly { ip?: string }[] | undefined,
  path: string,
  goType: string,
): FieldError[] {
  if (!ips) return [];
  const addresses = ips.map(({ ip }) => ip ?? "");
  const stored = old?.map(({ ip }) => ip ?? "");
  const errors = addresses.flatMap((ip, i) =>
    stored && contains(stored, ip) ? [] : isValidIPForLegacyField(`${path}[${i}]`, ip),
  );
  if (addresses.length < 2) return errors;

  const malformed = addresses.findIndex((ip) => !parseIPSloppy(ip));
  if (malformed >= 0)
    errors.push(
      internal(path, `failed to check for dual stack with error:invalid IP[${malformed}]: ${addresses[malformed]}`),
    );
  const isPair = addresses.length === 2 && addresses.some(isIPv4String) && addresses.some(isIPv6String);
  if (!isPair)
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

const validateObservedGeneration = (generation: number | undefined, path: string): FieldError[] =>
  (generation ?? 0) < 0 ? [invalid(path, generation, "must be a non-negative integer")] : [];

function validateConditions(status: PodStatus): FieldError[] {
  return errorsOfItems("status.conditions", status.conditions, ({ type, observedGeneration = 0 }, report) => {
    if (observedGeneration < 0)
      report.add(validateObservedGeneration(observedGeneration, report.path("observedGeneration")));
    // The capital letter is upstream's.
    report.checkFormat("Type", type ?? "", isQualifiedName);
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
