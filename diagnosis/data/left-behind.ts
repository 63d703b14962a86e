/** The rule for lost data: what a running pod has had mounted writable, the pod that replaces it must find again. */

import { isKind } from "../../api/kinds/conventions.js";
import { isWithin } from "../../api/machinery/paths.js";
import { PODS, type Pod } from "../../client/api.js";
import { PROVISIONED_BY } from "../../client/disks/disk-identity.js";
import { isSameObject } from "../../client/explanations/journal.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import { isOrdinalInRange, podName, replicasOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import {
  type ClaimMount,
  compareMount,
  includesFolder,
  listClaimMounts,
  type MountComparison,
  showsSameFiles,
} from "../containers/claim-mounts.js";
import { toAbsolute } from "../containers/server-directory.js";
import { latestBy, timeOf } from "../objects/fields.js";
import { findRemoval, isSameInstallation } from "../objects/helm-records.js";
import { findBoundClaim, findClaim, findNamedVolume } from "../objects/volumes.js";
import { type CheckSubject, podsOf, topWorkloadOf } from "../objects/workloads.js";
import {
  listPodsUsing,
  type MountRecord,
  programOf,
  specDigestOf,
  type VolumeRecord,
} from "../records/volumes/records.js";
import { configOfPod } from "../storage/forecast.js";
import { type DataScope, listVolumeUsers, readStorageState, type StorageState } from "./scope.js";
import { findSuccessor, type Succession, wasScaledDown } from "./successors.js";

/** One workload's former view of a volume. */
interface FormerView {
  readonly id: string;
  readonly volume: VolumeRecord;
  readonly storage: StorageState;
  readonly old: MountRecord;
}

export interface LeftData extends FormerView, Succession {
  /** `doomed` data still exists, but its claim was deleted, and its reclaim policy will erase it. */
  readonly fate: "erased" | "doomed" | "stranded" | "hidden" | "moved";
  /** The pod that has taken the old pod's place. */
  readonly pod?: Pod | undefined;
  readonly replacement?: ClaimMount | undefined;
  /** Set if the workload has returned to older data, as after a rollback. */
  readonly isReturn?: boolean;
  /** Set if the same evidence would be left by a fresh start, a cleanup or a handover. */
  readonly mayBeDeliberate?: boolean;
}

/** A former view, with all that the rules ask about. */
interface JudgedView extends Omit<LeftData, "fate"> {
  readonly outcome: MountComparison["outcome"];
  readonly succession: Succession | undefined;
  /** The pods that use the volume, and those that still have the view. */
  readonly users: readonly Pod[];
  readonly holders: readonly Pod[];
}

interface Rule extends Partial<Pick<LeftData, "fate" | "mayBeDeliberate">> {
  readonly name: string;
  applies(view: JudgedView, scope: DataScope): unknown;
}

const isRunning = (pod: Pod): boolean => isPodActive(pod) && pod.status?.phase === "Running";

function listRecordsOf({ volumes, storageIds }: DataScope, mount: ClaimMount, pod: Pod): MountRecord[] {
  const records = volumes.get(storageIds.get(mount.claim) ?? "")?.mounts ?? [];
  return records.filter(
    (record) => record.path === mount.path && showsSameFiles(record, mount) && isOnNode(record, pod),
  );
}

const isOnNode = ({ node }: MountRecord, { spec }: Pod): boolean => !node || node === (spec.nodeName ?? node);

function compareView(scope: DataScope, { id, old }: FormerView, pod: Pod): MountComparison {
  const isSameVolume = (claim: string): boolean => scope.storageIds.get(claim) === id && isOnNode(old, pod);
  return compareMount(old, pod, configOfPod(scope.context, pod), isSameVolume);
}

function findLatestRun(pods: readonly Pod[]): Pod | undefined {
  const started = pods.filter(({ status }) => status?.phase === "Running" || status?.phase === "Succeeded");
  return latestBy(started, ({ metadata }) => metadata.creationTimestamp);
}

/** Returns undefined after a scale-down, and while the new pod has not started. */
function findSuccessorPod(
  { informers, namespace }: DataScope,
  { user }: MountRecord,
  workload: CheckSubject,
): Pod | undefined {
  const { ref, object: set } = workload;
  if (ref.kind === "CronJob") return findLatestRun(podsOf(informers, workload));
  if (!user.replica || !isKind(set, "StatefulSet", ref.kind)) return podsOf(informers, workload).find(isRunning);
  const { ordinal, firstOrdinal } = user.replica;
  const isSameSet = ref.kind === user.ref.kind && ref.name === user.ref.name;
  const index = isSameSet ? ordinal - firstOrdinal : Math.min(ordinal - firstOrdinal, replicasOf(set) - 1);
  const next = isOrdinalInRange(set, ordinal) ? ordinal : startOrdinal(set) + index;
  const pod = isOrdinalInRange(set, next) ? informers.informer(PODS).get(namespace, podName(set, next)) : undefined;
  return pod && isRunning(pod) ? pod : undefined;
}

