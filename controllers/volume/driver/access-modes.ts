/** The access modes that block storage drivers reject, with their error messages. Pure. */
import type { ProvisionRequest } from "./driver.js";

type CsiAccessMode = "SINGLE_NODE_WRITER" | "MULTI_NODE_READER_ONLY" | "MULTI_NODE_MULTI_WRITER";

/**
 * Maps a claim's access modes to CSI's. Modes that are not listed become SINGLE_NODE_WRITER. Source: csi-translation of
 * PVC access modes, external-provisioner pkg/controller getVolumeCapability.
 */
const CSI_MODES: Readonly<Record<string, CsiAccessMode>> = {
  ReadOnlyMany: "MULTI_NODE_READER_ONLY",
  ReadWriteMany: "MULTI_NODE_MULTI_WRITER",
};

interface VolumeCapability {
  readonly mode: CsiAccessMode;
  /** Whether the volume is a raw block device. */
  readonly isBlock: boolean;
  /** The index in the claim's `accessModes`. */
  readonly index: number;
}

/** Returns the driver's error message for an access mode, or undefined if the driver accepts the mode. */
export type AccessRule = (capability: VolumeCapability, request: ProvisionRequest) => string | undefined;

/** Returns the driver's error message for the first access mode that it refuses, if any. */
export function validateAccessModes(rule: AccessRule, request: ProvisionRequest): string | undefined {
  const { accessModes = [], volumeMode } = request.claim.spec;
  for (const [index, name] of accessModes.entries()) {
    const problem = rule(
      { mode: CSI_MODES[name] ?? "SINGLE_NODE_WRITER", isBlock: volumeMode === "Block", index },
      request,
    );
    if (problem !== undefined) return problem;
  }
  return undefined;
}

const isForOneNode = (mode: CsiAccessMode): boolean => mode === "SINGLE_NODE_WRITER";

/**
 * EBS accepts single-node access, and ReadWriteMany for raw block volumes. Source: aws-ebs-csi-driver
 * pkg/driver/controller.go isValidCapability.
 */
export const ebsAccess: AccessRule = ({ mode, isBlock }) =>
  isForOneNode(mode) || (isBlock && mode === "MULTI_NODE_MULTI_WRITER")
    ? undefined
    : "Volume capabilities not supported";

/**
 * Azure Disk accepts multi-node access only for a raw block volume whose class sets `maxShares` to 2 or more. Source:
 * azuredisk-csi-driver pkg/azureutils IsValidVolumeCapabilities.
 */
export const azureDiskAccess: AccessRule = ({ mode, isBlock }, { storageClass: { parameters = {} } }) => {
  if (isForOneNode(mode)) return undefined;
  if (!isBlock) return `mountVolume is not supported for access mode: ${mode}`;
  const shares = Object.entries(parameters).find(([name]) => name.toLowerCase() === "maxshares")?.[1];
  return Number(shares ?? 1) < 2 ? `access mode: ${mode} is not supported for non-shared disk` : undefined;
};

/**
 * A GCE disk accepts ReadWriteMany only as a raw block volume, and ReadOnlyMany only if it has a data source. Source:
 * gcp-compute-persistent-disk-csi-driver pkg/gce-pd-csi-driver validateVolumeCapability, createVolumeInternal.
 */
export const gceDiskAccess: AccessRule = ({ mode, isBlock }, { source }) => {
  if (mode === "MULTI_NODE_MULTI_WRITER" && !isBlock)
    return "VolumeCapabilities is invalid: specified multi writer with mount access type";
  return mode === "MULTI_NODE_READER_ONLY" && !source
    ? "VolumeContentSource must be provided when AccessMode is set to read only"
    : undefined;
};

/**
 * Ceph RBD accepts ReadWriteMany only for raw block volumes. Source: ceph-csi internal/rbd/controllerserver.go
 * parseVolCreateRequest.
 */
export const rbdAccess: AccessRule = ({ mode, isBlock }) =>
  mode === "MULTI_NODE_MULTI_WRITER" && !isBlock
    ? "multi node access modes are only supported on rbd `block` type volumes"
    : undefined;

/** Source: csi-digitalocean driver/controller.go validateCapabilities. */
export const digitalOceanAccess: AccessRule = ({ mode }) =>
  isForOneNode(mode) ? undefined : `volume capabilities cannot be satisified: unsupported access mode ${mode}`;

/** Source: hetznercloud/csi-driver internal/driver/controller.go CreateVolume. */
export const hetznerAccess: AccessRule = ({ mode, index }) =>
  isForOneNode(mode) ? undefined : `capability at index ${index} is not supported`;
