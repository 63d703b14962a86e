/** Finds an object's related objects: those that route to its pods, and those that the pods use. Pure. */
import type { ClusterSnapshot } from "../history/history.js";
import { keyOf } from "../history/summary.js";
import { buildIngressModels } from "./ingresses.js";
import { buildPolicyModels } from "./policies.js";
import { buildServiceModels } from "./services.js";
import { buildVolumesModel } from "./volumes.js";
import { buildWorkloadModels } from "./workloads.js";

const everywhere = (): boolean => true;

/** Maps each Service's key to a list of that key and the keys of its Ingresses. */
function ingressesByService(snapshot: ClusterSnapshot): ReadonlyMap<string, readonly string[]> {
  const entrances = new Map<string, string[]>();
  for (const { key, routes } of buildIngressModels(snapshot, everywhere))
    for (const { to } of routes) if (to) entrances.set(to, [...(entrances.get(to) ?? [to]), key]);
  return entrances;
}

/** Yields groups of related keys, one per pod, plus groups for objects without pods. */
function* relatedGroups(snapshot: ClusterSnapshot): Iterable<readonly string[]> {
  const entrances = ingressesByService(snapshot);
  // For each pod, the keys of the policies, Services and Ingresses in front of it.
  const upstream = new Map<string, string[]>();
  for (const { key, pods, allowed } of buildPolicyModels(snapshot, everywhere)) {
    yield [key, ...allowed];
    for (const pod of pods) upstream.set(pod, [...(upstream.get(pod) ?? []), key]);
  }
  for (const { key, endpoints } of buildServiceModels(snapshot, everywhere)) {
    const entrance = entrances.get(key) ?? [key];
    yield entrance;
    for (const pod of endpoints) upstream.set(pod.key, [...(upstream.get(pod.key) ?? []), ...entrance]);
  }

  const storageByClaim = new Map<string, readonly string[]>();
  const { claims, unbound } = buildVolumesModel(snapshot, everywhere);
  for (const { key, claim } of claims) {
    const storage = claim.volume ? [key, keyOf("PersistentVolume", "", claim.volume)] : [key];
    storageByClaim.set(key, storage);
    yield storage;
  }
  for (const { key, volume } of unbound) yield volume.claim ? [key, volume.claim] : [key];

  for (const { key, namespace, name, slots, retainedClaims } of buildWorkloadModels(snapshot, everywhere)) {
    const storageOf = (claim: { readonly name: string }): readonly string[] => {
      const of = keyOf("PersistentVolumeClaim", namespace, claim.name);
      return storageByClaim.get(of) ?? [of];
    };
    // Standalone pods are in an unnamed group, which has no workload.
    const top = name === "" ? [] : [key];
    yield top;
    for (const claim of retainedClaims) yield [...top, ...storageOf(claim)];
    for (const { key: own, pod, claims: used } of slots) {
      const ownerAndNode = [...(pod?.owner ? [pod.owner] : []), ...(pod?.node ? [keyOf("Node", "", pod.node)] : [])];
      yield [...top, own, ...ownerAndNode, ...used.flatMap(storageOf), ...(upstream.get(own) ?? [])];
    }
  }
}

/**
 * Returns the keys of an object and its related objects, except others of its own kind. Empty if the page does not draw
 * it.
 */
export const relatedTo = (snapshot: ClusterSnapshot, key: string): ReadonlySet<string> => relatedFinder(snapshot)(key);

/** Like `relatedTo`, for repeated lookups in one snapshot, which is scanned only once. */
export function relatedFinder(snapshot: ClusterSnapshot): (key: string) => ReadonlySet<string> {
  let lists: readonly (readonly string[])[] | undefined;
  return (key) => {
    lists ??= [...relatedGroups(snapshot)];
    const kind = key.slice(0, key.indexOf("/") + 1);
    const relatedKeys = new Set<string>();
    for (const group of lists)
      if (group.includes(key))
        for (const other of group) if (other === key || !other.startsWith(kind)) relatedKeys.add(other);
    return relatedKeys;
  };
}
