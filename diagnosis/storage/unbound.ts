/** Explains a claim that does not exist or is not bound, and a volume that has lost its claim. */

import { isKind } from "../../api/kinds/conventions.js";
import { ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { StorageClass } from "../../api/kinds/schema/api/storage.v1.js";
import { isDefaultClass } from "../../api/kinds/storage/storageclass/default-class.js";
import {
  NODES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  STORAGE_CLASSES,
} from "../../client/api.js";
import { kubectl, kubectlCreate } from "../../client/explanations/commands.js";
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { advise, creating, type Fix, type Phrase, say } from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { claimNames, ordinalOf } from "../../controllers/statefulset/identity.js";
import {
  BIND_COMPLETED_ANNOTATION,
  BOUND_BY_CONTROLLER,
  claimClass,
  NO_PROVISIONER,
} from "../../controllers/volume/api.js";
import { HOST_PATH_PROVISIONER, isPlatformClass } from "../../controllers/volume/classes.js";
import { needsDefaultClass } from "../../controllers/volume/default-class.js";
import { claimOf, usedVolumes } from "../../kubelet/volume-manager/volumes.js";
import { explainDamagedClass } from "../built-ins/classes.js";
import type { CheckContext } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { nameFrom, nameOf } from "../findings/cause-id.js";
import { formatList, formatObject } from "../findings/finding.js";
import { rankSimilar } from "../objects/similar-names.js";
import { claimRefOf, findVolume, listVolumesOfClass } from "../objects/volumes.js";
import { topWorkloadOf } from "../objects/workloads.js";
import type { StorageAdvice } from "./bound.js";
import { describeMissingSource, findSnapshotOf } from "./data-sources.js";
import { describeAttachments } from "./fate.js";
import { asFormer, type FormerVolume } from "./former.js";
import { adviseOnNearVolumes, adviseOnPassedVolume, describeMisfit } from "./near-volumes.js";
import { addVolume } from "./new-volumes.js";
import { addNodeAt, describeDeletedVolume, describeMissingPlace, isZoneKey } from "./place.js";
import { rebindVolume, startEmpty } from "./recipes.js";
import { type ClaimStorage, storageOf } from "./record.js";
import { findStranger } from "./users.js";

/** A StatefulSet uses an existing claim as it is, so a corrected template does not reach that claim. */
function describeOlderClaim(informers: Informers, { metadata }: PersistentVolumeClaim, pod: Pod): Phrase | undefined {
  const { ref, object: set } = topWorkloadOf(informers, pod);
  const isOwn = isKind(set, "StatefulSet", ref.kind) && claimNames(set, ordinalOf(pod)).includes(metadata.name ?? "");
  if (!isOwn || (metadata.creationTimestamp ?? "") >= (set.metadata.creationTimestamp ?? "")) return undefined;
  return say`the claim is older than statefulset ${ref.name}, whose template applies only to new claims`;
}

function describeFormer({ volume, state, hasFiles }: FormerVolume): Phrase {
  const { name } = volume.metadata;
  if (state === "undeclared") return say`its former volume ${name} was deleted, but the storage still has the files`;
  const phase = volume.status?.phase;
  return hasFiles
    ? say`its former volume ${name} is ${phase}, with the files`
    : say`its former volume ${name} is ${phase}, without any file`;
}

/** Says why a claim's former volume is not bound to it, and names the recipe unless its files are another app's. */
function adviseOnFormerVolume(context: CheckContext, storage: ClaimStorage, former: FormerVolume): Advice {
  const { ref, claim, formerVolumes } = storage;
  const state = describeFormer(former);
  const others = formerVolumes.filter((other) => other !== former && other.hasFiles);
  const names = formatList(others.map(({ volume }) => volume.metadata.name ?? ""));
  const stranger = findStranger(context, storage, former);
  const isDoomed = former.state === "doomed";
  return {
    ...(isDoomed && { isFailure: true }),
    cause: claim
      ? say`claim ${ref.name} is not bound, and ${state}`
      : say`claim ${ref.name} does not exist, and ${state}`,
    facts: [
      ...(claim && former.volume.spec.claimRef?.uid && former.state === "retained"
        ? [say`the claimRef of that volume has the UID of a deleted claim, so no new claim gets it`]
        : []),
      ...(former.state === "undeclared" ? [describeDeletedVolume(former.volume)] : []),
      ...describeMisfit(claim, former.volume),
      ...(names ? [say`further former volumes with files: ${names}`] : []),
      ...(stranger ? [say`those files are from ${formatObject(stranger)}, which may be another app`] : []),
    ],
    fix: stranger && !isDoomed ? undefined : rebindVolume([ref], isDoomed),
  };
}

const describeErasure = ({ volume }: FormerVolume): Phrase =>
  say`its former volume ${volume.metadata.name} was erased (reclaim policy ${volume.spec.persistentVolumeReclaimPolicy})`;

const listErasure = ({ former }: ClaimStorage): Phrase[] =>
  former?.state === "erased" ? [describeErasure(former)] : [];

function adviseOnCopiedClaim(context: CheckContext, storage: ClaimStorage, claim: PersistentVolumeClaim): Advice {
  const { ref } = storage;
  const volume = findVolume(context.informers, claim.spec.volumeName);
  if (volume) {
    const original = nameFrom(ref.namespace, volume.spec.claimRef ?? {});
    return {
      cause: say`claim ${ref.name} is a copy of claim ${original}, and names that claim's volume ${volume.metadata.name}`,
      claimField: "volumeName",
      fix: startEmpty([ref]),
    };
  }
  const remove = kubectl("annotate", ref, `${BIND_COMPLETED_ANNOTATION}-`, `${BOUND_BY_CONTROLLER}-`);
  return {
    cause: say`claim ${ref.name} has no volume, but has the annotation ${BIND_COMPLETED_ANNOTATION} of a bound claim, as after an export`,
    facts: listErasure(storage),
    fix: advise`let it bind to a new, empty volume: ${remove}`,
  };
}

/** Explains a claim that names a volume which does not exist, and has left no files. */
function adviseOnMissingVolume(context: CheckContext, storage: ClaimStorage, name: string): Advice {
  const { ref, former } = storage;
  const snapshot = findSnapshotOf(context, ref);
  if (former?.state === "erased")
    return {
      cause: say`claim ${ref.name} is not bound, and ${describeErasure(former)}`,
      facts: [
        snapshot
          ? say`VolumeSnapshot ${snapshot} has an earlier state of its files`
          : say`only a backup or a snapshot can bring its files back`,
      ],
      claimField: "volumeName",
      fix: startEmpty([ref]),
    };
  return {
    cause: say`volume ${name} of claim ${ref.name} does not exist`,
    claimField: "volumeName",
    fix: creating(
      { kind: "PersistentVolume", name },
      undefined,
      advise`create PersistentVolume ${name}; mockube knows no files of that volume, so expect it to be empty`,
    ),
  };
}

const MAX_TAKEN = 4;

function describeTakenVolumes(volumes: readonly PersistentVolume[]): Phrase | undefined {
  const taken = volumes
    .filter(({ spec }) => spec.claimRef?.uid)
    .slice(0, MAX_TAKEN)
    .map(({ metadata, spec: { capacity, claimRef: ref }, status }) => {
      const phase = status?.phase === "Bound" ? "" : `, ${status?.phase}`;
      return `${metadata.name} (${capacity?.storage}, ${ref?.namespace}/${ref?.name}${phase})`;
    });
  return taken.length > 0 ? say`these volumes of its class are taken: ${taken.join(", ")}` : undefined;
}

/** A class name without an object also serves to pair claims with volumes that are made by hand. */
function adviseOnShortage(context: CheckContext, storage: ClaimStorage, claim: PersistentVolumeClaim): Advice {
  const { className, takenVolumes } = storage;
  return {
    cause: say`no volume is left for claim ${nameOf(claim)}: class ${className} provisions none, and all of its volumes are taken`,
    facts: [describeTakenVolumes(takenVolumes) ?? [], listErasure(storage)].flat(),
    fix: addVolume(context, storage, claim),
  };
}

function describeMissingDefault(claim: PersistentVolumeClaim, classes: readonly StorageClass[]): Phrase | undefined {
  if (classes.length === 0 || !needsDefaultClass(claim, classes)) return undefined;
  const choices = formatList(classes.map(({ metadata, provisioner }) => `${metadata.name} (${provisioner})`));
  return say`none of these StorageClasses is marked as the default: ${choices}`;
}

/** An empty class is not an omitted one. Charts often render it from a value that is not set. */
function describeEmptyClass(claim: PersistentVolumeClaim, classes: readonly StorageClass[]): Phrase | undefined {
  const defaults = classes.filter(isDefaultClass).map(({ metadata }) => metadata.name ?? "");
  if (claim.spec.storageClassName !== "" || claimClass(claim) !== "" || defaults.length === 0) return undefined;
  return say`its storageClassName is "", which turns provisioning off; a claim without that field gets the default class, ${formatList(defaults)}`;
}

/** Finds the field to look at in a claim that no existing volume was meant for. */
function locateInClaim({ rule }: ControllerDecision, className: string, classNames: readonly string[]): Advice {
  // Another class might support the mode.
  if (rule === "spec.accessModes") return { claimField: "accessModes", isMismatch: true };
  if (rule === "spec.volumeName") return { claimField: "volumeName", isMismatch: true };
  if (rule === "spec.dataSourceRef") return { claimField: "dataSourceRef" };
  if (rule !== "storageClassName" || className === "" || classNames.includes(className)) return {};
  return { claimField: "storageClassName", isMismatch: rankSimilar(className, classNames).length > 0 };
}

/** By convention, such a name pairs a claim with a volume that is made by hand. */
const STATIC_CLASS_NAME = /^(?:manual|local-storage)$/;
const withoutDigits = (name: string): string => name.replace(/\d/g, "");

/** Manifests for another platform name its classes. Returns undefined for what looks like a typo, or needs a real driver. */
function createClass({ spec }: PersistentVolumeClaim, name: string, classNames: readonly string[]): Fix | undefined {
  const isTypo =
    !isPlatformClass(name) &&
    rankSimilar(name, classNames).some((other) => withoutDigits(other) !== withoutDigits(name));
  if (isTypo || STATIC_CLASS_NAME.test(name) || spec.selector || spec.dataSourceRef || spec.volumeMode === "Block")
    return undefined;
  const manifest = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name },
    provisioner: HOST_PATH_PROVISIONER,
  };
  return advise`unless your manifests create the class or its volumes, add the class, which gives the claim an empty volume: ${kubectlCreate(manifest)}`;
}

