/**
 * Records how running pods have used persistent volumes. Like the skip history, which removes the folder with its
 * namespace, it is kept in `logs/NAMESPACE_UID`, and so survives restarts, forks and snapshots.
 */

import path from "node:path";
import { isKind } from "../../api/kinds/conventions.js";
import { groupBy } from "../../api/machinery/lists.js";
import {
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
  SECRETS,
} from "../../client/api.js";
import { refOf } from "../../client/component/journal.js";
import type { Controller, Logger } from "../../client/component/types.js";
import { configReferences, containersWithFields } from "../../client/helpers/config-references.js";
import { hasUserPath } from "../../client/helpers/disk-identity.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import { CHANGES_ONLY, type Informers } from "../../client/index.js";
import { toRunningController } from "../../client/workqueue/work-queue.js";
import { isOrdinalInRange, ordinalOf } from "../../controllers/statefulset/identity.js";
import type { ConfigLookup } from "../../kubelet/config.js";
import { isPodFolder } from "../../kubelet/programs/folders.js";
import type { Store } from "../../storage/store.js";
import type { CheckContext } from "../context.js";
import { keyOfObject } from "../finding.js";
import { installationOf, installationOfHook } from "../helm-records.js";
import { currentConfig } from "../settings.js";
import { type FormerVolumeRecord, recordFormerVolumes } from "../storage/former.js";
import { findClaim, findVolume } from "../storage/lookup.js";
import { type CheckSubject, helmHooksOf, topWorkloadOf } from "../workloads.js";
import { describeKeyReader, type SecretKeyReader, withClientKeys } from "./client-keys.js";
import { type DataCredential, listCredentials } from "./credentials.js";
import { explainDeletion, reviewClientDeletion } from "./deletions.js";
import { diskIdOf, erasesWhenReleased, storageIdOf } from "./identity.js";
import { listClaimMounts } from "./mounts.js";
import { RecordFile } from "./record-file.js";
import {
  type ClaimDeletion,
  describeUser,
  findVolumeOf,
  type HookRecord,
  isLongRunning,
  type MountRecord,
  programOf,
  type VolumeRecord,
} from "./records.js";
import { configOfPod } from "./scope.js";

const MAX_MOUNTS_PER_VOLUME = 32;

interface NamespaceDataHistory {
  /** By `storageIdOf`. */
  readonly volumes: RecordFile<VolumeRecord>;
  /** By Secret and key. */
  readonly hooks: RecordFile<HookRecord>;
  /** By the name of the PersistentVolume. */
  readonly formerVolumes: RecordFile<FormerVolumeRecord>;
}

interface DataHistoryDeps {
  /** The folder of the pods' logs. */
  readonly folder: string;
  readonly informers: Informers;
  readonly log: Logger;
  readonly store: Pick<Store, "findLoss">;
}

export class DataHistory {
  /** By the UID of the namespace. */
  readonly cache = new Map<string, NamespaceDataHistory>();

  constructor(private readonly deps: DataHistoryDeps) {}

  forNamespace(namespace = ""): NamespaceDataHistory | undefined {
    const { uid = "", deletionTimestamp } = this.deps.informers.informer(NAMESPACES).get("", namespace)?.metadata ?? {};
    // A client of the etcd API can store any string as a UID.
    if (!isPodFolder(uid) || deletionTimestamp) return undefined;
    const open = <T>(name: string) => new RecordFile<T>(path.join(this.deps.folder, uid, name), this.#guard);
    const history = this.cache.get(uid) ?? {
      volumes: open("volumes.jsonl"),
      hooks: open("hooks.jsonl"),
      formerVolumes: open("former-volumes.jsonl"),
    };
    this.cache.set(uid, history);
    return history;
  }

  /** On a full disk, the history stays in memory, and is saved with a later change. */
  readonly #guard = (write: () => void): void => {
    try {
      if (this.deps.store.findLoss?.() === undefined) write();
    } catch (error) {
      this.deps.log.warn({ error: String(error) }, "failed to save the history of volumes");
    }
  };
}

/** The credentials as the pod's containers read them when they started. */
function readCredentials({ informers, configAtStart }: CheckContext, pod: Pod): DataCredential[] {
  const current = currentConfig(informers, pod.metadata.namespace);
  return listCredentials(pod, (container): ConfigLookup => {
    const atStart = configAtStart(pod.metadata.uid ?? "", container);
    return (kind, name) => atStart?.(kind, name) ?? current(kind, name);
  });
}

/** Each workload has its own view of a volume. */
const viewOf = ({ user: { ref }, container, path, subPath, dataDirectory, node }: MountRecord): string =>
  JSON.stringify([ref.kind === "Pod" ? "" : keyOfObject(ref), container, path, subPath, dataDirectory, node]);

