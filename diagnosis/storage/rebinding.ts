import { NAMESPACES, NODES, type PersistentVolume, type PersistentVolumeClaim } from "../../client/api.js";
import {
  command,
  commandLine,
  deletingCommand,
  formatPatch,
  kubectlCreate,
  kubectlDelete,
  kubectlPatch,
} from "../../client/component/commands.js";
import { type NamedObject, podRef, refOf } from "../../client/component/journal.js";
import type { Phrase } from "../../client/component/phrase.js";
import { advise, type Fix, joinPhrases, rebinding } from "../../client/component/phrase.js";
import type { Informers } from "../../client/index.js";
import { isOrdinalInRange, parentAndOrdinal } from "../../controllers/statefulset/identity.js";
import { BIND_COMPLETED_ANNOTATION, hasAnnotation } from "../../controllers/volume/api.js";
import { findMismatches } from "../../controllers/volume/match.js";
import { isStopped } from "../../kubelet/node/status.js";
import { restoreNode } from "../causes/nodes.js";
import type { CheckContext } from "../context.js";
import { formatList, inSteps, nameClaims } from "../finding.js";
import { topWorkloadOf } from "../workloads.js";
import { findBoundClaim, findSetsByClaimPrefix, findVolume } from "./lookup.js";
import { describeMismatch } from "./near-volumes.js";
import { type ClaimStorage, isRetained, storageOf } from "./record.js";

const volumeRefOf = (volume: PersistentVolume): NamedObject => refOf("PersistentVolume", volume);

/** Returns the template from which a StatefulSet will create a claim of this name by itself. */
function findTemplate(informers: Informers, { namespace = "", name }: NamedObject): PersistentVolumeClaim | undefined {
  const { parent, ordinal } = parentAndOrdinal(name);
  const set = findSetsByClaimPrefix(informers, namespace, parent).find(
    (candidate) => !candidate.metadata.deletionTimestamp && isOrdinalInRange(candidate, ordinal),
  );
  return set?.spec.volumeClaimTemplates?.findLast(({ metadata }) => `${metadata.name}-${set.metadata.name}` === parent);
}

/** A deletion cannot be cancelled, but a new object can take the place of the old object while its pods keep running. */
export function replaceVolumeObject(volume: PersistentVolume): Fix {
  const ref = volumeRefOf(volume);
  const target = `persistentvolume/${ref.name}`;
  const file = commandLine(`${ref.name}.yaml`);
  const steps = [
    `${commandLine("kubectl", "get", target, "-o", "yaml")} > ${file}`,
    commandLine("kubectl", "patch", target, "--type=merge", "-p", formatPatch({ metadata: { finalizers: null } })),
    `kubectl create -f ${file}`,
  ];
  return advise`replace the object of volume ${ref.name} with a copy that is not being deleted: ${deletingCommand([ref], steps.join(" && "))}`;
}

/** Makes the volume wait for the claim's name, or gives it the UID of a claim that already counts as bound to it. */
export function reserveVolume(
  informers: Informers,
  volume: PersistentVolume,
  { namespace, name }: NamedObject,
  uid?: string,
): Fix[] {
  const existing = findVolume(informers, volume.metadata.name);
  if (!existing) {
    const { name: volumeName, annotations } = volume.metadata;
    const spec = { ...volume.spec, persistentVolumeReclaimPolicy: "Retain", claimRef: { namespace, name, uid } };
    const manifest = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: volumeName, annotations }, spec };
    return [
      advise`declare the storage of volume ${volumeName} once more, for claim ${name}: ${kubectlCreate(manifest)}`,
    ];
  }
  const ref = existing.spec.claimRef;
  const isReserved = ref?.namespace === namespace && ref?.name === name && ref.uid === uid;
  const claimRef = { namespace, name, uid: uid ?? null, resourceVersion: null };
  // The gate has protected a volume that is still bound.
  const policy =
    isRetained(existing) || findBoundClaim(informers, existing) ? {} : { persistentVolumeReclaimPolicy: "Retain" };
  const patch = kubectlPatch(volumeRefOf(existing), { spec: { ...policy, claimRef } });
  return [
    ...(existing.metadata.deletionTimestamp ? [replaceVolumeObject(existing)] : []),
    ...(isReserved ? [] : [advise`reserve volume ${volume.metadata.name} for claim ${name}: ${patch}`]),
  ];
}

