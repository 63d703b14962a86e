/**
 * The next step for a VolumeSnapshotContent, which stands for a snapshot on the storage system. Pure. Sources:
 * external-snapshotter pkg/common-controller syncContent, pkg/sidecar-controller/snapshot_controller.go.
 */
import { hasFinalizer } from "../api.js";
import type { TakenSnapshot } from "../driver/driver.js";
import {
  BEING_DELETED_ANNOTATION,
  CONTENT_PROTECTION_FINALIZER,
  SNAPSHOT_GROUP,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
} from "./api.js";

type ContentStatus = NonNullable<VolumeSnapshotContent["status"]>;

/** "protect" adds the content's finalizer, and "release" removes it. */
export type ContentAction =
  | { readonly do: "nothing" | "protect" | "release" }
  /** Asks the driver to take the snapshot of a volume. */
  | { readonly do: "take"; readonly volumeHandle: string; readonly parameters: Readonly<Record<string, string>> }
  /** Asks the driver to look up or delete an existing snapshot. */
  | { readonly do: "find" | "delete"; readonly snapshotHandle: string }
  | { readonly do: "fail"; readonly error: string };

interface ContentPlanInput {
  /** Whether the driver is installed and supports snapshots. */
  readonly hasDriver: boolean;
  /** The VolumeSnapshotClass that the VolumeSnapshotContent refers to, if it exists. */
  readonly snapshotClass: VolumeSnapshotClass | undefined;
}

export function planContentStep(
  content: VolumeSnapshotContent,
  { hasDriver, snapshotClass }: ContentPlanInput,
): ContentAction {
  const { metadata, spec, status } = content;
  const isProtected = hasFinalizer(content, CONTENT_PROTECTION_FINALIZER);
  if (!metadata.deletionTimestamp && spec.volumeSnapshotRef.uid && !isProtected) return { do: "protect" };
  if (!hasDriver || (snapshotClass && snapshotClass.driver !== spec.driver)) return { do: "nothing" };
  if (isAbandoned(content)) {
    if (spec.deletionPolicy === "Delete" && status?.snapshotHandle !== undefined)
      return { do: "delete", snapshotHandle: status.snapshotHandle };
    return { do: isProtected ? "release" : "nothing" };
  }
  if (status?.readyToUse) return { do: "nothing" };
  return planUnreadyContent(content, snapshotClass);
}

/** Plans to import or create the snapshot on the storage system. */
function planUnreadyContent(
  { metadata, spec }: VolumeSnapshotContent,
  snapshotClass: VolumeSnapshotClass | undefined,
): ContentAction {
  const { volumeHandle, snapshotHandle } = spec.source;
  const { volumeSnapshotClassName: className } = spec;
  const missingClassError =
    className !== undefined && !snapshotClass
      ? `volumesnapshotclass.${SNAPSHOT_GROUP} "${className}" not found`
      : undefined;

  // A source with `snapshotHandle` imports an existing snapshot, and one with `volumeHandle` asks for a new one.
  if (snapshotHandle !== undefined) {
    if (missingClassError === undefined) return { do: "find", snapshotHandle };
    return {
      do: "fail",
      error: `failed to get snapshot class ${className} for snapshot content ${metadata.name}: ${missingClassError}`,
    };
  }

  if (volumeHandle === undefined) return { do: "nothing" };
  if (snapshotClass) return planCreateSnapshot(volumeHandle, snapshotClass.parameters ?? {});
  const message = missingClassError ?? `failed to take snapshot ${metadata.name} without a snapshot class`;
  return {
    do: "fail",
    error: `failed to get input parameters to create snapshot for content ${metadata.name}: ${JSON.stringify(message)}`,
  };
}

const CSI_PREFIX = "csi.storage.k8s.io/";
/** Matches the parameters that name Secrets. They are meant for the sidecar, and are not passed to the driver. */
const SIDECAR_PARAMETER =
  /^csi\.storage\.k8s\.io\/(snapshotter|snapshotter-list|group-snapshotter|group-snapshotter-get)-secret-(name|namespace)$/;

/**
 * Plans a new snapshot, without the parameters that are reserved for the sidecar. Fails on an unknown reserved
 * parameter. Source: createSnapshotWrapper, pkg/utils RemovePrefixedParameters.
 */
function planCreateSnapshot(volumeHandle: string, parameters: Readonly<Record<string, string>>): ContentAction {
  const prefixed = Object.keys(parameters).filter((name) => name.startsWith(CSI_PREFIX));
  const unknownParameter = prefixed.find((name) => !SIDECAR_PARAMETER.test(name));
  if (unknownParameter !== undefined) {
    const message = `found unknown parameter key "${unknownParameter}" with reserved namespace ${CSI_PREFIX}`;
    return { do: "fail", error: `failed to remove CSI Parameters of prefixed keys: ${message}` };
  }
  return {
    do: "take",
    volumeHandle,
    parameters: Object.fromEntries(Object.entries(parameters).filter(([name]) => !prefixed.includes(name))),
  };
}

/**
 * Whether a terminating VolumeSnapshotContent can be cleaned up, because its VolumeSnapshot is being deleted or it was
 * never bound to one. Source: shouldDelete.
 */
function isAbandoned({ metadata, spec }: VolumeSnapshotContent): boolean {
  if (metadata.deletionTimestamp === undefined) return false;
  const isUnboundImport = spec.source.snapshotHandle !== undefined && !spec.volumeSnapshotRef.uid;
  return isUnboundImport || metadata.annotations?.[BEING_DELETED_ANNOTATION] !== undefined;
}

const NANOSECONDS_PER_MS = 1_000_000n;

/**
 * Builds the VolumeSnapshotContent's status for a snapshot that is ready to use. Source: updateSnapshotContentStatus.
 */
export const readyStatus = ({ handle, size, created }: TakenSnapshot): ContentStatus => ({
  snapshotHandle: handle,
  readyToUse: true,
  creationTime: BigInt(Math.round(created)) * NANOSECONDS_PER_MS,
  ...(size > 0 && { restoreSize: size }),
});

/** Returns the content's status after the driver has deleted the snapshot. Source: clearVolumeContentStatus. */
export const clearedStatus = ({ error }: ContentStatus = {}): ContentStatus => (error ? { error } : {});

/**
 * Builds the Event for a failure. Its reason is SnapshotCreationFailed only for the first attempt to create a snapshot.
 * Source: createSnapshot, checkandUpdateContentStatus.
 */
export const failureEvent = (
  { spec, status }: VolumeSnapshotContent,
  error: string,
): { readonly reason: string; readonly message: string } =>
  spec.source.volumeHandle !== undefined && !status
    ? { reason: "SnapshotCreationFailed", message: `Failed to create snapshot: ${error}` }
    : {
        reason: "SnapshotContentCheckandUpdateFailed",
        message: `Failed to check and update snapshot content: ${error}`,
      };
