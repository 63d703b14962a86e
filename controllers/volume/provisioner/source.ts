/**
 * Resolves and validates a claim's data source, without side effects. Source: external-provisioner
 * pkg/controller/controller.go, prepareProvision.
 */
import type { TypedLocalObjectReference } from "../../../api/kinds/schema/api/core.v1.js";
import { quantityToNumber } from "../amount.js";
import { keyOf, type PersistentVolume, type PersistentVolumeClaim, type StorageClass } from "../api.js";
import type { ContentSource, VolumeDriver } from "../driver/driver.js";
import { isVolumeBoundToClaim, requestedStorage } from "../match.js";
import { isContentOf, SNAPSHOT_GROUP, type VolumeSnapshot, type VolumeSnapshotContent } from "../snapshots/api.js";

/** The finalizer that keeps a source claim until its clones are complete. */
export const CLONING_PROTECTION_FINALIZER = "provisioner.storage.kubernetes.io/cloning-protection";
/** The VolumeSnapshotContent annotation that allows a restore with a different volumeMode. */
const ALLOW_MODE_CHANGE = "snapshot.storage.kubernetes.io/allow-volume-mode-change";

export const dataSourceOf = ({ spec }: PersistentVolumeClaim): TypedLocalObjectReference | undefined =>
  spec.dataSource ?? spec.dataSourceRef;

/** Indexes Pending claims by their data source. */
export const CLAIMS_BY_SOURCE = "volume.source";
/** Builds the index key for a data source, from its kind and its `namespace/name`. */
export const sourceKey = (kind: string, key: string): string => `${kind} ${key}`;
export function sourceKeys(claim: PersistentVolumeClaim): string[] {
  const source = dataSourceOf(claim);
  if (!source || (claim.status?.phase ?? "Pending") !== "Pending") return [];
  return [sourceKey(source.kind, `${claim.metadata.namespace}/${source.name}`)];
}

/** Whether a volume populator handles the claim, because its data source is neither a claim nor a snapshot. */
export const hasPopulator = (claim: PersistentVolumeClaim): boolean => {
  const kind = dataSourceOf(claim)?.kind;
  return kind !== undefined && kind !== "PersistentVolumeClaim" && kind !== "VolumeSnapshot";
};

/** Returns an error message if the claim needs a feature that the driver lacks. Source: checkDriverCapabilities. */
export function unsupportedFeatureError(claim: PersistentVolumeClaim, driver: VolumeDriver): string | undefined {
  const source = dataSourceOf(claim);
  if (!driver.isCsi) {
    if (!source) return undefined;
    // Reject a data source, with the message from pv_controller.go. Real non-CSI provisioners ignore it, and create an
    // empty volume that could be mistaken for a copy.
    return `plugin "${driver.name}" is not a CSI plugin. Only CSI plugin can provision a claim with a datasource`;
  }

  if (source?.kind === "VolumeSnapshot") {
    if (source.apiGroup !== SNAPSHOT_GROUP)
      return `the PVC source does not belong to the right APIGroup. Expected ${SNAPSHOT_GROUP}, Got ${source.apiGroup ?? ""}`;
    if (!driver.snapshots)
      return "CSI driver does not support snapshot restore: controller CREATE_DELETE_SNAPSHOT capability is not reported";
  } else if (source && !driver.supportsCloning)
    return "CSI driver does not support clone operations: controller CLONE_VOLUME capability is not reported";

  if (claim.spec.volumeAttributesClassName && !driver.modify)
    return "CSI driver does not support VolumeAttributesClass: controller MODIFY_VOLUME capability is not reported";
  return claim.spec.selector ? "claim Selector is not supported" : undefined;
}

/** The claim to clone, and its volume. */
interface CloneSource {
  readonly claim: PersistentVolumeClaim | undefined;
  readonly volume: PersistentVolume | undefined;
}

const requestedBytesOf = (claim: PersistentVolumeClaim): number => Math.ceil(quantityToNumber(requestedStorage(claim)));
const modeOf = (spec: { volumeMode?: string }): string => spec.volumeMode ?? "Filesystem";

/**
 * Checks that the source claim can be cloned, and returns its volume. Otherwise throws the error that
 * external-provisioner would report. Source: getPVCSource.
 */
