/**
 * Finds the nodes on which a pod's claims can be bound or provisioned. Source:
 * pkg/scheduler/framework/plugins/volumebinding, volumerestrictions, volumezone.
 */

import { BETA_REGION_LABEL, BETA_ZONE_LABEL, REGION_LABEL, ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import { BETA_TO_GA } from "../../api/kinds/validation/node-labels.js";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../client/api.js";
import { withDriverZones } from "../../client/helpers/topology-labels.js";
import { quantityToNumber } from "../volume/amount.js";
import {
  annotation,
  BIND_COMPLETED_ANNOTATION,
  claimClass,
  claimIsForPod,
  claimNameOf,
  hasAnnotation,
  NO_PROVISIONER,
  SELECTED_NODE_ANNOTATION,
  type StorageClass,
} from "../volume/api.js";
import { findMatchingVolume, requestedStorage, volumeFitsNode } from "../volume/match.js";
import { hasEnoughCapacity } from "./capacity.js";
import type { VolumeListers } from "./listers.js";
import type { NodeInfo } from "./node-info.js";

export interface PodClaims {
  readonly bound: readonly PersistentVolumeClaim[];
  /** The bound claims that the pod names directly. VolumeZone ignores the claims of ephemeral volumes. */
  readonly named: readonly PersistentVolumeClaim[];
  /** Unbound claims that wait until their pod has a node. */
  readonly delayed: readonly PersistentVolumeClaim[];
  /** Whether another pod uses one of the ReadWriteOncePod claims. */
  readonly hasReadWriteOncePodConflict: boolean;
}

export const isFullyBound = (claim: PersistentVolumeClaim): boolean =>
  !!claim.spec.volumeName && hasAnnotation(claim, BIND_COMPLETED_ANNOTATION);

const waitsForFirstConsumer = (claim: PersistentVolumeClaim, listers: VolumeListers): boolean =>
  !claim.spec.volumeName && listers.storageClass(claimClass(claim))?.volumeBindingMode === "WaitForFirstConsumer";

/** Why a pod's claims rule out every node. */
interface ClaimRejection {
  readonly reason: string;
  /** Set if a PersistentVolume is missing. */
  readonly isVolumeMissing?: true;
}

/**
 * Runs the checks of the VolumeRestrictions plugin. They cover only claims that the pod names directly, and not
 * ephemeral volumes.
 */
function checkVolumeRestrictions(
  pod: Pod,
  listers: VolumeListers,
): Pick<PodClaims, "hasReadWriteOncePodConflict"> | ClaimRejection {
  const namespace = pod.metadata.namespace ?? "";
  let hasReadWriteOncePodConflict = false;
  for (const volume of pod.spec.volumes ?? []) {
    const name = volume.persistentVolumeClaim?.claimName;
    if (name === undefined) continue;
    const claim = listers.claim(namespace, name);
    if (!claim) return { reason: `persistentvolumeclaim "${name}" not found` };
    if (claim.spec.accessModes?.includes("ReadWriteOncePod") && listers.claimInUse(`${namespace}/${name}`))
      hasReadWriteOncePodConflict = true;
  }
  return { hasReadWriteOncePodConflict };
}

/** Looks up the claim of one of the pod's volumes, and checks that the pod can use the claim. */
function findUsableClaim(
  pod: Pod,
  volume: Volume,
  name: string,
  listers: VolumeListers,
): { readonly claim: PersistentVolumeClaim } | ClaimRejection {
  const namespace = pod.metadata.namespace ?? "";
  const claim = listers.claim(namespace, name);
  if (!claim)
    return { reason: `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"` };
  if (claim.status?.phase === "Lost")
    return {
      reason: `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${claim.spec.volumeName ?? ""}"`,
    };
  if (claim.metadata.deletionTimestamp) return { reason: `persistentvolumeclaim "${name}" is being deleted` };
  if (volume.ephemeral && !claimIsForPod(pod, claim))
    return {
      reason: `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name} (pod is not owner)`,
    };
  return { claim };
}

/** Like the VolumeZone plugin, rejects the pod if a bound volume does not exist. */
function checkBoundVolumesExist(
  bound: readonly PersistentVolumeClaim[],
  listers: VolumeListers,
): ClaimRejection | undefined {
  for (const claim of bound) {
    const name = claim.spec.volumeName ?? "";
    if (!listers.volume(name)) return { reason: `persistentvolume "${name}" not found`, isVolumeMissing: true };
  }
  return undefined;
}

/**
 * Splits the pod's claims into those that are bound and those that wait for a node. If a claim rules out every node,
 * returns the reason instead.
 */
export function podClaims(pod: Pod, listers: VolumeListers): PodClaims | ClaimRejection {
  const restrictions = checkVolumeRestrictions(pod, listers);
  if ("reason" in restrictions) return restrictions;

  const bound: PersistentVolumeClaim[] = [];
  const named: PersistentVolumeClaim[] = [];
  const delayed: PersistentVolumeClaim[] = [];
  let hasUnboundImmediateClaim = false;
  for (const volume of pod.spec.volumes ?? []) {
    const name = claimNameOf(pod, volume);
    if (name === undefined) continue;
    const lookup = findUsableClaim(pod, volume, name, listers);
    if ("reason" in lookup) return lookup;
    const { claim } = lookup;
    if (isFullyBound(claim)) bound.push(claim);
    else if (waitsForFirstConsumer(claim, listers)) delayed.push(claim);
    else hasUnboundImmediateClaim = true;
    if (isFullyBound(claim) && !volume.ephemeral) named.push(claim);
  }
  if (hasUnboundImmediateClaim) return { reason: "pod has unbound immediate PersistentVolumeClaims" };

  return (
    checkBoundVolumesExist(named, listers) ?? {
      bound,
      named,
      delayed,
      hasReadWriteOncePodConflict: restrictions.hasReadWriteOncePodConflict,
    }
  );
}

/**
 * How a pod's unbound claims would get their volumes on one node. `bindings` use existing volumes, and `provisions`
 * need new ones.
 */
export interface VolumeChoice {
  readonly bindings: readonly { readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume }[];
  readonly provisions: readonly PersistentVolumeClaim[];
}

export const NO_CHOICE: VolumeChoice = { bindings: [], provisions: [] };

const NODE_CONFLICT = "node(s) didn't match PersistentVolume's node affinity";
const BIND_CONFLICT = "node(s) didn't find available persistent volumes to bind";
const VOLUME_MISSING = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)";
const NOT_ENOUGH_STORAGE = "node(s) did not have enough free storage";

