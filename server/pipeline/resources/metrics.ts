/**
 * The objects of metrics.k8s.io, computed for each request. Sources: kubernetes-sigs/metrics-server
 * pkg/api/{pod,node}.go.
 */
import { node } from "../../../api/kinds/core/node/index.js";
import { pod } from "../../../api/kinds/core/pod/index.js";
import { type Kind, storageKey, storagePrefix } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { ObjectMeta } from "../../../api/kinds/schema/api/meta.v1.js";
import { compareValues } from "../../../api/machinery/compare.js";
import type { KeyValue } from "../../../storage/store.js";
import { notFound } from "../../errors.js";
import { decodeEntry } from "../../objects/entries.js";
import type { ComputedQuery, ResourceHook } from "../contracts/resource-hooks.js";
import {
  computeNodeMetrics,
  computePodMetrics,
  isKubeletReachable,
  type MetricsUsage,
  type UsageSource,
} from "./metrics-usage.js";

const GROUP = "metrics.k8s.io";
const byName = (a: ObjectMeta, b: ObjectMeta): number =>
  compareValues(a.namespace ?? "", b.namespace ?? "") || compareValues(a.name ?? "", b.name ?? "");

/** Returns the objects that a request selects. Throws when a named one does not exist. */
function selectObjects<T extends ApiObject>(
  kind: Kind<T>,
  { services, namespace, name, selection }: ComputedQuery,
): T[] {
  const { store } = services;
  const decodeAll = (entries: readonly KeyValue[]): T[] => entries.map((entry) => decodeEntry(entry, kind));
  if (name !== undefined) {
    const entry = store.get(storageKey(kind, namespace, name));
    if (!entry) throw notFound({ group: "", resource: kind.resource }, name);
    return decodeAll([entry]);
  }
  const prefix = storagePrefix(kind) + (kind.namespaced && namespace ? `${namespace}/` : "");
  const objects = decodeAll(store.list(prefix).entries);
  return selection.matchesEverything ? objects : objects.filter((object) => selection.matches(object));
}

/**
 * Returns the metrics sorted by namespace and name. Throws a 404 if a single object was requested and it has no
 * metrics.
 */
function sortOrThrowNotFound(
  resource: string,
  { namespace, name }: ComputedQuery,
  found: readonly ApiObject[],
): readonly ApiObject[] {
  if (name !== undefined && found.length === 0)
    throw notFound({ group: GROUP, resource }, namespace ? `${namespace}/${name}` : name);
  return [...found].sort((a, b) => byName(a.metadata, b.metadata));
}

const podMetrics = (source: UsageSource): ResourceHook => ({
  listComputed(query) {
    const { store, now } = query.services;
    const reachabilityByNode = new Map<string, boolean>();
    const isReachable = (name: string): boolean => {
      let reached = reachabilityByNode.get(name);
      if (reached === undefined) {
        const entry = store.get(storageKey(node, "", name));
        reached = entry !== undefined && isKubeletReachable(decodeEntry(entry, node));
        reachabilityByNode.set(name, reached);
      }
      return reached;
    };
    const metrics = selectObjects(pod, query)
      .filter((storedPod) => isReachable(storedPod.spec?.nodeName ?? ""))
      .flatMap((storedPod) => computePodMetrics(storedPod, source, now()) ?? []);
    return sortOrThrowNotFound("podmetrics", query, metrics);
  },
});

/** Sums the usage of the pods on each of the nodes, by node name. */
function sumPodUsage(
  nodes: readonly ApiObject[],
  podEntries: readonly KeyValue[],
  source: UsageSource,
): Map<string, MetricsUsage> {
  const usageByNode = new Map<string, MetricsUsage>(
    nodes.map(({ metadata }) => [metadata.name ?? "", { cpu: 0, memory: 0 }]),
  );
  for (const entry of podEntries) {
    const storedPod = decodeEntry(entry, pod);
    const usageSoFar = usageByNode.get(storedPod.spec?.nodeName ?? "");
    if (!usageSoFar) continue;
    let { cpu, memory } = usageSoFar;
    for (const usage of source.containers(storedPod).values()) {
      cpu += usage.cpu;
      memory += usage.memory;
    }
    usageByNode.set(storedPod.spec.nodeName ?? "", { cpu, memory });
  }
  return usageByNode;
}

const nodeMetrics = (source: UsageSource): ResourceHook => ({
  listComputed(query) {
    const { store, now } = query.services;
    const nodes = selectObjects(node, query);
    const usageByNode = sumPodUsage(nodes, store.list(storagePrefix(pod)).entries, source);
    const metrics = nodes.flatMap((storedNode) => {
      const podUsage = usageByNode.get(storedNode.metadata.name ?? "") as MetricsUsage;
      return computeNodeMetrics(storedNode, podUsage, source, now()) ?? [];
    });
    return sortOrThrowNotFound("nodemetrics", query, metrics);
  },
});

export const metricsHooks = (source: UsageSource): readonly (readonly [string, ResourceHook])[] => [
  [`${GROUP}/pods`, podMetrics(source)],
  [`${GROUP}/nodes`, nodeMetrics(source)],
];
