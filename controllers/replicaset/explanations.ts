/** Explains for `mockube why` what a ReplicaSet or ReplicationController is waiting for. */
import type { Pod, ReplicaSet } from "../../client/api.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import { say } from "../../client/explanations/phrase.js";
import { isPodAvailable } from "../../client/helpers/pod-util.js";
import { explainRejectedWrite, explainUnavailablePods } from "../runtime/explanations.js";

/** Explains a ReplicaSet's progress from its active pods and any error from creating or deleting pods. */
export function explainReplicaSet(
  kind: string,
  set: ReplicaSet,
  active: readonly Pod[],
  failure: unknown,
  now: number,
): DecisionStatement[] {
  const { namespace, name = "" } = set.metadata;
  const about = { kind, namespace, name };
  const wanted = set.spec.replicas ?? 1;
  if (failure !== undefined)
    return [
      {
        about,
        state: say`has ${active.length} of ${wanted} pods`,
        ...explainRejectedWrite(failure),
      },
    ];

  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  const waiting = active.filter((pod) => !isPodAvailable(pod, minReadySeconds, now));
  if (waiting.length === 0 || set.metadata.deletionTimestamp) return [];
  return [
    {
      about,
      state: say`has ${active.length - waiting.length} of ${wanted} pods available`,
      ...explainUnavailablePods(waiting, minReadySeconds),
    },
  ];
}
