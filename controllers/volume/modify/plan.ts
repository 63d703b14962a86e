/**
 * Plans a change of VolumeAttributesClass, and the claim's status at each step. Pure. Source:
 * kubernetes-csi/external-resizer pkg/modifycontroller.
 */
import type { PersistentVolumeClaimCondition } from "../../../api/kinds/schema/api/core.v1.js";
import type { PersistentVolumeClaim } from "../../../client/api.js";
import { withClaimStatus } from "../../../client/helpers/claim-resize.js";
import { DriverError } from "../driver/errors.js";

/** The outcome of the last attempt to modify a claim's volume. */
interface ModifyRetryState {
  /** Whether the result of the last driver call is unknown, so that the modification may still be in progress. */
  readonly uncertain: boolean;
  /** Whether the driver rejected the last request as infeasible, and the delay before the retry has not passed yet. */
  readonly isRetryDelayed: boolean;
}

type ModifyPlan =
  | { readonly do: "nothing" }
  /** The requested class was recently rejected as infeasible, so wait before retrying it. */
  | { readonly do: "wait" }
  /** The claim no longer requests a modification. */
  | { readonly do: "roll-back" }
  /** Start to modify the volume. `target` is the name of the VolumeAttributesClass. */
  | { readonly do: "begin"; readonly target: string }
  /** Continue the modification in progress before considering a newer request. */
  | { readonly do: "go-on"; readonly target: string };

export const requestedAttributesClass = (claim: PersistentVolumeClaim): string =>
  claim.spec.volumeAttributesClassName ?? "";

/** Whether a modification is in progress, or the claim requests a class other than its current one. */
export const needsModification = (claim: PersistentVolumeClaim): boolean =>
  claim.status?.modifyVolumeStatus !== undefined ||
  requestedAttributesClass(claim) !== (claim.status?.currentVolumeAttributesClassName ?? "");

/** Whether the claim still requests the class of its last modification. The retry delay applies only in that case. */
export const isSameClassRequested = (claim: PersistentVolumeClaim): boolean =>
  claim.status?.modifyVolumeStatus !== undefined &&
  claim.status.modifyVolumeStatus.targetVolumeAttributesClassName === claim.spec.volumeAttributesClassName;

export const isModifyInProgress = (claim: PersistentVolumeClaim): boolean =>
  claim.status?.modifyVolumeStatus?.status === "InProgress";

export function planModify(claim: PersistentVolumeClaim, retryState: ModifyRetryState): ModifyPlan {
  if (claim.status?.phase !== "Bound" || !needsModification(claim)) return { do: "nothing" };
  if (retryState.isRetryDelayed && isSameClassRequested(claim)) return { do: "wait" };

  const requested = requestedAttributesClass(claim);
  const canChangeTarget = requested !== "" && !retryState.uncertain;
  if (isModifyInProgress(claim) && !canChangeTarget)
    return { do: "go-on", target: claim.status.modifyVolumeStatus?.targetVolumeAttributesClassName ?? "" };
  if (requested !== "") return { do: "begin", target: requested };
  return claim.status.conditions?.some(isModifying) ? { do: "roll-back" } : { do: "nothing" };
}

const isModifying = (condition: PersistentVolumeClaimCondition): boolean => condition.type === "ModifyingVolume";
const isModifyCondition = (condition: PersistentVolumeClaimCondition): boolean =>
  isModifying(condition) || condition.type === "ModifyVolumeError";

/** Sets a condition's transition time, which changes only if the status or reason does. */
function withTransitionTime(
  condition: PersistentVolumeClaimCondition,
  before?: PersistentVolumeClaimCondition,
): PersistentVolumeClaimCondition {
  const isUnchanged =
    before && (before.reason ?? "") === (condition.reason ?? "") && before.status === condition.status;
  return { ...condition, lastTransitionTime: isUnchanged ? before.lastTransitionTime : condition.lastProbeTime };
}

/** Merges conditions by type. Source: MergePVCConditions. */
function mergeConditions(
  old: readonly PersistentVolumeClaimCondition[] = [],
  updates: readonly PersistentVolumeClaimCondition[],
): PersistentVolumeClaimCondition[] {
  const updatedExisting = old.map((before) => {
    const condition = updates.find((candidate) => candidate.type === before.type);
    return condition ? withTransitionTime(condition, before) : before;
  });
  const added = updates
    .filter((condition) => !old.some((before) => before.type === condition.type))
    .map((condition) => withTransitionTime(condition));
  return [...updatedExisting, ...added];
}

const modifyingCondition = (time: string, message: string): PersistentVolumeClaimCondition => ({
  type: "ModifyingVolume",
  status: "True",
  lastProbeTime: time,
  message,
});

/** Marks a modification as pending because its class does not exist. Leaves the conditions unchanged. */
export const withModifyPending = (claim: PersistentVolumeClaim): PersistentVolumeClaim =>
  withClaimStatus(claim, { modifyVolumeStatus: { ...claim.status?.modifyVolumeStatus, status: "Pending" } });

/** Marks a modification as in progress, before the driver is called. */
export const withModifyInProgress = (
  claim: PersistentVolumeClaim,
  target: string,
  time: string,
): PersistentVolumeClaim =>
  withClaimStatus(claim, {
    modifyVolumeStatus: { targetVolumeAttributesClassName: target, status: "InProgress" },
    conditions: mergeConditions(claim.status?.conditions, [
      modifyingCondition(time, `Modifying volume to "${target}" is in progress.`),
    ]),
  });

/** Records a driver error in the claim's status. Only an invalid argument makes the request infeasible. */
export function withModifyError(claim: PersistentVolumeClaim, error: DriverError, time: string): PersistentVolumeClaim {
  const target = claim.status?.modifyVolumeStatus?.targetVolumeAttributesClassName ?? "";
  const outcome = DriverError.isFinal(error) ? "failed. Waiting for retry." : "is still in progress.";
  return withClaimStatus(claim, {
    modifyVolumeStatus: {
      ...claim.status?.modifyVolumeStatus,
      status: error.code === "InvalidArgument" ? "Infeasible" : "InProgress",
    },
    conditions: mergeConditions(claim.status?.conditions, [
      modifyingCondition(time, `Modifying volume to "${target}" ${outcome}`),
      {
        type: "ModifyVolumeError",
        status: "True",
        lastProbeTime: time,
        reason: error.code,
        message: error.description,
      },
    ]),
  });
}

/**
 * Returns a copy of the claim with `target` as its current class, and with the modification's status and conditions
 * removed.
 */
export function withModifyCompleted(claim: PersistentVolumeClaim, target: string): PersistentVolumeClaim {
  const conditions = (claim.status?.conditions ?? []).filter((condition) => !isModifyCondition(condition));
  const done = withClaimStatus(claim, { currentVolumeAttributesClassName: target, conditions });
  const { modifyVolumeStatus: _, ...status } = done.status ?? {};
  return { ...done, status };
}

/** Removes the ModifyingVolume condition, keeping the last error in the claim's conditions. */
export const withoutModifyingCondition = (claim: PersistentVolumeClaim): PersistentVolumeClaim =>
  withClaimStatus(claim, { conditions: claim.status?.conditions?.filter((condition) => !isModifying(condition)) });