/**
 * Whether node labels satisfy a class's allowedTopologies. An empty list matches every node, but an empty term matches
 * none. Source: MatchTopologySelectorTerms.
 */
function topologyAllows(storageClass: StorageClass, labels: Readonly<Record<string, string>>): boolean {
  const terms = storageClass.allowedTopologies;
  if (!terms?.length) return true;
  return terms.some((term) => {
    const expressions = term.matchLabelExpressions ?? [];
    return (
      expressions.length > 0 &&
      expressions.every(
        (requirement) =>
          labels[requirement.key] !== undefined && (requirement.values ?? []).includes(labels[requirement.key]),
      )
    );
  });
}

function findBoundProblem(bound: PodClaims["bound"], node: NodeInfo, listers: VolumeListers): string | undefined {
  for (const { spec } of bound) {
    const volume = listers.volume(spec.volumeName ?? "");
    if (!volume || !volumeFitsNode(volume, node.labels)) return volume ? NODE_CONFLICT : VOLUME_MISSING;
  }
  return undefined;
}

function findProvisioningProblem(
  { provisions }: VolumeChoice,
  { labels }: NodeInfo,
  listers: VolumeListers,
): string | undefined {
  for (const claim of provisions) {
    const storageClass = listers.storageClass(claimClass(claim));
    const canProvision = storageClass?.provisioner && storageClass.provisioner !== NO_PROVISIONER;
    if (!canProvision || !topologyAllows(storageClass, withDriverZones(labels))) return BIND_CONFLICT;
    if (!hasEnoughCapacity(claim, storageClass, labels, listers)) return NOT_ENOUGH_STORAGE;
  }
  return undefined;
}

const isBeingProvisioned = (claim: PersistentVolumeClaim): boolean => hasAnnotation(claim, SELECTED_NODE_ANNOTATION);
const byRequest = (a: PersistentVolumeClaim, b: PersistentVolumeClaim): number =>
  quantityToNumber(requestedStorage(a)) - quantityToNumber(requestedStorage(b));

/** Hands out the existing volumes, to the smallest request first. */
function assignVolumes(delayed: PodClaims["delayed"], { node }: NodeInfo, listers: VolumeListers): VolumeChoice {
  if (delayed.length === 0) return NO_CHOICE;
  const bindings: VolumeChoice["bindings"][number][] = [];
  const provisions = delayed.filter(isBeingProvisioned);
  const excluded = new Set<string>();
  for (const claim of delayed.filter((other) => !isBeingProvisioned(other)).sort(byRequest)) {
    const volume = findMatchingVolume(claim, listers.volumesFor(claim), { node, excluded, delayBinding: true });
    if (volume) {
      bindings.push({ claim, volume });
      excluded.add(volume.metadata.name ?? "");
    } else provisions.push(claim);
  }
  return { bindings, provisions };
}