/** The binder passes over a reserved volume that is too small, and the claim would get a new, empty volume. */
function matchVolume(claim: PersistentVolumeClaim | undefined, volume: PersistentVolume): Fix[] {
  const mismatches = (claim ? findMismatches(claim, volume) : []).filter(
    ({ rule }) => !["claimRef", "storageClassName", "selector"].includes(rule),
  );
  if (mismatches.length === 0) return [];
  return [
    advise`make the claim's manifest or template match volume ${volume.metadata.name}, which ${joinPhrases(mismatches.map(describeMismatch))}`,
  ];
}

/** The steps that replace claims with new claims of the same names. A claim ends only after its pods. */
export function replaceClaim({ informers }: CheckContext, ...claims: readonly ClaimStorage[]): Fix[] {
  const isFromTemplate = ({ ref }: ClaimStorage): boolean => findTemplate(informers, ref) !== undefined;
  const existing = claims.filter(({ claim }) => claim);
  // A StatefulSet is certain to create a missing claim only together with its pod.
  const pods = [...new Set(existing.flatMap((storage) => (isFromTemplate(storage) ? storage.pods : storage.holders)))];
  const alive = existing.flatMap(({ ref, claim }) => (claim?.metadata.deletionTimestamp ? [] : ref));
  const objects = [...alive, ...pods.map(podRef)];
  const names = (list: readonly ClaimStorage[]): Phrase => nameClaims(list.map(({ ref }) => ref.name));
  const deletion = (): Fix =>
    alive.length > 0
      ? advise`delete the present ${names(existing)}, with any pods: ${kubectlDelete(objects)}`
      : advise`delete the pods that hold ${names(existing)}: ${kubectlDelete(objects)}`;
  const missing = claims.filter((storage) => !isFromTemplate(storage));
  const standalone = formatList(
    pods.flatMap((pod) => (topWorkloadOf(informers, pod).ref.kind === "Pod" ? (pod.metadata.name ?? "") : [])),
  );
  // Only its kubelet can end a pod.
  const nodes = [...new Set(pods.flatMap(({ spec }) => informers.informer(NODES).get("", spec.nodeName ?? "") ?? []))];
  return [
    ...nodes.flatMap((node) => (isStopped(node) && restoreNode(node)) || []),
    ...(objects.length > 0 ? [deletion()] : []),
    ...(missing.length > 0 ? [advise`apply the manifest that creates ${names(missing)}`] : []),
    ...(standalone ? [advise`create pod ${standalone} from your manifest`] : []),
  ];
}

/**
 * Binds a volume to a claim's name again. The volume may be bound to that claim while the claim is being deleted, and its
 * PersistentVolume may be gone. The claim may be missing or pending, or have another volume by now.
 */
export function adviseRebinding(context: CheckContext, volume: PersistentVolume, ref: NamedObject): Fix | undefined {
  const { informers } = context;
  const namespace = informers.informer(NAMESPACES).get("", ref.namespace ?? "");
  if (namespace?.metadata.deletionTimestamp) return undefined;
  const storage = storageOf(context, ref.namespace, ref.name);
  const { claim } = storage;
  const template = findTemplate(informers, ref);
  const countsAsBound = claim !== undefined && hasAnnotation(claim, BIND_COMPLETED_ANNOTATION);
  const { volumeName = "" } = claim?.spec ?? {};
  const accepts = volumeName ? volumeName === volume.metadata.name : !countsAsBound;
  const canStay =
    claim && !claim.metadata.deletionTimestamp && accepts && (countsAsBound || matchVolume(claim, volume).length === 0);

  const steps = canStay
    ? reserveVolume(informers, volume, ref, countsAsBound ? claim.metadata.uid : undefined)
    : [
        ...matchVolume(template ?? claim, volume),
        ...reserveVolume(informers, volume, ref),
        ...replaceClaim(context, storage),
      ];
  if (!namespace)
    steps.unshift(
      advise`create namespace ${ref.namespace}: ${command("kubectl", "create", "namespace", ref.namespace ?? "")}`,
    );
  return steps.length > 0 ? rebinding(ref, inSteps(steps)) : undefined;
}
