/**
 * Models of the simulated volume drivers. A model validates requests and describes the resulting volumes; simulated.ts
 * adds the directories. Most models are built by `csiDriver` from a few options. A claim whose provisioner is not in
 * `MODELS` stays pending, as in a cluster without that driver.
 */
import { HOSTNAME_LABEL, REGION_LABEL, ZONE_LABEL } from "../../../api/kinds/core/node/labels.js";
import type { NodeSelectorRequirement, PersistentVolumeSpec } from "../../../api/kinds/schema/api/core.v1.js";
import type { Node, PersistentVolume, PersistentVolumeClaim } from "../../../client/api.js";
import { deriveUid, provisionedHandle, sha256Hex } from "../../../client/disks/disk-identity.js";
import { translateToCsi } from "../../../client/helpers/attachable-volumes.js";
import { HOSTPATH_DRIVER, HOSTPATH_NODE_LABEL } from "../../../client/helpers/hostpath-driver.js";
import { bytesToQuantity, quantityToNumber } from "../amount.js";
import { annotation, SELECTED_NODE_ANNOTATION, type StorageClass } from "../api.js";
import {
  type AccessRule,
  azureDiskAccess,
  digitalOceanAccess,
  ebsAccess,
  gceDiskAccess,
  hetznerAccess,
  rbdAccess,
  validateAccessModes,
} from "./access-modes.js";
import type {
  DriverParameters,
  ExpandRequest,
  ExpandResult,
  ProvisionRequest,
  ProvisionResult,
  VolumeDriver,
} from "./driver.js";
import { checkEbsCreate, checkEbsExpandSize, checkEbsModify, checkEbsParameters } from "./ebs.js";
import { DriverError } from "./errors.js";
import {
  AZURE_DISK_SNAPSHOTS,
  checkSnapshotParameters,
  EBS_SNAPSHOTS,
  GCE_DISK_SNAPSHOTS,
} from "./snapshot-parameters.js";

/**
 * Describes how a real storage driver, such as the EBS CSI driver, responds to requests. The methods only validate a
 * request and compute the response. They do not create or change any storage.
 */
export interface DriverModel
  extends Pick<VolumeDriver, "name" | "podName" | "isCsi" | "isOnOneNode" | "supportsCloning"> {
  /** Describes a new volume. `localPathRoot` is the node directory in which local-path creates volumes. */
  provision(request: ProvisionRequest, localPathRoot?: string): ProvisionResult;
  /** Whether a volume must be attached to the node that uses it. */
  readonly requiresAttach: boolean;
  expand?(request: ExpandRequest): ExpandResult;
  modify?(volume: PersistentVolume, parameters: DriverParameters): void;
  /**
   * Returns the ID of a new snapshot, given the parameters of its class. Absent if the driver does not support
   * snapshots.
   */
  snapshotHandle?(name: string, parameters: DriverParameters): string;
}

const GiB = 2 ** 30;
const TiB = 2 ** 40;
const requestedSize = (claim: PersistentVolumeClaim): string => claim.spec.resources?.requests?.storage ?? "0";
const roundUpToGiB = (size: string): string =>
  bytesToQuantity(Math.max(1, Math.ceil(quantityToNumber(size) / GiB)) * GiB);
/** Returns the first of these labels that the node has. */
const findLabel = (node: Node | undefined, ...keys: string[]): { key: string; value: string } | undefined => {
  for (const key of keys) {
    const value = node?.metadata.labels?.[key];
    if (value !== undefined) return { key, value };
  }
  return undefined;
};
const labelRequirement = (key: string, value: string): NodeSelectorRequirement => ({
  key,
  operator: "In",
  values: [value],
});
const zoneOf = (node: Node | undefined): string => findLabel(node, ZONE_LABEL)?.value ?? "";

/** Throws for an unsupported size. `disk` is the name of a new volume, or the handle of an existing one. */
type SizeCheck = (disk: string, bytes: number, parameters: DriverParameters) => void;