/** The VolumeBinding filter: returns the volumes to bind or provision on a node, or the reasons why it does not fit. */
export function chooseVolumes(
  claims: PodClaims,
  node: NodeInfo,
  listers: VolumeListers,
): VolumeChoice | { readonly reasons: string[] } {
  const boundProblem = findBoundProblem(claims.bound, node, listers);
  const isPromisedElsewhere = claims.delayed.some(
    (claim) => (annotation(claim, SELECTED_NODE_ANNOTATION) ?? node.name) !== node.name,
  );
  const choice = isPromisedElsewhere ? NO_CHOICE : assignVolumes(claims.delayed, node, listers);
  const delayedProblem = isPromisedElsewhere ? BIND_CONFLICT : findProvisioningProblem(choice, node, listers);
  if (!boundProblem && !delayedProblem) return choice;
  return { reasons: [boundProblem, delayedProblem].filter((reason) => reason !== undefined) };
}

export const ZONE_LABELS = [ZONE_LABEL, REGION_LABEL, BETA_ZONE_LABEL, BETA_REGION_LABEL] as const;

/**
 * Whether a bound volume's zone labels exclude the node (the VolumeZone filter). A label can list several zones, joined
 * by `__`, and is ignored if one of them is empty. A node without zone labels never conflicts.
 */
export function zonesConflict(claims: PodClaims, node: NodeInfo, listers: VolumeListers): boolean {
  if (claims.named.length === 0 || !ZONE_LABELS.some((key) => node.labels[key] !== undefined)) return false;
  for (const claim of claims.named) {
    const volume = listers.volume(claim.spec.volumeName ?? "");
    for (const key of ZONE_LABELS) {
      const zones = volume?.metadata.labels?.[key]?.split("__");
      if (zones === undefined || zones.includes("")) continue;
      const value = node.labels[key] ?? node.labels[BETA_TO_GA[key] ?? key];
      if (value === undefined || !zones.includes(value)) return true;
    }
  }
  return false;
}

/** The pod's volumes that name a disk directly, without a claim. */
export const inlineDisks = (pod: Pod): Volume[] =>
  (pod.spec.volumes ?? []).filter(
    (volume) => volume.gcePersistentDisk || volume.awsElasticBlockStore || volume.rbd || volume.iscsi,
  );

/** Whether one of the pod's inline disks conflicts with a disk of the other pods. */
export function hasDiskConflict(pod: Pod, otherPods: Iterable<{ readonly pod: Pod }>): boolean {
  const disks = inlineDisks(pod);
  if (disks.length === 0) return false;
  for (const other of otherPods) if (conflictsWithPod(disks, other.pod)) return true;
  return false;
}

const areBothReadOnly = (a: { readonly readOnly?: boolean }, b: { readonly readOnly?: boolean }): boolean =>
  Boolean(a.readOnly && b.readOnly);

function gceDisksConflict({ gcePersistentDisk: a }: Volume, { gcePersistentDisk: b }: Volume): boolean {
  if (!a || !b) return false;
  return a.pdName === b.pdName && !areBothReadOnly(a, b);
}

function ebsVolumesConflict({ awsElasticBlockStore: a }: Volume, { awsElasticBlockStore: b }: Volume): boolean {
  if (!a || !b) return false;
  return a.volumeID === b.volumeID;
}

function iscsiTargetsConflict({ iscsi: a }: Volume, { iscsi: b }: Volume): boolean {
  if (!a || !b) return false;
  return a.iqn === b.iqn && !areBothReadOnly(a, b);
}

function rbdImagesConflict({ rbd: a }: Volume, { rbd: b }: Volume): boolean {
  if (!a || !b) return false;
  if (a.image !== b.image || (a.pool ?? "rbd") !== (b.pool ?? "rbd")) return false;
  const shareMonitor = (a.monitors ?? []).some((monitor) => b.monitors?.includes(monitor));
  return shareMonitor && !areBothReadOnly(a, b);
}

const disksConflict = (a: Volume, b: Volume): boolean =>
  gceDisksConflict(a, b) || ebsVolumesConflict(a, b) || iscsiTargetsConflict(a, b) || rbdImagesConflict(a, b);

/**
 * Whether `other` uses one of `disks`. Except for EBS volumes, two pods may share a disk if both mount it read-only.
 */
function conflictsWithPod(disks: readonly Volume[], other: Pod): boolean {
  return (other.spec.volumes ?? []).some((volume) => disks.some((disk) => disksConflict(disk, volume)));
}
