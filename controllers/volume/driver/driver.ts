/**
 * The interface of a volume driver, modelled on the CSI controller service. The provisioner, attacher and resizer call
 * it, and models.ts has the simulated drivers. Methods must be idempotent, and throw a DriverError (errors.ts) on
 * failure.
 */
import type { NodeSelectorRequirement, PersistentVolumeSpec } from "../../../api/kinds/schema/api/core.v1.js";
import type { Node, PersistentVolume, PersistentVolumeClaim } from "../../../client/api.js";
import type { StorageClass } from "../api.js";

/** The source of a new volume's files: another volume, or a snapshot identified by its handle. */
export type ContentSource = { readonly volume: PersistentVolume } | { readonly snapshot: string };

export interface ProvisionRequest {
  readonly claim: PersistentVolumeClaim;
  readonly storageClass: StorageClass;
  /** The volume's name, `pvc-<uid>`. */
  readonly name: string;
  /** The node that the scheduler selected or, with Immediate binding, a node in an allowed topology. */
  readonly node: Node | undefined;
  /** The StorageClass parameters, excluding those reserved for the external-provisioner sidecar. */
  readonly parameters?: DriverParameters;
  /** The file system that the class asks for. */
  readonly fsType?: string;
  /** The parameters of the claim's VolumeAttributesClass. */
  readonly mutableParameters?: DriverParameters;
  /** The volume or snapshot to copy into the new volume. If absent, the volume starts empty. */
  readonly source?: ContentSource;
}

/** The properties of a new volume that the driver determines. */
export interface ProvisionResult {
  /** The volume source for the PersistentVolume's spec, such as `csi` or `hostPath`. */
  readonly source: Partial<PersistentVolumeSpec>;
  /** The size after the driver's rounding. */
  readonly capacity: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
  /** Requirements that a node must match to use the volume. */
  readonly topology?: readonly NodeSelectorRequirement[];
  /** The file system that a new disk is formatted with. Absent for directories, shares and raw devices. */
  readonly fsType?: string;
}

export type DriverParameters = Readonly<Record<string, string>>;

interface AttachRequest {
  readonly volume: PersistentVolume;
  readonly node: string;
  readonly readOnly: boolean;
}

export interface ExpandRequest {
  readonly volume: PersistentVolume;
  /** The smallest size that the volume needs. */
  readonly size: string;
  /** The parameters of the volume's StorageClass and VolumeAttributesClass, which give the disk's type. */
  readonly parameters?: DriverParameters;
}

export interface ExpandResult {
  /** The size after the driver's rounding. */
  readonly capacity: string;
  /** Whether a node must expand the file system before the claim gets the new size. */
  readonly needsNodeExpansion: boolean;
}

interface SnapshotRequest {
  /** The snapshot's name, `snapshot-<uid>`. */
  readonly name: string;
  readonly volume: PersistentVolume;
  /** The parameters of the VolumeSnapshotClass. */
  readonly parameters: DriverParameters;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/** A snapshot on the storage system. */
export interface TakenSnapshot {
  readonly handle: string;
  /** The minimum size of a volume that is restored from this snapshot, in bytes. */
  readonly size: number;
  /** Milliseconds since the epoch. */
  readonly created: number;
}

export interface SnapshotStorage {
  /** Takes a snapshot (CSI CreateSnapshot). Repeating a name returns the existing snapshot. */
  take(request: SnapshotRequest): Promise<TakenSnapshot>;
  /** Looks up a snapshot by its handle (CSI ListSnapshots). */
  find(handle: string): Promise<TakenSnapshot | undefined>;
  /** Deletes a snapshot if it exists (CSI DeleteSnapshot). */
  delete(handle: string): Promise<void>;
}

export interface VolumeDriver {
  readonly name: string;
  /** The name of the driver's pod, used in the source of its Events. */
  readonly podName: string;
  /**
   * Whether this is a CSI driver. Its volumes have the external-provisioner finalizer until their storage is deleted.
   */
  readonly isCsi: boolean;
  /** Creates a volume (CSI CreateVolume). */
  provision(request: ProvisionRequest): Promise<ProvisionResult>;
  /** Deletes a volume (CSI DeleteVolume). */
  delete(volume: PersistentVolume): Promise<void>;
  /** Deletes what `provision` may have created under this name, for which there is no PersistentVolume. */
  discard?(name: string): Promise<void>;
  /**
   * Attaches a volume and returns the parameters for the node (CSI ControllerPublishVolume). Absent if volumes need no
   * attachment.
   */
  attach?(request: AttachRequest): Promise<DriverParameters>;
  /** Detaches a volume (CSI ControllerUnpublishVolume). Required if the driver has `attach`. */
  detach?(volume: PersistentVolume, node: string): Promise<void>;
  /** Expands a volume (CSI ControllerExpandVolume). Absent if unsupported. */
  expand?(request: ExpandRequest): Promise<ExpandResult>;
  /** Applies the parameters of a VolumeAttributesClass (CSI ControllerModifyVolume). Absent if unsupported. */
  modify?(volume: PersistentVolume, parameters: DriverParameters): Promise<void>;
  /** Whether the driver runs on one node, which then has all volumes whose claims select no node. */
  readonly isOnOneNode?: boolean;
  /** Whether a volume can be a copy of another one. */
  readonly supportsCloning?: boolean;
  /** The driver's snapshot operations. Absent if it does not support snapshots. */
  readonly snapshots?: SnapshotStorage;
}

/**
 * Looks up a driver by name. Returns undefined if the driver is not installed, in which case claims that need it stay
 * pending.
 */
export type VolumeDriverLookup = (name: string | undefined) => VolumeDriver | undefined;
