/**
 * Filters the view model by a search query, or to the objects with problems. In the model, `groups` are workloads, a
 * slot is an existing or expected pod, and `look` is its display state. Pure.
 */
import { keyOf, summaryKey } from "../history/summary.js";
import type { Texts } from "../texts/index.js";
import { parentsOf } from "./gateways.js";
import { nodeProblem } from "./nodes.js";
import { warningsOf } from "./problems.js";
import { createMatcher, findExactNames, joinStateWords, type SearchMatcher, searchTextOf, termsOf } from "./search.js";
import type { ServiceModel } from "./services.js";
import { listStates } from "./states.js";
import { listViewKeys, type ViewModel } from "./view-model.js";
import type { ShownReason } from "./wait-reasons.js";
import type { PodSlot, WorkloadModel } from "./workloads.js";

export interface ViewFilter {
  readonly query: string;
  readonly problemsOnly: boolean;
}

const volumeKey = (name = ""): string => keyOf("PersistentVolume", "", name);

/** Returns how many pods an object had before any filter, if it has now lost some. */
const countBefore = (
  { unfilteredCount }: { readonly unfilteredCount?: number | undefined },
  all: readonly unknown[],
  kept: readonly unknown[],
): number | undefined => unfilteredCount ?? (kept.length < all.length ? all.length : undefined);

/**
 * Keeps the objects with the given keys, and the workloads, Services and nodes of the given pods. With `withRelated`,
 * it also keeps their Ingresses and claims.
 */
function keepOnly(model: ViewModel, keys: ReadonlySet<string>, { withRelated }: { withRelated: boolean }): ViewModel {
  const isKept = ({ key }: { readonly key: string }): boolean => keys.has(key);
  const services: ServiceModel[] = model.services.flatMap((service) => {
    const endpoints = isKept(service) ? service.endpoints : service.endpoints.filter(isKept);
    const unfilteredCount = countBefore(service, service.endpoints, endpoints);
    return isKept(service) || endpoints.length > 0 ? { ...service, endpoints, unfilteredCount } : [];
  });
  const serviceKeys = new Set(services.map(({ key }) => key));

  const groups = model.groups.flatMap((group) => {
    const slots = group.slots.filter(isKept);
    const retainedClaims = group.retainedClaims.filter((claim) => keys.has(summaryKey(claim)));
    const unfilteredCount = countBefore(group, group.slots, slots);
    return isKept(group) || slots.length > 0 ? { ...group, slots, retainedClaims, unfilteredCount } : [];
  });
  const usedClaims = new Set(
    groups.flatMap(({ namespace, slots }) =>
      slots.flatMap(({ claims }) => claims.map(({ name }) => keyOf("PersistentVolumeClaim", namespace, name))),
    ),
  );
  const ingresses = model.ingresses.filter(
    (ingress) => isKept(ingress) || (withRelated && ingress.routes.some(({ to = "" }) => serviceKeys.has(to))),
  );
  const parents = parentsOf(ingresses);
  // A refused link needs both of its ends. These Services come last, so that they do not bring their other routes.
  const refused = new Set(
    ingresses.flatMap(({ routes }) => routes.filter(({ isRefused }) => isRefused).map(({ to }) => to)),
  );
  if (withRelated) services.push(...model.services.filter(({ key }) => refused.has(key) && !serviceKeys.has(key)));

  return {
    ...model,
    isFiltered: true,
    services,
    groups,
    gateways: model.gateways.filter((gateway) => isKept(gateway) || (withRelated && parents.has(gateway.key))),
    ingresses,
    unlisted: model.unlisted.filter((key) => keys.has(key)),
    volumes: {
      claims: model.volumes.claims.filter((claim) => isKept(claim) || (withRelated && usedClaims.has(claim.key))),
      unbound: model.volumes.unbound.filter(isKept),
    },
    nodes: model.nodes.flatMap((node) => {
      const pods = node.pods.filter(isKept);
      const unfilteredCount = countBefore(node, node.pods, pods);
      return isKept(node) || pods.length > 0 ? { ...node, pods, unfilteredCount } : [];
    }),
  };
}

function addDnsMatches(keys: Set<string>, model: ViewModel, matches: SearchMatcher): void {
  for (const [key, names] of model.dnsNames) {
    if (names.some((name) => matches(key, name))) keys.add(key);
  }
  for (const { key, service } of model.services) {
    if (service.dnsName && matches(key, service.dnsName)) keys.add(key);
  }
}

/** Finds the objects whose IP address or whole DNS name is a word of the query. */
function findExactAddresses(query: string, { snapshot, dnsNames }: ViewModel): string[] {
  const terms = termsOf(query);
  return [...snapshot].flatMap(([key, object]) => {
    const addresses = [
      "ip" in object && object.ip,
      "dnsName" in object && object.dnsName,
      ...(dnsNames.get(key) ?? []),
    ];
    return terms.some((term) => addresses.includes(term)) ? key : [];
  });
}

function addServicesOfIngresses(keys: Set<string>, model: ViewModel): void {
  for (const { key, ingress, routes } of model.ingresses) {
    if (ingress.gateways?.some((gateway) => keys.has(gateway))) keys.add(key);
    if (!keys.has(key)) continue;
    for (const { to } of routes) if (to) keys.add(to);
  }
}