function isUninstalled({ volume, old }: FormerView, { informers }: DataScope): boolean {
  const installation = volume.droppedBy ?? old.user.installation;
  return installation !== undefined && !isSameInstallation(informers, installation);
}

/** Whether an uninstalled release has left the claim, and a workload of another name has a new claim in its place. */
export const isRenamed = (view: Omit<LeftData, "fate">, scope: DataScope): boolean =>
  Boolean(view.storage.claim && view.storage.files === "present" && view.replacement) &&
  view.workload?.ref.name !== view.old.user.ref.name &&
  listVolumeUsers(scope, view.id).length === 0 &&
  isUninstalled(view, scope);

/** Whether an upgrade has deleted the claim, by itself or with its namespace. */
const wasDropped = ({ deletion }: VolumeRecord): boolean => deletion?.by === "helm" || deletion?.by === "namespace";

/** Whether the user has asked for this: with a new installation, a scale-down, or a restored snapshot or clone. */
function isDeliberate(left: JudgedView, scope: DataScope): boolean {
  const { informers, namespace, storageIds } = scope;
  const { id, volume, storage, old, workload, replacement } = left;
  const { deletion } = volume;
  if (isUninstalled(left, scope)) return true;
  if (deletion?.by === "scale-down") return storage.files !== "present";
  if ((deletion?.by ?? "hand") === "hand" && workload && wasScaledDown(old.user, workload, scope.volumes)) return true;
  const { claim } = replacement ?? old;
  return storageIds.get(claim) !== id && findClaim(informers, namespace, claim)?.spec.dataSourceRef !== undefined;
}

/** Whether a user may have deleted the claim, its owner or its volume in order to be rid of the data. */
function mayBeFreshStart({ volume, storage, old, workload }: JudgedView, { informers }: DataScope): boolean {
  const { deletion, name } = volume;
  const { ref, specDigest, installation } = old.user;
  if (storage.files === "present" && !storage.object)
    return !installation || !findRemoval(informers, installation, { kind: "PersistentVolume", name });
  if (deletion?.by === "owner")
    return deletion.kind !== "Pod" && workload?.ref.name === ref.name && specDigestOf(workload) === specDigest;
  return deletion ? !wasDropped(volume) && deletion.by !== "client" : storage.files === "erased";
}

/** Whether the pod's main container now writes to an emptyDir where it had the claim. */
function hasEmptyDirInstead({ pod, old }: JudgedView): boolean {
  const main = pod?.spec.containers[0];
  const mount = main?.volumeMounts?.find(({ mountPath }) => toAbsolute(mountPath) === old.path);
  const volume = pod?.spec.volumes?.find(({ name }) => name === mount?.name);
  return main?.name === old.container && volume?.emptyDir !== undefined;
}

/** Whether the successor has given the folder up to another container or workload, without getting a new volume. */
function isHandedOver(found: JudgedView, scope: DataScope): boolean {
  const { context, informers } = scope;
  const { id, storage, old, workload, pod, replacement, users } = found;
  if (replacement || hasEmptyDirInstead(found)) return false;
  // The history of that namespace has the mounts of a volume that was bound again there.
  if (!workload && !storage.claim && storage.object && findBoundClaim(informers, storage.object)) return true;
  // A sidecar may give up a volume that its pod goes on using.
  const isMain = pod?.spec.containers[0].name === old.container;
  const isWrittenBy = (user: Pod): boolean =>
    listClaimMounts(user, configOfPod(context, user)).some(
      (mount) => scope.storageIds.get(mount.claim) === id && !mount.isReadOnly && includesFolder(mount, old),
    );
  return users.some((user) => {
    const heir = topWorkloadOf(informers, user);
    if (heir.ref.kind === "Pod" || (isMain && heir.object === workload?.object)) return false;
    return old.dataDirectory ? compareView(scope, found, user).outcome === "kept" : isWrittenBy(user);
  });
}

/** Until a claim that a client has deleted is gone, the history cannot tell pruning from a fresh start. */
const isUndecided = ({ volume, storage, old, pod, replacement }: JudgedView): boolean =>
  storage.claim !== undefined && volume.deletion?.by === "client" && (!pod || replacement?.claim === old.claim);

