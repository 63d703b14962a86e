/** Builds the view models of claims and unbound volumes. */
import type { ClusterSnapshot } from "../history/history.js";
import { type ClaimSummary, keyOf, parseSummaryKey, type VolumeSummary } from "../history/summary.js";

/**
 * The state of a claim: `leaving` while it is being deleted, or `waitsForPod` if its StorageClass binds it only when a
 * pod uses it.
 */
type ClaimCondition = "bound" | "lost" | "leaving" | "waitsForPod" | "unbound";
/**
 * The state of an unbound volume: `kept` after its claim was deleted, `reserved` for a named claim, or `leaving` while
 * it is being deleted.
 */
export type VolumeCondition = "kept" | "free" | "reserved" | "failed" | "leaving";

export interface ClaimModel {
  readonly key: string;
  readonly claim: ClaimSummary;
  readonly condition: ClaimCondition;
  /** The keys of the pods that use the claim. */
  readonly pods: readonly string[];
}

/** A volume that no claim is bound to. */
export interface UnboundVolume {
  readonly key: string;
  readonly volume: VolumeSummary;
  readonly condition: VolumeCondition;
}

export interface VolumesModel {
  readonly claims: readonly ClaimModel[];
  readonly unbound: readonly UnboundVolume[];
}

/** Sorts names naturally, so that `data-web-10` follows `data-web-2`. Intl.Collator is about three times slower. */
function sortNaturally<T>(items: readonly T[], nameOf: (item: T) => string): T[] {
  const sortable = items.map((item) => ({
    item,
    order: nameOf(item).replace(/\d+/g, (digits) => digits.padStart(10, "0")),
  }));
  return sortable.sort((a, b) => (a.order < b.order ? -1 : 1)).map(({ item }) => item);
}

function claimCondition(
  snapshot: ClusterSnapshot,
  { deleting, status, storageClass = "" }: ClaimSummary,
  pods: readonly string[],
): ClaimCondition {
  if (deleting) return "leaving";
  if (status === "Bound") return "bound";
  if (status === "Lost") return "lost";
  const classSummary = snapshot.get(keyOf("StorageClass", "", storageClass));
  return classSummary?.kind === "StorageClass" && classSummary.waitsForPod && pods.length === 0
    ? "waitsForPod"
    : "unbound";
}

function unboundVolumeCondition({ deleting, status, claim }: VolumeSummary): VolumeCondition {
  if (deleting) return "leaving";
  if (status === "Failed") return "failed";
  if (status === "Available" || status === "Pending") return claim ? "reserved" : "free";
  return "kept";
}

/** Maps the key of each claim to the keys of the pods that use it. */
function indexPodsByClaim(snapshot: ClusterSnapshot): Map<string, string[]> {
  const podsByClaim = new Map<string, string[]>();
  for (const [key, object] of snapshot) {
    if (object.kind !== "Pod") continue;
    for (const name of object.claims) {
      const claim = keyOf("PersistentVolumeClaim", object.namespace, name);
      const claimUsers = podsByClaim.get(claim) ?? [];
      podsByClaim.set(claim, claimUsers);
      claimUsers.push(key);
    }
  }
  return podsByClaim;
}

export function buildVolumesModel(snapshot: ClusterSnapshot, isShown: (namespace: string) => boolean): VolumesModel {
  const claims: [string, ClaimSummary][] = [];
  const volumes: [string, VolumeSummary][] = [];
  const boundVolumes = new Set<string>();
  for (const [key, object] of snapshot) {
    if (object.kind === "PersistentVolume") volumes.push([key, object]);
    else if (object.kind === "PersistentVolumeClaim") {
      if (object.volume) boundVolumes.add(object.volume);
      if (isShown(object.namespace)) claims.push([key, object]);
    }
  }

  const podsByClaim = indexPodsByClaim(snapshot);
  const claimModels = claims.map(([key, claim]): ClaimModel => {
    const pods = sortNaturally(podsByClaim.get(key) ?? [], (pod) => pod);
    return { key, claim, condition: claimCondition(snapshot, claim, pods), pods };
  });
  const unbound = volumes
    .filter(([, { name, claim }]) => !boundVolumes.has(name) && isShown(parseSummaryKey(claim ?? "").namespace))
    .map(([key, volume]): UnboundVolume => ({ key, volume, condition: unboundVolumeCondition(volume) }));
  return {
    claims: sortNaturally(claimModels, ({ key }) => key),
    unbound: sortNaturally(unbound, ({ key, volume }) => volume.claim ?? key),
  };
}
