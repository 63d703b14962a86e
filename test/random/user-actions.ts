/**
 * What a user does with kubectl. An action whose object does not exist does nothing, so any part of a sequence is a
 * valid sequence.
 */
import { isNotFound } from "../../client/index.js";
import { buildNode, ZONES } from "../../kubelet/node/pools.js";
import { STOPPED_ANNOTATION } from "../../kubelet/node/status.js";
import type { Json } from "../support/http.js";
import {
  CLAIM_PATH,
  core,
  EMPTY_DIR_PATH,
  NODES,
  serviceManifest,
  workloadManifest,
  workloadResource,
} from "./manifests.js";
import { allowClaimDeletion, type ExpectedClaim, isRetained } from "./model.js";
import type { Instance } from "./simulation.js";
import { claimOf, isTerminating, keyOf, listAll, reachablePods, shell } from "./state.js";

const pick = (objects: readonly Json[], index: number): Json | undefined => objects[index % objects.length];

async function ignoreNotFound(request: Promise<unknown>): Promise<void> {
  await request.catch((error) => {
    if (!isNotFound(error)) throw error;
  });
}

/** Creates the namespace if it is missing. False: it is being deleted, and accepts no objects. */
async function prepareNamespace({ cluster }: Instance, name: string): Promise<boolean> {
  const found = (await listAll(cluster, "namespaces")).find((namespace) => keyOf(namespace) === name);
  if (!found) await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  return !found || !isTerminating(found);
}

/** Creates a workload, scales it or starts a rollout. */
export async function applyWorkload(
  instance: Instance,
  namespace: string,
  name: string,
  replicas: number,
  image: string,
): Promise<void> {
  const { cluster, model } = instance;
  if (!(await prepareNamespace(instance, namespace))) return;
  const { group, resource } = workloadResource(name);
  if (
    (await listAll(cluster, resource, group)).some(
      (object) => keyOf(object) === `${namespace}/${name}` && isTerminating(object),
    )
  )
    return;
  const workload = { namespace, name, replicas, image };
  await cluster.apply(workloadManifest(workload));
  model.workloads.set(`${namespace}/${name}`, workload);
  allowClaimDeletion(model, (claim) => !isRetained(model, claim));
}

export async function changeWorkload(
  instance: Instance,
  index: number,
  change: { readonly replicas?: number; readonly image?: string },
): Promise<void> {
  const workload = pick([...instance.model.workloads.values()], index);
  if (workload)
    await applyWorkload(
      instance,
      workload.namespace,
      workload.name,
      change.replicas ?? workload.replicas,
      change.image ?? workload.image,
    );
}

export async function deleteWorkload(
  { cluster, model }: Instance,
  index: number,
  propagationPolicy: "Background" | "Foreground",
): Promise<void> {
  const workload = pick([...model.workloads.values()], index);
  if (!workload) return;
  const { namespace, name } = workload;
  await cluster.client.resource(workloadResource(name)).delete(namespace, name, { propagationPolicy });
  model.workloads.delete(`${namespace}/${name}`);
  allowClaimDeletion(model, (claim) => !isRetained(model, claim));
}

/**
 * Deletes a workload without its pods and applies it again, as users do to change an immutable field. It must adopt the
 * pods.
 */
export async function recreateWorkload(instance: Instance, index: number): Promise<void> {
  const { cluster, model } = instance;
  const workload = pick([...model.workloads.values()], index);
  if (!workload) return;
  await cluster.client
    .resource(workloadResource(workload.name))
    .delete(workload.namespace, workload.name, { propagationPolicy: "Orphan" });
  await cluster.settle();
  await cluster.apply(workloadManifest(workload));
}

/** Deletes the Service first, because its cluster IP is immutable. */
export async function replaceService(instance: Instance, namespace: string, name: string, type: string): Promise<void> {
  if (!(await prepareNamespace(instance, namespace))) return;
  await ignoreNotFound(instance.cluster.client.resource(core("services")).delete(namespace, name));
  await instance.cluster.apply(serviceManifest(namespace, name, type));
}

export async function deleteService({ cluster }: Instance, index: number): Promise<void> {
  const withSelector = (await listAll(cluster, "services")).filter(({ spec }) => spec.selector?.app);
  const service = pick(withSelector, index);
  if (service)
    await cluster.client.resource(core("services")).delete(service.metadata.namespace, service.metadata.name);
}

export async function deletePod({ cluster }: Instance, index: number, gracePeriodSeconds?: number): Promise<void> {
  const pod = pick(await listAll(cluster, "pods"), index);
  if (pod)
    await cluster.client
      .resource(core("pods"))
      .delete(pod.metadata.namespace, pod.metadata.name, { gracePeriodSeconds });
}

