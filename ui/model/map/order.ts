/**
 * Orders the workloads in a map. The order depends on the selectors of Services and policies, so it is stable as pods
 * come and go. Pure.
 */
import { matchesValidSelector } from "../../../api/kinds/labels.js";
import { describePod, matchesPeer, rulesOf, selects } from "../../../api/kinds/networking/networkpolicy/connections.js";
import type { LabelSelector } from "../../../api/kinds/schema/api/meta.v1.js";
import type { ClusterSnapshot } from "../../history/history.js";
import type { LabelPairs } from "../../history/summary.js";
import { namespaceLabelsOf } from "../network/pod-sets.js";
import type { ViewModel } from "../view-model.js";
import type { WorkloadModel } from "../workloads.js";

type WorkloadsByService = ReadonlyMap<string, readonly WorkloadModel[]>;

/** Returns the labels of the pods that a workload makes. */
function labelsOf(snapshot: ClusterSnapshot, { key, slots }: WorkloadModel): readonly LabelPairs[] {
  const workload = snapshot.get(key);
  if (workload && "podLabels" in workload && workload.podLabels) return [workload.podLabels];
  return slots.flatMap(({ pod }) => (pod?.labels ? [pod.labels] : []));
}

/** A workload with the labels of its pods. */
interface LabelledWorkload {
  readonly group: WorkloadModel;
  readonly labels: readonly LabelPairs[];
}
type LabelledWorkloads = readonly LabelledWorkload[];

const selectWorkloads = (workloads: LabelledWorkloads, selector: LabelSelector): WorkloadModel[] =>
  workloads
    .filter(({ labels }) => labels.some((podLabels) => matchesValidSelector(selector, podLabels)))
    .map(({ group }) => group);

/** Indexes workloads by each of their labels, written as `name=value`. */
function indexByLabel(workloads: LabelledWorkloads): Map<string, Set<LabelledWorkload>> {
  const workloadsByLabel = new Map<string, Set<LabelledWorkload>>();
  for (const entry of workloads) {
    for (const labels of entry.labels) {
      for (const name in labels) {
        const pair = `${name}=${labels[name]}`;
        const entries = workloadsByLabel.get(pair);
        if (entries) entries.add(entry);
        else workloadsByLabel.set(pair, new Set([entry]));
      }
    }
  }
  return workloadsByLabel;
}

/**
 * Creates a function that finds workloads by pod labels. For speed, it checks only the workloads that have the
 * selector's rarest label.
 */
function createWorkloadFinder(workloads: LabelledWorkloads): (selector: LabelPairs) => readonly WorkloadModel[] {
  const workloadsByLabel = indexByLabel(workloads);
  return (selector) => {
    const candidatesPerLabel = Object.entries(selector).map(
      ([name, value]) => workloadsByLabel.get(`${name}=${value}`) ?? new Set<LabelledWorkload>(),
    );
    const [rarest = []] = candidatesPerLabel.sort((a, b) => a.size - b.size);
    return selectWorkloads([...rarest], { matchLabels: selector });
  };
}

/** Returns the workloads behind each Service, by the key of the Service. */
function findBackends({ services }: ViewModel, workloads: LabelledWorkloads): WorkloadsByService {
  const findBySelector = createWorkloadFinder(workloads);
  let byPod: ReadonlyMap<string, WorkloadModel> | undefined;
  // A Service without a selector has manually managed endpoints, so its workloads are found through their pods.
  const findByPods = (pods: readonly { readonly key: string }[]): WorkloadModel[] => {
    byPod ??= new Map(workloads.flatMap(({ group }) => group.slots.map((slot) => [slot.key, group] as const)));
    return [...new Set(pods.flatMap((pod) => byPod?.get(pod.key) ?? []))];
  };
  return new Map(
    services.map(({ key, service: { selector }, endpoints }) => [
      key,
      selector ? findBySelector(selector) : findByPods(endpoints),
    ]),
  );
}