/** The class of a tutorial often allows only its author's zone. */
function adviseOnAllowedZones(
  { informers }: CheckContext,
  { className, storageClass }: ClaimStorage,
): Advice | undefined {
  const names = (storageClass?.allowedTopologies ?? [])
    .flatMap(({ matchLabelExpressions = [] }) => matchLabelExpressions)
    .flatMap(({ key, values }) => (isZoneKey(key) ? (values ?? []) : []));
  const nodes = informers.informer(NODES).list();
  if (names.length === 0 || nodes.some(({ metadata }) => names.includes(metadata.labels?.[ZONE_LABEL] ?? "")))
    return undefined;
  const place = { kind: "zone", names } as const;
  return {
    cause: say`class ${className} provisions volumes only ${describeMissingPlace(place)}`,
    fix: addNodeAt(place),
  };
}

function adviseOnPendingClaim(
  context: CheckContext,
  storage: ClaimStorage,
  claim: PersistentVolumeClaim,
  reason: ControllerDecision,
): Advice | undefined {
  const { informers } = context;
  const { className } = storage;
  const classes = informers.informer(STORAGE_CLASSES).list();
  const names = classes.map(({ metadata }) => metadata.name ?? "");
  const lacksClass = reason.rule === "storageClassName" && className !== "" && !names.includes(className);
  if (!lacksClass && !reason.isFailure) return adviseOnPassedVolume(context, storage);

  const near = adviseOnNearVolumes(context, claim, reason);
  const erasure = listErasure(storage);
  const restoration = !near && explainDamagedClass(context, claim, classes);
  if (restoration) return { isFailure: true, fix: restoration.fix, facts: [...restoration.facts, ...erasure] };

  const facts: (Phrase | undefined)[] = [...(near?.facts ?? [])];
  const taken = describeTakenVolumes(listVolumesOfClass(informers, className));
  if (lacksClass) facts.push(taken ?? say`the StorageClasses are: ${formatList(names) || "<none>"}`);
  else if (near) facts.push(taken);
  if (!reason.fix) facts.push(describeMissingDefault(claim, classes));
  if (reason.rule === "spec.accessModes") facts.push(say`its accessModes are: ${claim.spec.accessModes?.join(", ")}`);
  if (reason.rule === "storageClassName") facts.push(describeEmptyClass(claim, classes));
  facts.push(...describeMissingSource(context, claim));
  const pod = storage.pods.find(isPodActive);
  if (pod) facts.push(describeOlderClaim(informers, claim, pod));
  facts.push(...erasure);
  const location = near || taken ? undefined : locateInClaim(reason, className, names);
  const isStatic = reason.rule === `provisioner ${NO_PROVISIONER}`;
  const fix = isStatic
    ? addVolume(context, storage, claim)
    : lacksClass && location && createClass(claim, className, names);
  return {
    isFailure: true,
    ...(fix && { fix }),
    ...location,
    ...(near ?? adviseOnAllowedZones(context, storage)),
    facts: facts.filter((fact) => fact !== undefined),
  };
}

