/**
 * Plans the expansion of a CSI volume, and the claim's status at each step. Pure. Sources:
 * kubernetes-csi/external-resizer pkg/controller/expand_and_recover.go, resize_status.go.
 */
import type { PersistentVolumeClaimCondition } from "../../../api/kinds/schema/api/core.v1.js";
import type { PersistentVolume, PersistentVolumeClaim } from "../../../client/api.js";
import {
  markResizeFinished,
  mergeResizeConditions,
  NODE_EXPANSION_NOT_REQUIRED,
  resizeState,
  withClaimStatus,
  withResizeState,
} from "../../../client/helpers/claim-resize.js";
import { quantityToNumber } from "../amount.js";
import { hasAnnotation, PRE_RESIZE_CAPACITY } from "../api.js";
import { requestedStorage, volumeCapacity } from "../match.js";

export const claimCapacity = (claim: PersistentVolumeClaim): string => claim.status?.capacity?.storage ?? "0";

/** Whether the claim is bound to the volume and asks for more than its capacity. */
export function wantsExpansion(claim: PersistentVolumeClaim, volume: PersistentVolume): boolean {
  if (claim.status?.phase !== "Bound" || volume.spec.claimRef?.uid !== claim.metadata.uid) return false;
  return quantityToNumber(requestedStorage(claim)) > quantityToNumber(claimCapacity(claim));
}

/** The outcome of the last attempt to resize a claim. */
interface ResizeRetryState {
  /** Whether the last error was final, meaning that the driver is no longer working on the request. */
  readonly isFinalError: boolean;
  /**
   * Whether the driver rejected the last request as impossible, and the delay before the next attempt has not passed
   * yet.
   */
  readonly isRetryDelayed: boolean;
}

export type ResizePlan =
  | { readonly do: "nothing" }
  /** The driver has rejected this same size as impossible, so wait before trying again. */
  | { readonly do: "wait" }
  /** `isNewSize` is true if the size differs from the last attempt, which resets the resize status. */
  | { readonly do: "resize"; readonly size: string; readonly isNewSize: boolean };

const isLess = (a: string, b: string): boolean => quantityToNumber(a) < quantityToNumber(b);

/** Plans the next resize step. */
export function planResize(
  claim: PersistentVolumeClaim,
  volume: PersistentVolume,
  retryState: ResizeRetryState,
): ResizePlan {
  const state = resizeState(claim);
  const requested = requestedStorage(claim);
  const allocated = claim.status?.allocatedResources?.storage;
  const begun = allocated ?? requested;
  const isShort = isLess(volumeCapacity(volume), requested);

  const isWithNode = state === "NodeResizePending" || state === "NodeResizeInProgress";
  const isDriverDone = isWithNode
    ? !isShort || !isLess(volumeCapacity(volume), begun)
    : !isShort && !state && allocated === undefined && isFileSystemPending(claim);
  if (isDriverDone) return { do: "nothing" };

  const isCommitted =
    isWithNode ||
    state === "NodeResizeInfeasible" ||
    (state === "ControllerResizeInProgress" && !retryState.isFinalError);
  // A driver may have rounded a finished expansion up to the new request. external-resizer would repeat that expansion
  // for ever; here the claim moves on once it has the allocated size.
  const mustFinishBegun = isShort ? isCommitted : isLess(claimCapacity(claim), begun);
  const size = mustFinishBegun ? begun : requested;
  const isNewSize = allocated === undefined || quantityToNumber(allocated) !== quantityToNumber(size);
  return !isNewSize && retryState.isRetryDelayed ? { do: "wait" } : { do: "resize", size, isNewSize };
}

const isFileSystemPending = (claim: PersistentVolumeClaim): boolean =>
  claim.status?.conditions?.some(
    (condition) => condition.type === "FileSystemResizePending" && condition.status === "True",
  ) ?? false;

function withoutAnnotation<T extends PersistentVolumeClaim | PersistentVolume>(object: T, name: string): T {
  if (!hasAnnotation(object, name)) return object;
  const { annotations, ...metadata } = object.metadata;
  const { [name]: _, ...others } = annotations ?? {};
  return { ...object, metadata: Object.keys(others).length ? { ...metadata, annotations: others } : metadata };
}