function addMounts(known: readonly MountRecord[], added: readonly MountRecord[]): MountRecord[] {
  // mockube 1.9 left some subPaths unexpanded, and misjudged some data directories.
  const isMisread = (old: MountRecord): boolean =>
    old.program === undefined &&
    added.some(
      (mount) =>
        mount.container === old.container &&
        mount.path === old.path &&
        viewOf(mount) !== viewOf(old) &&
        (old.subPath.includes("$(") || mount.user.specDigest === old.user.specDigest),
    );
  const mounts = new Map(known.filter((old) => !isMisread(old)).map((mount) => [viewOf(mount), mount]));
  for (const mount of added) {
    const earlier = mounts.get(viewOf(mount));
    // An orphaned pod, or a pod for debugging, does not take the data over from a workload.
    if (mount.user.ref.kind === "Pod" && known.some(({ user }) => user.ref.kind !== "Pod")) continue;
    // A replica keeps the first ordinal under which it got its data, for `wasScaledDown`.
    const user = { ...mount.user, replica: mount.user.replica && (earlier?.user.replica ?? mount.user.replica) };
    mounts.set(viewOf(mount), { ...mount, user, since: earlier?.since ?? mount.since });
  }
  return [...mounts.values()].slice(-MAX_MOUNTS_PER_VOLUME);
}

const hasClaims = ({ spec }: Pod): boolean => spec.volumes?.some((volume) => volume.persistentVolumeClaim) ?? false;

/** Whether the pod has started, and other pods will need its data. A Job leaves its volumes as a matter of course. */
function hasLastingData(pod: Pod, { ref, object }: CheckSubject): boolean {
  const phase = pod.status?.phase;
  if (ref.kind === "CronJob") return phase === "Running" || phase === "Succeeded";
  // A new StatefulSet also adopts the pods that it is about to delete.
  if (isKind(object, "StatefulSet", ref.kind) && !isOrdinalInRange(object, ordinalOf(pod))) return false;
  return phase === "Running" && isLongRunning(pod);
}

/** A host path without node affinity is another folder on each node. */
const findNodeOfFolder = (volume: PersistentVolume, pod: Pod): string | undefined =>
  hasUserPath(volume) && !volume.spec.nodeAffinity ? pod.spec.nodeName : undefined;

function recordMounts(context: CheckContext, pod: Pod, readers: ReadonlyMap<unknown, SecretKeyReader>): void {
  const { informers, dataHistory } = context;
  const { namespace = "", deletionTimestamp, resourceVersion } = pod.metadata;
  if (deletionTimestamp || !hasClaims(pod)) return;
  const workload = topWorkloadOf(informers, pod);
  const volumes = hasLastingData(pod, workload) && dataHistory.forNamespace(namespace)?.volumes;
  if (!volumes) return;

  const programs = new Map(containersWithFields(pod.spec).map(([container]) => [container.name, programOf(container)]));
  const neighbours = [...readers.values()].filter((reader) => reader.namespace === namespace);
  const writable = listClaimMounts(pod, configOfPod(context, pod)).filter(({ isReadOnly }) => !isReadOnly);
  for (const [claim, mounts] of groupBy(writable, (mount) => mount.claim)) {
    const volume = findVolumeOf(informers, namespace, claim);
    if (!volume || findClaim(informers, namespace, claim)?.metadata.deletionTimestamp) continue;
    const id = storageIdOf(volume, volumes.entries);
    const known = volumes.entries.get(id);
    const user = describeUser(informers, workload, pod, claim);
    const node = findNodeOfFolder(volume, pod);
    const since = Number(resourceVersion);
    const added = mounts.map((mount) => ({ ...mount, user, since, program: programs.get(mount.container), node }));
    const record: VolumeRecord = {
      name: volume.metadata.name ?? "",
      disk: diskIdOf(volume),
      firstRevisionUid: known ? known.firstRevisionUid : user.installation?.revision?.uid,
      mounts: addMounts(known?.mounts ?? [], added),
      // A pod that never became ready may have had a wrong password.
      credentials:
        known?.credentials ?? (isPodReady(pod) && isLongRunning(pod) ? readCredentials(context, pod) : undefined),
      clientKeys: known?.clientKeys,
    };
    volumes.set(
      id,
      neighbours.reduce((linked, reader) => withClientKeys(context, linked, reader), record),
    );
  }
}

/** `readers` has the ready pods with keys, by their UID, for the volumes whose servers start later. */
function recordClientKeys(context: CheckContext, pod: Pod, readers: Map<unknown, SecretKeyReader>): void {
  const { namespace = "", uid, deletionTimestamp } = pod.metadata;
  readers.delete(uid);
  if (!isPodReady(pod) || deletionTimestamp || !isLongRunning(pod) || hasClaims(pod)) return;
  if (!configReferences(pod.spec).some(({ kind }) => kind === "Secret")) return;
  const reader = describeKeyReader(context, pod, readCredentials(context, pod));
  const volumes = reader && context.dataHistory.forNamespace(namespace)?.volumes;
  if (!reader || !volumes) return;
  readers.set(uid, reader);
  for (const [id, known] of [...volumes.entries]) {
    const record = withClientKeys(context, known, reader);
    if (record !== known) volumes.set(id, record);
  }
}

