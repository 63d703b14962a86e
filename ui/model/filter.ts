/**
 * Filters the view model by a search query, or to the objects with problems. In the model, `groups` are workloads, a
 * slot is an existing or expected pod, and `look` is its display state. Pure.
 */
import { CONFIG_KINDS, keyOf, type ObjectSummary, summaryKey } from "../history/summary.js";
import type { ShownReason } from "../history/wait-reasons.js";
import { parentsOf } from "./gateways.js";
import { nodeProblem } from "./nodes.js";
import type { ViewModel } from "./view-model.js";
import type { PodSlot, WorkloadModel } from "./workloads.js";

/** Returns a case-insensitive predicate for strings that contain every word of the query. */
export function createMatcher(query: string): (text: string) => boolean {
  const terms = query.toLowerCase().split(/\s+/).filter(Boolean);
  return (text) => {
    const lower = text.toLowerCase();
    return terms.every((term) => lower.includes(term));
  };
}

/** Returns an object's labels or, for a Service, its selector. */
function searchableLabelsOf(object: ObjectSummary): Readonly<Record<string, string>> | undefined {
  if (object.kind === "Service") return object.selector;
  return "labels" in object ? object.labels : undefined;
}

/** Joins an object's searchable fields into one string. */
function searchTextOf(object: ObjectSummary): string {
  const parts = [object.name];
  // No view lists these kinds, so a search for the kind does. The plural also contains the singular.
  if (CONFIG_KINDS.includes(object.kind)) parts.push(`${object.kind}s`);
  if ("status" in object) parts.push(object.status);
  if ("ip" in object && object.ip) parts.push(object.ip);
  if ("storageClass" in object && object.storageClass) parts.push(object.storageClass);
  if (object.kind === "Pod" && object.node) parts.push(object.node);
  if ("routes" in object) parts.push(...object.routes.map(({ from }) => from));
  const labels = searchableLabelsOf(object);
  for (const name in labels) parts.push(`${name}=${labels[name]}`);
  return parts.join(" ");
}

const volumeKey = (name = ""): string => keyOf("PersistentVolume", "", name);

/**
 * Keeps the objects with the given keys, and the workloads, Services and nodes of the given pods. With `withRelated`,
 * it also keeps their Ingresses and claims.
 */
function keepOnly(model: ViewModel, keys: ReadonlySet<string>, { withRelated }: { withRelated: boolean }): ViewModel {
  const isKept = ({ key }: { readonly key: string }): boolean => keys.has(key);
  const services = model.services.flatMap((service) => {
    const endpoints = isKept(service) ? service.endpoints : service.endpoints.filter(isKept);
    return isKept(service) || endpoints.length > 0 ? { ...service, endpoints } : [];
  });
  const serviceKeys = new Set(services.map(({ key }) => key));

  const groups = model.groups.flatMap((group) => {
    const slots = group.slots.filter(isKept);
    const retainedClaims = group.retainedClaims.filter((claim) => keys.has(summaryKey(claim)));
    return isKept(group) || slots.length > 0 ? { ...group, slots, retainedClaims } : [];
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
    services,
    groups,
    gateways: model.gateways.filter((gateway) => isKept(gateway) || (withRelated && parents.has(gateway.key))),
    ingresses,
    configs: model.configs.filter((key) => keys.has(key)),
    volumes: {
      claims: model.volumes.claims.filter((claim) => isKept(claim) || (withRelated && usedClaims.has(claim.key))),
      unbound: model.volumes.unbound.filter(isKept),
    },
    nodes: model.nodes.flatMap((node) => {
      const pods = node.pods.filter(isKept);
      return isKept(node) || pods.length > 0 ? { ...node, pods } : [];
    }),
  };
}

type SearchMatcher = (text: string) => boolean;

function addDnsMatches(keys: Set<string>, model: ViewModel, matches: SearchMatcher): void {
  for (const [key, names] of model.dnsNames) {
    if (names.some(matches)) keys.add(key);
  }
  for (const { key, service } of model.services) {
    if (service.dnsName && matches(service.dnsName)) keys.add(key);
  }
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

/** For each claim or volume in `keys`, adds the claim and the pods that use it. */
function addUsersOfStorage(keys: Set<string>, model: ViewModel): void {
  for (const { key, claim, pods } of model.volumes.claims) {
    if (!keys.has(key) && !keys.has(volumeKey(claim.volume))) continue;
    for (const related of [key, ...pods]) keys.add(related);
  }
}

/** Adds the pods and retained claims of the workloads in `keys`. */
function addMembersOfWorkloads(keys: Set<string>, model: ViewModel): void {
  for (const { key, slots, retainedClaims } of model.groups) {
    if (!keys.has(key)) continue;
    for (const slot of slots) keys.add(slot.key);
    for (const claim of retainedClaims) keys.add(summaryKey(claim));
  }
}

/** Matches the names of expected pods that do not exist yet, and therefore are not in the snapshot. */
function addExpectedPodMatches(keys: Set<string>, model: ViewModel, matches: SearchMatcher): void {
  for (const { slots } of model.groups) {
    for (const slot of slots) {
      if (!slot.pod && matches(slot.name)) keys.add(slot.key);
    }
  }
}

/**
 * Filters the model to the objects that match a search query. Also keeps the pods of those objects, and the Services,
 * Ingresses and storage of those pods.
 */
export function filterViewModel(model: ViewModel, query: string): ViewModel {
  if (query.trim() === "") return model;
  const matches = createMatcher(query);
  const keys = new Set<string>();
  for (const [key, object] of model.snapshot)
    if (object.kind !== "Event" && matches(searchTextOf(object))) keys.add(key);
  // Search DNS names only if the query has a dot. Otherwise, words such as "svc", "cluster" and "local" would match
  // every name.
  if (query.includes(".")) addDnsMatches(keys, model, matches);

  // Each step extends the keys that the earlier steps have found.
  addServicesOfIngresses(keys, model);
  addPodsOfServices(keys, model);
  addUsersOfStorage(keys, model);
  addMembersOfWorkloads(keys, model);
  addExpectedPodMatches(keys, model, matches);
  return keepOnly(model, keys, { withRelated: true });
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
    ...model.services.filter(({ condition }) => condition !== "serving"),
    ...model.gateways.filter(({ gateway }) => gateway.problem !== undefined),
    ...model.ingresses.filter(
      ({ ingress, routes }) => ingress.problem !== undefined || routes.some(({ isMissing }) => isMissing),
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
