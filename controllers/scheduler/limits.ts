/**
 * Enforces each CSI driver's limit on the number of volumes attached to a node. Source:
 * pkg/scheduler/framework/plugins/nodevolumelimits/csi.go.
 */
import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type { PersistentVolumeClaim, Pod, VolumeAttachment } from "../../client/api.js";
import { migratedDriver } from "../../client/helpers/attachable-volumes.js";
import { claimClass, claimIsForPod, claimNameOf } from "../volume/api.js";
import { inTreeVolume } from "./attachable.js";
import type { VolumeListers } from "./listers.js";
import type { NodeInfo } from "./node-info.js";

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

/** A volume as it counts toward a limit. */
interface CountedVolume {
  readonly driver: string;
  /** Unique within the driver. */
  readonly id: string;
  /** Set for the volume of an in-tree plugin, which counts only on a node that has a CSINode. */
  readonly isMigrated?: true;
}

const idOfHandle = (handle: string): string => `handle ${handle}`;

function countedInTree(source: core.PersistentVolumeSpec | core.Volume): CountedVolume | undefined {
  const inTree = inTreeVolume(source);
  const driver = inTree && migratedDriver(inTree[0]);
  return driver ? { driver, id: idOfHandle(inTree[1]), isMigrated: true } : undefined;
}

/** A claim counts as its volume, or else as the volume that its class will provision. */
function countedClaim(claim: PersistentVolumeClaim, listers: VolumeListers): CountedVolume | undefined {
  const spec = claim.spec.volumeName ? listers.volume(claim.spec.volumeName)?.spec : undefined;
  if (spec) return spec.csi ? { driver: spec.csi.driver, id: idOfHandle(spec.csi.volumeHandle) } : countedInTree(spec);

  const provisioner = listers.storageClass(claimClass(claim))?.provisioner;
  if (!provisioner) return undefined;
  const id = `claim ${claim.metadata.namespace}/${claim.metadata.name}`;
  const driver = migratedDriver(provisioner);
  if (!driver) return { driver: provisioner, id };
  return COUNTED_PLUGINS.has(provisioner) ? { driver, id, isMigrated: true } : undefined;
}

function countedVolumes(pod: Pod, listers: VolumeListers): CountedVolume[] {
  return (pod.spec.volumes ?? [])
    .map((volume) => {
      const name = claimNameOf(pod, volume);
      if (name === undefined) return countedInTree(volume);
      const claim = listers.claim(pod.metadata.namespace ?? "", name);
      return claim && (!volume.ephemeral || claimIsForPod(pod, claim)) ? countedClaim(claim, listers) : undefined;
    })
    .filter((volume) => volume !== undefined);
}

const idsFor = (driver: string, volumes: readonly CountedVolume[]): Set<string> =>
  new Set(volumes.filter((volume) => volume.driver === driver).map(({ id }) => id));

function attachedIds(driver: string, attachments: readonly VolumeAttachment[], listers: VolumeListers): string[] {
  return attachments.flatMap(({ spec }) => {
    const csi = spec.attacher === driver && listers.volume(spec.source.persistentVolumeName ?? "")?.spec.csi;
    return csi ? idOfHandle(csi.volumeHandle) : [];
  });
}

/** The driver toward whose limit a claim counts on a node that has a CSINode. */
export function driverOfClaim(claim: PersistentVolumeClaim, listers: VolumeListers): string | undefined {
  return countedClaim(claim, listers)?.driver;
}

/** Whether the pod's volumes, with those already on the node, exceed the limit of a driver. */
export function exceedsVolumeLimits(pod: Pod, node: NodeInfo, listers: VolumeListers): boolean {
  const drivers = listers.csiNode(node.name)?.spec.drivers;
  if (!drivers?.some(({ allocatable }) => allocatable?.count !== undefined)) return false;
  const wanted = countedVolumes(pod, listers);
  if (wanted.length === 0) return false;

  const attachments = listers.attachments(node.name);
  const upperBound = node.volumeCountUpperBound + attachments.length + wanted.length;
  let inUse: readonly CountedVolume[] | undefined;
  return drivers.some(({ name, allocatable }) => {
    const limit = allocatable?.count ?? Number.POSITIVE_INFINITY;
    if (upperBound <= limit || !wanted.some(({ driver }) => driver === name)) return false;
    inUse ??= [...node.pods.values()].flatMap((other) => countedVolumes(other.pod, listers));
    const used = idsFor(name, inUse);
    const added = [...idsFor(name, wanted)].filter((id) => !used.has(id)).length;
    return added > 0 && added + new Set([...used, ...attachedIds(name, attachments, listers)]).size > limit;
  });
}

/** Finds a CSI driver that the pod needs, that the node lacks, and that sets `preventPodSchedulingIfMissing`. */
export function findMissingDriver(pod: Pod, node: NodeInfo, listers: VolumeListers): string | undefined {
  const csiNode = listers.csiNode(node.name);
  return countedVolumes(pod, listers).find(({ driver, isMigrated }) => {
    const isMissing = csiNode ? !csiNode.spec.drivers?.some(({ name }) => name === driver) : !isMigrated;
    return isMissing && listers.driver(driver)?.spec.preventPodSchedulingIfMissing;
  })?.driver;
}
