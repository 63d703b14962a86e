/** Predicts which data a StatefulSet would lose if it were deleted with `--cascade=orphan`, and created from a manifest. */
import type { ManagedFieldsEntry } from "../../api/kinds/schema/api/meta.v1.js";
import { PERSISTENT_VOLUME_CLAIMS, type Pod, type StatefulSet } from "../../client/api.js";
import { refOf } from "../../client/component/journal.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import type { Informers } from "../../client/index.js";
import {
  claimNames,
  isOrdinalInRange,
  ordinalOf,
  replicasOf,
  startOrdinal,
} from "../../controllers/statefulset/identity.js";
import { deletesWhenScaled } from "../../controllers/statefulset/retention.js";
import { forecastClaims, podFor } from "../data/forecast.js";
import { formatList } from "../finding.js";
import { includesObject, listRevisionsOf, releaseNameOf } from "../helm-records.js";
import { listTemplateClaims } from "../rules/statefulset-drift.js";

export interface Recreation {
  readonly set: StatefulSet;
  readonly pods: readonly Pod[];
  /** The refused version. It is the manifest merged with the fields that other clients have set. */
  readonly wanted: StatefulSet;
  /** The field manager of the refused update. */
  readonly manager: string;
}

const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
const FIELDS_THAT_PLACE_DATA = /"f:(volumeMounts|volumeDevices|persistentVolumeClaim|ordinals)"|(PGDATA)/;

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

function readAppliedReplicas({ metadata }: StatefulSet): unknown {
  try {
    return JSON.parse(metadata.annotations?.[LAST_APPLIED] ?? "").spec.replicas;
  } catch {
    return undefined;
  }
}

/** An update keeps the count that an autoscaler or `kubectl scale` has set, but a new StatefulSet does not. */
export function mayLackReplicas(recreation: Recreation): boolean {
  const { wanted } = recreation;
  if (replicasOf(wanted) <= 1 || readAppliedReplicas(wanted) === replicasOf(wanted)) return false;
  return !wanted.metadata.managedFields?.some(
    (entry) => isFromManifest(recreation, entry) && ownsSpecField(entry, "replicas"),
  );
}

function forecastReplicas(recreation: Recreation): Phrase[] {
  const { set, pods, wanted } = recreation;
  const claimsOf = (isDropped: (ordinal: number) => boolean): string =>
    formatList(
      pods
        .map(ordinalOf)
        .filter(isDropped)
        .flatMap((ordinal) => claimNames(set, ordinal)),
    );
  const dropped = claimsOf((ordinal) => !isOrdinalInRange(wanted, ordinal));
  if (!deletesWhenScaled(wanted))
    return dropped ? [say`a new StatefulSet would have no replica for claim ${dropped}`] : [];
  if (dropped)
    return [
      say`a new StatefulSet would have no replica for claim ${dropped}, and whenScaled: Delete would erase the data`,
    ];
  const atRisk = mayLackReplicas(recreation) && claimsOf((ordinal) => ordinal > startOrdinal(wanted));
  return atRisk
    ? [
        say`the count of ${replicasOf(wanted)} replicas is not from the manifest; without it, a new StatefulSet starts with 1, and whenScaled: Delete erases claim ${atRisk}`,
      ]
    : [];
}

const forecastPatchedFields = (recreation: Recreation): Phrase[] =>
  (recreation.wanted.metadata.managedFields ?? []).flatMap((entry) => {
    const match = !isFromManifest(recreation, entry) && FIELDS_THAT_PLACE_DATA.exec(JSON.stringify(entry.fieldsV1));
    return match
      ? say`${entry.manager} has changed ${match[1] ?? match[2]}, and a StatefulSet from a manifest without that change may not find its data`
      : [];
  });

/** Helm deletes the objects that a chart has dropped only after all updates have succeeded. */
function forecastDroppedClaims(informers: Informers, { set }: Recreation): Phrase[] {
  const failed = listRevisionsOf(informers, set)
    .slice(0, 2)
    .find(({ status }) => status === "failed");
  if (!failed) return [];
  return informers
    .informer(PERSISTENT_VOLUME_CLAIMS)
    .list(set.metadata.namespace)
    .filter(
      (claim) =>
        releaseNameOf(claim) === releaseNameOf(set) &&
        claim.metadata.annotations?.["helm.sh/resource-policy"] !== "keep",
    )
    .filter((claim) => !includesObject(failed, refOf("PersistentVolumeClaim", claim)))
    .map(({ metadata }) => say`the new chart does not contain claim ${metadata.name}, so Helm would delete it`);
}

/** Replicas are alike, so the mounts of one replica are described. */
export function forecastRecreation(informers: Informers, recreation: Recreation): Phrase[] {
  const { set, pods, wanted } = recreation;
  // A replica that is scaled down, or is being replaced, has data but no pod.
  const ordinals = new Set([startOrdinal(set), ...listTemplateClaims(informers, set).map(({ ordinal }) => ordinal)]);
  for (const pod of pods) ordinals.delete(ordinalOf(pod));
  const replicas = [...pods, ...[...ordinals].map((ordinal) => podFor(set, ordinal))];
  const ofMounts = replicas.map((pod) => forecastClaims(informers, pod, podFor(wanted, ordinalOf(pod))));
  return [
    ...(ofMounts.find((losses) => losses.length > 0) ?? []),
    ...forecastReplicas({
      ...recreation,
      pods: replicas.filter((pod, i) => i < pods.length || isOrdinalInRange(set, ordinalOf(pod))),
    }),
    ...forecastPatchedFields(recreation),
    ...forecastDroppedClaims(informers, recreation),
  ];
}
