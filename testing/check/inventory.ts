/** Lists what a rehearsal's cluster has at one moment, with the facts that the ledger needs. */
import { isKind } from "../../api/kinds/conventions.js";
import { CRDS } from "../../api/kinds/resources.js";
import { stringifyLossless } from "../../api/machinery/exact.js";
import { NAMESPACES, type PersistentVolume, type PersistentVolumeClaim } from "../../client/api.js";
import { PROVISIONED_BY } from "../../client/disks/disk-identity.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { replicasOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import { digestOf } from "../../diagnosis/containers/credentials.js";
import { currentConfig } from "../../diagnosis/containers/settings.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { findSuccessor, listControllers } from "../../diagnosis/data/successors.js";
import { formatObject, keyOfObject } from "../../diagnosis/findings/finding.js";
import { ignoredCodesOf } from "../../diagnosis/findings/ignored.js";
import { findByApiVersion } from "../../diagnosis/objects/lookup.js";
import {
  claimRefOf,
  findBoundVolume,
  findNamedVolume,
  listClaims,
  listTemplateClaims,
  listVolumes,
  refOfClaim,
} from "../../diagnosis/objects/volumes.js";
import {
  type CheckSubject,
  helmHooksOf,
  listTopObjects,
  podSpecOf,
  podsOf,
  subjectOf,
  templateOf,
  WORKLOADS,
} from "../../diagnosis/objects/workloads.js";
import { diskIdOf } from "../../diagnosis/records/volumes/identity.js";
import { isLongRunning } from "../../diagnosis/records/volumes/records.js";
import { erasesWhenReleased, fateOf } from "../../diagnosis/storage/fate.js";
import { isProtected } from "./applications/protection.js";
import { findDatabases, speaksOfConversion } from "./databases.js";
import { nameOf } from "./needs.js";
import type { ClaimUser, Inventory, StockedClaim, StockedDatabase, StockedObject } from "./record.js";
import type { RenderedRevision } from "./types.js";

interface ClaimUse extends Pick<StockedClaim, "template"> {
  readonly claim: NamedObject;
  readonly user: ClaimUser;
  /** The name of the pod's volume. */
  readonly volume: string;
  readonly mayConvertData?: boolean | undefined;
}

/** A provisioner may use a place again, for an empty disk. Hand-made volumes for one place have the same files. */
const diskOf = (volume: PersistentVolume): string =>
  volume.metadata.annotations?.[PROVISIONED_BY] ? String(volume.metadata.uid) : diskIdOf(volume);

function listClaimUses({ informers }: CheckContext, workload: CheckSubject): ClaimUse[] {
  const { ref, object } = workload;
  const spec = templateOf(workload)?.spec;
  const isTransient = ref.kind === "Job" || (ref.kind === "Pod" && (spec?.restartPolicy ?? "Always") !== "Always");
  const user = { ...ref, isTransient };
  const mayConvertData = isTransient && spec?.containers.some(speaksOfConversion);
  const named: ClaimUse[] = [];
  for (const { name: volume, persistentVolumeClaim: source } of spec?.volumes ?? [])
    if (source) named.push({ claim: claimRefOf(ref.namespace, source.claimName), user, volume, mayConvertData });
  if (!isKind(object, "StatefulSet", ref.kind)) return named;
  const created = listTemplateClaims(informers, object).map(({ template, claim, ordinal }) => ({
    claim: refOfClaim(claim),
    user,
    volume: String(template.metadata.name),
    template: { name: String(template.metadata.name), set: ref, ordinal },
  }));
  return [...named, ...created];
}

/** Helm deletes a hook that has succeeded, or has yet to create it, so only its definition shows which claims it uses. */
const listHooks = (revision: RenderedRevision): CheckSubject[] =>
  revision.objects
    .filter(({ object }) => helmHooksOf(object).length > 0 && (object.kind === "Job" || object.kind === "Pod"))
    .map((item) => ({ ref: nameOf(item, revision), object: item.object }));

function describeClaim(
  { informers }: CheckContext,
  claim: PersistentVolumeClaim,
  uses: readonly ClaimUse[],
): StockedClaim {
  const volume = findBoundVolume(informers, claim);
  const template = uses.find((use) => use.template)?.template;
  return {
    disk: volume && diskOf(volume),
    users: uses.map(({ user }) => user),
    template,
    isEphemeral: !template && claim.metadata.ownerReferences?.some(({ kind }) => kind === "Pod"),
    isProtected: isProtected(claim),
  };
}

type UsesByClaim = ReadonlyMap<string, readonly ClaimUse[]>;

