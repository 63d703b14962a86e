/**
 * Enforces each CSI driver's limit on the number of volumes attached to a node. Source:
 * pkg/scheduler/framework/plugins/nodevolumelimits/csi.go.
 */
import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type * as storage from "../../api/kinds/schema/api/storage.v1.js";
import type { VolumeAttachment } from "../../client/api.js";
import {
  claimClass,
  claimIsForPod,
  claimNameOf,
  migratedDriver,
  type PersistentVolumeClaim,
  type Pod,
} from "../volume/api.js";
import type { NodeInfo } from "./node-info.js";
import type { VolumeListers } from "./volumes.js";

export type CSINode = storage.CSINode;

/** Looks up a node's CSINode, which has its drivers' volume limits, and its VolumeAttachments. */
export interface VolumeLimitListers {
  csiNode(node: string): CSINode | undefined;
  attachments(node: string): readonly VolumeAttachment[];
}

/** Maps unique volume names to their drivers. */
type CountedVolumes = Map<string, string>;

/**
 * The in-tree plugins whose volumes count toward the limit of the CSI driver that replaces the plugin. Source: utils.go
 * isCSIMigrationOn.
 */
const COUNTED_PLUGINS: ReadonlySet<string> = new Set([
  "kubernetes.io/aws-ebs",
  "kubernetes.io/gce-pd",
  "kubernetes.io/azure-disk",
  "kubernetes.io/cinder",
  "kubernetes.io/portworx-volume",
]);

/**
 * Returns a volume source's in-tree plugin and volume ID. azure-file and vsphere are left out, because attach limits
 * never apply to them.
 */