function recordHook(context: CheckContext, pod: Pod): void {
  const { informers, dataHistory } = context;
  const { namespace = "" } = pod.metadata;
  const { ref: hook, object } = topWorkloadOf(informers, pod);
  const events = helmHooksOf(object);
  if (!events.some((event) => event.endsWith("-install")) || events.some((event) => event.endsWith("-upgrade"))) return;
  for (const credential of readCredentials(context, pod)) {
    const { secret: name, key } = credential;
    const secret = informers.informer(SECRETS).get(namespace, name);
    const installation =
      secret && (installationOf(informers, secret) ?? installationOfHook(informers, refOf("Secret", secret)));
    if (installation)
      dataHistory.forNamespace(namespace)?.hooks.set(`${name}/${key}`, { ...credential, hook, installation });
  }
}

function recordDeletion(context: CheckContext, claim: PersistentVolumeClaim, stage: "begun" | "finished"): void {
  const volume = findVolume(context.informers, claim.spec.volumeName ?? "");
  // The volume may already be reserved for the next claim of this name.
  if (!volume || (volume.spec.claimRef?.uid ?? claim.metadata.uid) !== claim.metadata.uid) return;
  const volumes = context.dataHistory.forNamespace(claim.metadata.namespace)?.volumes;
  if (!volumes) return;
  const id = storageIdOf(volume, volumes.entries);
  const known = volumes.entries.get(id);
  const mount = known?.mounts.findLast(({ user }) => user.ref.kind !== "CronJob") ?? known?.mounts.at(-1);
  if (!known || !mount) return;

  // The volume may have been bound again since an earlier deletion.
  const begun = stage === "finished" ? known.deletion : undefined;
  let deletion: ClaimDeletion = begun ?? explainDeletion(context, claim, mount, volumes.entries);
  if (deletion.by === "client" && stage === "finished") deletion = reviewClientDeletion(context, claim, mount);
  const isErasedAsAsked = stage === "finished" && deletion.by === "scale-down" && erasesWhenReleased(volume);
  volumes.set(id, isErasedAsAsked ? undefined : { ...known, deletion });
}

/** Call this with the last state of a volume that was deleted or recycled. */
function recordEndOfVolume(
  { dataHistory, volumeFiles }: CheckContext,
  volume: PersistentVolume,
  isErased: boolean,
): void {
  const volumes = dataHistory.forNamespace(volume.spec.claimRef?.namespace)?.volumes;
  if (!volumes) return;
  const id = storageIdOf(volume, volumes.entries);
  const known = volumes.entries.get(id);
  // The object of a volume that is being deleted can be gone before its provisioner has acted.
  if (known) volumes.set(id, { ...known, isErased: isErased && !volumeFiles.hasFiles(volume) });
}

const isBeingErased = (volume: PersistentVolume): boolean =>
  volume.status?.phase === "Released" && erasesWhenReleased(volume);

export const recordDataHistory = (context: CheckContext): Controller => ({
  name: "data-history",
  start() {
    const { informers, dataHistory } = context;
    // Restoring a snapshot may have replaced the files.
    dataHistory.cache.clear();
    const readers = new Map<unknown, SecretKeyReader>();
    const recordPod = (pod: Pod): void => {
      recordMounts(context, pod, readers);
      recordClientKeys(context, pod, readers);
    };
    const onPodUpdate = (pod: Pod, old: Pod): void => {
      const isNewPhase = pod.status?.phase !== old.status?.phase;
      if (isNewPhase && pod.status?.phase === "Succeeded") recordHook(context, pod);
      if (isNewPhase || isPodReady(pod) !== isPodReady(old) || controllerOf(pod)?.uid !== controllerOf(old)?.uid)
        recordPod(pod);
    };
    const onVolumeUpdate = (volume: PersistentVolume, old: PersistentVolume): void => {
      const isRecycled = old.spec.persistentVolumeReclaimPolicy === "Recycle" && isBeingErased(old);
      if (isRecycled && !volume.spec.claimRef?.uid) recordEndOfVolume(context, old, true);
    };
    return toRunningController(
      recordFormerVolumes(context),
      // The state of an earlier release has running pods, but no history.
      informers
        .informer(PODS)
        .handle({ add: recordPod, update: onPodUpdate, delete: ({ metadata }) => void readers.delete(metadata.uid) }, [
          '"persistentVolumeClaim"',
          '"secretRef"',
          '"secretKeyRef"',
          '"secretName"',
        ]),
      informers
        .informer(PERSISTENT_VOLUMES)
        .handle(
          { update: onVolumeUpdate, delete: (volume) => recordEndOfVolume(context, volume, isBeingErased(volume)) },
          CHANGES_ONLY,
        ),
      informers.informer(PERSISTENT_VOLUME_CLAIMS).handle(
        {
          update(claim, old) {
            if (claim.metadata.deletionTimestamp && !old.metadata.deletionTimestamp)
              recordDeletion(context, claim, "begun");
          },
          delete: (claim) => recordDeletion(context, claim, "finished"),
        },
        CHANGES_ONLY,
      ),
      informers
        .informer(NAMESPACES)
        .handle({ delete: ({ metadata }) => void dataHistory.cache.delete(metadata.uid ?? "") }, CHANGES_ONLY),
    );
  },
});