/** Builds size checks that reject new and expanded volumes above a limit in bytes, with CSI's OutOfRange error. */
function sizeLimit(
  limitOf: (parameters: DriverParameters) => number,
): Pick<CsiOptions, "checkCreateSize" | "checkExpandSize"> {
  const check: SizeCheck = (_, bytes, parameters) => {
    const limit = limitOf(parameters);
    if (bytes > limit)
      throw new DriverError("OutOfRange", `Requested capacity ${bytes} exceeds maximum allowed ${limit}`);
  };
  return { checkCreateSize: check, checkExpandSize: check };
}

interface CsiOptions {
  /** The name of the driver's controller pod, which appears in the source of its Events. */
  readonly pod?: string;
  /** Candidate topology keys; the driver uses the first that the node has. Absent for network file systems. */
  readonly topology?: readonly string[];
  /**
   * Builds the volume handle, which contains the volume's name. client/disks/disk-identity.ts must recognize the
   * handle's format.
   */
  readonly handle?: (request: ProvisionRequest) => string;
  /** Builds the `csi.volumeAttributes` of a new volume. */
  readonly attributes?: (request: ProvisionRequest) => Record<string, string>;
  /** The default filesystem type, or "" for a network filesystem without a device. */
  readonly fsType?: string;
  /** Whether the driver's volumes are directories, which are not formatted. */
  readonly isDirectory?: boolean;
  readonly isOnOneNode?: VolumeDriver["isOnOneNode"];
  /** Whether sizes are rounded up to whole GiB. Defaults to true. */
  readonly rounds?: boolean;
  /** Whether expansion needs no step on the node, as with network file systems. */
  readonly skipsNodeExpansion?: boolean;
  /** Rejects unsupported access modes. By default, all modes are accepted. */
  readonly access?: AccessRule;
  /** The driver's CSI capabilities: CLONE_VOLUME and CREATE_DELETE_SNAPSHOT. */
  readonly capabilities?: readonly ("clones" | "snapshots")[];
  readonly snapshotHandle?: DriverModel["snapshotHandle"];
  readonly checkCreateSize?: SizeCheck;
  readonly checkExpandSize?: SizeCheck;
  /** Throws if the driver rejects a StorageClass's parameters. */
  readonly checkClass?: (parameters: DriverParameters) => void;
  /**
   * The keys are the accepted VolumeAttributesClass parameters. For an integer parameter, the value is the name to show
   * in parse errors. For a string parameter, it is undefined.
   */
  readonly mutable?: Readonly<Record<string, string | undefined>>;
  /** Throws if the cloud would reject the values of VolumeAttributesClass parameters. */
  readonly checkModify?: (handle: string, parameters: DriverParameters) => void;
  /**
   * The in-tree plugin that this driver replaces. If a StorageClass names that plugin, its volumes get the in-tree
   * volume source instead of `csi`.
   */
  readonly inTree?: {
    readonly plugin: string;
    source(handle: string, fsType: string | undefined, request: ProvisionRequest): Partial<PersistentVolumeSpec>;
  };
}

const isNetworkFileSystem = (options: CsiOptions): boolean => options.fsType === "";
const roundSize = (options: CsiOptions, size: string): string => (options.rounds === false ? size : roundUpToGiB(size));

/** Returns the driver's in-tree plugin if the class names that plugin as its provisioner. */
const inTreePluginOf = (options: CsiOptions, storageClass: StorageClass): CsiOptions["inTree"] =>
  storageClass.provisioner === options.inTree?.plugin ? options.inTree : undefined;

/**
 * Builds the model of a CSI driver, including the behaviour of its csi-provisioner sidecar. Source:
 * kubernetes-csi/external-provisioner pkg/controller, csi-translation-lib.
 */
