/** The rule for lost data: what a running pod has had mounted writable, the pod that replaces it must find again. */

import { isKind } from "../../api/kinds/conventions.js";
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES, PODS, type Pod } from "../../client/api.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { isOrdinalInRange, podName, replicasOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import { isSameInstallation } from "../helm-records.js";
import { currentConfig } from "../settings.js";
import { type CheckSubject, podsOf, topWorkloadOf } from "../workloads.js";
import { type ClaimMount, compareMount, listClaimMounts, type MountComparison, showsSameFiles } from "./mounts.js";
import { findStorageId, listPodsUsing, type MountRecord, specDigestOf, type VolumeRecord } from "./records.js";
import { findSuccessor, type Succession, wasScaledDown } from "./successors.js";

/** The history and the workloads of one namespace. */
export interface DataScope {
  readonly informers: Informers;
  readonly namespace: string;
  readonly volumes: ReadonlyMap<string, VolumeRecord>;
  readonly controllers: readonly CheckSubject[];
}

export interface LeftData extends Succession {
  /** `doomed` data is on a deleted claim that a pod still holds. */
  readonly fate: "erased" | "doomed" | "stranded" | "hidden" | "moved";
  readonly volume: VolumeRecord;
  readonly old: MountRecord;
  /** The pod that has taken the old pod's place. */
  readonly pod?: Pod | undefined;
  readonly replacement?: ClaimMount | undefined;
  /** Set if the workload has returned to older data, as after a rollback. */
  readonly isReturn?: boolean;
}

/** Lists the pods that use a volume now, under whichever claim it is bound to. */
export function listVolumeUsers(
  { informers, namespace }: DataScope,
  id: string,
  { name }: VolumeRecord,
): { claim: string; pods: Pod[] } {
  const claim = informers.informer(PERSISTENT_VOLUMES).get("", name)?.spec?.claimRef?.name ?? "";
  const isBound = findStorageId(informers, namespace, claim) === id;
  return { claim, pods: isBound ? listPodsUsing(informers, namespace, claim) : [] };
}

const isRunning = (pod: Pod): boolean => isPodActive(pod) && pod.status?.phase === "Running";

function listRecordsOf({ informers, namespace, volumes }: DataScope, mount: ClaimMount): MountRecord[] {
  const records = volumes.get(findStorageId(informers, namespace, mount.claim) ?? "")?.mounts ?? [];
  return records.filter((record) => record.path === mount.path && showsSameFiles(record, mount));
}

/** Returns undefined after a scale-down, and while the new pod has not started. */
function findSuccessorPod(
  { informers, namespace }: DataScope,
  { user }: MountRecord,
  workload: CheckSubject,
): Pod | undefined {
  const { ref, object: set } = workload;
  if (!user.replica || !isKind(set, "StatefulSet", ref.kind)) return podsOf(informers, workload).find(isRunning);
  const { ordinal, firstOrdinal } = user.replica;
  const isSameSet = ref.kind === user.ref.kind && ref.name === user.ref.name;
  const index = isSameSet ? ordinal - firstOrdinal : Math.min(ordinal - firstOrdinal, replicasOf(set) - 1);
  const next = isOrdinalInRange(set, ordinal) ? ordinal : startOrdinal(set) + index;
  const pod = isOrdinalInRange(set, next) ? informers.informer(PODS).get(namespace, podName(set, next)) : undefined;
  return pod && isRunning(pod) ? pod : undefined;
}

/** Whether the user has asked for this: with a new installation, a scale-down, or a restored snapshot or clone. */
function isDeliberate(scope: DataScope, { volume: { deletion }, old, workload, replacement }: LeftData): boolean {
  const { informers, namespace } = scope;
  const { installation, specDigest } = old.user;
  if (installation && !isSameInstallation(informers, installation)) return true;
  if (!deletion && workload && wasScaledDown(old.user, workload, scope.volumes)) return true;
  if (
    deletion?.by === "owner" &&
    deletion.kind !== "Pod" &&
    workload?.ref.name === old.user.ref.name &&
    specDigestOf(workload) === specDigest
  )
    return true;
  const claim = replacement && informers.informer(PERSISTENT_VOLUME_CLAIMS).get(namespace, replacement.claim);
  return claim?.spec.dataSourceRef !== undefined;
}

function isErased({ informers }: DataScope, { name, deletion }: VolumeRecord): boolean {
  // The deletion of a static volume fails, and leaves its files.
  return (
    deletion?.erasesVolume === true && informers.informer(PERSISTENT_VOLUMES).get("", name)?.status?.phase !== "Failed"
  );
}