function inTreeVolume(
  source: core.PersistentVolumeSpec | core.Volume,
): readonly [plugin: string, id: string] | undefined {
  // An EBS volume may be named with its zone, `aws://zone/id`.
  if (source.awsElasticBlockStore)
    return ["kubernetes.io/aws-ebs", source.awsElasticBlockStore.volumeID.replace(/^aws:\/\/.*\//, "")];
  if (source.gcePersistentDisk) return ["kubernetes.io/gce-pd", source.gcePersistentDisk.pdName];
  if (source.azureDisk) return ["kubernetes.io/azure-disk", source.azureDisk.diskURI];
  if (source.cinder) return ["kubernetes.io/cinder", source.cinder.volumeID];
  if (source.portworxVolume) return ["kubernetes.io/portworx-volume", source.portworxVolume.volumeID];
  return undefined;
}

/** Whether a pod's volume may need to be attached. */
export const mayNeedAttaching = (pod: Pod, volume: core.Volume): boolean =>
  claimNameOf(pod, volume) !== undefined || inTreeVolume(volume) !== undefined;

const uniqueVolumeName = (driver: string, handle: string): string => `${driver}/${handle}`;

/** Counts an in-tree volume toward its CSI driver, unless the node has no CSINode. */
function addInTreeVolume(
  source: core.PersistentVolumeSpec | core.Volume,
  hasCsiNode: boolean,
  counted: CountedVolumes,
): void {
  const inTree = hasCsiNode && inTreeVolume(source);
  if (!inTree) return;
  const [plugin, volumeId] = inTree;
  const driver = migratedDriver(plugin);
  if (driver) counted.set(uniqueVolumeName(driver, volumeId), driver);
}

/**
 * Returns the CSI driver toward whose limit a claim without a PersistentVolume counts, according to its StorageClass.
 */
function driverOfUnboundClaim(
  claim: PersistentVolumeClaim,
  hasCsiNode: boolean,
  listers: VolumeListers,
): string | undefined {
  const provisioner = listers.storageClass(claimClass(claim))?.provisioner;
  if (!provisioner) return undefined;
  const replacementDriver = migratedDriver(provisioner);
  if (!replacementDriver) return provisioner;
  // A claim with an in-tree provisioner counts only if attach limits apply to that plugin and the node has a CSINode.
  return hasCsiNode && COUNTED_PLUGINS.has(provisioner) ? replacementDriver : undefined;
}

function addClaimVolume(
  claim: PersistentVolumeClaim,
  hasCsiNode: boolean,
  listers: VolumeListers,
  counted: CountedVolumes,
): void {
  const volume = claim.spec.volumeName ? listers.volume(claim.spec.volumeName) : undefined;
  if (!volume) {
    const driver = driverOfUnboundClaim(claim, hasCsiNode, listers);
    if (driver) counted.set(`claim ${claim.metadata.namespace}/${claim.metadata.name}`, driver);
    return;
  }
  const { csi } = volume.spec;
  if (csi) counted.set(uniqueVolumeName(csi.driver, csi.volumeHandle), csi.driver);
  else addInTreeVolume(volume.spec, hasCsiNode, counted);
}

/** The driver toward whose limit a claim counts on a node that has a CSINode. */
export function driverOfClaim(claim: PersistentVolumeClaim, listers: VolumeListers): string | undefined {
  const counted: CountedVolumes = new Map();
  addClaimVolume(claim, true, listers, counted);
  return [...counted.values()][0];
}

/**
 * Adds the pod's attachable volumes to `counted`. Skips a claim that is missing or belongs to another pod, because
 * other plugins reject the pod in those cases.
 */
function addPodVolumes(pod: Pod, hasCsiNode: boolean, listers: VolumeListers, counted: CountedVolumes): void {
  for (const volume of pod.spec.volumes ?? []) {
    const claimName = claimNameOf(pod, volume);
    if (claimName === undefined) {
      addInTreeVolume(volume, hasCsiNode, counted);
      continue;
    }
    const claim = listers.claim(pod.metadata.namespace ?? "", claimName);
    if (!claim) continue;
    const belongsToOtherPod = volume.ephemeral && !claimIsForPod(pod, claim);
    if (!belongsToOtherPod) addClaimVolume(claim, hasCsiNode, listers, counted);
  }
}

function addAttachedVolumes(
  attachments: readonly VolumeAttachment[],
  listers: VolumeListers,
  counted: CountedVolumes,
): void {
  for (const { spec } of attachments) {
    const volumeName = spec.source.persistentVolumeName;
    const csi = volumeName ? listers.volume(volumeName)?.spec.csi : undefined;
    if (csi && spec.attacher) counted.set(uniqueVolumeName(spec.attacher, csi.volumeHandle), spec.attacher);
  }
}

const countForDriver = (volumes: CountedVolumes, driver: string): number =>
  [...volumes.values()].filter((d) => d === driver).length;

/** The maximum number of attached volumes on a node, by driver. Drivers without a limit are omitted. */
function volumeLimits(csiNode: CSINode | undefined): ReadonlyMap<string, number> {
  const limits = new Map<string, number>();
  for (const { name, allocatable } of csiNode?.spec.drivers ?? [])
    if (allocatable?.count !== undefined) limits.set(name, allocatable.count);
  return limits;
}

/** Whether the pod's volumes, with those already on the node, exceed the limit of a driver. */
export function exceedsVolumeLimits(pod: Pod, node: NodeInfo, listers: VolumeListers): boolean {
  if (!pod.spec.volumes?.length) return false;
  const csiNode = listers.csiNode(node.name);
  const limits = volumeLimits(csiNode);
  if (limits.size === 0) return false;

  const neededVolumes: CountedVolumes = new Map();
  addPodVolumes(pod, csiNode !== undefined, listers, neededVolumes);
  if (neededVolumes.size === 0) return false;

  const attachments = listers.attachments(node.name);
  // Skip the exact count if even an overestimate of the node's volumes is within the lowest limit.
  if (node.volumeCountUpperBound + attachments.length + neededVolumes.size <= Math.min(...limits.values()))
    return false;

  const attached: CountedVolumes = new Map();
  for (const other of node.pods.values()) addPodVolumes(other.pod, csiNode !== undefined, listers, attached);
  for (const name of attached.keys()) neededVolumes.delete(name);
  // A volume that no pod uses any more still counts toward the limit until it is detached.
  addAttachedVolumes(attachments, listers, attached);

  return [...new Set(neededVolumes.values())].some((driver) => {
    const limit = limits.get(driver);
    return limit !== undefined && countForDriver(attached, driver) + countForDriver(neededVolumes, driver) > limit;
  });
}

/** Finds a CSI driver that the pod needs, that the node lacks, and that sets `preventPodSchedulingIfMissing`. */
export function findMissingDriver(pod: Pod, node: NodeInfo, listers: VolumeListers): string | undefined {
  const csiNode = listers.csiNode(node.name);
  const neededVolumes: CountedVolumes = new Map();
  addPodVolumes(pod, csiNode !== undefined, listers, neededVolumes);
  return [...neededVolumes.values()].find(
    (driver) =>
      listers.driver(driver)?.spec.preventPodSchedulingIfMissing &&
      !csiNode?.spec.drivers?.some(({ name }) => name === driver),
  );
}
