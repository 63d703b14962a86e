/**
 * Plans the next step for a VolumeSnapshot, without side effects. Its "content" is the VolumeSnapshotContent that
 * represents the snapshot on the storage system: either created by the controller (dynamic), or by a user
 * (pre-provisioned). Source: external-snapshotter pkg/common-controller/snapshot_controller.go.
 */
import { quote } from "../../../api/machinery/field.js";
import { keyOf, type PersistentVolume, type PersistentVolumeClaim } from "../../../client/api.js";
import type { PlannedEvent } from "../../runtime/planned-event.js";
import { bytesToQuantity } from "../amount.js";
import { hasFinalizer } from "../api.js";
import { isVolumeBoundToClaim } from "../match.js";
import {
  AS_SOURCE_PROTECTION,
  BEING_DELETED_ANNOTATION,
  BOUND_PROTECTION_FINALIZER,
  CLAIM_AS_SOURCE_PROTECTION,
  DEFAULT_SNAPSHOT_CLASS,
  isContentOf,
  SNAPSHOT_GROUP,
  type VolumeSnapshot,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
} from "./api.js";

/** The cluster state that `planSnapshot` reads. Claims are looked up in the snapshot's namespace. */
export interface SnapshotPlanInput {
  claim(name: string): PersistentVolumeClaim | undefined;
  volume(name: string): PersistentVolume | undefined;
  content(name: string): VolumeSnapshotContent | undefined;
  classes(): readonly VolumeSnapshotClass[];
  /** Whether any snapshot of the claim, including this one, is not ready yet. */
  hasPendingSnapshot(claim: string): boolean;
  /** Whether a claim is being restored from this snapshot. */
  isBeingRestored(): boolean;
}

type SnapshotStatus = NonNullable<VolumeSnapshot["status"]>;

/**
 * Each action changes one object, which triggers the next sync. "protect-claim" and "release-claim" add and remove the
 * source claim's finalizer. "mark-content" adds the BEING_DELETED annotation.
 */
export type SnapshotAction =
  | { readonly do: "nothing" }
  /** Writes an Event, and tries again later. */
  | { readonly do: "wait"; readonly event: PlannedEvent }
  /** Like "wait", but also puts the error in the status. Sets readyToUse to false, unless `keepsReadiness` is true. */
  | { readonly do: "fail"; readonly event: PlannedEvent; readonly keepsReadiness: boolean }
  | { readonly do: "set-class"; readonly className: string }
  | { readonly do: "set-finalizers"; readonly finalizers: readonly string[] }
  | { readonly do: "protect-claim" | "release-claim"; readonly claim: PersistentVolumeClaim }
  | { readonly do: "create-content"; readonly content: VolumeSnapshotContent }
  | { readonly do: "bind-content" | "mark-content" | "delete-content"; readonly content: VolumeSnapshotContent }
  | { readonly do: "set-status"; readonly status: SnapshotStatus; readonly events: readonly PlannedEvent[] };

const fail = (reason: string, message: string, { keepsReadiness = false } = {}): SnapshotAction => ({
  do: "fail",
  event: { type: "Warning", reason, message },
  keepsReadiness,
});

const CONTENT_MISSING = fail("SnapshotContentMissing", "VolumeSnapshotContent is missing");

/** The volume of which the snapshot is to be taken, or the reason why there is none. */
function findSourceVolume({ spec }: VolumeSnapshot, input: SnapshotPlanInput): PersistentVolume | string {
  const claimName = spec.source.persistentVolumeClaimName ?? "";
  const claim = input.claim(claimName);
  const volumeName = claim?.spec.volumeName ?? "";
  const volume = input.volume(volumeName);
  if (!claim)
    return `failed to retrieve PVC ${claimName} from the lister: ${quote(`persistentvolumeclaim "${claimName}" not found`)}`;
  if (claim.status?.phase !== "Bound")
    return `the PVC ${claimName} is not yet bound to a PV, will not attempt to take a snapshot`;
  if (!volume)
    return `failed to retrieve PV ${volumeName} from the API server: ${quote(`persistentvolumes "${volumeName}" not found`)}`;
  return isVolumeBoundToClaim(volume, claim) ? volume : "claim in dataSource not bound or invalid";
}