/** Returns undefined if nothing is known of the claim's past. */
export function adviseOnMissingClaim(context: CheckContext, storage: ClaimStorage): Advice | undefined {
  const { ref, former } = storage;
  if (!former || (former.state === "undeclared" && !former.hasFiles)) return undefined;
  if (former.state !== "erased") return adviseOnFormerVolume(context, storage, former);
  return { cause: say`claim ${ref.name} does not exist, and ${describeErasure(former)}` };
}

export function adviseOnClaim(
  context: CheckContext,
  storage: ClaimStorage,
  reason: ControllerDecision,
): Advice | undefined {
  const { claim, former, condition } = storage;
  if (!claim || (claim.metadata.deletionTimestamp && condition !== "former")) return undefined;
  if (claim.status?.phase === "Bound") {
    // If a pod already uses the claim, the resize follows once that pod has mounted it.
    const pod = storage.pods.find(isPodActive);
    if (reason.rule !== "FileSystemResizePending") return { isFailure: false };
    return {
      isFailure: !pod,
      needsTime: pod && usedVolumes(pod).some((used) => claimOf(pod, used) === claim.metadata.name),
    };
  }

  const isLost = claim.status?.phase === "Lost";
  const isFailure = isLost || Boolean(reason.isFailure) || reason.rule === "storageClassName";
  if (former && condition === "former") return { isFailure, ...adviseOnFormerVolume(context, storage, former) };
  if (condition === "copied") return { isFailure, ...adviseOnCopiedClaim(context, storage, claim) };
  if (condition === "exhausted" && isFailure) return { isFailure, ...adviseOnShortage(context, storage, claim) };
  const { volumeName } = claim.spec;
  if (volumeName && !findVolume(context.informers, volumeName) && (isLost || former?.state === "erased"))
    return { isFailure, ...adviseOnMissingVolume(context, storage, volumeName) };
  return isLost ? { isFailure } : adviseOnPendingClaim(context, storage, claim, reason);
}

