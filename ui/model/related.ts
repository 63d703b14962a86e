/** Finds an object's related objects: those that route to its pods, and those that the pods use. Pure. */
import type { ClusterSnapshot } from "../history/history.js";
import { keyOf } from "../history/summary.js";
import { buildIngressModels } from "./ingresses.js";
import { buildPolicyModels } from "./policies.js";
import { buildServiceModels } from "./services.js";
import { buildVolumesModel } from "./volumes.js";
import { buildWorkloadModels } from "./workloads.js";

const anyNamespace = (): boolean => true;

/** For each Service that an Ingress routes to, returns the Service's key followed by the keys of its Ingresses. */
function ingressesByService(snapshot: ClusterSnapshot): ReadonlyMap<string, readonly string[]> {
  const routingKeysByService = new Map<string, string[]>();
  for (const { key, routes } of buildIngressModels(snapshot, anyNamespace))
    for (const { to } of routes) if (to) routingKeysByService.set(to, [...(routingKeysByService.get(to) ?? [to]), key]);
  return routingKeysByService;
}

/**
 * Yields groups of keys whose objects are all related to each other. There is one group per pod, and further groups
 * cover objects that have no pods.
 */
function* relatedGroups(snapshot: ClusterSnapshot): Iterable<readonly string[]> {
  const routingKeysByService = ingressesByService(snapshot);
  // For each pod, the keys of the NetworkPolicies, Services and Ingresses that control traffic to it.
  const routingKeysByPod = new Map<string, string[]>();
  for (const { key, pods, allowed } of buildPolicyModels(snapshot, anyNamespace)) {
    yield [key, ...allowed];
    for (const pod of pods) routingKeysByPod.set(pod, [...(routingKeysByPod.get(pod) ?? []), key]);
  }
  for (const { key, endpoints } of buildServiceModels(snapshot, anyNamespace)) {
    const routingKeys = routingKeysByService.get(key) ?? [key];
    yield routingKeys;
    for (const pod of endpoints)
      routingKeysByPod.set(pod.key, [...(routingKeysByPod.get(pod.key) ?? []), ...routingKeys]);
  }

  const storageByClaim = new Map<string, readonly string[]>();
  const { claims, unbound } = buildVolumesModel(snapshot, anyNamespace);
  for (const { key, claim } of claims) {
    const storage = claim.volume ? [key, keyOf("PersistentVolume", "", claim.volume)] : [key];
    storageByClaim.set(key, storage);
    yield storage;
  }
  for (const { key, volume } of unbound) yield volume.claim ? [key, volume.claim] : [key];

  for (const { key, namespace, name, slots, retainedClaims } of buildWorkloadModels(snapshot, anyNamespace)) {
    const storageOf = (claim: { readonly name: string }): readonly string[] => {
      const claimKey = keyOf("PersistentVolumeClaim", namespace, claim.name);
      return storageByClaim.get(claimKey) ?? [claimKey];
    };
    // Standalone pods are in an unnamed group, which has no workload.
    const workloadKeys = name === "" ? [] : [key];
    yield workloadKeys;
    for (const claim of retainedClaims) yield [...workloadKeys, ...storageOf(claim)];
    for (const { key: podKey, pod, claims: podClaims } of slots) {
      const ownerAndNode = [...(pod?.owner ? [pod.owner] : []), ...(pod?.node ? [keyOf("Node", "", pod.node)] : [])];
      yield [
        ...workloadKeys,
        podKey,
        ...ownerAndNode,
        ...podClaims.flatMap(storageOf),
        ...(routingKeysByPod.get(podKey) ?? []),
      ];
    }
  }
}

/**
 * Returns the keys of an object and its related objects, excluding other objects of the same kind. The set is empty if
 * the web UI does not display the object.
 */
export const relatedTo = (snapshot: ClusterSnapshot, key: string): ReadonlySet<string> => relatedFinder(snapshot)(key);

/** Like `relatedTo`, for repeated lookups in one snapshot, which is scanned only once. */
export function relatedFinder(snapshot: ClusterSnapshot): (key: string) => ReadonlySet<string> {
  let groups: readonly (readonly string[])[] | undefined;
  return (key) => {
    groups ??= [...relatedGroups(snapshot)];
    const kindPrefix = key.slice(0, key.indexOf("/") + 1);
    const relatedKeys = new Set<string>();
    for (const group of groups) {
      if (!group.includes(key)) continue;
      for (const other of group) if (other === key || !other.startsWith(kindPrefix)) relatedKeys.add(other);
    }
    return relatedKeys;
  };
}