export function requireCloneSource(
  claim: PersistentVolumeClaim,
  { provisioner }: StorageClass,
  cloneSource: CloneSource,
): ContentSource {
  const { claim: sourceClaim, volume } = cloneSource;
  const name = dataSourceOf(claim)?.name;
  if (!sourceClaim)
    throw new Error(
      `error getting PVC ${name} (namespace "${claim.metadata.namespace}") from api server: persistentvolumeclaim "${name}" not found`,
    );
  if (sourceClaim.status?.phase !== "Bound")
    throw new Error(`the PVC DataSource ${name} must have a status of Bound.  Got ${formatGoStatus(sourceClaim)}`);
  if (sourceClaim.metadata.deletionTimestamp) throw new Error(`the PVC DataSource ${name} is currently being deleted`);
  if (sourceClaim.spec.storageClassName === undefined)
    throw new Error(`the source PVC (${name}) storageclass cannot be empty`);

  const requestedBytes = requestedBytesOf(claim);
  const sourceBytes = requestedBytesOf(sourceClaim);
  if (requestedBytes < sourceBytes)
    throw new Error(
      `error, new PVC request must be greater than or equal in size to the specified PVC data source, requested ${requestedBytes} but source is ${sourceBytes}`,
    );

  const isUsable =
    volume?.spec.csi?.driver === provisioner &&
    volume.status?.phase === "Bound" &&
    isVolumeBoundToClaim(volume, sourceClaim);
  if (!volume || !isUsable) throw new Error("claim in dataSource not bound or invalid");
  if (modeOf(volume.spec) !== modeOf(claim.spec))
    throw new Error(
      `the source PVC and destination PVCs must have the same volume mode for cloning.  Source is ${modeOf(volume.spec)}, but new PVC requested ${modeOf(claim.spec)}`,
    );
  return { volume };
}

/** Formats the status of an unbound claim as Go prints the struct. */
const formatGoStatus = ({ status }: PersistentVolumeClaim): string =>
  `{${status?.phase ?? ""} [] map[] [] map[] map[] <nil> <nil>}`;

/**
 * Checks that the snapshot can be restored into the claim, and returns its handle. Otherwise throws the error that
 * external-provisioner would report. Source: getSnapshotSource.
 */
export function requireSnapshotSource(
  claim: PersistentVolumeClaim,
  { provisioner, metadata }: StorageClass,
  snapshot: VolumeSnapshot,
  content: VolumeSnapshotContent | undefined,
): ContentSource {
  const { name } = snapshot.metadata;
  if (snapshot.metadata.deletionTimestamp) throw new Error(`snapshot ${name} is being deleted`);
  const contentName = snapshot.status?.boundVolumeSnapshotContentName;
  if (contentName === undefined) throw new Error(`snapshot ${name} not bound`);
  if (!content) throw new Error(`error getting snapshotcontent ${contentName} for snapshot ${name}`);
  if (!isContentOf(content, snapshot))
    throw new Error(`snapshotcontent ${contentName} for snapshot ${name} is bound to a different snapshot`);
  if (content.spec.driver !== provisioner)
    throw new Error(
      `snapshotcontent ${contentName} for snapshot ${name} is not handled by CSI driver of StorageClass ${metadata.name}`,
    );

  if (!snapshot.status?.readyToUse) throw new Error(`snapshot ${name} is not Ready`);
  const handle = content.status?.snapshotHandle;
  if (handle === undefined) throw new Error(`snapshot handle ${name} is not available`);

  const requestedBytes = requestedBytesOf(claim);
  const sourceBytes = Math.ceil(quantityToNumber(snapshot.status.restoreSize));
  if (requestedBytes < sourceBytes)
    throw new Error(
      `requested volume size ${requestedBytes} is less than the size ${sourceBytes} for the source snapshot ${name}`,
    );

  const modeError = modeChangeError(claim, content);
  if (modeError !== undefined)
    throw new Error(
      `requested volume ${keyOf(claim)} modifies the mode of the source volume but does not have permission to do so. ${modeError}`,
    );
  return { snapshot: handle };
}

/** Returns an error message if the claim changes the volumeMode without permission. */
function modeChangeError(
  claim: PersistentVolumeClaim,
  { metadata, spec: { sourceVolumeMode } }: VolumeSnapshotContent,
): string | undefined {
  if (!sourceVolumeMode || sourceVolumeMode === modeOf(claim.spec)) return undefined;
  const allowed = metadata.annotations?.[ALLOW_MODE_CHANGE];
  if (allowed === undefined)
    return `${ALLOW_MODE_CHANGE} annotation is not present on snapshotcontent ${metadata.name}`;
  // These are the spellings that Go's strconv.ParseBool accepts.
  if (/^(1|t|T|TRUE|true|True)$/.test(allowed)) return undefined;
  if (/^(0|f|F|FALSE|false|False)$/.test(allowed))
    return `${ALLOW_MODE_CHANGE} is set to false on snapshotcontent ${metadata.name}`;
  return `failed to convert ${ALLOW_MODE_CHANGE} annotation value to boolean with error: strconv.ParseBool: parsing ${JSON.stringify(allowed)}: invalid syntax`;
}