/** Whether the old pod, a pending replacement or another workload has the same view of the volume. */
function isStillMounted({ informers, namespace }: DataScope, old: MountRecord, claim: string, pod: Pod): boolean {
  return compareMount(old, pod, currentConfig(informers, namespace), (name) => name === claim).outcome === "kept";
}

/** Judges a volume that the successor's container does not have. */
function judgeUnmounted(scope: DataScope, found: LeftData, claim: string, users: readonly Pod[]): LeftData | undefined {
  const { informers, namespace } = scope;
  const { volume, old, workload, pod, removal, replacement } = found;
  if (isDeliberate(scope, found)) return undefined;
  if (isErased(scope, volume)) {
    // Until a claim that a client has deleted is gone, the history cannot tell pruning from a fresh start.
    const isUndecided = volume.deletion?.by === "client" && (!pod || replacement?.claim === old.claim);
    return isUndecided && claim ? undefined : { ...found, fate: "erased" };
  }
  if (workload ? !pod : removal?.status?.startsWith("pending-")) return undefined;
  if (!informers.informer(PERSISTENT_VOLUMES).get("", volume.name)) return undefined;
  // A sidecar may give up a volume that its pod goes on using, and a pod may hand a volume over to another workload.
  const isMain = pod?.spec.containers[0].name === old.container;
  const heirs = isMain ? users.filter((user) => topWorkloadOf(informers, user).object !== workload?.object) : users;
  const isWrittenBy = (user: Pod): boolean =>
    topWorkloadOf(informers, user).ref.kind !== "Pod" &&
    listClaimMounts(user, currentConfig(informers, namespace)).some(
      (mount) => mount.claim === claim && !mount.isReadOnly,
    );
  return !replacement && !old.dataDirectory && heirs.some(isWrittenBy) ? undefined : found;
}

function judgeMount(scope: DataScope, id: string, volume: VolumeRecord, old: MountRecord): LeftData | undefined {
  const { informers, namespace } = scope;
  const { claim, pods: users } = listVolumeUsers(scope, id, volume);
  const holder = users.find((user) => isStillMounted(scope, old, claim, user));
  const isDropped = volume.deletion?.by === "helm";
  if (holder) {
    const isDoomed = isDropped && isErased(scope, volume);
    return isDoomed
      ? { fate: "doomed", volume, old, pod: holder, workload: topWorkloadOf(informers, holder) }
      : undefined;
  }
  const succession = findSuccessor(informers, old, scope.controllers);
  if (!succession && !isDropped) return undefined;

  const pod = succession?.workload && findSuccessorPod(scope, old, succession.workload);
  const isSameVolume = (name: string): boolean => findStorageId(informers, namespace, name) === id;
  const { outcome, replacement: nearest }: MountComparison = pod
    ? compareMount(old, pod, currentConfig(informers, namespace), isSameVolume)
    : { outcome: "unmounted" };
  const records = nearest ? listRecordsOf(scope, nearest) : [];
  // Another subPath of the volume, which the old pod had too, has replaced nothing.
  const isSibling =
    outcome === "hidden" &&
    nearest?.path !== old.path &&
    records.some(({ since, subPath }) => since === old.since && subPath !== old.subPath);
  const replacement = isSibling ? undefined : nearest;
  const isReturn =
    !isSibling &&
    records.some(({ since, user }) => since < old.since && user.replica?.ordinal === old.user.replica?.ordinal);
  const found = { ...succession, volume, old, pod, replacement, isReturn };
  if (outcome === "unmounted") return judgeUnmounted(scope, { ...found, fate: "stranded" }, claim, users);
  return outcome === "kept" || (outcome === "moved" && isReturn) ? undefined : { ...found, fate: outcome };
}

/** Whether the container that had the mount is gone, while another container of its pod still finds the volume. */
function wasRemovedSidecar({ old, pod, volume }: LeftData, lost: readonly LeftData[]): boolean {
  if (!pod || containersWithFields(pod.spec).some(([{ name }]) => name === old.container)) return false;
  return volume.mounts.some(
    (other) =>
      other.container !== old.container && other.since <= old.since && !lost.some((left) => left.old === other),
  );
}

export function findLeftData(scope: DataScope): LeftData[] {
  return [...scope.volumes].flatMap(([id, volume]) => {
    const lost = volume.mounts.flatMap((old) => judgeMount(scope, id, volume, old) ?? []);
    return lost.filter((left) => !wasRemovedSidecar(left, lost));
  });
}
