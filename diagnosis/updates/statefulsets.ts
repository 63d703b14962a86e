/** Advises on a change to an immutable field of a StatefulSet. */

import { validateStatefulSet } from "../../api/kinds/apps/statefulset/validate.js";
import { sameJson } from "../../api/kinds/go-fmt.js";
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { Pod, StatefulSet } from "../../client/api.js";
import { command } from "../../client/component/commands.js";
import { refOf } from "../../client/component/journal.js";
import { advise, type Fix, type Phrase, repeatingUpdate, say } from "../../client/component/phrase.js";
import type { Informers } from "../../client/index.js";
import { replicasOf } from "../../controllers/statefulset/identity.js";
import type { CheckContext } from "../context.js";
import type { FindingContent } from "../finding.js";
import { formatList, inSteps } from "../finding.js";
import { adviseOnSmallClaims, adviseReplacingPods, recreateSet, replacesAllPods } from "../rules/statefulset-drift.js";
import { forecastTemporaryVolumes } from "../storage/forecast.js";
import { podsOf, subjectOf } from "../workloads.js";
import type { FieldChange } from "./changes.js";
import { forecastRecreation, listOtherManagers, type Recreation } from "./recreation.js";

export type RefusalAdvice = Pick<FindingContent, "facts" | "fix"> & { readonly losesData?: true };

const IMMUTABLE_FIELD = /^spec\.(selector|volumeClaimTemplates|serviceName|podManagementPolicy)\b/;

const templateNamesOf = ({ spec }: StatefulSet) =>
  (spec.volumeClaimTemplates ?? []).map(({ metadata }) => metadata?.name).sort();

const listUnselected = ({ pods, wanted }: Recreation): Pod[] =>
  pods.filter(({ metadata }) => !matchesLabelSelector(wanted.spec.selector ?? {}, metadata.labels));

function adviseRelabelling(recreation: Recreation): Fix[] {
  const { metadata, spec } = recreation.wanted;
  const names = listUnselected(recreation).map((pod) => pod.metadata.name ?? "");
  if (names.length === 0) return [];
  const labels = Object.entries(spec.selector?.matchLabels ?? {}).map((label) => label.join("="));
  const relabel = command(
    "kubectl",
    "label",
    "pods",
    ...names,
    "-n",
    metadata.namespace ?? "",
    "--overwrite",
    ...labels,
  );
  return [advise`give the pods the labels of the new selector: ${relabel}`];
}

function adviseRecreation(informers: Informers, recreation: Recreation): { facts: Phrase[]; steps: Fix } {
  const { set, pods, wanted } = recreation;
  const hasNewTemplate = !sameJson(set.spec.template, wanted.spec.template);
  const rollsOut = hasNewTemplate && replacesAllPods(wanted);
  // A partition holds a new template back on purpose.
  const awaitsDeletion = hasNewTemplate && wanted.spec.updateStrategy?.type === "OnDelete";
  const needsRestart =
    pods.length > 0 && !rollsOut && (awaitsDeletion || set.spec.serviceName !== wanted.spec.serviceName);
  const expansions = adviseOnSmallClaims(informers, wanted);
  const managers = formatList(listOtherManagers(recreation));

  const steps = [
    ...(replicasOf(wanted) > 1
      ? [
          advise`make sure that the manifest has spec.replicas: ${replicasOf(wanted)}, because a new StatefulSet does not inherit the count`,
        ]
      : []),
    ...(managers
      ? [
          advise`add to the manifest what ${managers} has changed in the pod spec, or the new pods may not find their data`,
        ]
      : []),
    recreateSet(refOf("StatefulSet", set), ...adviseRelabelling(recreation)),
    ...expansions.flatMap(({ expansion }) => expansion ?? []),
    ...(needsRestart ? [adviseReplacingPods(wanted, pods)] : []),
  ];
  const facts = [
    ...(sameJson(set.spec.volumeClaimTemplates, wanted.spec.volumeClaimTemplates)
      ? []
      : [say`a claim template applies only to new claims, so the existing ones keep their size, class and labels`]),
    ...expansions.flatMap((expansion) => expansion.facts),
    ...(hasNewTemplate || needsRestart ? forecastTemporaryVolumes(pods) : []),
  ];
  return { facts, steps: inSteps(steps) };
}

/** These fields may change, but they decide where a pod finds its data. */
export const placesData = ({ field }: FieldChange): boolean =>
  /^spec\.(replicas|ordinals)|\.(volumeMounts|volumeDevices|volumes|env\[PGDATA\])/.test(field);

export function adviseOnRefusedSet(
  context: CheckContext,
  update: Omit<Recreation, "pods">,
  refused: readonly FieldChange[],
): RefusalAdvice {
  const { informers, kinds } = context;
  const { set, wanted } = update;
  const changed = refused.map(({ field }) => IMMUTABLE_FIELD.exec(field)?.[0] ?? "");
  // Never advise deleting a StatefulSet whose replacement would be refused too.
  if (changed.length === 0 || changed.includes("") || validateStatefulSet(wanted, kinds.release).length > 0) return {};

  const recreation = { ...update, pods: podsOf(informers, subjectOf("StatefulSet", set)) };
  const inUpdate = (fix: Fix): Fix => repeatingUpdate(set.metadata.namespace ?? "", fix);
  const losses = forecastRecreation(context, recreation);
  // With only the refused fields restored, the rest of the update could cause the same loss.
  const undo = inUpdate(
    advise`restore all of these old values in the manifest, or stay with the previous chart, and do not delete the StatefulSet`,
  );
  if (losses.length > 0) return { facts: losses, fix: undo, losesData: true };
  if (!sameJson(templateNamesOf(set), templateNamesOf(wanted)))
    return { facts: [say`a new StatefulSet could not change the volumes of the pods that it adopts`], fix: undo };

  // The pod template's labels must match the selector.
  const fields = new Set(changed.includes("spec.selector") ? [...changed, "spec.template.metadata.labels"] : changed);
  const restore = advise`restore the old value of ${[...fields].join(", ")}`;
  if (listUnselected(recreation).length > 0 && wanted.spec.selector?.matchExpressions?.length)
    return { fix: inUpdate(restore) };
  const { facts, steps } = adviseRecreation(informers, recreation);
  return { facts, fix: advise`${restore}; or, to make this change, ${steps}` };
}
