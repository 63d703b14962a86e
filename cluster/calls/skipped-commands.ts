/** Finds the commands in a pod, or in the pods of a workload, that were not really run. */
import type { KubeObject } from "../../api/kinds/object.js";
import { PODS, type Pod } from "../../client/api.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import type { Informers } from "../../client/index.js";
import type { ContainerAccess } from "../../kubelet/inside/types.js";

const WORKLOADS = new Set(["DaemonSet", "Job", "ReplicaSet", "ReplicationController", "StatefulSet"]);
/** Workloads that own their pods through another resource. */
const INDIRECT = new Map([
  ["CronJob", { group: "batch", version: "v1", resource: "jobs" }],
  ["Deployment", { group: "apps", version: "v1", resource: "replicasets" }],
]);

function podsOf(informers: Informers, kind: string, object: KubeObject): readonly Pod[] {
  if (kind === "Pod") return [object as Pod];
  const between = INDIRECT.get(kind);
  if (!between && !WORKLOADS.has(kind)) return [];
  const { namespace, uid } = object.metadata;
  const owners = new Set([uid]);
  const isOwned = ({ metadata }: KubeObject): boolean =>
    metadata.ownerReferences?.some((owner) => owners.has(owner.uid)) === true;
  for (const { metadata } of between ? informers.informer(between).list(namespace).filter(isOwned) : [])
    owners.add(metadata.uid);
  return informers.informer<Pod>(PODS).list(namespace).filter(isOwned);
}

/** The pods of a workload are alike, so each command is reported for only one of them. */
export function explainSkippedCommands(
  informers: Informers,
  access: Pick<ContainerAccess, "skipped">,
  kind: string,
  object: KubeObject,
): Phrase[] {
  const found = new Map<string, Phrase>();
  for (const { metadata, spec } of podsOf(informers, kind, object))
    for (const { name } of [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])])
      for (const { missing } of access.skipped(metadata.uid ?? "", name)) {
        const key = `${name} ${missing}`;
        const what = missing ?? say`the command`;
        if (!found.has(key))
          found.set(
            key,
            say`${what} in container ${name} of pod ${metadata.name} was not really run: it is not simulated by mockube`,
          );
      }
  return [...found.values()];
}
