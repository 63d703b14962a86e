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
  type PersistentVolumeClaim,
  PODS,
  type Pod,
  SECRETS,
} from "../../client/api.js";
import type { Controller, Logger } from "../../client/component/types.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import { CHANGES_ONLY, type Informers } from "../../client/index.js";
import { toRunningController } from "../../client/workqueue/work-queue.js";
import { isOrdinalInRange, ordinalOf } from "../../controllers/statefulset/identity.js";
import type { ConfigLookup } from "../../kubelet/config.js";
import { isPodFolder } from "../../kubelet/programs/folders.js";
import type { Store } from "../../storage/store.js";
import type { CheckContext } from "../context.js";
import { installationOf } from "../helm-records.js";
import { currentConfig } from "../settings.js";
import { helmHooksOf, topWorkloadOf } from "../workloads.js";
import { type DataCredential, listCredentials } from "./credentials.js";
import { explainDeletion, reviewClientDeletion } from "./deletions.js";
import { type ClaimMount, listClaimMounts } from "./mounts.js";
import { RecordFile } from "./record-file.js";
import {
  describeUser,
  findVolumeOf,
  type HookRecord,
  isLongRunning,
  type MountRecord,
  storageIdOf,
  type VolumeRecord,
} from "./records.js";

const MAX_MOUNTS_PER_VOLUME = 32;

interface NamespaceDataHistory {
  /** By `storageIdOf`. */
  readonly volumes: RecordFile<VolumeRecord>;
  /** By Secret and key. */
  readonly hooks: RecordFile<HookRecord>;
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
    const history = this.cache.get(uid) ?? { volumes: open("volumes.jsonl"), hooks: open("hooks.jsonl") };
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

const placeOf = ({ container, path, subPath, dataDirectory }: ClaimMount): string =>
  JSON.stringify([container, path, subPath, dataDirectory]);

function addMounts(known: readonly MountRecord[], added: readonly MountRecord[]): MountRecord[] {
  const mounts = new Map(known.map((mount) => [placeOf(mount), mount]));
  for (const mount of added) {
    const earlier = mounts.get(placeOf(mount));
    // An orphaned pod, or a pod for debugging, does not take the data over from a workload.
    if (mount.user.ref.kind === "Pod" && known.some(({ user }) => user.ref.kind !== "Pod")) continue;
    // A replica keeps the first ordinal under which it got its data, for `wasScaledDown`.
    const user = { ...mount.user, replica: mount.user.replica && (earlier?.user.replica ?? mount.user.replica) };
    mounts.set(placeOf(mount), { ...mount, user, since: earlier?.since ?? mount.since });
  }
  return [...mounts.values()].slice(-MAX_MOUNTS_PER_VOLUME);
}

function recordMounts(context: CheckContext, pod: Pod): void {
  const { informers, dataHistory } = context;
  const { namespace = "", deletionTimestamp, resourceVersion } = pod.metadata;
  if (pod.status?.phase !== "Running" || deletionTimestamp || !isLongRunning(pod)) return;
  if (!pod.spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim)) return;
  const workload = topWorkloadOf(informers, pod);
  const { ref, object } = workload;
  // A new StatefulSet also adopts the pods that it is about to delete.
  if (isKind(object, "StatefulSet", ref.kind) && !isOrdinalInRange(object, ordinalOf(pod))) return;

  const volumes = dataHistory.forNamespace(namespace)?.volumes;
  const writable = listClaimMounts(pod, currentConfig(informers, namespace)).filter(({ isReadOnly }) => !isReadOnly);
  for (const [claim, mounts] of groupBy(writable, (mount) => mount.claim)) {
    const volume = findVolumeOf(informers, namespace, claim);
    if (!volume || informers.informer(PERSISTENT_VOLUME_CLAIMS).get(namespace, claim)?.metadata.deletionTimestamp)
      continue;
    const id = storageIdOf(volume);
    const known = volumes?.entries.get(id);
    const user = describeUser(informers, workload, pod, claim);
    const added = mounts.map((mount) => ({ ...mount, user, since: Number(resourceVersion) }));
    volumes?.set(id, {
      name: volume.metadata.name ?? "",
      firstRevisionUid: known ? known.firstRevisionUid : user.installation?.revision?.uid,
      mounts: addMounts(known?.mounts ?? [], added),
      // A pod that never became ready may have had a wrong password.
      credentials: known?.credentials ?? (isPodReady(pod) ? readCredentials(context, pod) : undefined),
    });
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
    const installation = secret && installationOf(informers, secret);
    if (installation)
      dataHistory.forNamespace(namespace)?.hooks.set(`${name}/${key}`, { ...credential, hook, installation });
  }
}

function recordDeletion(context: CheckContext, claim: PersistentVolumeClaim, stage: "begun" | "finished"): void {
  const volume = context.informers.informer(PERSISTENT_VOLUMES).get("", claim.spec.volumeName ?? "");
  if (!volume || volume.spec?.claimRef?.uid !== claim.metadata.uid) return;
  const volumes = context.dataHistory.forNamespace(claim.metadata.namespace)?.volumes;
  const id = storageIdOf(volume);
  const known = volumes?.entries.get(id);
  const mount = known?.mounts.at(-1);
  if (!volumes || !known || !mount) return;

  let cause = known.deletion ?? explainDeletion(context, claim, mount, volumes.entries);
  if (cause?.by === "client" && stage === "finished") cause = reviewClientDeletion(context, claim, mount);
  const erasesVolume = volume.spec?.persistentVolumeReclaimPolicy !== "Retain";
  volumes?.set(id, cause && { ...known, deletion: { ...cause, erasesVolume } });
}

export const recordDataHistory = (context: CheckContext): Controller => ({
  name: "data-history",
  start() {
    const { informers, dataHistory } = context;
    // Restoring a snapshot may have replaced the files.
    dataHistory.cache.clear();
    const onPodUpdate = (pod: Pod, old: Pod): void => {
      const isNewPhase = pod.status?.phase !== old.status?.phase;
      if (isNewPhase && pod.status?.phase === "Succeeded") recordHook(context, pod);
      if (isNewPhase || isPodReady(pod) !== isPodReady(old) || controllerOf(pod)?.uid !== controllerOf(old)?.uid)
        recordMounts(context, pod);
    };
    // The state of an earlier release has running pods, but no history.
    const onPodAdd = (pod: Pod): void => recordMounts(context, pod);
    return toRunningController(
      informers.informer(PODS).handle({ add: onPodAdd, update: onPodUpdate }, ['"persistentVolumeClaim"']),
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