export async function crashContainer({ cluster }: Instance, index: number): Promise<void> {
  const pod = pick(await reachablePods(cluster), index);
  // the exit code does not matter: the command may end together with its container
  if (pod)
    await cluster.exec(`pod/${pod.metadata.name}`, ["sh", "-c", "kill 1"], { namespace: pod.metadata.namespace });
}

export async function deleteClaim({ cluster, model }: Instance, index: number): Promise<void> {
  const claim = pick(await listAll(cluster, "persistentvolumeclaims"), index);
  if (!claim) return;
  const { namespace, name, uid } = claim.metadata;
  await cluster.client.resource(core("persistentvolumeclaims")).delete(namespace, name);
  allowClaimDeletion(model, (expected) => expected === model.claims.get(uid));
}

export async function deleteNamespace({ cluster, model }: Instance, name: string): Promise<void> {
  if (
    !(await listAll(cluster, "namespaces")).some((namespace) => keyOf(namespace) === name && !isTerminating(namespace))
  )
    return;
  await cluster.client.resource(core("namespaces")).delete("", name);
  for (const [key, { namespace }] of model.workloads) if (namespace === name) model.workloads.delete(key);
  allowClaimDeletion(model, ({ namespace }) => namespace === name);
}

/** Whether an earlier action will delete the claim. */
async function isCondemned(instance: Instance, claim: Json): Promise<boolean> {
  return (
    isTerminating(claim) ||
    !isRetained(instance.model, claim.metadata) ||
    !(await prepareNamespace(instance, claim.metadata.namespace))
  );
}

/** Writes a file to the emptyDir of a pod, and to its claim if it has one. */
export async function writeFile(instance: Instance, index: number, file: string, content: string): Promise<void> {
  const { cluster, model } = instance;
  const pod = pick(await reachablePods(cluster), index);
  if (!pod) return;
  await shell(cluster, pod, `echo ${content} > ${EMPTY_DIR_PATH}/${file}`);
  model.emptyDirs.set(pod.metadata.uid, { ...model.emptyDirs.get(pod.metadata.uid), [file]: content });
  const claim = claimOf(pod, await listAll(cluster, "persistentvolumeclaims"));
  if (!claim) return;
  await shell(cluster, pod, `echo ${content} > ${CLAIM_PATH}/${file}`);
  const { namespace, name, uid } = claim.metadata;
  const expected: ExpectedClaim = model.claims.get(uid) ?? {
    namespace,
    name,
    files: {},
    mayBeDeleted: await isCondemned(instance, claim),
  };
  expected.files[file] = content;
  model.claims.set(uid, expected);
}

const patchNode = ({ cluster }: Instance, name: string, patch: object): Promise<void> =>
  ignoreNotFound(cluster.client.resource(core("nodes")).patch("", name, "application/merge-patch+json", patch));

export const setCordoned = (instance: Instance, node: string, unschedulable: boolean): Promise<void> =>
  patchNode(instance, node, { spec: { unschedulable } });

/** `mockube node stop` and `mockube node start` */
export const setStopped = (instance: Instance, node: string, stopped: boolean): Promise<void> =>
  patchNode(instance, node, { metadata: { annotations: { [STOPPED_ANNOTATION]: stopped ? "true" : null } } });

export async function drain(instance: Instance, node: string): Promise<void> {
  await setCordoned(instance, node, true);
  const pods = instance.cluster.client.resource(core("pods"));
  const namespaces = await listAll(instance.cluster, "namespaces");
  for (const { metadata, spec } of await listAll(instance.cluster, "pods")) {
    if (spec.nodeName !== node || metadata.ownerReferences?.[0].kind === "DaemonSet") continue;
    const { namespace, name } = metadata;
    // kube-apiserver refuses evictions in a terminating namespace, and kubectl drain leaves such pods to the namespace
    // controller
    if (namespaces.some((each) => each.metadata.name === namespace && each.metadata.deletionTimestamp)) continue;
    await ignoreNotFound(
      pods.createSubresource(namespace, name, "eviction", {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { namespace, name },
      }),
    );
  }
}

export const removeNode = ({ cluster }: Instance, node: string): Promise<void> =>
  ignoreNotFound(cluster.client.resource(core("nodes")).delete("", node));

/** Brings a node back, whether it was removed, stopped or cordoned. */
export async function repairNode(instance: Instance, name: string): Promise<void> {
  const { cluster } = instance;
  const exists = (await listAll(cluster, "nodes")).some((node) => keyOf(node) === name);
  if (!exists) await cluster.client.resource(core("nodes")).create("", buildNode(name, ZONES[NODES.indexOf(name)]));
  await setStopped(instance, name, false);
  await setCordoned(instance, name, false);
}