export function adviseOnDoomedVolume({ informers }: CheckContext, volume: PersistentVolume): StorageAdvice {
  const { claimRef: { namespace, name } = {}, persistentVolumeReclaimPolicy: policy } = volume.spec;
  return {
    cause: say`volume ${volume.metadata.name} of claim ${`${namespace}/${name}`} is Released, and its files will be erased (reclaim policy ${policy})`,
    facts: describeAttachments(informers, volume),
    fix: rebindVolume([claimRefOf(namespace, name)], true),
  };
}

/** Explains a volume that is Released or Failed, or that is reserved for the claim whose files it has. */
export function adviseOnLeftVolume(context: CheckContext, volume: PersistentVolume): Advice | undefined {
  const { claimRef } = volume.spec;
  const former = claimRef && asFormer(context, volume);
  if (!former || former.state === "erased") return undefined;
  const { name } = volume.metadata;
  const { namespace = "", name: claimName = "" } = claimRef ?? {};
  const phase = volume.status?.phase;
  const storage = storageOf(context, namespace, claimName);
  if (former.state === "doomed")
    return { isFailure: true, isAboutFiles: true, ...adviseOnDoomedVolume(context, volume) };
  return {
    isFailure: true,
    cause: former.hasFiles
      ? say`volume ${name} is ${phase}, and still has the files of claim ${`${namespace}/${claimName}`}`
      : say`volume ${name} is ${phase}, and has no files of claim ${`${namespace}/${claimName}`}`,
    // Nothing is gained by exchanging a claim's volume for an empty volume.
    fix: former.hasFiles || !storage.volume ? rebindVolume([storage.ref], false) : undefined,
  };
}
