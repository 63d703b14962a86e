/**
 * Pure helpers that update a claim's status during expansion, shared by the resizer and the kubelet. Sources:
 * kubernetes-csi/external-resizer pkg/util, pkg/controller/resize_status.go; pkg/volume/util/resize_util.go.
 */
import type {
  PersistentVolumeClaimCondition,
  PersistentVolumeClaimStatus,
} from "../../api/kinds/schema/api/core.v1.js";
import type { PersistentVolumeClaim } from "../api.js";

/** The states of status.allocatedResourceStatuses; absent once the expansion is complete. */
type ResizeState =
  | "ControllerResizeInProgress"
  | "ControllerResizeInfeasible"
  | "NodeResizePending"
  | "NodeResizeInProgress"
  | "NodeResizeInfeasible";

/** The claim annotation that marks an expansion as complete without a file system resize on the node. */
export const NODE_EXPANSION_NOT_REQUIRED = "volume.kubernetes.io/node-expansion-not-required";

const RESIZE_CONDITIONS: ReadonlySet<string> = new Set([
  "Resizing",
  "FileSystemResizePending",
  "ControllerResizeError",
  "NodeResizeError",
]);

export const resizeState = (claim: PersistentVolumeClaim): ResizeState | undefined =>
  (claim.status?.allocatedResourceStatuses?.storage as ResizeState | undefined) || undefined;

/** Merges resize conditions into a claim's conditions. With `keepOld`, resize conditions of other types are kept. */
export function mergeResizeConditions(
  old: readonly PersistentVolumeClaimCondition[] | undefined,
  fresh: readonly PersistentVolumeClaimCondition[],
  keepOld: boolean,
): PersistentVolumeClaimCondition[] {
  const merged = [...(old ?? [])];
  for (const condition of fresh) {
    const position = merged.findIndex(({ type }) => type === condition.type);
    merged[position < 0 ? merged.length : position] = condition;
  }
  return merged.filter((condition) => keepOld || fresh.includes(condition) || !RESIZE_CONDITIONS.has(condition.type));
}

/** Returns a copy of a claim with its status updated. Empty lists and maps are omitted, as in JSON. */
export function withClaimStatus(
  claim: PersistentVolumeClaim,
  change: Partial<PersistentVolumeClaimStatus>,
): PersistentVolumeClaim {
  const status = { ...claim.status, ...change };
  for (const field of ["conditions", "allocatedResources", "allocatedResourceStatuses"] as const) {
    if (!status[field] || Object.keys(status[field]).length === 0) delete status[field];
  }
  return { ...claim, status };
}

/** Returns status.allocatedResourceStatuses with `storage` set to `state`, or removed if `state` is undefined. */
export function withResizeState(claim: PersistentVolumeClaim, state: ResizeState | undefined): Record<string, string> {
  const { storage: _, ...others } = claim.status?.allocatedResourceStatuses ?? {};
  return state ? { ...others, storage: state } : others;
}

/**
 * Returns the claim with its expansion marked complete and its capacity set to `size`. Source:
 * MarkNodeExpansionFinishedWithRecovery.
 */
export const markResizeFinished = (claim: PersistentVolumeClaim, size: string): PersistentVolumeClaim =>
  withClaimStatus(claim, {
    capacity: { ...claim.status?.capacity, storage: size },
    allocatedResourceStatuses: withResizeState(claim, undefined),
    conditions: mergeResizeConditions(claim.status?.conditions, [], false),
  });

/** Returns the claim with node expansion marked as in progress. Source: MarkNodeExpansionInProgress. */
export const markNodeResizeInProgress = (claim: PersistentVolumeClaim): PersistentVolumeClaim =>
  withClaimStatus(claim, { allocatedResourceStatuses: withResizeState(claim, "NodeResizeInProgress") });