/** The connections that a policy allows, from source workloads to target workloads. */
interface WorkloadTraffic {
  readonly from: ReadonlySet<WorkloadModel>;
  readonly to: readonly WorkloadModel[];
}

function findAllowedTraffic(
  { snapshot, network }: ViewModel,
  workloads: LabelledWorkloads,
): readonly WorkloadTraffic[] {
  const namespace = workloads[0]?.group.namespace ?? "";
  const policies = network.policies.get(namespace) ?? [];
  if (policies.length === 0) return [];
  const namespaceLabels = namespaceLabelsOf(snapshot, namespace);
  const templates = workloads.flatMap(({ group, labels: labelSets }) =>
    labelSets.map((labels) => ({ group, address: "", pod: describePod({ ...group, labels }, namespaceLabels) })),
  );
  return policies.map((policy) => {
    const peers = rulesOf(policy, "Ingress").flatMap((rule) => rule.peers ?? []);
    const sources = templates.filter((template) => peers.some((peer) => matchesPeer(peer, namespace, template)));
    const targets = templates.filter(({ pod }) => sources.length > 0 && selects(policy, "Ingress", pod));
    return { from: new Set(sources.map(({ group }) => group)), to: targets.map(({ group }) => group) };
  });
}

export interface MapOrder {
  /**
   * The workloads in display order. The first Ingress's backends come first, followed by the workloads that they may
   * reach. StatefulSets and workloads without a Service come last.
   */
  readonly groups: readonly WorkloadModel[];
  readonly backends: WorkloadsByService;
}

/**
 * Sorts workloads so that those behind a Service come first. Ties go first to those that no policy targets, and then to
 * those that are not StatefulSets.
 */
function sortByRole(
  groups: readonly WorkloadModel[],
  backends: WorkloadsByService,
  allowedTraffic: readonly WorkloadTraffic[],
): WorkloadModel[] {
  const serviceBackends = new Set([...backends.values()].flat());
  // The workloads to which a policy allows connections from at least one other workload.
  const policyTargets = new Set(
    allowedTraffic.flatMap(({ from, to }) =>
      to.filter((workload) => {
        const otherSourceCount = from.has(workload) ? from.size - 1 : from.size;
        return otherSourceCount > 0;
      }),
    ),
  );
  const rank = (workload: WorkloadModel): number =>
    (serviceBackends.has(workload) ? 0 : 4) +
    (policyTargets.has(workload) ? 2 : 0) +
    (workload.kind === "StatefulSet" ? 1 : 0);
  return [...groups].sort((a, b) => rank(a) - rank(b));
}

/** Orders the workloads of a single namespace. */
export function orderWorkloads(model: ViewModel): MapOrder {
  const { snapshot, groups, ingresses } = model;
  const workloads = groups.map((group) => ({ group, labels: labelsOf(snapshot, group) }));
  const backends = findBackends(model, workloads);
  const allowedTraffic = findAllowedTraffic(model, workloads);

  const placed = new Set<WorkloadModel>();
  const unvisitedTraffic = new Set(allowedTraffic);
  // Places workloads and then, breadth-first, those that policies let them connect to. The queue grows during the loop.
  const placeWithReachable = (roots: readonly WorkloadModel[]): void => {
    const queue = [...roots];
    for (const workload of queue) {
      if (placed.has(workload)) continue;
      placed.add(workload);
      for (const traffic of unvisitedTraffic) {
        if (!traffic.from.has(workload)) continue;
        unvisitedTraffic.delete(traffic);
        queue.push(...traffic.to);
      }
    }
  };

  for (const { routes } of ingresses) placeWithReachable(routes.flatMap(({ to }) => backends.get(to ?? "") ?? []));
  for (const workload of sortByRole(groups, backends, allowedTraffic)) placeWithReachable([workload]);
  return { groups: [...placed], backends };
}
