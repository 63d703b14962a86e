import type { Release } from "../../releases/types.js";
import type { PodSpec } from "../../schema/api/core.v1.js";

/** What the validation of a pod permits. `stored-exceptions.ts` computes it. */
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
