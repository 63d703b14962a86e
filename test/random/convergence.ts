/**
 * What must hold once time has passed: the cluster stops changing, and if all nodes work, it has done what the user
 * asked for.
 */
import { existsSync, readdirSync } from "node:fs";
import type { Cluster } from "../../cluster/index.js";
import type { Json } from "../support/http.js";
import { NODES, WORKLOADS, workloadResource } from "./manifests.js";
import type { Instance } from "./simulation.js";
import {
  claimOf,
  isReady,
  isStopped,
  isTerminating,
  keyOf,
  listAll,
  reachablePods,
  readyEndpoints,
  shell,
} from "./state.js";
import { requireEqual, Violation } from "./violation.js";

/** Longer than the longest retry delay of a controller, which is 1000 s. */
const QUIET_MS = 20 * 60_000;
/** The cluster gets this many periods of `QUIET_MS` to come to rest. */
const MAX_PERIODS = 6;

const WATCHED = {
  "": ["namespaces", "pods", "services", "persistentvolumeclaims", "persistentvolumes"],
  apps: ["statefulsets", "deployments", "replicasets", "daemonsets"],
  "discovery.k8s.io": ["endpointslices"],
  "storage.k8s.io": ["volumeattachments"],
};

async function versions(cluster: Cluster): Promise<Set<string>> {
  const all = new Set<string>();
  for (const [group, resources] of Object.entries(WATCHED))
    for (const resource of resources)
      for (const object of await listAll(cluster, resource, group))
        all.add(`${resource} ${keyOf(object)} ${object.metadata.resourceVersion}`);
  return all;
}

/**
 * `minReadySeconds` counts from a timestamp, as upstream. After the clock was set back, such a pod is unavailable until
 * the clock has caught up.
 */
async function waitForMinReady(cluster: Cluster): Promise<void> {
  const pods = (await listAll(cluster, "pods")).filter(
    (pod) => isReady(pod) && WORKLOADS[pod.metadata.labels.app].spec?.minReadySeconds,
  );
  const readySince = pods.map(({ status }) =>
    Date.parse(status.conditions.find(({ type }: Json) => type === "Ready").lastTransitionTime),
  );
  await cluster.time.advance(Math.max(0, ...readySince.map((time) => time - cluster.clock.now())));
}

async function comeToRest(cluster: Cluster): Promise<void> {
  let before = await versions(cluster);
  for (let period = 1; ; period++) {
    await cluster.time.advance(QUIET_MS);
    const after = await versions(cluster);
    const changed = [...before, ...after].filter((version) => !before.has(version) || !after.has(version));
    if (changed.length === 0) return;
    if (period === MAX_PERIODS)
      throw new Violation("the cluster comes to rest", `still changing: ${changed.join(", ")}`);
    before = after;
  }
}

const podsOf = (pods: readonly Json[], namespace: string, app: string): Json[] =>
  pods.filter(({ metadata }) => metadata.namespace === namespace && metadata.labels.app === app);

async function checkEndpoints(cluster: Cluster, pods: readonly Json[]): Promise<void> {
  const slices = await listAll(cluster, "endpointslices", "discovery.k8s.io");
  for (const service of (await listAll(cluster, "services")).filter(({ spec }) => spec.selector?.app)) {
    const { selector, publishNotReadyAddresses } = service.spec;
    const serving = podsOf(pods, service.metadata.namespace, selector.app).filter((pod) =>
      publishNotReadyAddresses ? pod.status.podIP : isReady(pod) && !isTerminating(pod),
    );
    const addresses = readyEndpoints(service, slices).flatMap((endpoint) => endpoint.addresses);
    requireEqual(
      "EndpointSlices list the ready pods",
      keyOf(service),
      addresses.sort(),
      serving.map(({ status }) => status.podIP).sort(),
    );
  }
}

