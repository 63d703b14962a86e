/** Manifests for a cluster with one node often keep their data in a hostPath volume, which does not follow a pod. */

import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import { NODES, type Pod } from "../../client/api.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { claimOf } from "../../kubelet/volume-manager/volumes.js";
import type { CheckContext } from "../context.js";
import { findNamedVolume } from "../objects/volumes.js";
import { type CheckSubject, podsOf, topWorkloadOf } from "../objects/workloads.js";

/** Returns the path of a folder on the node that the pod can write to, and that does not tie the pod to the node. */
function findLoosePath({ informers }: CheckContext, pod: Pod, volume: Volume): string | undefined {
  const mounts = pod.spec.containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  if (!mounts.some(({ name, readOnly }) => name === volume.name && !readOnly)) return undefined;
  const persistent = findNamedVolume(informers, pod.metadata.namespace, claimOf(pod, volume));
  // A provisioned volume has one folder, whichever node mounts it.
  if (persistent && !hasUserPath(persistent)) return undefined;
  const bound = persistent?.spec;
  const { path, type } = (bound ?? volume).hostPath ?? {};
  const isFolder = !type || type.startsWith("Directory");
  return isFolder && !bound?.nodeAffinity ? path : undefined;
}

const isPinned = ({ informers }: CheckContext, pod: Pod): boolean =>
  pod.spec.nodeSelector?.["kubernetes.io/hostname"] !== undefined ||
  pod.metadata.ownerReferences?.[0]?.kind === "Node" ||
  topWorkloadOf(informers, pod).ref.kind === "DaemonSet";

/** Only `why` says this, because such a volume need not be a mistake. */
export function describeHostPaths(context: CheckContext, subject: CheckSubject): Phrase[] {
  const pod = podsOf(context.informers, subject).find(
    ({ spec, metadata }) => spec.nodeName && !metadata.deletionTimestamp,
  );
  const nodes = context.informers.informer(NODES).list().length;
  if (!pod || nodes < 2 || isPinned(context, pod)) return [];
  const facts = (pod.spec.volumes ?? []).flatMap((volume) => {
    const path = findLoosePath(context, pod, volume);
    return path
      ? say`volume ${volume.name} is the hostPath ${path} on ${pod.spec.nodeName}; a pod on another node gets a different folder`
      : [];
  });
  if (facts.length === 0) return [];
  return [
    ...facts,
    say`this cluster has ${nodes} nodes; for one, as kind has by default, start mockube with --nodes 1`,
  ];
}
