/**
 * The order of workloads in a map. It follows what Services and policies select, not which pods are there, so it stays
 * while pods come and go. Pure.
 */
import type { Scene } from "../../film/film.js";
import type { LabelPairs, LabelPicker } from "../../film/summary.js";
import type { ScenePicture } from "../picture.js";
import { type PolicyPicture, peerNamespaces, picks } from "../policies.js";
import type { WorkloadPicture } from "../workloads.js";

type LedTo = ReadonlyMap<string, readonly WorkloadPicture[]>;

/** The labels of the pods that a workload makes. */
function labelsOf(scene: Scene, { key, slots }: WorkloadPicture): readonly LabelPairs[] {
  const own = scene.get(key);
  if (own && "labels" in own && own.labels) return [own.labels];
  return slots.flatMap(({ pod }) => (pod?.labels ? [pod.labels] : []));
}

type Labelled = readonly { readonly group: WorkloadPicture; readonly labels: readonly LabelPairs[] }[];

/**
 * Finds workloads whose pods have all of the labels. It looks only at those that share the rarest one, because there
 * can be thousands.
 */
function finderOf(all: Labelled): (selector: LabelPairs) => readonly WorkloadPicture[] {
  const byPair = new Map<string, Set<Labelled[number]>>();
  for (const one of all)
    for (const labels of one.labels)
      for (const name in labels) {
        const pair = `${name}=${labels[name]}`;
        const own = byPair.get(pair);
        if (own) own.add(one);
        else byPair.set(pair, new Set([one]));
      }
  return (selector) => {
    const sharing = Object.entries(selector).map(
      ([name, value]) => byPair.get(`${name}=${value}`) ?? new Set<Labelled[number]>(),
    );
    const [rarest = []] = sharing.sort((a, b) => a.size - b.size);
    return [...rarest]
      .filter(({ labels }) => labels.some((own) => picks({ matchLabels: selector }, own)))
      .map(({ group }) => group);
  };
}

/** The workloads behind each Service, by the key of the Service. */
function behindServices({ services }: ScenePicture, all: Labelled): LedTo {
  const find = finderOf(all);
  let byPod: ReadonlyMap<string, WorkloadPicture> | undefined;
  return new Map(
    services.map(({ key, service: { selector }, answers }) => {
      if (selector) return [key, find(selector)];
      // the endpoints of a Service without a selector come from elsewhere
      byPod ??= new Map(all.flatMap(({ group }) => group.slots.map((slot) => [slot.key, group] as const)));
      const pods = byPod;
      return [key, [...new Set(answers.flatMap((pod) => pods.get(pod.key) ?? []))]];
    }),
  );
}

/** What a policy lets some workloads reach. */
interface PolicyReach {
  readonly from: ReadonlySet<WorkloadPicture>;
  readonly to: readonly WorkloadPicture[];
}

function reachesOf(scene: Scene, policies: readonly PolicyPicture[], all: Labelled): readonly PolicyReach[] {
  const picked = (picker: LabelPicker) =>
    all.filter(({ labels }) => labels.some((own) => picks(picker, own))).map(({ group }) => group);
  return policies.map(({ policy: { namespace, pods, ingress = [] } }) => {
    const peers = ingress.flatMap(({ from = [] }) => from).filter(({ ipBlock }) => !ipBlock);
    const near = peers.filter(({ namespaceSelector }) =>
      peerNamespaces(scene, namespace, namespaceSelector)(namespace),
    );
    return { from: new Set(near.flatMap(({ podSelector = {} }) => picked(podSelector))), to: picked(pods) };
  });
}

export interface MapOrder {
  /**
   * What the first Ingress leads to comes first, then what this reaches. Databases and workloads without a Service come
   * last.
   */
  readonly groups: readonly WorkloadPicture[];
  readonly behind: LedTo;
}

/** The picture is that of one namespace. */
export function orderOf(picture: ScenePicture): MapOrder {
  const { scene, groups, ingresses, policies } = picture;
  const all = groups.map((group) => ({ group, labels: labelsOf(scene, group) }));
  const behind = behindServices(picture, all);
  const reaches = reachesOf(scene, policies, all);
  const isBehind = new Set([...behind.values()].flat());
  const isReached = new Set(reaches.flatMap(({ from, to }) => to.filter((one) => from.size > (from.has(one) ? 1 : 0))));
  const lateness = (one: WorkloadPicture): number =>
    (isBehind.has(one) ? 0 : 4) + (isReached.has(one) ? 2 : 0) + (one.kind === "StatefulSet" ? 1 : 0);
  const placed = new Set<WorkloadPicture>();
  const open = new Set(reaches);
  const placeWithReached = (begin: readonly WorkloadPicture[]): void => {
    const next = [...begin];
    for (const one of next) {
      if (placed.has(one)) continue;
      placed.add(one);
      for (const reach of open) {
        if (!reach.from.has(one)) continue;
        open.delete(reach);
        next.push(...reach.to);
      }
    }
  };
  for (const { routes } of ingresses) placeWithReached(routes.flatMap(({ to }) => behind.get(to ?? "") ?? []));
  for (const one of [...groups].sort((a, b) => lateness(a) - lateness(b))) placeWithReached([one]);
  return { groups: [...placed], behind };
}