async function checkReplicas({ cluster, model }: Instance, pods: readonly Json[]): Promise<void> {
  const invariant = "every workload has its pods";
  const expected: string[] = [];
  for (const [key, workload] of model.workloads) {
    const isDaemonSet = WORKLOADS[workload.name].kind === "DaemonSet";
    expected.push(...Array(isDaemonSet ? NODES.length : workload.replicas).fill(`${key} ${workload.image} ready`));
  }
  const describe = (pod: Json): string => {
    const state = isTerminating(pod) ? "terminating" : isReady(pod) ? "ready" : pod.status.phase;
    return `${pod.metadata.namespace}/${pod.metadata.labels.app} ${pod.spec.containers[0].image} ${state}`;
  };
  requireEqual(invariant, "the list of pods", pods.map(describe).sort(), expected.sort());
  for (const [key, { namespace, name }] of model.workloads) {
    const { status }: Json = await cluster.client.resource(workloadResource(name)).get(namespace, name);
    requireEqual(
      invariant,
      `the available count of ${key}`,
      status.availableReplicas ?? status.numberAvailable ?? 0,
      podsOf(pods, namespace, name).length,
    );
  }
}

/** Goes through DNS, the Service proxy and the network, as a client in a pod does. */
async function checkConnections({ cluster, model }: Instance): Promise<void> {
  const client = (await reachablePods(cluster)).at(-1);
  if (!client) return;
  for (const service of await listAll(cluster, "services")) {
    if (!model.workloads.get(keyOf(service))?.replicas) continue;
    const host = `${service.metadata.name}.${service.metadata.namespace}`;
    const answer = await shell(cluster, client, `curl -s -o /dev/null -w '%{http_code}' http://${host}/; true`);
    requireEqual("a Service with ready pods answers", `the status code of ${host} for ${keyOf(client)}`, answer, "200");
  }
}

async function checkCleanUp(cluster: Cluster, pods: readonly Json[]): Promise<void> {
  const claims = await listAll(cluster, "persistentvolumeclaims");
  const used = pods.flatMap((pod) => claimOf(pod, claims) ?? []);
  const attachments = await listAll(cluster, "volumeattachments", "storage.k8s.io");
  const isAttachedForPod = ({ spec }: Json): boolean =>
    pods.some(
      (pod) =>
        pod.spec.nodeName === spec.nodeName &&
        claimOf(pod, claims)?.spec.volumeName === spec.source.persistentVolumeName,
    );
  const leftovers = [
    ...(await listAll(cluster, "namespaces")).filter(isTerminating),
    ...(await listAll(cluster, "statefulsets", "apps")).filter(isTerminating),
    ...(await listAll(cluster, "deployments", "apps")).filter(isTerminating),
    ...claims.filter((claim) => isTerminating(claim) && !used.includes(claim)),
    ...(await listAll(cluster, "persistentvolumes")).filter(({ status }) => status.phase !== "Bound"),
    ...attachments.filter((attachment) => !isAttachedForPod(attachment)),
  ];
  requireEqual("deletions finish", "the list of leftovers", leftovers.map(keyOf), []);
  const volumes = (await listAll(cluster, "persistentvolumes")).map(keyOf);
  const folders = existsSync(cluster.volumesDir) ? readdirSync(cluster.volumesDir) : [];
  requireEqual(
    "deletions finish",
    "the list of folders without a volume",
    folders.filter((name) => !name.startsWith(".") && !volumes.includes(name)),
    [],
  );
}

export async function checkAtRest(instance: Instance): Promise<void> {
  const { cluster } = instance;
  await waitForMinReady(cluster);
  await comeToRest(cluster);
  const [pods, nodes] = [await listAll(cluster, "pods"), await listAll(cluster, "nodes")];
  for (const node of nodes)
    requireEqual("a node is Ready unless it is stopped", `Ready of ${keyOf(node)}`, isReady(node), !isStopped(node));
  await checkEndpoints(cluster, pods);
  if (nodes.filter((node) => !isStopped(node) && !node.spec.unschedulable).length < NODES.length) return;
  await checkReplicas(instance, pods);
  await checkCleanUp(cluster, pods);
  await checkConnections(instance);
}
