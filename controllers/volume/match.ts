/**
 * Matches claims to volumes. Pure. Source: component-helpers storage/volume FindMatchingVolume,
 * pkg/controller/volume/persistentvolume/index.go.
 */

import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type { Features } from "../../api/kinds/releases/types.js";
import { compareQuantity } from "../../api/machinery/quantity.js";
import { keyOf, type Node, type PersistentVolume, type PersistentVolumeClaim } from "../../client/api.js";
import type { Shortfall } from "../../client/explanations/refusals.js";
import { nodeSelectorMatches } from "../../client/helpers/nodes.js";
import { withDriverZones } from "../../client/helpers/topology-labels.js";
import { quantityToNumber } from "./amount.js";
import { claimClass, volumeClass } from "./api.js";

/** Whether the volume's claimRef refers to this claim. The UIDs are compared only if the claimRef has one. */
export function isVolumeBoundToClaim(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const ref = volume.spec.claimRef;
  if (!ref || ref.name !== claim.metadata.name || ref.namespace !== claim.metadata.namespace) return false;
  return !ref.uid || ref.uid === claim.metadata.uid;
}

export const requestedStorage = (claim: PersistentVolumeClaim): string =>
  claim.spec.resources?.requests?.storage ?? "0";
export const volumeCapacity = (volume: PersistentVolume): string => volume.spec.capacity?.storage ?? "0";

export const volumeModeMismatch = (claim: PersistentVolumeClaim, volume: PersistentVolume): boolean =>
  (claim.spec.volumeMode ?? "Filesystem") !== (volume.spec.volumeMode ?? "Filesystem");

const hasSameAttributesClass = (claim: PersistentVolumeClaim, volume: PersistentVolume): boolean =>
  (claim.spec.volumeAttributesClassName ?? "") === (volume.spec.volumeAttributesClassName ?? "");

const hasAccessModes = (claim: PersistentVolumeClaim, volume: PersistentVolume): boolean =>
  (claim.spec.accessModes ?? []).every((mode) => volume.spec.accessModes?.includes(mode));

/**
 * Whether a node's labels satisfy the volume's node affinity. Any node satisfies its `matchFields`.
 * Source: component-helpers storage/volume CheckNodeAffinity.
 */
export function volumeFitsNode(volume: PersistentVolume, labels: Readonly<Record<string, string>>): boolean {
  const required = volume.spec.nodeAffinity?.required;
  return !required || nodeSelectorMatches(required, { name: "", labels: withDriverZones(labels) });
}

interface MatchOptions {
  /** For the scheduler: the node that must be able to use the volume. */
  readonly node?: Node;
  /** Names of volumes that are already chosen for other claims. */
  readonly excluded?: ReadonlySet<string>;
  /**
   * Set for a WaitForFirstConsumer claim. Unless `node` is given, such a claim matches only a volume that is pre-bound
   * to it.
   */
  readonly delayBinding?: boolean;
}

const isReservedForOther = (claim: PersistentVolumeClaim, volume: PersistentVolume): boolean =>
  !!volume.spec.claimRef && !isVolumeBoundToClaim(volume, claim);
const isTooSmall = (volume: PersistentVolume, requestedBytes: number): boolean =>
  quantityToNumber(volumeCapacity(volume)) < requestedBytes;
const hasSameClass = (claim: PersistentVolumeClaim, volume: PersistentVolume): boolean =>
  volumeClass(volume) === claimClass(claim);

/** The first of the smallest suitable volumes. Only a volume that would be an improvement is tested. */
function smallestVolume(
  volumes: readonly PersistentVolume[],
  isSuitable: (volume: PersistentVolume) => boolean,
): PersistentVolume | undefined {
  let best: { readonly volume: PersistentVolume; readonly bytes: number } | undefined;
  for (const volume of volumes) {
    const bytes = quantityToNumber(volumeCapacity(volume));
    if ((!best || bytes < best.bytes) && isSuitable(volume)) best = { volume, bytes };
  }
  return best?.volume;
}

/**
 * Returns the volume that is pre-bound to the claim, or else the smallest that fits. Access modes are compared only if
 * `options.node` is set; `findBestMatch` compares them for the binder.
 */
