/** The fix for a claim that has no volume, because its StorageClass is misspelt. */
import { type PersistentVolumeClaim, STORAGE_CLASSES } from "../../client/api.js";
import { refOf } from "../../client/explanations/journal.js";
import { advise, deleting, editingManifests, type Fix, type NamedObject } from "../../client/explanations/phrase.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { parentAndOrdinal } from "../../controllers/statefulset/identity.js";
import type { CheckContext } from "../context.js";
import { formatObject, nameClaims } from "../findings/finding.js";
import { inSteps } from "../findings/fix-steps.js";
import { recreate } from "../fixes/spec-change.js";
import { isTypo } from "../objects/similar-names.js";
import { findSetsByClaimPrefix, listTemplateClaims } from "../objects/volumes.js";
import { storageOf } from "../storage/record.js";

/** The class of a claim cannot be changed, so the claim has to go. That is harmless only if it has never had a volume. */
function hasNoVolume(context: CheckContext, { metadata, spec }: PersistentVolumeClaim): boolean {
  const { volume, formerVolumes } = storageOf(context, metadata.namespace, metadata.name);
  return !spec.volumeName && !volume && formerVolumes.length === 0 && !metadata.deletionTimestamp;
}

export function fixMisspeltClass(context: CheckContext, ref: NamedObject): Fix | undefined {
  const { informers } = context;
  const { claim, className } = storageOf(context, ref.namespace, ref.name);
  const similar = informers
    .informer(STORAGE_CLASSES)
    .list()
    .flatMap(({ metadata: { name = "" } }) => (isTypo(className, name) ? name : []));
  if (!claim || similar.length !== 1 || !hasNoVolume(context, claim)) return undefined;
  const setClass = (field: string, owner: NamedObject): Fix =>
    advise`set ${field} to ${similar[0]} in the manifest of ${formatObject(owner)}`;

  const [set] = findSetsByClaimPrefix(informers, ref.namespace ?? "", parentAndOrdinal(ref.name).parent);
  const ofSet = set ? listTemplateClaims(informers, set) : [];
  const template = ofSet.find((other) => other.claim.metadata.uid === claim.metadata.uid)?.template;
  if (!template) {
    // Its owner, such as a pod with an ephemeral volume, would create it again with the same class.
    if (controllerOf(claim)) return undefined;
    return inSteps([editingManifests(setClass("spec.storageClassName", ref)), recreate(ref)]);
  }

  const alike = ofSet
    .filter((other) => other.claim.spec.storageClassName === className && hasNoVolume(context, other.claim))
    .map((other) => refOf("PersistentVolumeClaim", other.claim));
  const deletion = deleting(
    alike,
    advise`delete ${nameClaims(alike.map(({ name }) => name))}, which never had a volume, so that the StatefulSet uses its template again`,
  );
  if (template.spec?.storageClassName !== className) return deletion;
  const setRef = refOf("StatefulSet", set);
  const field = `spec.volumeClaimTemplates[${template.metadata.name}].spec.storageClassName`;
  return inSteps([setClass(field, setRef), recreate(setRef), deletion]);
}
