/** Explains to `mockube why` what a DaemonSet is waiting for. */
import type { DaemonSet, Pod } from "../../client/api.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import { advise, deletingPods, type NamedObject, say } from "../../client/explanations/phrase.js";
import { isPodAvailable } from "../../client/helpers/pod-util.js";
import { explainRejectedWrite, explainUnavailablePods } from "../runtime/explanations.js";

/**
 * Explains a DaemonSet's progress from its latest status, its active pods, and any error from creating or deleting
 * pods.
 */
export function explainDaemonSet(
  { metadata, spec, status }: DaemonSet,
  pods: readonly Pod[],
  failure: unknown,
  now: number,
): DecisionStatement[] {
  const about: NamedObject = { kind: "DaemonSet", namespace: metadata.namespace, name: metadata.name ?? "" };
  const wanted = status?.desiredNumberScheduled ?? 0;
  if (failure !== undefined) {
    return [
      {
        about,
        state: say`has ${pods.length} of ${wanted} pods`,
        ...explainRejectedWrite(failure),
      },
    ];
  }

  if (wanted === 0) {
    return [
      {
        about,
        state: say`has no pods`,
        because: say`its pods cannot run on any node`,
        rule: "nodeSelector, affinity, taints",
        isFailure: true,
      },
    ];
  }

  const minReadySeconds = spec.minReadySeconds ?? 0;
  const waiting = pods.filter((pod) => !isPodAvailable(pod, minReadySeconds, now));
  if (waiting.length > 0)
    return [
      {
        about,
        state: say`has ${pods.length - waiting.length} of ${wanted} pods available`,
        ...explainUnavailablePods(waiting, minReadySeconds),
      },
    ];

  const outdated = wanted - (status?.updatedNumberScheduled ?? 0);
  if (outdated <= 0 || spec.updateStrategy?.type !== "OnDelete") return [];
  const because = say`${outdated} of its ${wanted} pods ${outdated === 1 ? "is" : "are"} at an old revision`;
  return [
    {
      about,
      state: say`is only partly updated`,
      because,
      rule: "OnDelete",
      isFailure: true,
      fix: deletingPods(about, advise`delete the old pods, one at a time`),
    },
  ];
}