function planDefaultClass(snapshot: VolumeSnapshot, input: SnapshotPlanInput): SnapshotAction {
  const refuse = (cause: string): SnapshotAction =>
    fail("SetDefaultSnapshotClassFailed", `Failed to set default snapshot class with error ${cause}`, {
      keepsReadiness: true,
    });
  const volume = findSourceVolume(snapshot, input);
  if (typeof volume === "string") return refuse(volume);
  const { csi } = volume.spec;
  if (!csi) return refuse(`snapshotting non-CSI volumes is not supported, snapshot:${keyOf(snapshot)}`);

  const defaults = input
    .classes()
    .filter(
      ({ driver, metadata }) => driver === csi.driver && metadata.annotations?.[DEFAULT_SNAPSHOT_CLASS] === "true",
    );
  if (defaults.length === 1) return { do: "set-class", className: defaults[0].metadata.name ?? "" };
  return refuse(
    defaults.length === 0
      ? "cannot find default snapshot class"
      : `${defaults.length} default snapshot classes were found`,
  );
}

/** Fails a snapshot whose content is of the other sort, or belongs to another snapshot. */
function rejectContent(snapshot: VolumeSnapshot, content: VolumeSnapshotContent): SnapshotAction | undefined {
  const isImported = snapshot.spec.source.volumeSnapshotContentName !== undefined;
  const { source, volumeSnapshotRef: ref } = content.spec;
  const { name } = content.metadata;
  const [handle, mismatch] = isImported
    ? [source.snapshotHandle, "is dynamically provisioned while expecting a pre-provisioned one"]
    : [source.volumeHandle, `${name} is pre-provisioned while expecting a dynamically provisioned one`];
  if (handle === undefined) return fail("SnapshotContentMismatch", `VolumeSnapshotContent ${mismatch}`);

  const isReservedByName = isImported && !ref.uid && `${ref.namespace}/${ref.name}` === keyOf(snapshot);
  if (isReservedByName || isContentOf(content, snapshot)) return undefined;
  return fail("SnapshotContentMisbound", `VolumeSnapshotContent [${name}] is bound to a different snapshot`);
}

/** The steps that both sorts of snapshots share. Returns undefined if the snapshot only lacks its content. */
function planUpkeep(
  snapshot: VolumeSnapshot,
  content: VolumeSnapshotContent | undefined,
  input: SnapshotPlanInput,
): SnapshotAction | undefined {
  const urgent = (content && rejectContent(snapshot, content)) ?? planFinalizers(snapshot, content);
  if (urgent) return urgent;
  const { readyToUse, boundVolumeSnapshotContentName: boundName } = snapshot.status ?? {};
  if (!readyToUse || !boundName) return content && planBinding(snapshot, content);

  const bound = input.content(boundName);
  if (!bound) return CONTENT_MISSING;
  return isContentOf(bound, snapshot)
    ? { do: "nothing" }
    : fail("SnapshotMisbound", "VolumeSnapshotContent is not bound to the VolumeSnapshot correctly");
}

