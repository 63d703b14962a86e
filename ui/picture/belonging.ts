/** Finds what belongs to an object: what leads to its pods, and what these use. Pure. */
import type { Scene } from "../film/film.js";
import { keyOf } from "../film/summary.js";
import { ingressesIn } from "./ingresses.js";
import { policiesIn } from "./policies.js";
import { answeringIn } from "./services.js";
import { volumesIn } from "./volumes.js";
import { groupsOf } from "./workloads.js";

const everywhere = (): boolean => true;

/** Each Service with the Ingresses that lead to it, by the key of the Service. */
function entrancesIn(scene: Scene): ReadonlyMap<string, readonly string[]> {
  const entrances = new Map<string, string[]>();
  for (const { key, routes } of ingressesIn(scene, everywhere))
    for (const { to } of routes) if (to) entrances.set(to, [...(entrances.get(to) ?? [to]), key]);
  return entrances;
}

/** The keys of objects that belong together: one list for each pod, and lists for objects that have none. */
function* togetherIn(scene: Scene): Iterable<readonly string[]> {
  const entrances = entrancesIn(scene);
  const before = new Map<string, string[]>();
  for (const { key, pods, allowed } of policiesIn(scene, everywhere)) {
    yield [key, ...allowed];
    for (const pod of pods) before.set(pod, [...(before.get(pod) ?? []), key]);
  }
  for (const { key, answers } of answeringIn(scene, everywhere)) {
    const entrance = entrances.get(key) ?? [key];
    yield entrance;
    for (const pod of answers) before.set(pod.key, [...(before.get(pod.key) ?? []), ...entrance]);
  }

  const behind = new Map<string, readonly string[]>();
  const { claims, loose } = volumesIn(scene, everywhere);
  for (const { key, claim } of claims) {
    const storage = claim.volume ? [key, keyOf("PersistentVolume", "", claim.volume)] : [key];
    behind.set(key, storage);
    yield storage;
  }
  for (const { key, volume } of loose) yield volume.claim ? [key, volume.claim] : [key];

  for (const { key, namespace, name, slots, kept } of groupsOf(scene, everywhere)) {
    const storageOf = (claim: { readonly name: string }): readonly string[] => {
      const of = keyOf("PersistentVolumeClaim", namespace, claim.name);
      return behind.get(of) ?? [of];
    };
    const top = name === "" ? [] : [key];
    yield top;
    for (const claim of kept) yield [...top, ...storageOf(claim)];
    for (const { key: own, pod, claims: used } of slots) {
      const around = [...(pod?.owner ? [pod.owner] : []), ...(pod?.node ? [keyOf("Node", "", pod.node)] : [])];
      yield [...top, own, ...around, ...used.flatMap(storageOf), ...(before.get(own) ?? [])];
    }
  }
}

/**
 * The keys of the object and of all that belongs to it; nothing for an object that the page does not draw. Another
 * object of its kind only shares something with it.
 */
export const belongingTo = (scene: Scene, key: string): ReadonlySet<string> => belongingFinder(scene)(key);

/** Returns `belongingTo` for a scene that does not change. It goes through the scene only once, when first asked. */
export function belongingFinder(scene: Scene): (key: string) => ReadonlySet<string> {
  let lists: readonly (readonly string[])[] | undefined;
  return (key) => {
    lists ??= [...togetherIn(scene)];
    const kind = key.slice(0, key.indexOf("/") + 1);
    const found = new Set<string>();
    for (const together of lists)
      if (together.includes(key)) for (const one of together) if (one === key || !one.startsWith(kind)) found.add(one);
    return found;
  };
}