function csiDriver(name: string, options: CsiOptions = {}): DriverModel {
  const { mutable } = options;
  const podName = options.pod ?? `${name.split(".")[0]}-csi-controller-0`;
  return {
    name,
    podName,
    isCsi: true,
    expand({ volume, size, parameters = {} }) {
      options.checkExpandSize?.(translateToCsi(volume)?.handle ?? "", Math.ceil(quantityToNumber(size)), parameters);
      const capacity = roundSize(options, size);
      // Normalize the capacity, because drivers report it in bytes. A raw block volume needs no expansion on the node.
      return {
        capacity: bytesToQuantity(Math.ceil(quantityToNumber(capacity))),
        needsNodeExpansion: !options.skipsNodeExpansion && volume.spec.volumeMode !== "Block",
      };
    },
    // Block devices must be attached to a node, but network file systems need not be.
    requiresAttach: !isNetworkFileSystem(options),
    ...(mutable && {
      modify(volume, parameters) {
        checkMutableParameters(mutable, parameters);
        options.checkModify?.(translateToCsi(volume)?.handle ?? "", parameters);
      },
    }),
    isOnOneNode: options.isOnOneNode,
    supportsCloning: options.capabilities?.includes("clones"),
    ...(options.capabilities?.includes("snapshots") && {
      snapshotHandle: options.snapshotHandle ?? ((snapshot) => deriveUid(`${name}/${snapshot}`)),
    }),
    provision(request) {
      checkProvisionRequest(options, request);
      return describeCsiVolume(name, options, request);
    },
  };
}

/** Throws if the driver rejects the request's parameters, access modes or size. */
function checkProvisionRequest(options: CsiOptions, request: ProvisionRequest): void {
  const { claim, storageClass, parameters = {}, mutableParameters } = request;
  // Skip the zone parameters of an in-tree class, which csi-translation-lib converts to topology.
  options.checkClass?.(inTreePluginOf(options, storageClass) ? withoutZoneParameters(parameters) : parameters);
  if (mutableParameters) checkMutableParameters(options.mutable ?? {}, mutableParameters);

  const accessError = options.access && validateAccessModes(options.access, request);
  if (accessError !== undefined) throw new DriverError("InvalidArgument", accessError);

  options.checkCreateSize?.(request.name, Math.ceil(quantityToNumber(requestedSize(claim))), {
    ...parameters,
    ...mutableParameters,
  });
}

const withoutZoneParameters = (parameters: DriverParameters): DriverParameters =>
  Object.fromEntries(Object.entries(parameters).filter(([key]) => !/^zones?$/i.test(key)));

/** Describes the volume that a CSI driver creates for a valid request. */
function describeCsiVolume(driverName: string, options: CsiOptions, request: ProvisionRequest): ProvisionResult {
  const { claim, storageClass, node } = request;
  const handle = options.handle?.(request) ?? provisionedHandle(driverName, request.name);
  const isRawBlock = claim.spec.volumeMode === "Block";
  const defaultFsType = options.isDirectory ? undefined : (options.fsType ?? "ext4");
  const fsType = isRawBlock || isNetworkFileSystem(options) ? undefined : (request.fsType ?? defaultFsType);
  const format = options.isDirectory ? undefined : fsType;
  const capacity = roundSize(options, requestedSize(claim));

  const inTree = inTreePluginOf(options, storageClass);
  if (inTree)
    return { source: inTree.source(handle, fsType, request), fsType: format, capacity, ...inTreeTopology(node) };

  const topologyLabel = options.topology ? findLabel(node, ...options.topology, ZONE_LABEL) : undefined;
  const identity = provisionerIdentity(driverName);
  return {
    source: {
      csi: {
        driver: driverName,
        ...(fsType && { fsType }),
        volumeAttributes: {
          ...options.attributes?.(request),
          "storage.kubernetes.io/csiProvisionerIdentity": identity,
        },
        volumeHandle: handle,
      },
    },
    fsType: format,
    capacity,
    ...(topologyLabel && { topology: [labelRequirement(topologyLabel.key, topologyLabel.value)] }),
  };
}

/**
 * Puts the node's zone and region in both the labels and the node affinity of a volume, as csi-translation-lib does.
 */
function inTreeTopology(node: Node | undefined): Pick<ProvisionResult, "labels" | "topology"> {
  const zone = findLabel(node, ZONE_LABEL);
  const region = findLabel(node, REGION_LABEL);
  if (!zone) return {};
  return {
    labels: { ...(region && { [REGION_LABEL]: region.value }), [ZONE_LABEL]: zone.value },
    topology: [
      labelRequirement(ZONE_LABEL, zone.value),
      ...(region ? [labelRequirement(REGION_LABEL, region.value)] : []),
    ],
  };
}

