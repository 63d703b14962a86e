/**
 * Resolves and validates a claim's data source, without side effects. Source: external-provisioner
 * pkg/controller/controller.go, prepareProvision.
 */
import type { TypedLocalObjectReference } from "../../../api/kinds/schema/api/core.v1.js";
import { keyOf, type PersistentVolume, type PersistentVolumeClaim } from "../../../client/api.js";
import { quantityToNumber } from "../amount.js";
import type { StorageClass } from "../api.js";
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

function demand(requirement: unknown, message: string): asserts requirement {
  if (!requirement) throw new Error(message);
}

/**
 * Checks that the source claim can be cloned, and returns its volume. Otherwise throws the error that
 * external-provisioner would report. Source: getPVCSource.
 */
export function requireCloneSource(
  claim: PersistentVolumeClaim,
  { provisioner }: StorageClass,
  cloneSource: CloneSource,
): ContentSource {
  const { claim: source, volume } = cloneSource;
  const name = dataSourceOf(claim)?.name;
  demand(
    source,
    `error getting PVC ${name} (namespace "${claim.metadata.namespace}") from api server: persistentvolumeclaim "${name}" not found`,
  );

  const [wanted, size] = [claim, source].map(requestedBytesOf);
  const isUsable =
    volume?.status?.phase === "Bound" &&
    volume.spec.csi?.driver === provisioner &&
    isVolumeBoundToClaim(volume, source);
  demand(
    source.status?.phase === "Bound",
    `the PVC DataSource ${name} must have a status of Bound.  Got ${formatGoStatus(source)}`,
  );
  demand(!source.metadata.deletionTimestamp, `the PVC DataSource ${name} is currently being deleted`);
  demand(source.spec.storageClassName !== undefined, `the source PVC (${name}) storageclass cannot be empty`);
  demand(
    size <= wanted,
    `error, new PVC request must be greater than or equal in size to the specified PVC data source, requested ${wanted} but source is ${size}`,
  );
  demand(isUsable, "claim in dataSource not bound or invalid");
  demand(
    modeOf(volume.spec) === modeOf(claim.spec),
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
  const { name, deletionTimestamp } = snapshot.metadata;
  const { boundVolumeSnapshotContentName: contentName, readyToUse, restoreSize } = snapshot.status ?? {};
  const subject = `snapshotcontent ${contentName} for snapshot ${name}`;
  const handle = content?.status?.snapshotHandle;
  const wanted = requestedBytesOf(claim);
  const size = Math.ceil(quantityToNumber(restoreSize ?? "0"));
  const modeError = content && modeChangeError(claim, content);

  demand(!deletionTimestamp, `snapshot ${name} is being deleted`);
  demand(contentName !== undefined, `snapshot ${name} not bound`);
  demand(content, `error getting ${subject}`);
  demand(isContentOf(content, snapshot), `${subject} is bound to a different snapshot`);
  demand(
    content.spec.driver === provisioner,
    `${subject} is not handled by CSI driver of StorageClass ${metadata.name}`,
  );
  demand(readyToUse, `snapshot ${name} is not Ready`);
  demand(handle !== undefined, `snapshot handle ${name} is not available`);
  demand(
    size <= wanted,
    `requested volume size ${wanted} is less than the size ${size} for the source snapshot ${name}`,
  );
  demand(
    !modeError,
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