/** Whether a pod that still has the old view stands for the old workload. A neighbour's view does not help it. */
function standsFor({ informers }: DataScope, { user }: MountRecord, holder: Pod, succession?: Succession): boolean {
  const { workload, isUncertain } = succession ?? {};
  const { ref, object } = topWorkloadOf(informers, holder);
  if (!workload || isUncertain || isSameObject(ref, workload.ref)) return true;
  const isOrphan = ref.kind === "Pod" || ref.kind === "ReplicaSet";
  if (isOrphan) return Object.entries(user.podLabels).every(([key, value]) => holder.metadata.labels?.[key] === value);
  // If several workloads were renamed together, the successor may be any of them.
  const isAsNew = timeOf(object.metadata.creationTimestamp) > user.createdAt;
  return workload.ref.name !== user.ref.name && isAsNew;
}

/**
 * Lists the pods that still run on a volume which their claim has lost, or whose claim is gone. No pod starts on a claim
 * that is not bound, or before its claim exists.
 */
function listOutlivingPods(scope: DataScope, { id, storage, old }: FormerView): Pod[] {
  const { informers, namespace, storageIds, volumes } = scope;
  if (storage.claim || storage.files === "erased") return [];
  const claim = storageIds.has(old.claim) ? findClaim(informers, namespace, old.claim) : undefined;
  const pods = listPodsUsing(informers, namespace, old.claim).filter(
    (pod) => isRunning(pod) && (!claim || timeOf(claim.metadata.creationTimestamp) > timeOf(pod.status?.startTime)),
  );
  const isLater = ([otherId, { mounts }]: [string, VolumeRecord]): boolean =>
    otherId !== id &&
    otherId !== storageIds.get(old.claim) &&
    mounts.some((mount) => mount.claim === old.claim && mount.since > old.since);
  return pods.length === 0 || [...volumes].some(isLater) ? [] : pods;
}

/** Whether the pod has run on this volume only until its former volume was bound again, and has written nothing. */
const wasInterim = ({ isReturn, volume, storage: { object } }: JudgedView, { context }: DataScope): unknown =>
  isReturn && volume.deletion && !wasDropped(volume) && object && !context.volumeFiles.hasFiles(object);

/** Whether the same database has had the volume beside its data directory, as `DataNotOnClaim` reports. */
function wasUnused({ outcome, old, pod, replacement }: JudgedView): unknown {
  const container = pod?.spec.containers.find(({ name }) => name === old.container);
  const directory = outcome === "hidden" && !old.dataDirectory && replacement?.dataDirectory;
  const isSameDatabase = directory && container && programOf(container) === old.program;
  return isSameDatabase && !isWithin(directory, old.path);
}

/** The first rule that applies decides. A rule without a fate reports nothing, and so does the end of the list. */
const RULES: readonly Rule[] = [
  {
    name: "an upgrade has dropped the claim, or a pod has outlived it",
    applies: (view, scope) =>
      view.storage.files === "doomed" &&
      (wasDropped(view.volume) ? !isUninstalled(view, scope) : !view.storage.claim && view.holders.length > 0),
    fate: "doomed",
  },
  {
    name: "the workload still has its view",
    applies: ({ old, holders, succession }, scope) => holders.some((pod) => standsFor(scope, old, pod, succession)),
  },
  { name: "the app was removed", applies: ({ succession, volume }) => !succession && !wasDropped(volume) },
  { name: "a borrowed folder is back with its owner", applies: ({ isReturn, holders }) => isReturn && holders.length },
  { name: "the successor has the view", applies: ({ outcome }) => outcome === "kept" },
  { name: "the mount has moved back", applies: ({ outcome, isReturn }) => outcome === "moved" && isReturn },
  { name: "the mount has moved", applies: ({ outcome }) => outcome === "moved", fate: "moved" },
  { name: "a database gets the claim that it has never used", applies: wasUnused },
  { name: "the program gets another folder", applies: ({ outcome }) => outcome === "hidden", fate: "hidden" },
  // From here on, the successor's container does not have the volume.
  { name: "the release was installed under another name", applies: isRenamed, fate: "stranded", mayBeDeliberate: true },
  { name: "the user has asked for this", applies: isDeliberate },
  {
    name: "the claim was deleted by hand with its app",
    applies: ({ volume, workload, isUncertain }) => volume.deletion?.by === "hand" && (!workload || isUncertain),
  },
  {
    name: "the deletion may be a fresh start",
    applies: (view) => view.storage.files !== "present" && isUndecided(view),
  },
  { name: "the files are gone", applies: ({ storage }) => storage.files === "erased", fate: "erased" },
  { name: "the files are about to go", applies: ({ storage }) => storage.files === "doomed", fate: "doomed" },
  {
    name: "the change is under way",
    applies: ({ workload, pod, removal }) => (workload ? !pod : removal?.status?.startsWith("pending-")),
  },
  { name: "the volume has only stood in", applies: wasInterim },
  { name: "nothing has taken over", applies: (view, scope) => !isHandedOver(view, scope), fate: "stranded" },
  {
    name: "the workload has left its claim to another",
    applies: ({ workload, old, users, pod }) =>
      workload?.ref.name === old.user.ref.name && !(pod && users.includes(pod)),
    fate: "stranded",
    mayBeDeliberate: true,
  },
];