/**
 * Builds the `csiProvisionerIdentity` attribute, `<timestamp in ms>-<four digits>-<driver>`. Both numbers come from a
 * hash of the driver's name, so they never change.
 */
function provisionerIdentity(name: string): string {
  const timestampMs = 1_700_000_000_000 + Number.parseInt(sha256Hex(name).slice(0, 8), 16);
  const fourDigits = (Number.parseInt(sha256Hex(name).slice(8, 12), 16) % 9000) + 1000;
  return `${timestampMs}-${fourDigits}-${name}`;
}

/** Throws for unknown parameters and for invalid integers. */
function checkMutableParameters(
  supported: Readonly<Record<string, string | undefined>>,
  parameters: DriverParameters,
): void {
  const unknown = Object.keys(parameters).filter((key) => !(key in supported));
  if (unknown.length) throw new DriverError("InvalidArgument", `invalid parameters: [${unknown.sort().join(" ")}]`);
  for (const [key, value] of Object.entries(parameters)) {
    const displayName = supported[key];
    if (displayName && !/^[+-]?\d+$/.test(value))
      throw new DriverError("InvalidArgument", `Could not parse ${displayName}: ${JSON.stringify(value)}`);
  }
}

const azureGroup = `/subscriptions/${deriveUid("azure-subscription")}/resourceGroups/mc_mockube_mockube_eastus`;

const CLONES_AND_SNAPSHOTS = ["clones", "snapshots"] as const;
const RBD: CsiOptions = { access: rbdAccess, capabilities: CLONES_AND_SNAPSHOTS };

/** The provisioner that `mockube nodes` brings into a cluster. It works like local-path. */
export const NODES_PROVISIONER = "nodes.mockube.dev";

/**
 * Models rancher/local-path-provisioner, which creates a directory on the node of the first pod that uses the claim.
 */
const LOCAL_PATH: DriverModel = {
  name: "rancher.io/local-path",
  podName: "local-path-provisioner-57c5987fd4-7x9bq",
  isCsi: false,
  requiresAttach: false,
  provision({ claim, storageClass, name, node }, localPathRoot) {
    // source: local-path-provisioner provisioner.go, provisionFor
    if (claim.spec.selector) throw new Error("claim.Spec.Selector is not supported");
    if (claim.spec.accessModes?.some((mode) => mode !== "ReadWriteOnce" && mode !== "ReadWriteOncePod"))
      throw new Error("NodePath only supports ReadWriteOnce and ReadWriteOncePod (1.22+) access modes");
    if (!annotation(claim, SELECTED_NODE_ANNOTATION)) throw new Error("configuration error, no node was specified");

    const hostname = findLabel(node, HOSTNAME_LABEL);
    const nodeName = node?.metadata.name ?? "";
    const root = storageClass.parameters?.nodePath ?? localPathRoot ?? "/opt/local-path-provisioner";
    const path = `${root}/${name}_${claim.metadata.namespace}_${claim.metadata.name}`;
    const isLocalVolume = localVolumeType(claim, storageClass) === "local";
    return {
      source: isLocalVolume ? { local: { path } } : { hostPath: { path, type: "DirectoryOrCreate" } },
      capacity: requestedSize(claim),
      annotations: { "local.path.provisioner/selected-node": nodeName },
      ...(hostname && { topology: [labelRequirement(HOSTNAME_LABEL, hostname.value)] }),
    };
  },
};

