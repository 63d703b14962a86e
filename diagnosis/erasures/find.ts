/** Finds the files that only an obstacle still keeps. Whoever removes that obstacle erases them. */
import { isKind } from "../../api/kinds/conventions.js";
import type { PersistentVolumeClaim } from "../../client/api.js";
import { kubectlPatch } from "../../client/explanations/commands.js";
import { refOf } from "../../client/explanations/journal.js";
import { advise, type NamedObject, type Phrase, protecting, say } from "../../client/explanations/phrase.js";
import { explainAutoscaler } from "../../controllers/horizontalpodautoscaler/explanations.js";
import type { Autoscaler } from "../../controllers/horizontalpodautoscaler/plan.js";
import { AUTOSCALERS } from "../../controllers/horizontalpodautoscaler/reconcile.js";
import { replicasOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import type { CheckContext } from "../context.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatObject, nameClaims } from "../findings/finding.js";
import { listReleases } from "../objects/helm-records.js";
import { claimRefOf, listClaims, listTemplateClaims, listVolumesByIndex } from "../objects/volumes.js";
import type { CheckSubject } from "../objects/workloads.js";
import { listCustom } from "../references/custom-kinds.js";
import { readinessOf } from "../rules/readiness.js";
import { adviseOnDeletion, describeFate, type StorageAdvice } from "../storage/bound.js";
import { fateOf, listDoomedVolumes } from "../storage/fate.js";
import { forecastHelm, listNamespaces } from "../storage/helm.js";
import { protectVolumes } from "../storage/recipes.js";
import { isRetained, storageOf } from "../storage/record.js";
import {
  deletingKeys,
  endsWithPod,
  listClaimsByOwner,
  listDeletingClaims,
  listDeletingNamespaces,
  listScaledAway,
  listSetsThatDelete,
} from "../storage/stakes.js";
import { adviseOnDoomedVolume } from "../storage/unbound.js";
import { findRecord } from "../storage/users.js";
import { listHelmThreats } from "./helm.js";

export interface Erasure extends StorageAdvice {
  /** The object whose deletion, or whose next step, erases the files. */
  readonly object: NamedObject;
  readonly claims: readonly NamedObject[];
  readonly volumes: readonly string[];
  /** The namespaces in which a change can remove the obstacle, besides those of the object and the claims. */
  readonly namespaces?: readonly string[];
  /** Set if the files are meant to end with their pod, or if nothing has asked for the erasure yet. */
  readonly isNote?: boolean;
}

/** `describe` words the cause from the claims' names and the fate of their files. */
function eraseWith(
  context: CheckContext,
  object: NamedObject,
  all: readonly PersistentVolumeClaim[],
  when: Phrase,
  describe: (claims: Phrase, fate: Phrase) => Phrase,
): Erasure[] {
  // A claim whose own deletion has begun is an erasure of its own.
  const exposed = all
    .flatMap(({ metadata }) =>
      metadata.deletionTimestamp ? [] : storageOf(context, metadata.namespace, metadata.name),
    )
    .flatMap(({ ref, volume }) => (volume && !isRetained(volume) ? { ref, volume } : []));
  if (exposed.length === 0) return [];
  const claims = exposed.map(({ ref }) => ref);
  const names = nameClaims(claims.map((claim) => nameFrom(object.namespace ?? claims[0].namespace, claim)));
  const cause = describe(names, describeFate(exposed[0].volume, when, claims.length));
  const volumes = exposed.map(({ volume }) => volume.metadata.name ?? "");
  return [{ object, claims, volumes, cause, facts: [], fix: protectVolumes(claims) }];
}

function findDeletedStorage(context: CheckContext): Erasure[] {
  const { informers } = context;
  const volumes = listVolumesByIndex(informers, "deleting", deletingKeys, "");
  const claims = listDeletingClaims(informers, "").map(({ metadata }) => metadata);
  const all = [...claims, ...volumes.flatMap(({ spec }) => spec.claimRef ?? [])];
  const records = new Map(all.map(({ namespace, name, uid }) => [uid, storageOf(context, namespace, name)]));
  return [...records].flatMap(([uid, storage]) => {
    const { ref, claim, volume, holders } = storage;
    if (!claim || !volume || isRetained(volume) || claim.metadata.uid !== uid) return [];
    const isNote = endsWithPod(claim) && holders.every(({ metadata }) => metadata.deletionTimestamp);
    const volumes = [volume.metadata.name ?? ""];
    return { object: ref, claims: [ref], volumes, isNote, ...adviseOnDeletion(storage, volume) };
  });
}

const findReleasedVolumes = (context: CheckContext): Erasure[] =>
  listDoomedVolumes(context.informers, "").flatMap((volume) => {
    if (fateOf(context, volume) !== "doomed") return [];
    const { namespace, name } = volume.spec.claimRef ?? {};
    const object = refOf("PersistentVolume", volume);
    // The history has no mounts of an ephemeral volume.
    const { mounts = [], deletion } = findRecord(context, namespace, object.name) ?? {};
    const isRoutine = mounts.length === 0 || deletion?.by === "scale-down";
    const isNote = isRoutine && storageOf(context, namespace, name).pods.length === 0;
    const claims = [claimRefOf(namespace, name)];
    return { object, claims, volumes: [object.name], isNote, ...adviseOnDoomedVolume(context, volume) };
  });

function findDeletedOwners(context: CheckContext): Erasure[] {
  const { informers } = context;
  const namespaces = listDeletingNamespaces(informers, "").map((namespace) => refOf("Namespace", namespace));
  const cascades = ({ ref, object: { metadata } }: CheckSubject): boolean =>
    metadata.deletionTimestamp !== undefined &&
    !metadata.finalizers?.includes("orphan") &&
    !namespaces.some(({ name }) => name === ref.namespace);
  const ofNamespaces = namespaces.map((owner) => ({ owner, claims: listClaims(informers, owner.name) }));
  return [...ofNamespaces, ...listClaimsByOwner(context, cascades)].flatMap(({ owner, claims }) => {
    const describe = (names: Phrase, fate: Phrase) =>
      say`${formatObject(owner)} is being deleted with ${names}, and ${fate}`;
    const erasures = eraseWith(context, owner, claims, say`when that deletion ends`, describe);
    return erasures.map((erasure) => ({ ...erasure, isNote: owner.kind === "Pod" }));
  });
}

function eraseOnResuming(
  context: CheckContext,
  workload: NamedObject,
  claims: readonly PersistentVolumeClaim[],
  setting: string,
): Erasure[] {
  const describe = (names: Phrase, fate: Phrase) => say`${setting} is waiting to delete ${names}, and ${fate}`;
  return eraseWith(context, workload, claims, say`once ${formatObject(workload)} resumes`, describe);
}

const findScaleDowns = (context: CheckContext): Erasure[] =>
  listSetsThatDelete(context.informers, "").flatMap((set) => {
    const claims = listScaledAway(context.informers, set);
    return eraseOnResuming(context, refOf("StatefulSet", set), claims, "whenScaled: Delete");
  });

function findExpiringJobs(context: CheckContext): Erasure[] {
  const expires = ({ ref, object }: CheckSubject): boolean =>
    isKind(object, "Job", ref.kind) &&
    object.spec.ttlSecondsAfterFinished !== undefined &&
    readinessOf(context, { ref, object }) !== true;
  return listClaimsByOwner(context, expires).flatMap(({ owner, claims }) => {
    const lasting = claims.filter((claim) => !endsWithPod(claim));
    return eraseOnResuming(context, owner, lasting, "ttlSecondsAfterFinished");
  });
}

/** An autoscaler that works again may scale down to its minimum at once. */
function findBrokenAutoscalers(context: CheckContext): Erasure[] {
  const { informers } = context;
  return informers
    .informer<Autoscaler>(AUTOSCALERS)
    .list()
    .flatMap((autoscaler) => {
      const { scaleTargetRef: target, minReplicas = 1 } = autoscaler.spec;
      const ref = refOf("HorizontalPodAutoscaler", autoscaler);
      const sets = target.kind === "StatefulSet" ? listSetsThatDelete(informers, ref.namespace ?? "") : [];
      const set = sets.find(({ metadata }) => metadata.name === target.name);
      if (!set || !explainAutoscaler(autoscaler).some(({ isFailure }) => isFailure)) return [];
      const isSurplus = (index: number): boolean => index >= minReplicas && index < replicasOf(set);
      const claims = listTemplateClaims(informers, set).flatMap(({ claim, ordinal }) =>
        isSurplus(ordinal - startOrdinal(set)) ? claim : [],
      );
      const describe = (names: Phrase, fate: Phrase) =>
        say`whenScaled: Delete lets this autoscaler delete ${names}, and ${fate}`;
      return eraseWith(context, ref, claims, say`if it scales down`, describe);
    })
    .map((erasure) => ({ ...erasure, isNote: true }));
}

const findHelmDeletions = (context: CheckContext): Erasure[] =>
  listReleases(context.informers).flatMap((history) =>
    listHelmThreats(history).flatMap(({ actor, when, isNote, ...operation }) => {
      const losses = forecastHelm(context, operation).filter(({ claims }) => claims.length > 0);
      const claims = [...new Set(losses.flatMap((loss) => loss.claims))];
      const describe = (names: Phrase, fate: Phrase) => say`${actor} deletes ${names}, and ${fate}`;
      // Helm may be waiting for an object in any namespace of the release.
      const namespaces = [history[0], operation.target].flatMap(listNamespaces);
      const details = { facts: losses.map(({ reason }) => reason), namespaces, isNote };
      return eraseWith(context, history[0].record, claims, when, describe).map((each) => ({ ...each, ...details }));
    }),
  );

/** A claim that is being restored from a deleted snapshot is all that keeps the snapshot. */
const findDeletedSnapshots = (context: CheckContext): Erasure[] =>
  listCustom(context, "VolumeSnapshot").flatMap((snapshot) => {
    if (!snapshot.metadata.deletionTimestamp) return [];
    const name = String(Object(Object(snapshot).status).boundVolumeSnapshotContentName);
    const contents = listCustom<{ deletionPolicy?: string }>(context, "VolumeSnapshotContent");
    if (contents.find(({ metadata }) => metadata.name === name)?.spec?.deletionPolicy !== "Delete") return [];
    const retain = kubectlPatch({ kind: "VolumeSnapshotContent", name }, { spec: { deletionPolicy: "Retain" } });
    const object = refOf("VolumeSnapshot", snapshot);
    const cause = say`snapshot ${object.name} is being deleted, and its files will be erased when that deletion ends (deletionPolicy Delete)`;
    const fix = advise`before you remove what holds it up, set the deletionPolicy of its content to Retain: ${protecting(retain)}`;
    return { object, claims: [], volumes: [], cause, facts: [], fix };
  });

/** Lists the erasures of the whole cluster, the most advanced first. None depends on how long anything has waited. */
export const findErasures = (context: CheckContext): Erasure[] =>
  [
    findReleasedVolumes,
    findDeletedStorage,
    findDeletedSnapshots,
    findDeletedOwners,
    findScaleDowns,
    findExpiringJobs,
    findHelmDeletions,
    findBrokenAutoscalers,
  ].flatMap((find) => find(context));
