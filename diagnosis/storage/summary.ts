import { escapeControlCharacters } from "../../api/kinds/text.js";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../client/api.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import { advise, joinPhrases, type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { isPodActive, isPodTerminal } from "../../client/helpers/pod-util.js";
import { parentAndOrdinal } from "../../controllers/statefulset/identity.js";
import { deletesWhenScaled } from "../../controllers/statefulset/retention.js";
import { volumeClass } from "../../controllers/volume/api.js";
import type { CheckContext } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList, formatObject, nameClaims } from "../findings/finding.js";
import type { PhraseTranslator } from "../findings/sentence.js";
import { listReleases, nameRevision, wasUninstalled } from "../objects/helm-records.js";
import { claimNamesOf, findSetsByClaimPrefix, findVolume } from "../objects/volumes.js";
import { findWorkload, helmHooksOf, topWorkloadOf, WORKLOADS } from "../objects/workloads.js";
import { erasesWhenReleased } from "./fate.js";
import type { FormerVolume } from "./former.js";
import { describeUsage } from "./full.js";
import { findRollback, type HelmOperation, listClaimsLostBy } from "./helm.js";
import { listAttachedNodes, listOfflineHolders } from "./holders.js";
import { describePlace, placeOf } from "./place.js";
import { rebindVolume } from "./recipes.js";
import { type ClaimStorage, isRetained, storageAbout, storageOf, usageOf } from "./record.js";
import { adviseOnMissingClaim } from "./unbound.js";
import { findLastMount, listClaimsUsedBy } from "./users.js";

/** What `why` says about the storage of a claim or volume. */
export interface StorageSummary {
  /** Who uses it, where it is, how full it is, and what would erase it. */
  readonly lines: readonly string[];
  /** The size of its files. Omitted for a folder on a node's own disk. */
  readonly usedBytes?: number;
  /** The capacity of its volume. Omitted if `usedBytes` is. */
  readonly capacityBytes?: number;
}

function listPaths(pod: Pod, claim: string): string[] {
  const claims = claimNamesOf(pod);
  return containersWithFields(pod.spec).flatMap(([{ volumeMounts = [], volumeDevices = [] }]) => [
    ...volumeMounts.flatMap(({ name, mountPath }) => (claims.get(name) === claim ? mountPath : [])),
    ...volumeDevices.flatMap(({ name, devicePath }) => (claims.get(name) === claim ? devicePath : [])),
  ]);
}

function describeUsers(context: CheckContext, storage: ClaimStorage): Phrase {
  const { ref, pods, volume } = storage;
  // A pod that is being deleted has its volumes until its kubelet has stopped it.
  const active = pods.filter((pod) => !isPodTerminal(pod));
  if (active.length > 0) {
    const names = formatList(active.map(({ metadata }) => metadata.name ?? "").sort());
    const workloads = active
      .map((pod) => topWorkloadOf(context.informers, pod).ref)
      .filter(({ kind }) => kind !== "Pod");
    const users = workloads.length > 0 ? `${names} (${formatList(workloads.map(formatObject))})` : names;
    const paths = formatList(active.flatMap((pod) => listPaths(pod, ref.name)));
    return paths ? say`used by ${users} at ${paths}` : say`named by ${users}, but not mounted`;
  }
  const attached = formatList(listAttachedNodes(context.informers, storage));
  if (attached) return say`its pod is gone, but the volume is still attached to node ${attached}`;
  const offline = listOfflineHolders(context.informers, storage).at(0)?.metadata.name;
  if (offline) return say`no pod names it, but node ${offline} cannot report whether it is still mounted`;
  const user = findLastMount(context, ref.namespace, volume?.metadata.name)?.user.ref;
  if (!user) return say`no running pod uses it`;
  return findWorkload(context.informers, user)
    ? say`no running pod uses it; ${formatObject(user)} did`
    : say`no running pod uses it; ${formatObject(user)} did, and was deleted: to use the claim, create that workload again`;
}

function describeLocation(volume: PersistentVolume, storage: ClaimStorage | undefined): Phrase {
  const { hostPath, local, nfs } = volume.spec;
  const place = placeOf(volume);
  const className = volumeClass(volume);
  const path = hasUserPath(volume) ? (hostPath ?? local)?.path : nfs && `${nfs.server}:${nfs.path}`;
  const nodes = formatList(storage?.pods.filter(isPodActive).flatMap(({ spec }) => spec.nodeName ?? []) ?? []);
  const isLoose = !place && hasUserPath(volume);
  return joinPhrases([
    storage ? say`volume ${volume.metadata.name} of claim ${storage.ref.name}` : say`volume ${volume.metadata.name}`,
    ...(className ? [say`class ${className}`] : []),
    ...(path ? [say`folder ${path}`] : []),
    ...(place ? [describePlace(place)] : []),
    ...(isLoose ? [say`on whichever node runs the pod${nodes ? ` (${nodes})` : ""}`] : []),
  ]);
}

