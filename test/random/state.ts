/** Reads what the actions and the invariants need to know about a cluster. */
import type { Cluster } from "../../cluster/index.js";
import { STOPPED_ANNOTATION } from "../../kubelet/node/status.js";
import type { Json } from "../support/http.js";

/** Sorted by namespace and name. The objects are shared with the cluster and must not be changed. */
export async function listAll(cluster: Cluster, resource: string, group = ""): Promise<readonly Json[]> {
  return (await cluster.client.resource({ group, version: "v1", resource }).list("")).items;
}

export const keyOf = ({ metadata }: Json): string =>
  metadata.namespace ? `${metadata.namespace}/${metadata.name}` : metadata.name;
export const isTerminating = (object: Json): boolean => object.metadata.deletionTimestamp !== undefined;
export const isReady = (object: Json): boolean =>
  object.status?.conditions?.some(({ type, status }: Json) => type === "Ready" && status === "True") ?? false;
export const isStopped = (node: Json): boolean => node.metadata.annotations?.[STOPPED_ANNOTATION] === "true";

/** The pods that `exec` must work in. */
export async function reachablePods(cluster: Cluster): Promise<Json[]> {
  const nodes = new Set((await listAll(cluster, "nodes")).filter((node) => !isStopped(node)).map(keyOf));
  return (await listAll(cluster, "pods")).filter(
    (pod) => nodes.has(pod.spec.nodeName) && !isTerminating(pod) && pod.status.containerStatuses?.[0].state.running,
  );
}

export function claimOf(pod: Json, claims: readonly Json[]): Json | undefined {
  const name = pod.spec.volumes.find((volume: Json) => volume.persistentVolumeClaim)?.persistentVolumeClaim.claimName;
  return claims.find(({ metadata }) => metadata.namespace === pod.metadata.namespace && metadata.name === name);
}

/** Runs a shell script in a pod and returns its output. Throws if it fails. */
export async function shell(cluster: Cluster, pod: Json, script: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.exec(`pod/${pod.metadata.name}`, ["sh", "-c", script], {
    namespace: pod.metadata.namespace,
  });
  if (code !== 0) throw new Error(`\`${script}\` in ${keyOf(pod)} exited with ${code}: ${stderr}`);
  return stdout;
}

export function readyEndpoints(service: Json, slices: readonly Json[]): Json[] {
  const own = slices.filter(
    ({ metadata }) => `${metadata.namespace}/${metadata.labels["kubernetes.io/service-name"]}` === keyOf(service),
  );
  return own.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
}
