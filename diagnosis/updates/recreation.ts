/**
 * Foresees data that a StatefulSet would not find if it were deleted with `--cascade=orphan`, and created from a manifest.
 * mockube has seen only one refused request, so the absence of a warning proves nothing.
 */

import type { ManagedFieldsEntry } from "../../api/kinds/schema/api/meta.v1.js";
import type { ApiObject, Pod, StatefulSet } from "../../client/api.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { claimNames, isOrdinalInRange, ordinalOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import { deletesWhenScaled } from "../../controllers/statefulset/retention.js";
import type { CheckContext } from "../context.js";
import { listControllers } from "../data/successors.js";
import { formatList, formatObject, nameClaims } from "../finding.js";
import { includesObject, listRevisionsOf, releaseNameOf } from "../helm-records.js";
import { forecastClaims, podFor } from "../storage/forecast.js";
import { listClaims, listTemplateClaims } from "../storage/lookup.js";
import { listOwnedClaims } from "../storage/stakes.js";
import { type CheckSubject, subjectOf } from "../workloads.js";

export interface Recreation {
  readonly set: StatefulSet;
  readonly pods: readonly Pod[];
  /** The refused version. It is the manifest merged with the fields that other clients have set. */
  readonly wanted: StatefulSet;
  /** The field manager of the refused update. */
  readonly manager: string;
}

const ownsSpecField = ({ fieldsV1 }: ManagedFieldsEntry, name: string): boolean =>
  `f:${name}` in Object(Object(fieldsV1)["f:spec"]);

/** Whether the fields come from a whole manifest: from the client that created the set, or that now applies it. */
function isFromManifest({ set, manager }: Recreation, entry: ManagedFieldsEntry): boolean {
  if (entry.subresource) return false;
  if (entry.manager === manager && (entry.operation === "Apply" || manager.endsWith("-apply"))) return true;
  return (set.metadata.managedFields ?? []).some(
    (creator) =>
      ownsSpecField(creator, "selector") && creator.manager === entry.manager && creator.operation === entry.operation,
  );
}

/** Lists the clients that have changed the pod spec since. An update keeps their changes, but a new StatefulSet does not. */
export const listOtherManagers = (recreation: Recreation): string[] =>
  (recreation.wanted.metadata.managedFields ?? [])
    .filter(
      (entry) =>
        "f:spec" in Object(Object(Object(entry.fieldsV1)["f:spec"])["f:template"]) || ownsSpecField(entry, "ordinals"),
    )
    .flatMap((entry) => (isFromManifest(recreation, entry) ? [] : (entry.manager ?? [])));

function forecastReplicas({ set, pods, wanted }: Recreation): Phrase[] {
  const dropped = pods.map(ordinalOf).filter((ordinal) => !isOrdinalInRange(wanted, ordinal));
  const names = dropped.flatMap((ordinal) => claimNames(set, ordinal));
  if (names.length === 0) return [];
  const claims = nameClaims(names);
  return deletesWhenScaled(wanted)
    ? [say`a new StatefulSet would have no replica for ${claims}, which whenScaled: Delete would then delete`]
    : [say`a new StatefulSet would have no replica for ${claims}`];
}

/** Helm deletes the objects that a chart has dropped only after all updates have succeeded. */
export function forecastDroppedClaims(context: CheckContext, refused: ApiObject): Phrase[] {
  const { informers } = context;
  const { namespace } = refused.metadata;
  const failed = listRevisionsOf(informers, refused)
    .slice(0, 2)
    .find(({ status }) => status === "failed");
  if (!failed || !namespace) return [];
  const isDropped = ({ ref, object }: CheckSubject): boolean =>
    releaseNameOf(object) === releaseNameOf(refused) &&
    object.metadata.annotations?.["helm.sh/resource-policy"] !== "keep" &&
    !includesObject(failed, ref);

  const claims = listClaims(informers, namespace).map((claim) => subjectOf("PersistentVolumeClaim", claim));
  const ofOwners = listControllers(informers, namespace)
    .filter(isDropped)
    .flatMap((owner) => {
      const owned = formatList(listOwnedClaims(context, owner).map(({ metadata }) => metadata.name ?? ""));
      return owned
        ? say`the new chart does not contain ${formatObject(owner.ref)}, so Helm would delete it with claim ${owned}`
        : [];
    });
  return [
    ...claims
      .filter(isDropped)
      .map(({ ref }) => say`the new chart does not contain claim ${ref.name}, so Helm would delete it`),
    ...ofOwners,
  ];
}

/** Replicas are alike, so the mounts of one replica are described. */
export function forecastRecreation(context: CheckContext, recreation: Recreation): Phrase[] {
  const { set, pods, wanted } = recreation;
  // A replica that is scaled down, or is being replaced, has data but no pod.
  const ordinals = new Set([
    startOrdinal(set),
    ...listTemplateClaims(context.informers, set).map(({ ordinal }) => ordinal),
  ]);
  for (const pod of pods) ordinals.delete(ordinalOf(pod));
  const replicas = [...pods, ...[...ordinals].map((ordinal) => podFor(set, ordinal))];
  const ofMounts = replicas.map((pod) => forecastClaims(context, pod, podFor(wanted, ordinalOf(pod))));
  return [
    ...(ofMounts.find((losses) => losses.length > 0) ?? []),
    ...forecastReplicas({
      ...recreation,
      pods: replicas.filter((pod, i) => i < pods.length || isOrdinalInRange(set, ordinalOf(pod))),
    }),
    ...forecastDroppedClaims(context, set),
  ];
}
