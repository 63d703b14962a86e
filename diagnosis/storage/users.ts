/** Looks up in the history which workload has written a volume's files. */
import { isSameObject } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { topWorkloadOf } from "../objects/workloads.js";
import type { FormerVolume } from "./former.js";
import type { ClaimStorage } from "./record.js";

const listRecords = ({ dataHistory }: CheckContext, namespace: string | undefined) => [
  ...(dataHistory.volumesOf(namespace)?.entries.values() ?? []),
];

export const findRecord = (context: CheckContext, namespace: string | undefined, volume = "") =>
  listRecords(context, namespace).findLast(({ name }) => name === volume);

export const findLastMount = (context: CheckContext, namespace: string | undefined, volume?: string) =>
  findRecord(context, namespace, volume)?.mounts.at(-1);

/** Lists the names of the claims that a workload's pods have mounted. */
export function listClaimsUsedBy(context: CheckContext, workload: NamedObject): string[] {
  const mounts = listRecords(context, workload.namespace).flatMap((record) => record.mounts);
  return [...new Set(mounts.flatMap(({ user, claim }) => (isSameObject(user.ref, workload) ? claim : [])))].sort();
}

/** Returns the workload that wrote a former volume, if it has nothing in common with the claim's pods but the claim's name. */
export function findStranger(
  context: CheckContext,
  { ref, pods }: ClaimStorage,
  { volume, hasFiles }: FormerVolume,
): NamedObject | undefined {
  const mount = hasFiles ? findLastMount(context, ref.namespace, volume.metadata.name) : undefined;
  if (!mount || pods.length === 0) return undefined;
  const labels = Object.entries(mount.user.podLabels);
  const isRelated = pods.some(
    (pod) =>
      topWorkloadOf(context.informers, pod).ref.name === mount.user.ref.name ||
      (labels.length > 0 && labels.every(([key, value]) => pod.metadata.labels?.[key] === value)),
  );
  return isRelated ? undefined : mount.user.ref;
}