const listHelmCauses = (context: CheckContext, claim: PersistentVolumeClaim): Phrase[] =>
  listReleases(context.informers).flatMap((history) => {
    const [latest] = history;
    const deletes = (operation?: HelmOperation): boolean => listClaimsLostBy(context, operation).includes(claim);
    const rollback = findRollback(history);
    const isInManifest = !wasUninstalled(latest) && deletes({ command: "uninstall", history, target: latest });
    return [
      ...(isInManifest ? [say`uninstalling Helm release ${latest.release}`] : []),
      ...(rollback && deletes(rollback) ? [say`a rollback to ${nameRevision(rollback.target)}`] : []),
    ];
  });

/** Lists what deletes a claim, besides a request for that. */
function listCauses(context: CheckContext, claim: PersistentVolumeClaim): Phrase[] {
  const { namespace = "", name = "", ownerReferences = [] } = claim.metadata;
  const sets = findSetsByClaimPrefix(context.informers, namespace, parentAndOrdinal(name).parent);
  const scaled = sets.find(deletesWhenScaled);
  return [
    ...ownerReferences.map((owner) => say`deleting ${formatObject(owner)}`),
    ...(scaled ? [say`scaling down statefulset/${scaled.metadata.name}`] : []),
    ...listHelmCauses(context, claim),
  ];
}

function describeRisks(context: CheckContext, volume: PersistentVolume, claim: PersistentVolumeClaim): Phrase[] {
  const policy = volume.spec.persistentVolumeReclaimPolicy;
  const hooks = formatList(helmHooksOf(claim));
  const others = [
    // Every deletion policy deletes a hook at some time, and the annotation outlasts the release's records.
    ...(hooks
      ? [say`Helm can delete the claim, because it is a hook (${hooks}); no resource policy prevents that`]
      : []),
    ...(hasUserPath(volume) ? [say`the files are on the node's own disk, so removing the node erases them`] : []),
  ];
  if (isRetained(volume)) return [say`deleting the claim does not erase the files (reclaim policy Retain)`, ...others];
  const causes = joinPhrases([say`deleting the claim or its namespace`, ...listCauses(context, claim)]);
  const risk = erasesWhenReleased(volume)
    ? say`erased by ${causes} (reclaim policy ${policy})`
    : say`may be erased by ${causes} (reclaim policy ${policy})`;
  return [risk, ...others];
}

/** Returns undefined unless the object is a volume, or a bound claim. */
export function summarizeStorage(
  context: CheckContext,
  about: NamedObject,
  translate: PhraseTranslator,
): StorageSummary | undefined {
  const { informers } = context;
  const storage = storageAbout(context, about);
  const volume = about.kind === "PersistentVolume" ? findVolume(informers, about.name) : storage?.volume;
  if (!volume) return undefined;
  const usage = usageOf(context, volume);
  const size =
    usage && (usage.isEnforced ? describeUsage(usage) : say`${describeUsage(usage)}; the size is not enforced`);
  const sharers = storage?.sharers.map(({ ref }) => nameFrom(storage.ref.namespace, ref)) ?? [];
  const lines = [
    ...(storage ? [describeUsers(context, storage)] : []),
    describeLocation(volume, storage),
    ...(sharers.length > 0 ? [say`it shares its folder with ${nameClaims(sharers)}`] : []),
    ...(size ? [size] : []),
    ...(storage?.claim && storage.condition !== "deleting" ? describeRisks(context, volume, storage.claim) : []),
  ];
  return {
    lines: lines.map((line) => escapeControlCharacters(translate(line))),
    ...(usage && { usedBytes: usage.usedBytes, capacityBytes: usage.capacityBytes }),
  };
}

function describeLeftByWorkload(context: CheckContext, workload: NamedObject): Advice {
  const all = listClaimsUsedBy(context, workload).map((name) => storageOf(context, workload.namespace, name));
  const namesOf = (list: readonly ClaimStorage[]): Phrase => nameClaims(list.map(({ ref }) => ref.name));
  const bound = all.filter(({ claim, volume }) => volume && !claim?.metadata.deletionTimestamp);
  const formerIn = (state: FormerVolume["state"]) =>
    all.filter(({ claim, former }) => !claim && former?.state === state);
  const retained = [...formerIn("retained"), ...formerIn("undeclared").filter(({ former }) => former?.hasFiles)];
  const erased = formerIn("erased");
  const volumesOf = (list: readonly ClaimStorage[]): string =>
    formatList(list.map(({ former }) => former?.volume.metadata.name ?? ""));
  const facts = [
    ...(bound.length > 0 ? [say`it has left ${namesOf(bound)} behind`] : []),
    ...(retained.length > 0 ? [say`its deleted ${namesOf(retained)} left volume ${volumesOf(retained)} behind`] : []),
    ...(erased.length > 0 ? [say`the files of its deleted ${namesOf(erased)} were erased`] : []),
  ];
  if (retained.length > 0) return { facts, fix: rebindVolume([], false) };
  return { facts, fix: bound.length > 0 ? advise`create ${formatObject(workload)} from the same manifest` : undefined };
}

/** Says what has become of the files of a workload or claim that does not exist. */
export function describeLeftStorage(context: CheckContext, about: NamedObject): Advice | undefined {
  if (WORKLOADS.has(about.kind)) return describeLeftByWorkload(context, about);
  const storage = about.kind === "PersistentVolumeClaim" && storageOf(context, about.namespace, about.name);
  return storage ? adviseOnMissingClaim(context, storage) : undefined;
}
