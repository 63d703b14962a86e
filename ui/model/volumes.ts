/**
 * Builds the view models of claims and unbound volumes, from what their objects say. What is wrong with one, and what
 * becomes of its files, is for the server's diagnosis to say (`withProblems`).
 */
import type { ClusterSnapshot } from "../history/history.js";
import { type ClaimSummary, keyOf, parseSummaryKey, type VolumeSummary } from "../history/summary.js";
import type { ClaimCondition } from "../protocol/problems.js";
import type { Texts } from "../texts/index.js";

export interface ClaimModel {
  readonly key: string;
  readonly claim: ClaimSummary;
  /** As in `kubectl get`: the phase, or `Terminating`. */
  readonly status: string;
  /** Whether it is pending only because its StorageClass binds it when a pod uses it. */
  readonly waitsForPod: boolean;
  /** What the diagnosis finds wrong with a bound claim. Set by `withProblems`. */
  readonly condition?: ClaimCondition | undefined;
  /** The keys of the pods that use the claim. */
  readonly pods: readonly string[];
}

/** A volume that no claim is bound to. */
export interface UnboundVolume {
  readonly key: string;
  readonly volume: VolumeSummary;
  /** As in `kubectl get`: the phase, or `Terminating`. */
  readonly status: string;
}

/** An item in the response to `GET /mockube/problems/usage`. */
export interface MeasuredVolume {
  readonly name: string;
  readonly usedBytes: number;
  readonly capacityBytes: number;
}

export const formatPercent = (usedBytes: number, capacityBytes: number): string =>
  `${Math.round((100 * usedBytes) / Math.max(1, capacityBytes))} %`;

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

export const statusOf = ({ deleting, status }: ClaimSummary | VolumeSummary): string =>
  deleting ? "Terminating" : status;

/** A bound claim with a problem goes by that problem, because its phase would look healthy. */
export function claimStateLabel({ status, condition }: Pick<ClaimModel, "status" | "condition">, texts: Texts): string {
  if (status !== "Bound") return status;
  return condition ? texts.claimConditions[condition] : texts.bound;
}

function bindsOnFirstUse(snapshot: ClusterSnapshot, { storageClass = "" }: ClaimSummary): boolean {
  const classSummary = snapshot.get(keyOf("StorageClass", "", storageClass));
  return classSummary?.kind === "StorageClass" && classSummary.waitsForPod === true;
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
    const status = statusOf(claim);
    const waitsForPod = status === "Pending" && pods.length === 0 && bindsOnFirstUse(snapshot, claim);
    return { key, claim, status, waitsForPod, pods };
  });
  const unbound = volumes
    .filter(([, { name, claim }]) => !boundVolumes.has(name) && isShown(parseSummaryKey(claim ?? "").namespace))
    .map(([key, volume]): UnboundVolume => ({ key, volume, status: statusOf(volume) }));
  return {
    claims: sortNaturally(claimModels, ({ key }) => key),
    unbound: sortNaturally(unbound, ({ key, volume }) => volume.claim ?? key),
  };
}
