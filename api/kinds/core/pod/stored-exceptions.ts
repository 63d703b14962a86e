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
import { hostSysctlConflict, isValidDeletionCost, type PodValidationOptions } from "./options.js";
import { volumeFileFormat } from "./paths.js";
import { isHugePageDivisible, isHugePageName, validateInitContainerLimits } from "./resources.js";
import { checkLabelKeys, comparesNumbers, type LabelKeyedTerm } from "./scheduling.js";
import { isSidecar, listAllContainers, listPodAffinityTerms, requiredNodeTerms } from "./visit.js";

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