function describeDatabases(context: CheckContext, workload: CheckSubject, usesByClaim: UsesByClaim): StockedDatabase[] {
  const { informers } = context;
  const { namespace } = workload.ref;
  return findDatabases(podSpecOf(workload), currentConfig(informers, namespace)).map((database) => {
    const uses = listClaimUses(context, workload).filter(
      ({ volume, user }) => volume === database.volume && !user.isTransient,
    );
    const volumes = uses.flatMap(({ claim }) => findNamedVolume(informers, namespace, claim.name) ?? []);
    const neighbours = uses.flatMap(({ claim }) => usesByClaim.get(keyOfObject(claim)) ?? []);
    const jobs = neighbours.filter(({ mayConvertData }) => mayConvertData).map(({ user }) => formatObject(user));
    return { ...database, disks: volumes.map(diskOf), converters: [...database.converters, ...jobs] };
  });
}

function describeWorkload(
  context: CheckContext,
  workload: CheckSubject,
  usesByClaim: UsesByClaim,
): StockedObject["workload"] {
  const { informers } = context;
  const { containers, initContainers = [] } = podSpecOf(workload);
  const images = [...initContainers, ...containers].map(({ name, image = "" }) => [name, image]);
  const pods = podsOf(informers, workload).filter((pod) => isLongRunning(pod) && !pod.metadata.deletionTimestamp);
  return {
    images: Object.fromEntries(images),
    pods: pods.map(({ metadata }) => String(metadata.uid)),
    databases: describeDatabases(context, workload, usesByClaim),
  };
}

function describeObject({ ref, object }: CheckSubject): StockedObject {
  const { metadata, status, apiVersion, kind, ...content } = object;
  const stocked = {
    object: ref,
    uid: String(metadata.uid),
    digest: digestOf(stringifyLossless([metadata.labels ?? {}, metadata.annotations ?? {}, content])),
    silencedCodes: ignoredCodesOf(object),
  };
  if (!isKind(object, "StatefulSet", ref.kind)) return stocked;
  const templates = (object.spec.volumeClaimTemplates ?? []).map((template) => String(template.metadata?.name));
  const start = startOrdinal(object);
  return { ...stocked, replicas: { templates, start, end: start + replicasOf(object) } };
}

function findSuccessors({ informers, dataHistory }: CheckContext): Inventory["successors"] {
  const successors = new Map<string, { workload: NamedObject; isCertain: boolean }[]>();
  for (const { metadata } of informers.informer(NAMESPACES).list()) {
    const namespace = String(metadata.name);
    const controllers = listControllers(informers, namespace);
    const records = [...(dataHistory.volumesOf(namespace)?.entries.values() ?? [])];
    for (const mount of records.flatMap(({ mounts }) => mounts)) {
      const { workload, isUncertain } = findSuccessor(informers, mount, controllers) ?? {};
      const key = keyOfObject(claimRefOf(namespace, mount.claim));
      if (workload) successors.getOrInsert(key, []).push({ workload: workload.ref, isCertain: !isUncertain });
    }
  }
  return successors;
}

/**
 * Has the objects that `revisions` define. It also has all workloads and everything that holds data, because a
 * StatefulSet creates claims, and a chart can render other objects in a cluster than without one.
 */
export function takeInventory(
  context: CheckContext,
  revisions: readonly RenderedRevision[],
  isStandIn: (object: NamedObject) => boolean,
): Inventory {
  const { informers } = context;
  const objects = new Map<string, StockedObject>();
  function add(subject: CheckSubject, details: Partial<StockedObject> = {}): void {
    if (subject.object.metadata.deletionTimestamp || isStandIn(subject.ref)) return;
    objects.set(keyOfObject(subject.ref), { ...describeObject(subject), ...details });
  }

  for (const revision of revisions) {
    for (const item of revision.objects) {
      const ref = nameOf(item, revision);
      const live = findByApiVersion(context, { ...ref, apiVersion: item.object.apiVersion }, ref.namespace);
      if (live) add({ ref, object: live.object });
    }
  }
  const workloads = [...WORKLOADS].flatMap(([kind, resource]) => listTopObjects(informers, kind, resource));
  const uses = [...workloads, ...revisions.flatMap(listHooks)].flatMap((workload) => listClaimUses(context, workload));
  const usesByClaim = Map.groupBy(uses, ({ claim }) => keyOfObject(claim));
  for (const each of workloads) add(each, { workload: describeWorkload(context, each, usesByClaim) });
  for (const namespace of informers.informer(NAMESPACES).list()) add(subjectOf("Namespace", namespace));
  for (const crd of informers.informer(CRDS).list()) add(subjectOf("CustomResourceDefinition", crd));
  for (const each of listVolumes(informers)) {
    const isDoomed = fateOf(context, each) !== "present";
    const volume = { disk: diskOf(each), erasesWhenReleased: erasesWhenReleased(each), isDoomed };
    add(subjectOf("PersistentVolume", each), { volume });
  }
  for (const each of listClaims(informers)) {
    const claim = describeClaim(context, each, usesByClaim.get(keyOfObject(refOfClaim(each))) ?? []);
    add(subjectOf("PersistentVolumeClaim", each), { claim });
  }
  return { objects, successors: findSuccessors(context) };
}
