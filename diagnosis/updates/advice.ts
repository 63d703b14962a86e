/**
 * Says what a refused update would do to data once it is accepted, and names the recipe for it. mockube has seen only
 * one request, so the absence of a warning proves nothing.
 */
import { isKind } from "../../api/kinds/conventions.js";
import type { Kind } from "../../api/kinds/kind.js";
import { compareQuantity } from "../../api/machinery/quantity.js";
import type { ApiObject, StatefulSet } from "../../client/api.js";
import { advise, editingManifests, type Phrase, say } from "../../client/explanations/phrase.js";
import { startOrdinal } from "../../controllers/statefulset/identity.js";
import { claimClass } from "../../controllers/volume/api.js";
import type { CheckContext } from "../context.js";
import { type FindingContent, formatList, formatObject, nameClaims } from "../findings/finding.js";
import { findClass, listTemplateClaims, refOfClaim } from "../objects/volumes.js";
import { type CheckSubject, podsOf, subjectOf } from "../objects/workloads.js";
import { forecastInSet, podFor } from "../storage/forecast.js";
import { hasExpandingDriver } from "../storage/full.js";
import { followRecipe } from "../storage/recipes.js";
import { listClaimsDeletedWith, listClaimsOfWorkload } from "../storage/stakes.js";
import type { FieldChange } from "./changes.js";

export type RefusalAdvice = Pick<FindingContent, "facts" | "fix"> & { readonly losesData?: true };

/** The fields that only a new object can have changed. Sources: the kinds' validation of updates. */
const IMMUTABLE_FIELDS: Readonly<Partial<Record<string, RegExp>>> = {
  StatefulSet: /^spec\.(selector|volumeClaimTemplates|serviceName|podManagementPolicy)\b/,
  Deployment: /^spec\.selector\b/,
  DaemonSet: /^spec\.selector\b/,
  ReplicaSet: /^spec\.selector\b/,
  Job: /^spec\.(selector|template)\b/,
  StorageClass: /^(provisioner|parameters|reclaimPolicy|volumeBindingMode)\b/,
};

const isEnlargement = ({ field, from, to }: FieldChange): boolean =>
  /^spec\.volumeClaimTemplates\[.*\.requests\.storage$/.test(field) &&
  compareQuantity(String(to ?? 0), String(from ?? 0)) > 0;

const changesClass = ({ field, from, to }: FieldChange): boolean =>
  field === "spec.storageClassName" && from !== undefined && Boolean(to);

/** These fields may change, but they decide where a pod finds its data. */
export const placesData = ({ field }: FieldChange): boolean =>
  /^spec\.(replicas|ordinals)|\.(volumeMounts|volumeDevices|volumes|env\[PGDATA\])/.test(field);

const VERSION_LABEL =
  /^spec\.(?:selector\.matchLabels|volumeClaimTemplates\[.*\]\.metadata\.labels)\.(.*(?:chart|version))$/i;

/** Replacing the object does not help for long if a chart puts its version into an immutable field. */
function describeVersionLabels(refused: readonly FieldChange[]): Phrase[] {
  const labels = refused.flatMap(
    ({ field, to }) => (/\d\.\d/.test(String(to)) && VERSION_LABEL.exec(field)?.[1]) || [],
  );
  if (labels.length === 0) return [];
  return [
    say`the label ${formatList(labels)} holds a version, so the next version will be refused too while that field has the label`,
  ];
}

/** Replicas are alike, so the mounts of one replica are described. A set without pods may still have data. */
function forecastNewSet(context: CheckContext, set: StatefulSet, wanted: StatefulSet): Phrase[] {
  const pods = podsOf(context.informers, subjectOf("StatefulSet", set));
  const replicas = pods.length > 0 ? pods : [podFor(set, startOrdinal(set))];
  return replicas.map((pod) => forecastInSet(context, pod, wanted)).find((losses) => losses.length > 0) ?? [];
}

/** The recipe expands the existing claims, which takes a driver that can do so. */
function adviseOnEnlargement(
  { informers, rehearsal }: CheckContext,
  set: StatefulSet,
  refused: readonly FieldChange[],
  facts: readonly Phrase[],
): RefusalAdvice {
  const claims = listTemplateClaims(informers, set)
    .filter(({ template }) => refused.some(({ field }) => field.includes(`[${template.metadata.name}]`)))
    .map(({ claim }) => claim);
  const classes = [...new Set(claims.filter(({ spec }) => spec.volumeName).map(claimClass))];
  const names = classes.filter((name) => !rehearsal?.isStandInClass(name));
  const fixed = names.filter((name) => !hasExpandingDriver(findClass(informers, name)));
  if (fixed.length > 0)
    return {
      facts: [...facts, say`no driver can expand the volumes of StorageClass ${formatList(fixed) || '""'}`],
      fix: editingManifests(advise`restore the old size in the claim template, because these volumes cannot grow`),
    };
  const locked = names.filter((name) => !findClass(informers, name)?.allowVolumeExpansion);
  const conditions = locked.map((name) => say`StorageClass ${name} does not have allowVolumeExpansion: true yet`);
  if (names.length < classes.length) conditions.push(say`the StorageClass in your cluster must let volumes grow`);
  return {
    facts: [...facts, ...conditions],
    fix: followRecipe(say`to make this change`, "enlarge-volumes", claims.map(refOfClaim)),
  };
}

export function adviseOnRefusal(
  context: CheckContext,
  kind: Kind,
  subject: CheckSubject,
  wanted: ApiObject,
  refused: readonly FieldChange[],
): RefusalAdvice {
  const { ref, object } = subject;
  if (ref.kind === "PersistentVolumeClaim" && refused.some(changesClass))
    return { fix: followRecipe(say`to move the files to a volume of that class`, "change-class", [ref]) };
  const needsNewObject = refused.length > 0 && refused.every(({ field }) => IMMUTABLE_FIELDS[ref.kind]?.test(field));
  // Never lead to the deletion of an object whose replacement would be refused too.
  if (!needsNewObject || kind.validate?.(wanted, context.kinds.release).length) return {};

  const losses = isKind(object, "StatefulSet", ref.kind) ? forecastNewSet(context, object, wanted as StatefulSet) : [];
  // The recipe deletes a StatefulSet without its dependents.
  const owned = ref.kind === "StatefulSet" ? [] : listClaimsDeletedWith(context, subject).map(refOfClaim);
  const ownership = say`deleting ${formatObject(ref)} also deletes ${nameClaims(owned.map(({ name }) => name))}`;
  const facts = [...describeVersionLabels(refused), ...losses, ...(owned.length > 0 ? [ownership] : [])];
  if (losses.length > 0)
    return {
      facts,
      fix: editingManifests(advise`restore the old values that decide where the pods find their data`),
      losesData: true,
    };
  const claims = listClaimsOfWorkload(context, subject).map(refOfClaim);
  if (isKind(object, "StatefulSet", ref.kind) && refused.every(isEnlargement))
    return adviseOnEnlargement(context, object, refused, facts);
  return { facts, fix: followRecipe(say`to make this change`, "immutable-field", claims) };
}