export function findMatchingVolume(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
  options: MatchOptions = {},
): PersistentVolume | undefined {
  const { node, excluded, delayBinding } = options;
  const requestedBytes = quantityToNumber(requestedStorage(claim));
  const isCompatible = (volume: PersistentVolume): boolean =>
    !volume.metadata.deletionTimestamp &&
    !excluded?.has(volume.metadata.name ?? "") &&
    !volumeModeMismatch(claim, volume) &&
    hasSameAttributesClass(claim, volume) &&
    !isTooSmall(volume, requestedBytes);
  const isReachable = (volume: PersistentVolume): boolean =>
    !node || volumeFitsNode(volume, node.metadata.labels ?? {});

  const preBound = volumes.find((volume) => isVolumeBoundToClaim(volume, claim) && isCompatible(volume));
  if (preBound) return isReachable(preBound) ? preBound : undefined;
  if (delayBinding && !node) return undefined;

  const selector = claim.spec.selector && labelSelectorAsSelector(claim.spec.selector);
  return smallestVolume(
    volumes,
    (volume) =>
      !volume.spec.claimRef &&
      volume.status?.phase === "Available" &&
      hasSameClass(claim, volume) &&
      isCompatible(volume) &&
      (!selector || selector.matches(volume.metadata.labels)) &&
      (!node || hasAccessModes(claim, volume)) &&
      isReachable(volume),
  );
}

/**
 * Finds the best volume for a claim. Among the volumes that fit, it prefers those with the fewest access modes, and
 * then the smallest.
 */
export function findBestMatch(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
  delayBinding: boolean,
): PersistentVolume | undefined {
  const usable = volumes.filter((volume) => hasAccessModes(claim, volume));
  // There are fewer than ten access modes, so these ranks sort as text.
  const ranks = usable.map(({ spec }) => {
    const modes = [...new Set(spec.accessModes)].sort();
    return `${modes.length} ${modes}`;
  });
  for (const rank of [...new Set(ranks)].sort()) {
    const peers = usable.filter((_, i) => ranks[i] === rank);
    const match = findMatchingVolume(claim, peers, { delayBinding });
    if (match) return match;
  }
  return undefined;
}

/**
 * Returns the reason why a volume does not satisfy the claim that requests it by name, if any. Source: pv_controller.go
 * checkVolumeSatisfyClaim.
 */
export function volumeMismatch(
  volume: PersistentVolume,
  claim: PersistentVolumeClaim,
  features: Features,
): string | undefined {
  if (volume.metadata.deletionTimestamp) return `the volume is marked for deletion "${volume.metadata.name}"`;
  const lacksSpace = features.ExactRequestedVolumeSize
    ? compareQuantity(volumeCapacity(volume) ?? "0", requestedStorage(claim) ?? "0") < 0
    : isTooSmall(volume, quantityToNumber(requestedStorage(claim)));
  if (lacksSpace) return "requested PV is too small";
  if (!hasSameClass(claim, volume)) return "storageClassName does not match";
  if (!hasSameAttributesClass(claim, volume)) return "volumeAttributesClassName does not match";
  if (volumeModeMismatch(claim, volume)) return "incompatible volumeMode";
  if (!hasAccessModes(claim, volume)) return "incompatible accessMode";
  return undefined;
}

/** Lists all that keeps a volume from matching a claim, apart from its node affinity. Values are written as in YAML. */
export function findMismatches(claim: PersistentVolumeClaim, volume: PersistentVolume): Shortfall[] {
  const mismatches: Shortfall[] = [];
  const add = (rule: string, needed?: string, found?: string) =>
    mismatches.push({ rule, needed: needed || '""', found: found || '""' });
  const { spec } = claim;
  const { claimRef, accessModes, volumeMode, volumeAttributesClassName } = volume.spec;
  const { labels = {} } = volume.metadata;
  const isPreBound = isVolumeBoundToClaim(volume, claim);
  const selector = isPreBound || spec.volumeName || !spec.selector ? undefined : labelSelectorAsSelector(spec.selector);

  if (!isPreBound && !hasSameClass(claim, volume)) add("storageClassName", claimClass(claim), volumeClass(volume));
  if (!hasAccessModes(claim, volume)) add("accessModes", `[${spec.accessModes}]`, `[${accessModes}]`);
  if (isTooSmall(volume, quantityToNumber(requestedStorage(claim))))
    add("resources.requests.storage", requestedStorage(claim), volumeCapacity(volume));
  if (volumeModeMismatch(claim, volume)) add("volumeMode", spec.volumeMode, volumeMode);
  if (!hasSameAttributesClass(claim, volume))
    add("volumeAttributesClassName", spec.volumeAttributesClassName, volumeAttributesClassName);
  if (selector && !selector.matches(labels)) add("selector", `${selector}`, JSON.stringify(labels));
  if (isReservedForOther(claim, volume))
    add("claimRef", keyOf(claim), `${claimRef?.namespace}/${claimRef?.name} (${volume.status?.phase})`);
  return mismatches;
}
