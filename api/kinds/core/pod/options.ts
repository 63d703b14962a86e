/**
 * Validation options that let an update keep stored values that newer rules forbid. Source: pkg/api/pod/util.go
 * GetValidationOptionsFromPodSpecAndMeta.
 */

import type { ObjectMeta } from "../../object.js";
import type { Release } from "../../releases/types.js";
import type { Container, PodAffinityTerm, PodSpec, Volume } from "../../schema/api/core.v1.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import { errorsAt } from "../../validation/field-report.js";
import { selectorHasInvalidLabelValue, validateLabelSelector } from "../../validation/metadata.js";
import { volumeFileFormat } from "./paths.js";
import { isHugePageDivisible, isHugePageName, validateInitContainerLimits } from "./resources.js";
import type { LabelKeyedTerm } from "./scheduling.js";
import { checkLabelKeys, comparesNumbers } from "./scheduling.js";
import { isSidecar, listAllContainers, listPodAffinityTerms, requiredNodeTerms } from "./visit.js";

export interface PodValidationOptions {
  readonly resourceIsPod: boolean;
  readonly release: Release;
  readonly features: Release["features"];
  readonly allowEmptyImageVolumeReference: boolean;
  readonly allowExistingRestartContainerForNonSidecarInitContainer: boolean;
  readonly allowIndivisibleHugePagesValues: boolean;
  readonly allowInitContainerLimitsExceedingPodLimits: boolean;
  readonly allowInvalidLabelValueInRequiredNodeAffinity: boolean;
  readonly allowInvalidLabelValueInSelector: boolean;
  readonly allowInvalidPodDeletionCost: boolean;
  readonly allowInvalidTopologySpreadConstraintLabelSelector: boolean;
  readonly allowNamespacedSysctlsForHostNetAndHostIPC: boolean;
  readonly allowNonLocalProjectedTokenPath: boolean;
  readonly allowOnlyRecursiveSELinuxChangePolicy: boolean;
  readonly allowSysAdminWhenPrivilegeEscalationFalse: boolean;
  readonly allowTaintTolerationComparisonOperators: boolean;
  readonly allowUserNamespacesHostNetworkSupport: boolean;
  readonly allowUserNamespacesWithVolumeDevices: boolean;
  readonly oldPodViolatesMatchLabelKeysValidation: boolean;
}

export const DELETION_COST_ANNOTATION = "controller.kubernetes.io/pod-deletion-cost";

/**
 * Whether the deletion cost is a decimal int32 without plus sign and leading zeros. Source:
 * helper.GetDeletionCostFromPodAnnotations.
 */
export function isValidDeletionCost(annotations: Readonly<Record<string, string>> | undefined): boolean {
  const value = annotations?.[DELETION_COST_ANNOTATION];
  if (value === undefined) return true;
  if (!/^(0|-\d+|[1-9]\d*)$/.test(value)) return false;
  const n = Number(value);
  return n >= -2147483648 && n <= 2147483647;
}

/**
 * Returns the host namespace setting that conflicts with a sysctl, if any. Pods may not set sysctls in a namespace that
 * they share with the host. Source: ValidateHostSysctl.
 */