function addPodsOfServices(keys: Set<string>, model: ViewModel): void {
  for (const { key, endpoints } of model.services) {
    if (!keys.has(key)) continue;
    for (const pod of endpoints) if (pod.key) keys.add(pod.key);
  }
}

/** The map names a NetworkPolicy beside the pods that it selects. */
function addPodsOfPolicies(keys: Set<string>, model: ViewModel): void {
  for (const { key, pods } of model.policies) {
    if (keys.has(key)) for (const pod of pods) keys.add(pod);
  }
}

/** For each claim or volume in `keys`, adds the claim and the pods that use it. */
function addUsersOfStorage(keys: Set<string>, model: ViewModel): void {
  for (const { key, claim, pods } of model.volumes.claims) {
    if (!keys.has(key) && !keys.has(volumeKey(claim.volume))) continue;
    for (const related of [key, ...pods]) keys.add(related);
  }
}

/** Adds the pods and retained claims of the workloads in `keys`, which include ReplicaSets and the Jobs of CronJobs. */
function addMembersOfWorkloads(keys: Set<string>, model: ViewModel): void {
  for (const { key, slots, retainedClaims } of model.groups) {
    for (const slot of slots) if (keys.has(key) || keys.has(slot.pod?.owner ?? key)) keys.add(slot.key);
    if (keys.has(key)) for (const claim of retainedClaims) keys.add(summaryKey(claim));
  }
}

/**
 * Filters the model to the objects that match a search query. Also keeps the pods of those objects, and the Services,
 * Ingresses and storage of those pods.
 */
export function filterViewModel(model: ViewModel, typed: string, texts: Texts): ViewModel {
  if (typed.trim() === "") return model;
  const states = listStates(model, texts);
  const query = joinStateWords(typed, ["not ready", texts.notReady, ...[...states.values()].flat()]);
  const viewKeys = listViewKeys(model);
  const matches = createMatcher(query, viewKeys);
  const keys = new Set<string>();
  const keysByState: string[] = [];
  // A pod that does not exist yet has states, but is not in the snapshot.
  for (const key of new Set([...model.snapshot.keys(), ...states.keys()])) {
    const object = model.snapshot.get(key);
    if (object?.kind === "Event") continue;
    const text = object && searchTextOf(object, query);
    if (!matches(key, text, states.get(key))) continue;
    // The pods of a workload or Service need not be in its state.
    if (object?.kind === "PersistentVolumeClaim" || matches(key, text)) keys.add(key);
    else keysByState.push(key);
  }
  // Search DNS names only if the query has a dot. Otherwise, words such as "svc", "cluster" and "local" would match
  // every name.
  if (query.includes(".")) addDnsMatches(keys, model, matches);
  const exactMatches = [...findExactNames(query, viewKeys), ...findExactAddresses(query, model)];
  const found = new Set(exactMatches.filter((key) => keys.has(key)));

  // Each step extends the keys that the earlier steps have found.
  addServicesOfIngresses(keys, model);
  addPodsOfServices(keys, model);
  addPodsOfPolicies(keys, model);
  addUsersOfStorage(keys, model);
  addMembersOfWorkloads(keys, model);
  for (const key of keysByState) keys.add(key);
  return { ...keepOnly(model, keys, { withRelated: true }), found };
}

/** Whether a pod has a problem. A finished pod counts only if it failed and its workload is incomplete. */
function hasProblem({ look, pod, nodeTrouble }: PodSlot, { wanted, ready }: WorkloadModel): boolean {
  if (pod?.ended) return look === "failing" && (wanted === undefined || ready < wanted);
  return look !== "ready" || nodeTrouble !== undefined;
}

/**
 * Whether a workload has too few ready pods. Jobs are exempt, because a healthy running Job has fewer completions than
 * desired.
 */
const lacksReadyPods = ({ kind, wanted = 0, ready }: WorkloadModel): boolean => kind !== "Job" && ready < wanted;

/** Filters the model to objects with problems. `withRelated` adds their pods' Ingresses and claims, for the map. */
export function filterToProblems(
  model: ViewModel,
  waits: ReadonlyMap<string, ShownReason>,
  withRelated: boolean,
): ViewModel {
  const problems = [
    ...model.groups.filter((group) => lacksReadyPods(group) || waits.get(group.key)?.isStuck),
    ...model.groups.flatMap((group) => group.slots.filter((slot) => hasProblem(slot, group))),
    ...model.groups.filter((group) => warningsOf(model, group).length > 0),
    ...model.services.filter(({ condition }) => condition !== "serving"),
    ...model.gateways.filter(({ gateway }) => gateway.problem !== undefined),
    ...model.ingresses.filter(
      ({ ingress, routes }) =>
        ingress.problem !== undefined || routes.some(({ isMissing, blockedBy }) => isMissing || blockedBy),
    ),
    ...model.volumes.claims.filter(({ status, waitsForPod }) => status !== "Bound" && !waitsForPod),
    ...model.volumes.unbound.filter(({ status }) => status === "Failed"),
    ...model.nodes.filter(({ node }) => node && (nodeProblem(node) || node.cordoned)),
  ];
  const keys = new Set([...problems.map(({ key }) => key), ...(model.problems?.keys() ?? [])]);
  // As in `why`, a Gateway's problem is also one of its routes.
  for (const { key, ingress } of model.ingresses) {
    if (ingress.gateways?.some((gateway) => keys.has(gateway))) keys.add(key);
  }
  return keepOnly(model, keys, { withRelated });
}