const condition = (type: string, time: string, message?: string): PersistentVolumeClaimCondition => ({
  type,
  status: "True",
  lastTransitionTime: time,
  ...(message && { message }),
});

/** Marks a claim as resizing, before the driver is called. */
export function markResizeStarted(
  claim: PersistentVolumeClaim,
  plan: ResizePlan & { do: "resize" },
  time: string,
): PersistentVolumeClaim {
  const keepOldConditions = !plan.isNewSize;
  return withClaimStatus(withoutAnnotation(claim, NODE_EXPANSION_NOT_REQUIRED), {
    conditions: mergeResizeConditions(claim.status?.conditions, [condition("Resizing", time)], keepOldConditions),
    allocatedResources: { ...claim.status?.allocatedResources, storage: plan.size },
    ...(plan.isNewSize && { allocatedResourceStatuses: withResizeState(claim, "ControllerResizeInProgress") }),
  });
}

/** Marks a claim as waiting for a node to expand its file system. */
export function markNodeResizePending(claim: PersistentVolumeClaim, time: string): PersistentVolumeClaim {
  const pending = condition(
    "FileSystemResizePending",
    time,
    "Waiting for user to (re-)start a pod to finish file system resize of volume on node.",
  );
  return withClaimStatus(withoutAnnotation(claim, NODE_EXPANSION_NOT_REQUIRED), {
    conditions: mergeResizeConditions(claim.status?.conditions, [pending], true),
    allocatedResourceStatuses: withResizeState(claim, "NodeResizePending"),
  });
}

/** Marks the expansion as complete, with an annotation that tells kubelets not to expand the filesystem. */
export function markControllerResizeDone(claim: PersistentVolumeClaim, size: string): PersistentVolumeClaim {
  const done = markResizeFinished(claim, size);
  return {
    ...done,
    metadata: {
      ...done.metadata,
      annotations: { ...done.metadata.annotations, [NODE_EXPANSION_NOT_REQUIRED]: "true" },
    },
  };
}

/**
 * Returns a copy of the claim with the driver's error in its status. `infeasible` means that retrying cannot succeed.
 */
export function markResizeFailed(
  claim: PersistentVolumeClaim,
  error: string,
  infeasible: boolean,
  time: string,
): PersistentVolumeClaim {
  return withClaimStatus(claim, {
    conditions: mergeResizeConditions(
      claim.status?.conditions,
      [condition("ControllerResizeError", time, `failed to expand pvc with ${error}`)],
      true,
    ),
    ...(infeasible && { allocatedResourceStatuses: withResizeState(claim, "ControllerResizeInfeasible") }),
  });
}

/**
 * Returns a copy of the volume with its new size. If a node must still expand the file system, the claim's old capacity
 * is saved in an annotation.
 */
export function expandedVolume(
  volume: PersistentVolume,
  size: string,
  oldCapacity: string,
  needsNodeExpansion: boolean,
): PersistentVolume {
  const grown = { ...volume, spec: { ...volume.spec, capacity: { ...volume.spec.capacity, storage: size } } };
  if (!needsNodeExpansion || hasAnnotation(volume, PRE_RESIZE_CAPACITY)) return grown;
  return {
    ...grown,
    metadata: { ...grown.metadata, annotations: { ...grown.metadata.annotations, [PRE_RESIZE_CAPACITY]: oldCapacity } },
  };
}

/** Removes the pre-resize annotation once the claim has the volume's capacity. Returns undefined if nothing changes. */
export function clearPreResizeCapacity(
  volume: PersistentVolume,
  claim: PersistentVolumeClaim,
): PersistentVolume | undefined {
  const isComplete = quantityToNumber(claimCapacity(claim)) >= quantityToNumber(volumeCapacity(volume));
  return isComplete && hasAnnotation(volume, PRE_RESIZE_CAPACITY)
    ? withoutAnnotation(volume, PRE_RESIZE_CAPACITY)
    : undefined;
}
