/**
 * Keeps the history of volumes. Like the skip history, which removes the folder with its namespace, it is in
 * `logs/NAMESPACE_UID`, and so survives restarts, forks and snapshots.
 */
import path from "node:path";
import { NAMESPACES, type PersistentVolume } from "../../../client/api.js";
import type { Logger } from "../../../client/component/types.js";
import type { Informers } from "../../../client/index.js";
import { removeTreeSync } from "../../../host/files/remove-tree.js";
import { isPodFolder } from "../../../kubelet/folders/index.js";
import type { Store } from "../../../storage/store.js";
import { diskIdOf, storageIdOf } from "./identity.js";
import { RecordFile } from "./record-file.js";
import type { HookRecord, VolumeRecord } from "./records.js";

/** The records of one namespace, by `storageIdOf`. */
export type VolumeRecordFile = Pick<RecordFile<VolumeRecord>, "entries" | "set">;

interface NamespaceDataHistory {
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

/** Its folder has the records of dropped namespaces, because this namespace cannot be deleted. */
const LASTING_NAMESPACE = "kube-system";

/** The short-lived volumes of Jobs must not displace those that hold data. */
const isMinor = ({ mounts }: VolumeRecord): boolean => mounts.length === 0;

export const newRecord = (volume: PersistentVolume): VolumeRecord => ({
  name: volume.metadata.name ?? "",
  disk: diskIdOf(volume),
  firstRevisionUid: undefined,
  mounts: [],
});

export class DataHistory {
  /** By the UID of the namespace. */
  readonly #cache = new Map<string, NamespaceDataHistory>();
  /** By the name of the namespace, a space and `storageIdOf`. */
  #dropped: RecordFile<VolumeRecord> | undefined;

  constructor(private readonly deps: DataHistoryDeps) {}

  /** Forgets what has been read of one namespace's files, or of all files. */
  forget(namespaceUid?: string): void {
    if (namespaceUid !== undefined) return void this.#cache.delete(namespaceUid);
    this.#cache.clear();
    this.#dropped = undefined;
  }

  /** Returns undefined for a namespace that is gone or is being deleted. */
  forNamespace(namespace = ""): NamespaceDataHistory | undefined {
    const { uid, deletionTimestamp } = this.#metadataOf(namespace);
    return deletionTimestamp ? undefined : this.#open(uid);
  }

  /** Also finds the records of a namespace that Helm has dropped. */
  volumesOf(namespace = ""): VolumeRecordFile | undefined {
    return this.forNamespace(namespace)?.volumes ?? this.#findDropped(namespace);
  }

  listDroppedNamespaces(): string[] {
    return [...new Set([...(this.#openDropped()?.entries.keys() ?? [])].map((key) => key.split(" ")[0]))];
  }

  /** Saves the records of a namespace whose deletion has begun, each as `edit` returns it. */
  keepDropped(namespace: string, edit: (record: VolumeRecord) => VolumeRecord): void {
    for (const [id, record] of this.#open(this.#metadataOf(namespace).uid)?.volumes.entries ?? [])
      this.#openDropped()?.set(`${namespace} ${id}`, edit(record));
  }

  /** Returns the records of a dropped namespace to a new namespace of that name, as after a rollback. */
  restoreDropped(namespace: string): void {
    const dropped = this.#findDropped(namespace);
    const volumes = dropped && this.forNamespace(namespace)?.volumes;
    if (!volumes) return;
    for (const [id, record] of dropped.entries) {
      volumes.set(id, { ...record, droppedBy: undefined });
      dropped.set(id, undefined);
    }
  }

  #metadataOf(namespace: string) {
    return this.deps.informers.informer(NAMESPACES).get("", namespace)?.metadata ?? {};
  }

  #open(uid = ""): NamespaceDataHistory | undefined {
    // A client of the etcd API can store any string as a UID.
    if (!isPodFolder(uid)) return undefined;
    const known = this.#cache.get(uid);
    if (known) return known;
    const folder = path.join(this.deps.folder, uid);
    const volumes = new RecordFile(path.join(folder, "volumes.jsonl"), this.#tryWrite, isMinor);
    this.#mergeFormerVolumes(path.join(folder, "former-volumes.jsonl"), volumes);
    const history = { volumes, hooks: new RecordFile<HookRecord>(path.join(folder, "hooks.jsonl"), this.#tryWrite) };
    this.#cache.set(uid, history);
    return history;
  }

  /** mockube 1.10 kept the last states of volumes in a file of their own. */
  #mergeFormerVolumes(file: string, volumes: RecordFile<VolumeRecord>): void {
    const former = new RecordFile<{ volume: PersistentVolume; isErased: boolean }>(file, this.#tryWrite).entries;
    for (const { volume, isErased } of former.values()) {
      const ownId = storageIdOf(volume, volumes.entries);
      const namesake = [...volumes.entries].findLast(([, { name }]) => name === volume.metadata.name);
      const [id, known] = volumes.entries.has(ownId) ? [ownId, volumes.entries.get(ownId)] : (namesake ?? [ownId]);
      if (!known?.lastState) volumes.set(id, { isErased, ...(known ?? newRecord(volume)), lastState: volume });
    }
    if (former.size > 0 && volumes.isSaved) this.#tryWrite(() => removeTreeSync(file));
  }

  #openDropped(): RecordFile<VolumeRecord> | undefined {
    const { uid = "" } = this.#metadataOf(LASTING_NAMESPACE);
    if (!isPodFolder(uid)) return undefined;
    this.#dropped ??= new RecordFile(
      path.join(this.deps.folder, uid, "dropped-volumes.jsonl"),
      this.#tryWrite,
      isMinor,
    );
    return this.#dropped;
  }

  #findDropped(namespace: string): VolumeRecordFile | undefined {
    const file = this.#openDropped();
    const prefix = `${namespace} `;
    const own = [...(file?.entries ?? [])].filter(([key]) => key.startsWith(prefix));
    if (!file || own.length === 0) return undefined;
    return {
      entries: new Map(own.map(([key, record]) => [key.slice(prefix.length), record])),
      set: (id, record) => file.set(prefix + id, record),
    };
  }

  /** On a full disk, the history stays in memory, and is saved with a later change. */
  readonly #tryWrite = (write: () => void): void => {
    try {
      if (this.deps.store.findLoss?.() === undefined) write();
    } catch (error) {
      this.deps.log.warn({ error: String(error) }, "failed to save the history of volumes");
    }
  };
}
