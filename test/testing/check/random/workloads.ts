/** Reads the workloads and pods of the second cluster. This shares no code with the diagnosis. */
import type { Cluster } from "../../../../cluster/index.js";
import type { Json } from "../../../support/http.js";

const STEP_MS = 15_000;
const MAX_STEPS = 12;

export const listAll = (cluster: Cluster, kind: string): Promise<Json[]> =>
  cluster.list<Json>(kind, { allNamespaces: true });

export const nameOf = ({ kind, metadata }: Json): string => `${metadata.namespace}/${kind}/${metadata.name}`;

/** The container's name identifies a program, whatever its workload is called. */
export const programOf = ({ spec }: Json): string => (spec.template?.spec ?? spec).containers[0].name;

export const replicasOf = ({ spec, status }: Json): number => spec.replicas ?? status.desiredNumberScheduled;

export async function listWorkloads(cluster: Cluster): Promise<Json[]> {
  const lists = await Promise.all(["deployments", "statefulsets", "daemonsets"].map((kind) => listAll(cluster, kind)));
  return lists.flat().filter(({ metadata }) => metadata.namespace !== "kube-system");
}

/** Leaves out the pods of Jobs. */
export async function listPods(cluster: Cluster): Promise<Json[]> {
  const pods = await listAll(cluster, "pods");
  return pods.filter(({ metadata, spec }) => metadata.namespace !== "kube-system" && spec.restartPolicy === "Always");
}

export const isReady = ({ metadata, status }: Json): boolean =>
  !metadata.deletionTimestamp &&
  (status.conditions ?? []).some(({ type, status }: Json) => type === "Ready" && status === "True");

function isRolledOut(workload: Json): boolean {
  const { kind, metadata, spec, status } = workload;
  const replicas = replicasOf(workload);
  if (status.observedGeneration !== metadata.generation) return false;
  if (kind === "DaemonSet") return status.numberReady === replicas && status.updatedNumberScheduled === replicas;
  if ((status.replicas ?? 0) !== replicas || (status.readyReplicas ?? 0) !== replicas) return false;
  if (spec.updateStrategy?.type === "OnDelete") return true;
  return (status.updatedReplicas ?? 0) >= replicas - (spec.updateStrategy?.rollingUpdate?.partition ?? 0);
}

async function listUnready(cluster: Cluster): Promise<string[]> {
  const workloads = await listWorkloads(cluster);
  const jobs = await listAll(cluster, "jobs");
  const pods = await listPods(cluster);
  return [
    ...workloads.filter((workload) => !isRolledOut(workload)),
    ...jobs.filter(({ status }) => !status.succeeded),
    ...pods.filter((pod) => !isReady(pod)),
  ].map(nameOf);
}

/** Moves the clock until all is ready, and returns what never is. */
export async function awaitRollouts(cluster: Cluster): Promise<string[]> {
  for (let step = 1; ; step++) {
    await cluster.time.advance(STEP_MS);
    const unready = await listUnready(cluster);
    if (unready.length === 0 || step === MAX_STEPS) return unready;
  }
}
