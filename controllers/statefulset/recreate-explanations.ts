/** Explains the Recreate update strategy for `mockube why`. */
import type { Pod, StatefulSet } from "../../client/api.js";
import { type DecisionStatement, podRef, refOf } from "../../client/explanations/journal.js";
import { say } from "../../client/explanations/phrase.js";
import { formatNameList } from "../runtime/explanations.js";
import { MAX_NAMED_PODS } from "./blockers.js";
import { isOrdinalInRange, podName } from "./identity.js";

const RULE = "Recreate";

/** Explains that the set creates no pod while outdated ones exist. */
export function explainRecreate(set: StatefulSet, outdatedPods: readonly Pod[]): DecisionStatement[] {
  if (outdatedPods.length === 0) return [];
  const names = formatNameList(outdatedPods.map((pod) => pod.metadata.name));
  return [
    {
      about: refOf("StatefulSet", set),
      state: say`is not rolled out`,
      because: say`${names} must terminate before any new pod is created`,
      rule: RULE,
      waitsFor: outdatedPods.slice(0, MAX_NAMED_PODS).map(podRef),
      unblocks: say`all pods of old revisions are gone`,
    },
  ];
}

export const explainDisabledRecreate = (set: StatefulSet): DecisionStatement => ({
  about: refOf("StatefulSet", set),
  state: say`is not reconciled`,
  because: say`its update strategy needs the feature gate StatefulSetRecreateStrategy, which is off`,
  rule: RULE,
  isFailure: true,
});

/** Explains a missing pod, if the set's `statements` say that the strategy holds up all creations. */
export function explainPodAwaitingRecreate(
  set: StatefulSet,
  ordinal: number,
  statements: readonly DecisionStatement[],
): DecisionStatement | undefined {
  const cause = statements.find(({ rule }) => rule === RULE);
  if (!cause || !isOrdinalInRange(set, ordinal)) return undefined;
  return {
    ...cause,
    reconciledObject: cause.about,
    about: { kind: "Pod", namespace: set.metadata.namespace, name: podName(set, ordinal) },
    state: say`is not created`,
  };
}
