/** Finds what uses claims and volumes, and what became of volumes without a claim. Pure. */
import type { Scene } from "../history/history.js";
import { type ClaimSummary, keyOf, parseSummaryKey, type VolumeSummary } from "../history/summary.js";

export type ClaimCondition = "bound" | "lost" | "leaving" | "waitsForPod" | "unbound";
export type VolumeCondition = "kept" | "free" | "reserved" | "failed" | "leaving";

export interface ClaimPicture {
  readonly key: string;
  readonly claim: ClaimSummary;
  readonly condition: ClaimCondition;
  /** The keys of the pods that use it. */
  readonly pods: readonly string[];
}

/** A volume that no claim is bound to. */
export interface UnboundVolume {
  readonly key: string;
  readonly volume: VolumeSummary;
  readonly condition: VolumeCondition;
}

export interface VolumesPicture {
  readonly claims: readonly ClaimPicture[];
  readonly loose: readonly UnboundVolume[];
}

/** Sorts `data-web-10` after `data-web-2`. An Intl.Collator takes about three times as long. */
function inOrder<T>(all: readonly T[], nameOf: (item: T) => string): T[] {
  const named = all.map((item) => ({
    one: item,
    order: nameOf(item).replace(/\d+/g, (digits) => digits.padStart(10, "0")),
  }));
  return named.sort((a, b) => (a.order < b.order ? -1 : 1)).map(({ one: item }) => item);
}

function conditionOf(
  scene: Scene,
  { deleting, status, storageClass = "" }: ClaimSummary,
  pods: readonly string[],
): ClaimCondition {
  if (deleting) return "leaving";
  if (status === "Bound") return "bound";
  if (status === "Lost") return "lost";
  const by = scene.get(keyOf("StorageClass", "", storageClass));
  return by?.kind === "StorageClass" && by.waitsForPod && pods.length === 0 ? "waitsForPod" : "unbound";
}

function conditionOfLoose({ deleting, status, claim }: VolumeSummary): VolumeCondition {
  if (deleting) return "leaving";
  if (status === "Failed") return "failed";
  if (status === "Available" || status === "Pending") return claim ? "reserved" : "free";
  return "kept";
}

export function volumesIn(scene: Scene, isShown: (namespace: string) => boolean): VolumesPicture {
  const users = new Map<string, string[]>();
  const claims: [string, ClaimSummary][] = [];
  const volumes: [string, VolumeSummary][] = [];
  const taken = new Set<string>();
  for (const [key, glimpse] of scene) {
    if (glimpse.kind === "Pod")
      for (const name of glimpse.claims) {
        const claim = keyOf("PersistentVolumeClaim", glimpse.namespace, name);
        const own = users.get(claim) ?? [];
        users.set(claim, own);
        own.push(key);
      }
    else if (glimpse.kind === "PersistentVolume") volumes.push([key, glimpse]);
    else if (glimpse.kind === "PersistentVolumeClaim") {
      if (glimpse.volume) taken.add(glimpse.volume);
      if (isShown(glimpse.namespace)) claims.push([key, glimpse]);
    }
  }
  const pictures = claims.map(([key, claim]): ClaimPicture => {
    const pods = inOrder(users.get(key) ?? [], (pod) => pod);
    return { key, claim, condition: conditionOf(scene, claim, pods), pods };
  });
  const loose = volumes
    .filter(([, { name, claim }]) => !taken.has(name) && isShown(parseSummaryKey(claim ?? "").namespace))
    .map(([key, volume]): UnboundVolume => ({ key, volume, condition: conditionOfLoose(volume) }));
  return {
    claims: inOrder(pictures, ({ key }) => key),
    loose: inOrder(loose, ({ key, volume }) => volume.claim ?? key),
  };
}
