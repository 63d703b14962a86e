/** Watches the EndpointSlices during an upgrade, and finds the outages that nothing excuses. */
import { ENDPOINT_SLICES } from "../../../../client/api.js";
import type { Cluster } from "../../../../cluster/index.js";
import type { Json } from "../../../support/http.js";
import { listAll, listWorkloads, programOf, replicasOf } from "./workloads.js";

interface WatchedService {
  readonly service: Json;
  /** The workload whose pods it selected before the upgrade. */
  readonly workload: Json;
  readonly endpointsBefore: number;
  emptySince?: number;
  /** On the cluster's clock, which stands still while the tool writes. */
  emptyMs: number;
}

/** A slice without ports lists pods that lack the Service's target port. */
function readyEndpointsOf(cluster: Cluster, { metadata }: Json): Json[] {
  const slices: readonly Json[] = cluster.informers.informer(ENDPOINT_SLICES).list(metadata.namespace);
  return slices
    .filter((slice) => slice.metadata.labels["kubernetes.io/service-name"] === metadata.name && slice.ports?.length > 0)
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions.ready);
}

async function listServing(cluster: Cluster): Promise<WatchedService[]> {
  const workloads = await listWorkloads(cluster);
  const watched: WatchedService[] = [];
  for (const service of await listAll(cluster, "services")) {
    const endpoints = readyEndpointsOf(cluster, service);
    const { name, namespace } = endpoints[0]?.targetRef ?? {};
    if (!name || namespace === "kube-system") continue;
    const pod = await cluster.get(`pod/${name}`, { namespace });
    const workload = workloads.find((candidate) => programOf(candidate) === programOf(pod));
    watched.push({ service, workload, endpointsBefore: endpoints.length, emptyMs: 0 });
  }
  return watched;
}

/** Whether the strategy promises that some pod is ready throughout a rollout. */
function keepsPodsReady(workload: Json): boolean {
  const { type, rollingUpdate } = workload.spec.strategy ?? workload.spec.updateStrategy;
  if (type !== "RollingUpdate") return false;
  const replicas = replicasOf(workload);
  const { maxUnavailable = 1, partition = 0 } = rollingUpdate ?? {};
  const isPercentage = typeof maxUnavailable === "string";
  const allowed = isPercentage ? Math.floor((Number.parseInt(maxUnavailable, 10) * replicas) / 100) : maxUnavailable;
  return partition > 0 || allowed < replicas;
}

function isHarmful(
  { workload: old, endpointsBefore, emptySince, emptyMs }: WatchedService,
  workloads: Json[],
): boolean {
  const workload = workloads.find((candidate) => programOf(candidate) === programOf(old));
  if (!workload || replicasOf(workload) === 0) return false;
  // No strategy and no number of replicas implies an outage that does not end.
  if (emptySince !== undefined) return true;
  const hasStayed = workload.metadata.uid === old.metadata.uid;
  return emptyMs > 0 && endpointsBefore > 1 && hasStayed && keepsPodsReady(workload);
}

export interface Outage {
  readonly service: Json;
  readonly hasEnded: boolean;
}

/** Returns the function that ends the watch. */
export async function watchEndpoints(cluster: Cluster): Promise<() => Promise<Outage[]>> {
  const watched = await listServing(cluster);
  const look = (): void => {
    for (const item of watched) {
      const now = cluster.clock.now();
      item.emptyMs += now - (item.emptySince ?? now);
      item.emptySince = readyEndpointsOf(cluster, item.service).length === 0 ? now : undefined;
    }
  };
  const stop = cluster.informers.informer(ENDPOINT_SLICES).handle({ add: look, update: look, delete: look });

  return async () => {
    stop();
    const workloads = await listWorkloads(cluster);
    const services = await listAll(cluster, "services");
    const remaining = new Set(services.map(({ metadata }) => metadata.uid));
    return watched
      .filter((item) => remaining.has(item.service.metadata.uid) && isHarmful(item, workloads))
      .map(({ service, emptySince }) => ({ service, hasEnded: emptySince === undefined }));
  };
}
