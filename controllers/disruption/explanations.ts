/** Explains, for `mockube why`, a PodDisruptionBudget that allows no evictions. */
import type { PodDisruptionBudget } from "../../client/api.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import { type NamedObject, say, verbatim } from "../../client/explanations/phrase.js";

export function explainBudget({ metadata, spec, status }: PodDisruptionBudget): DecisionStatement[] {
  if (!status || (status.disruptionsAllowed ?? 0) > 0 || metadata.deletionTimestamp) return [];
  const about: NamedObject = { kind: "PodDisruptionBudget", namespace: metadata.namespace, name: metadata.name ?? "" };
  const state = say`allows no evictions`;

  const syncFailure = status.conditions?.find((condition) => condition.reason === "SyncFailed");
  if (syncFailure)
    return [
      {
        about,
        state,
        because: verbatim(syncFailure.message),
        rule: syncFailure.reason,
        isFailure: true,
      },
    ];

  const { currentHealthy = 0, desiredHealthy = 0, expectedPods = 0 } = status;
  if (expectedPods === 0) {
    // Source: pkg/controller/disruption getExpectedScale, which skips the pods that have no controller.
    const isAbsolute = typeof spec?.minAvailable === "number";
    const because = isAbsolute
      ? say`no pod matches its selector`
      : say`it selects no pod whose controller has a number of replicas`;
    return [
      {
        about,
        state: currentHealthy > 0 ? state : say`protects no running pod`,
        because,
        rule: "spec.selector",
        isFailure: true,
      },
    ];
  }

  const rule =
    spec?.minAvailable === undefined ? `maxUnavailable ${spec?.maxUnavailable}` : `minAvailable ${spec.minAvailable}`;
  const because = say`${currentHealthy} of its ${expectedPods} pods ${currentHealthy === 1 ? "is" : "are"} healthy, and ${desiredHealthy} must be`;
  const unblocks =
    currentHealthy < expectedPods
      ? say`more of its pods are Ready`
      : say`there are more pods, or the budget requires fewer`;
  return [{ about, state, because, rule, unblocks }];
}