const MODELS: readonly DriverModel[] = [
  csiDriver("ebs.csi.aws.com", {
    pod: "ebs-csi-controller-7f5959c7c9-x7k2p",
    topology: [ZONE_LABEL, "topology.ebs.csi.aws.com/zone"],
    checkClass: checkEbsParameters,
    checkCreateSize: checkEbsCreate,
    checkExpandSize: checkEbsExpandSize,
    checkModify: checkEbsModify,
    access: ebsAccess,
    capabilities: CLONES_AND_SNAPSHOTS,
    snapshotHandle(name, parameters) {
      checkSnapshotParameters(EBS_SNAPSHOTS, parameters);
      return `snap-0${sha256Hex(name).slice(0, 16)}`;
    },
    mutable: { type: undefined, iops: "IOPS", throughput: "throughput" },
    inTree: {
      plugin: "kubernetes.io/aws-ebs",
      source: (volumeID, fsType) => ({ awsElasticBlockStore: { volumeID, ...(fsType && { fsType }) } }),
    },
  }),
  csiDriver("pd.csi.storage.gke.io", {
    pod: "gke-pd-csi-controller-0",
    access: gceDiskAccess,
    ...sizeLimit(() => 64 * TiB),
    capabilities: CLONES_AND_SNAPSHOTS,
    snapshotHandle(name, parameters) {
      checkSnapshotParameters(GCE_DISK_SNAPSHOTS, parameters);
      return `projects/mockube/global/snapshots/${name}`;
    },
    topology: ["topology.gke.io/zone"],
    mutable: { iops: "iops", throughput: "throughput" },
    handle: ({ name, node }) => `projects/mockube/zones/${zoneOf(node) || "us-central1-a"}/disks/${name}`,
    inTree: {
      plugin: "kubernetes.io/gce-pd",
      source: (_handle, fsType, { name }) => ({ gcePersistentDisk: { pdName: name, ...(fsType && { fsType }) } }),
    },
  }),
  csiDriver("filestore.csi.storage.gke.io", { fsType: "", skipsNodeExpansion: true, capabilities: ["snapshots"] }),
  csiDriver("disk.csi.azure.com", {
    pod: "csi-azuredisk-controller-6d8c6b9d5f-4tqzk",
    topology: ["topology.disk.csi.azure.com/zone"],
    handle: ({ name }) => `${azureGroup}/providers/Microsoft.Compute/disks/${name}`,
    attributes: ({ claim, name, parameters }) => ({
      "csi.storage.k8s.io/pv/name": name,
      "csi.storage.k8s.io/pvc/name": claim.metadata.name ?? "",
      "csi.storage.k8s.io/pvc/namespace": claim.metadata.namespace ?? "",
      requestedsizegib: String(Math.max(1, Math.ceil(quantityToNumber(claim.spec.resources?.requests?.storage) / GiB))),
      ...parameters,
    }),
    fsType: undefined,
    access: azureDiskAccess,
    ...sizeLimit((parameters) =>
      Object.values(parameters).some((value) => /^(UltraSSD|PremiumV2)_LRS$/i.test(value)) ? 64 * TiB : 32_767 * GiB,
    ),
    capabilities: CLONES_AND_SNAPSHOTS,
    snapshotHandle(name, parameters) {
      checkSnapshotParameters(AZURE_DISK_SNAPSHOTS, parameters);
      return `${azureGroup}/providers/Microsoft.Compute/snapshots/${name}`;
    },
    mutable: { skuname: undefined, DiskIOPSReadWrite: "DiskIOPSReadWrite", DiskMBpsReadWrite: "DiskMBpsReadWrite" },
    inTree: {
      plugin: "kubernetes.io/azure-disk",
      source: (diskURI, fsType, { name }) => ({
        azureDisk: {
          diskName: name,
          diskURI,
          cachingMode: "ReadOnly",
          fsType: fsType ?? "ext4",
          readOnly: false,
          kind: "Managed",
        },
      }),
    },
  }),
  csiDriver("file.csi.azure.com", {
    pod: "csi-azurefile-controller-5c9b7d8f6c-m2xwd",
    handle: ({ name }) => `mc_mockube_mockube_eastus#f${sha256Hex("azure-account").slice(0, 20)}#${name}###default`,
    fsType: "",
    skipsNodeExpansion: true,
    capabilities: CLONES_AND_SNAPSHOTS,
    inTree: {
      plugin: "kubernetes.io/azure-file",
      source: (_handle, _fsType, { name, claim }) => ({
        azureFile: {
          secretName: `azure-storage-account-f${sha256Hex("azure-account").slice(0, 20)}-secret`,
          shareName: name,
          secretNamespace: claim.metadata.namespace,
        },
      }),
    },
  }),
  csiDriver("efs.csi.aws.com", {
    fsType: "",
    rounds: false,
    skipsNodeExpansion: true,
  }),
  csiDriver("fsx.csi.aws.com", { fsType: "", skipsNodeExpansion: true }),
  csiDriver("cinder.csi.openstack.org", {
    topology: ["topology.cinder.csi.openstack.org/zone"],
    capabilities: CLONES_AND_SNAPSHOTS,
  }),
  csiDriver("csi.vsphere.vmware.com", { capabilities: ["snapshots"] }),
  csiDriver("dobs.csi.digitalocean.com", {
    topology: ["region"],
    access: digitalOceanAccess,
    capabilities: ["snapshots"],
  }),
  csiDriver("linodebs.csi.linode.com", { topology: ["topology.linode.com/region"], capabilities: ["clones"] }),
  csiDriver("csi.hetzner.cloud", { topology: ["csi.hetzner.cloud/location"], access: hetznerAccess }),
  csiDriver(HOSTPATH_DRIVER, {
    topology: [HOSTPATH_NODE_LABEL, HOSTNAME_LABEL],
    isDirectory: true,
    // Source: csi-driver-host-path deploy/kubernetes-latest, a StatefulSet with one replica.
    isOnOneNode: true,
    rounds: false,
    ...sizeLimit(() => TiB),
    capabilities: CLONES_AND_SNAPSHOTS,
    mutable: { iops: "iops", throughput: "throughput" },
  }),
  csiDriver("driver.longhorn.io", { rounds: false, capabilities: CLONES_AND_SNAPSHOTS }),
  csiDriver("rook-ceph.rbd.csi.ceph.com", RBD),
  csiDriver("rook-ceph.cephfs.csi.ceph.com", {
    fsType: "",
    skipsNodeExpansion: true,
    capabilities: CLONES_AND_SNAPSHOTS,
  }),
  csiDriver("rbd.csi.ceph.com", RBD),
  csiDriver("cephfs.csi.ceph.com", { fsType: "", skipsNodeExpansion: true, capabilities: CLONES_AND_SNAPSHOTS }),
  csiDriver("nfs.csi.k8s.io", {
    fsType: "",
    rounds: false,
    skipsNodeExpansion: true,
    capabilities: CLONES_AND_SNAPSHOTS,
  }),
  LOCAL_PATH,
  { ...LOCAL_PATH, name: NODES_PROVISIONER, podName: "mockube-nodes" },
  {
    // minikube's storage-provisioner has only one node, so its volumes have no node affinity.
    name: "k8s.io/minikube-hostpath",
    podName: "minikube",
    isCsi: false,
    requiresAttach: false,
    provision: ({ claim }) => ({
      source: {
        hostPath: { path: `/tmp/hostpath-provisioner/${claim.metadata.namespace}/${claim.metadata.name}`, type: "" },
      },
      capacity: requestedSize(claim),
      annotations: { hostPathProvisionerIdentity: deriveUid("minikube-hostpath") },
    }),
  },
];

/** The type of a local-path volume, from the claim's annotation or else from its class. */
function localVolumeType(claim: PersistentVolumeClaim, storageClass: StorageClass): string | undefined {
  return claim.metadata.annotations?.volumeType ?? storageClass.metadata.annotations?.defaultVolumeType;
}

const BY_NAME: ReadonlyMap<string, DriverModel> = new Map(MODELS.map((model) => [model.name, model]));

/** The model with this name; undefined for a driver that is not simulated. */
export const findDriverModel = (name: string | undefined): DriverModel | undefined =>
  name === undefined ? undefined : BY_NAME.get(name);

/** Builds the source component of a driver's Events: `<driver>_<pod>_<uid>`. */
export const driverComponent = (driver: Pick<VolumeDriver, "name" | "podName">): string =>
  `${driver.name}_${driver.podName}_${deriveUid(`${driver.name}/identity`)}`;
