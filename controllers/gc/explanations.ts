/** Explains, for `mockube why`, a deleted object that still exists. */

import type { ApiObject } from "../../api/kinds/object.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import { type NamedObject, say } from "../../client/explanations/phrase.js";
import { formatNameList, MAX_NAMES_SHOWN } from "../runtime/explanations.js";
import { FOREGROUND_FINALIZER, ORPHAN_FINALIZER } from "./plan.js";

/** Finalizers whose controllers provide their own explanation. */
const EXPLAINED_FINALIZERS = new Set([
  "customresourcecleanup.apiextensions.k8s.io",
  "kubernetes.io/pvc-protection",
  "kubernetes.io/pv-protection",
]);

type FinalizerExplanation = Omit<DecisionStatement, "about" | "state">;

function explainForegroundDeletion(dependents: readonly NamedObject[]): FinalizerExplanation {
  const names = formatNameList(dependents.map(({ kind, name }) => `${kind.toLowerCase()} ${name}`));
  const because = say`${names} ${dependents.length === 1 ? "depends" : "depend"} on it and still ${dependents.length === 1 ? "exists" : "exist"}`;
  return {
    because,
    rule: `${FOREGROUND_FINALIZER} with blockOwnerDeletion`,
    waitsFor: dependents.slice(0, MAX_NAMES_SHOWN),
    unblocks: say`they are gone`,
  };
}

function explainFinalizer(finalizer: string, dependents: readonly NamedObject[]): FinalizerExplanation {
  if (finalizer === FOREGROUND_FINALIZER && dependents.length > 0) return explainForegroundDeletion(dependents);
  if (finalizer === ORPHAN_FINALIZER)
    return {
      because: say`its dependents are being orphaned`,
      rule: ORPHAN_FINALIZER,
      unblocks: say`they have no owner any more`,
    };
  return { because: say`it has the finalizer ${finalizer}`, rule: "metadata.finalizers", isFailure: true };
}

/** Explains why a deleted object still exists. `dependents` are the objects that block its deletion. */
export function explainDeletion(
  about: NamedObject,
  object: ApiObject,
  dependents: readonly NamedObject[],
): DecisionStatement[] {
  if (!object.metadata.deletionTimestamp) return [];
  // A pod's deletionTimestamp is the end of its grace period, so it does not show when the deletion began.
  const since = about.kind === "Pod" ? undefined : Date.parse(object.metadata.deletionTimestamp);
  const state = say`is still being deleted`;
  return (object.metadata.finalizers ?? [])
    .filter((finalizer) => !EXPLAINED_FINALIZERS.has(finalizer))
    .map((finalizer) => ({ about, state, ...explainFinalizer(finalizer, dependents), since }));
}