/** Plans to protect the source claim, and then to create the content. */
function planCreation(
  snapshot: VolumeSnapshot,
  { deletionPolicy, driver }: VolumeSnapshotClass,
  claim: PersistentVolumeClaim | undefined,
  input: SnapshotPlanInput,
): SnapshotAction {
  const refuse = (cause: string): SnapshotAction =>
    fail("SnapshotContentCreationFailed", `Failed to create snapshot content with error ${cause}`);
  const { namespace, name, uid, resourceVersion } = snapshot.metadata;
  if (!claim)
    return refuse(`snapshot controller failed to update ${name} on API server: cannot get claim from snapshot`);
  if (!hasFinalizer(claim, CLAIM_AS_SOURCE_PROTECTION)) {
    if (!claim.metadata.deletionTimestamp) return { do: "protect-claim", claim };
    return refuse(
      `snapshot controller failed to update ${claim.metadata.name} on API server: cannot add finalizer on claim because it is being deleted`,
    );
  }

  const volume = findSourceVolume(snapshot, input);
  if (typeof volume === "string")
    return refuse(`failed to get input parameters to create snapshot ${name}: ${quote(volume)}`);
  const { csi, volumeMode } = volume.spec;
  if (!csi) return refuse(`cannot find CSI PersistentVolumeSource for volume ${volume.metadata.name}`);
  const spec: VolumeSnapshotContent["spec"] = {
    volumeSnapshotRef: {
      kind: "VolumeSnapshot",
      namespace,
      name,
      uid,
      apiVersion: `${SNAPSHOT_GROUP}/v1`,
      resourceVersion,
    },
    source: { volumeHandle: csi.volumeHandle },
    volumeSnapshotClassName: snapshot.spec.volumeSnapshotClassName,
    deletionPolicy,
    driver,
    ...(volumeMode && { sourceVolumeMode: volumeMode }),
  };
  return { do: "create-content", content: { metadata: { name: contentNameOf(snapshot) }, spec } };
}

export function planSnapshot(snapshot: VolumeSnapshot, input: SnapshotPlanInput): SnapshotAction {
  const { source, volumeSnapshotClassName: className } = snapshot.spec;
  const claimName = source.persistentVolumeClaimName ?? "";
  const claim = input.claim(claimName);
  if (claim && hasFinalizer(claim, CLAIM_AS_SOURCE_PROTECTION) && !input.hasPendingSnapshot(claimName))
    return { do: "release-claim", claim };
  if (snapshot.metadata.deletionTimestamp) return planDeletion(snapshot, input);

  const snapshotClass = input.classes().find(({ metadata }) => metadata.name === className);
  if (className !== undefined && !snapshotClass)
    return fail(
      "GetSnapshotClassFailed",
      `Failed to get snapshot class with error volumesnapshotclass.${SNAPSHOT_GROUP} "${className}" not found`,
      { keepsReadiness: true },
    );

  if (source.volumeSnapshotContentName !== undefined)
    return planUpkeep(snapshot, input.content(source.volumeSnapshotContentName), input) ?? CONTENT_MISSING;
  if (!snapshotClass) return planDefaultClass(snapshot, input);
  return (
    planUpkeep(snapshot, input.content(contentNameOf(snapshot)), input) ??
    planCreation(snapshot, snapshotClass, claim, input)
  );
}

/** Plans to add the snapshot's missing finalizers. Returns undefined if none is missing. */
function planFinalizers(
  snapshot: VolumeSnapshot,
  content: VolumeSnapshotContent | undefined,
): SnapshotAction | undefined {
  const required = [AS_SOURCE_PROTECTION];
  if (content?.spec.deletionPolicy === "Delete" && snapshot.status?.boundVolumeSnapshotContentName)
    required.push(BOUND_PROTECTION_FINALIZER);
  const missing = required.filter((finalizer) => !hasFinalizer(snapshot, finalizer));
  if (missing.length === 0) return undefined;
  return { do: "set-finalizers", finalizers: [...(snapshot.metadata.finalizers ?? []), ...missing] };
}

/** The name of the VolumeSnapshotContent that the controller creates for a snapshot. */
const contentNameOf = ({ metadata }: VolumeSnapshot): string => `snapcontent-${metadata.uid}`;

/**
 * Plans to bind the VolumeSnapshotContent to the snapshot. Once it is bound, plans to copy its status to the snapshot.
 */
function planBinding(snapshot: VolumeSnapshot, content: VolumeSnapshotContent): SnapshotAction {
  const { volumeSnapshotRef: ref, volumeSnapshotClassName } = content.spec;
  const lacksClass = snapshot.spec.volumeSnapshotClassName !== undefined && volumeSnapshotClassName === undefined;
  if (!ref.uid || lacksClass) return { do: "bind-content", content };
  return planStatus(snapshot, content);
}