/** A provisioner makes a new volume for each claim, so a user has bound the older one, whose history may be gone. */
function hasOlderVolume({ informers, namespace }: DataScope, { old, storage }: FormerView): boolean {
  const { annotations, creationTimestamp } = findNamedVolume(informers, namespace, old.claim)?.metadata ?? {};
  return (
    !!annotations?.[PROVISIONED_BY] && timeOf(creationTimestamp) < timeOf(storage.object?.metadata.creationTimestamp)
  );
}

function inspectView(scope: DataScope, view: FormerView): JudgedView {
  const { id, old } = view;
  const users = listVolumeUsers(scope, id);
  const keepers = users.filter((user) => compareView(scope, view, user).outcome === "kept");
  const holders = [...keepers, ...listOutlivingPods(scope, view)];
  const succession = findSuccessor(scope.informers, old, scope.controllers);
  const pod = succession?.workload && findSuccessorPod(scope, old, succession.workload);
  const { outcome, replacement: nearest }: MountComparison = pod
    ? compareView(scope, view, pod)
    : { outcome: "unmounted" };
  const records = (pod && nearest ? listRecordsOf(scope, nearest, pod) : []).filter(
    // What a neighbour has seen all along is nothing to return to.
    ({ user }) => user.ref.name === old.user.ref.name || user.ref.name === succession?.workload?.ref.name,
  );
  // Another subPath of the volume, which the old pod had too, has replaced nothing.
  const isSibling =
    outcome === "hidden" &&
    nearest?.path !== old.path &&
    records.some(({ since, subPath }) => since === old.since && subPath !== old.subPath);
  const replacement = isSibling ? undefined : nearest;
  const isSameReplica = ({ user: { replica } }: MountRecord): boolean =>
    !replica || !old.user.replica || replica.ordinal === old.user.replica.ordinal;
  const hasOlderView = !isSibling && records.some((record) => record.since < old.since && isSameReplica(record));
  const isReturn = hasOlderView || (replacement?.claim === old.claim && hasOlderVolume(scope, view));
  return { ...view, ...succession, succession, users, holders, pod, outcome, replacement, isReturn };
}

function judgeView(scope: DataScope, view: JudgedView): LeftData[] {
  const { fate, mayBeDeliberate } = RULES.find(({ applies }) => applies(view, scope)) ?? {};
  if (!fate) return [];
  const isFreshStart = view.outcome === "unmounted" && mayBeFreshStart(view, scope);
  return [{ ...view, fate, mayBeDeliberate: mayBeDeliberate ?? isFreshStart }];
}

/** Whether the container that had the mount is gone, while another container of its pod still finds that folder. */
function wasRemovedSidecar({ old, pod, volume }: LeftData, lost: readonly LeftData[]): boolean {
  if (!pod || containersWithFields(pod.spec).some(([{ name }]) => name === old.container)) return false;
  return volume.mounts.some(
    (other) =>
      isSameObject(other.user.ref, old.user.ref) &&
      other.container !== old.container &&
      other.since <= old.since &&
      (includesFolder(other, old) || includesFolder(old, other)) &&
      !lost.some((left) => left.old === other),
  );
}

/** Whether the pod has the old volume object, which is another folder on its node. */
export const isOnOtherNode = ({ old, pod, storage, replacement }: LeftData): boolean =>
  pod !== undefined && !isOnNode(old, pod) && replacement !== undefined && replacement.claim === storage.claim;

export function findLeftData(scope: DataScope): LeftData[] {
  return [...scope.volumes].flatMap(([id, volume]) => {
    const storage = readStorageState(scope, id, volume);
    const lost = volume.mounts.flatMap((old) => judgeView(scope, inspectView(scope, { id, volume, storage, old })));
    return lost.filter((left) => !wasRemovedSidecar(left, lost));
  });
}
