/** The fixes for a claim that gets no volume, because of its StorageClass or its access modes. */
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { type PersistentVolumeClaim, STORAGE_CLASSES } from "../../client/api.js";
import { kubectlDeletePending, kubectlReplacePending } from "../../client/explanations/commands.js";
import { type ControllerDecision, refOf } from "../../client/explanations/journal.js";
import { advise, deleting, type Fix, type NamedObject, say } from "../../client/explanations/phrase.js";
import { parentAndOrdinal } from "../../controllers/statefulset/identity.js";
import type { CheckContext } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { formatObject, nameClaims } from "../findings/finding.js";
import { ifSo, inSteps } from "../findings/fix-steps.js";
import { recreate } from "../fixes/spec-change.js";
import { isTypo } from "../objects/similar-names.js";
import { findSetsByClaimPrefix, findVolume, listTemplateClaims } from "../objects/volumes.js";
import { type ClaimStorage, storageAbout, storageOf } from "../storage/record.js";

/** These fields of a claim cannot be changed, so the claim has to go. That is harmless only if it has never had a volume. */
function hasNoVolume(context: CheckContext, { metadata, spec }: PersistentVolumeClaim): boolean {
  const { volume, formerVolumes } = storageOf(context, metadata.namespace, metadata.name);
  return !spec.volumeName && !volume && formerVolumes.length === 0 && !metadata.deletionTimestamp;
}

/** The copy keeps what a user or Helm has set, but not what the cluster has noted on the old claim. */
function copyWith({ metadata, spec }: PersistentVolumeClaim, change: object) {
  const { name, namespace, labels } = metadata;
  const own = Object.entries(metadata.annotations ?? {}).filter(
    ([key]) => !/^(volume|kubectl)\..*kubernetes\.io\//.test(key),
  );
  const annotations = own.length > 0 ? Object.fromEntries(own) : undefined;
  const copy = { metadata: { name, namespace, labels, annotations }, spec: { ...spec, ...change } };
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", ...copy };
}

function changeClaim(
  context: CheckContext,
  claim: PersistentVolumeClaim,
  field: "storageClassName" | "accessModes",
  value: string | readonly string[],
): Fix | undefined {
  if (!hasNoVolume(context, claim) || semanticEqual(claim.spec[field], value)) return undefined;
  const { informers } = context;
  const ref = refOf("PersistentVolumeClaim", claim);
  const shown = typeof value === "string" ? value : `[${value.join(", ")}]`;
  const edit = (path: string, owner: NamedObject): Fix =>
    advise`set ${path} to ${shown} in the manifest of ${formatObject(owner)}`;
  const isAlike = ({ spec }: PersistentVolumeClaim): boolean => semanticEqual(spec?.[field], claim.spec[field]);

  const [set] = findSetsByClaimPrefix(informers, ref.namespace ?? "", parentAndOrdinal(ref.name).parent);
  const ofSet = set ? listTemplateClaims(informers, set) : [];
  const template = ofSet.find((other) => other.claim.metadata.uid === claim.metadata.uid)?.template;
  if (!template) {
    // Its owner, such as a pod with an ephemeral volume, would create it again as it is.
    if (claim.metadata.ownerReferences?.length) return undefined;
    const replace = kubectlReplacePending(ref, copyWith(claim, { [field]: value }));
    return inSteps([edit(`spec.${field}`, ref), advise`replace the claim, which never had a volume: ${replace}`]);
  }

  const alike = ofSet
    .filter((other) => isAlike(other.claim) && hasNoVolume(context, other.claim))
    .map((other) => refOf("PersistentVolumeClaim", other.claim));
  const deletion = deleting(
    alike,
    advise`delete ${nameClaims(alike.map(({ name }) => name))}, which never had a volume, so that the StatefulSet uses its template again: ${kubectlDeletePending(alike)}`,
  );
  if (!isAlike(template)) return deletion;
  const setRef = refOf("StatefulSet", set);
  const path = `spec.volumeClaimTemplates[${template.metadata.name}].spec.${field}`;
  return inSteps([edit(path, setRef), recreate(setRef), deletion]);
}

function fixClass(context: CheckContext, { claim, className }: ClaimStorage): Fix | undefined {
  const classes = context.informers.informer(STORAGE_CLASSES).list();
  const similar = classes.flatMap(({ metadata: { name = "" } }) => (isTypo(className, name) ? name : []));
  return claim && similar.length === 1 ? changeClaim(context, claim, "storageClassName", similar[0]) : undefined;
}

/** Takes the modes of the closest volume that differs in nothing else, or the mode that every provisioner supports. */
function fixAccessModes(context: CheckContext, claim: PersistentVolumeClaim, isRefused: boolean): Fix | undefined {
  const near = context.journal.refusals.volumes?.(claim).at(0);
  const volume =
    near?.mismatches.every(({ rule }) => rule === "accessModes") && findVolume(context.informers, near.name);
  const offered = volume && !context.volumeFiles.hasFiles(volume) ? volume.spec.accessModes : undefined;
  const modes = isRefused ? ["ReadWriteOnce"] : offered;
  const fix = modes && changeClaim(context, claim, "accessModes", modes);
  return fix && ifSo(say`if ${modes.join(", ")} is enough for its pods`, fix);
}

/** Adds a fix to the advice about a claim or volume, if that has none. */
export function withClaimChange(context: CheckContext, reason: ControllerDecision, advice: Advice): Advice {
  const storage = storageAbout(context, reason.about);
  if (!storage?.claim || advice.fix || !advice.isFailure) return advice;
  const fix =
    advice.claimField === "storageClassName"
      ? (fixClass(context, storage) ?? reason.fix)
      : fixAccessModes(context, storage.claim, advice.claimField === "accessModes");
  return fix ? { ...advice, fix } : advice;
}