/**
 * Plans to copy the status of the VolumeSnapshotContent to the snapshot, if they differ. Source: updateSnapshotStatus.
 */
function planStatus(snapshot: VolumeSnapshot, content: VolumeSnapshotContent): SnapshotAction {
  const oldStatus = snapshot.status ?? {};
  const { creationTime, restoreSize, readyToUse = false, error } = content.status ?? {};
  const { error: _, ...kept } = oldStatus;
  const status: SnapshotStatus = {
    ...kept,
    boundVolumeSnapshotContentName: oldStatus.boundVolumeSnapshotContentName ?? content.metadata.name,
    readyToUse,
    ...(creationTime !== undefined && !oldStatus.creationTime && { creationTime: formatNanoseconds(creationTime) }),
    ...(restoreSize !== undefined && !oldStatus.restoreSize && { restoreSize: bytesToQuantity(Number(restoreSize)) }),
    ...(error && { error }),
  };
  const isSame = (Object.keys({ ...oldStatus, ...status }) as (keyof SnapshotStatus)[]).every(
    (key) => JSON.stringify(oldStatus[key]) === JSON.stringify(status[key]),
  );
  if (isSame) return { do: "nothing" };

  const normalEvent = (reason: string, message: string): PlannedEvent => ({ type: "Normal", reason, message });
  const events: PlannedEvent[] = [];
  if (status.creationTime && !oldStatus.creationTime)
    events.push(
      normalEvent("SnapshotCreated", `Snapshot ${keyOf(snapshot)} was successfully created by the CSI driver.`),
    );
  if (readyToUse && !oldStatus.readyToUse)
    events.push(normalEvent("SnapshotReady", `Snapshot ${keyOf(snapshot)} is ready to use.`));
  return { do: "set-status", status, events };
}

/** Formats nanoseconds since the epoch as a metav1.Time, which has whole seconds. */
function formatNanoseconds(nanoseconds: number | bigint): string {
  const milliseconds = Number(BigInt(nanoseconds) / 1_000_000n);
  return `${new Date(milliseconds).toISOString().slice(0, "YYYY-MM-DDThh:mm:ss".length)}Z`;
}

/**
 * Plans the next step for a deleted snapshot. With the Delete policy, its content is deleted first. Source:
 * checkandRemoveSnapshotFinalizersAndCheckandDeleteContent.
 */
function planDeletion(snapshot: VolumeSnapshot, input: SnapshotPlanInput): SnapshotAction {
  const { finalizers = [] } = snapshot.metadata;
  if (!finalizers.some((finalizer) => finalizer === AS_SOURCE_PROTECTION || finalizer === BOUND_PROTECTION_FINALIZER))
    return { do: "nothing" };

  const found = input.content(snapshot.status?.boundVolumeSnapshotContentName ?? contentNameOf(snapshot));
  const content = found && isContentOf(found, snapshot) ? found : undefined;
  const deleteContentFirst = content?.spec.deletionPolicy === "Delete";
  if (content) {
    if (input.isBeingRestored())
      return {
        do: "wait",
        event: { type: "Warning", reason: "SnapshotDeletePending", message: "Snapshot is being used to restore a PVC" },
      };
    if (!content.metadata.annotations?.[BEING_DELETED_ANNOTATION]) return { do: "mark-content", content };
    if (deleteContentFirst && !content.metadata.deletionTimestamp) return { do: "delete-content", content };
  }

  // BOUND_PROTECTION_FINALIZER keeps the snapshot until its content is gone.
  const removable = deleteContentFirst ? [AS_SOURCE_PROTECTION] : [AS_SOURCE_PROTECTION, BOUND_PROTECTION_FINALIZER];
  const remaining = finalizers.filter((finalizer) => !removable.includes(finalizer));
  return remaining.length === finalizers.length ? { do: "nothing" } : { do: "set-finalizers", finalizers: remaining };
}