export function hostSysctlConflict(name: string, spec: PodSpec): "hostNetwork" | "hostIPC" | undefined {
  const sysctl = name.replace(/\//g, ".");
  const isIpcSysctl =
    ["kernel.sem", "kernel.shmall", "kernel.shmmax", "kernel.shmmni", "kernel.shm_rmid_forced"].includes(sysctl) ||
    /^(kernel\.msg|fs\.mqueue\.)/.test(sysctl);
  if (spec.hostNetwork && !isIpcSysctl && sysctl.startsWith("net.")) return "hostNetwork";
  return spec.hostIPC && isIpcSysctl ? "hostIPC" : undefined;
}

const some = <T>(items: readonly T[] | null | undefined, test: (item: T) => unknown): boolean =>
  items?.some(test) ?? false;

const isMalformed = (selector: LabelSelector | undefined): boolean =>
  validateLabelSelector(selector, {}, "").length > 0;

function hasPartialHugePages(amounts: Readonly<Record<string, string>> | undefined): boolean {
  if (!amounts) return false;
  return Object.keys(amounts).some((name) => isHugePageName(name) && !isHugePageDivisible(name, amounts[name]));
}

const usesPartialHugePages = ({ resources }: Container): boolean =>
  hasPartialHugePages(resources?.limits) || hasPartialHugePages(resources?.requests);

const restartsOnResize = (container: Container): boolean =>
  !isSidecar(container) && some(container.resizePolicy, (policy) => policy.restartPolicy === "RestartContainer");

const addsSysAdminWithoutEscalation = ({ securityContext: context }: Container): boolean =>
  !context?.allowPrivilegeEscalation && some(context?.capabilities?.add, (name) => name === "CAP_SYS_ADMIN");

const hasNonLocalToken = ({ projected }: Volume): boolean =>
  some(projected?.sources, ({ serviceAccountToken: token }) => token?.path && volumeFileFormat(token.path).length > 0);

const lacksImageReference = ({ image }: Volume): boolean => Boolean(image && !image.reference);

const hasMalformedSelector = (term: Partial<PodAffinityTerm>): boolean =>
  isMalformed(term.labelSelector) || isMalformed(term.namespaceSelector);

const hasInvalidLabelKeys = (term: LabelKeyedTerm): boolean =>
  errorsAt("", (report) => checkLabelKeys(term, report)).length > 0;

const EMPTY_SPEC: PodSpec = { containers: [] };

/** Returns the exceptions that a stored spec needs. A create counts as an update of an empty spec. */
export function podValidationOptions(
  release: Release,
  resourceIsPod: boolean,
  old?: PodSpec,
  oldMeta?: ObjectMeta,
): PodValidationOptions {
  const { features } = release;
  const stored = old ?? EMPTY_SPEC;
  const { volumes, securityContext, topologySpreadConstraints: constraints } = stored;
  const containers = old && listAllContainers(old);
  const hasUserNamespace = stored.hostUsers === false;
  return {
    resourceIsPod,
    release,
    features,
    allowInvalidPodDeletionCost: !isValidDeletionCost(oldMeta?.annotations),

    // Volumes
    allowEmptyImageVolumeReference: features.TemplateImageVolumeReference
      ? some(volumes, lacksImageReference)
      : !resourceIsPod,
    allowNonLocalProjectedTokenPath: some(volumes, hasNonLocalToken),

    // Resources
    allowExistingRestartContainerForNonSidecarInitContainer: some(stored.initContainers, restartsOnResize),
    allowIndivisibleHugePagesValues: some(containers, usesPartialHugePages) || hasPartialHugePages(stored.overhead),
    allowInitContainerLimitsExceedingPodLimits:
      !features.PodLevelResourcesFixInitContainerLimits || validateInitContainerLimits(stored, "").length > 0,

    // Scheduling
    allowInvalidLabelValueInRequiredNodeAffinity: some(requiredNodeTerms(stored), selectorHasInvalidLabelValue),
    allowInvalidLabelValueInSelector: some(listPodAffinityTerms(stored.affinity), hasMalformedSelector),
    allowInvalidTopologySpreadConstraintLabelSelector: some(constraints, hasMalformedSelector),
    allowTaintTolerationComparisonOperators: some(stored.tolerations, comparesNumbers),
    oldPodViolatesMatchLabelKeysValidation: some(constraints, hasInvalidLabelKeys),

    // Security
    allowNamespacedSysctlsForHostNetAndHostIPC: some(securityContext?.sysctls, ({ name }) =>
      hostSysctlConflict(name ?? "", stored),
    ),
    allowOnlyRecursiveSELinuxChangePolicy: !features.SELinuxMount && securityContext?.seLinuxChangePolicy === undefined,
    allowSysAdminWhenPrivilegeEscalationFalse:
      features.SysAdminWithoutEscalationOnUpdate && some(containers, addsSysAdminWithoutEscalation),
    allowUserNamespacesHostNetworkSupport: hasUserNamespace && stored.hostNetwork === true,
    allowUserNamespacesWithVolumeDevices:
      hasUserNamespace && some(containers, ({ volumeDevices }) => volumeDevices?.length),
  };
}
