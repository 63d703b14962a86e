import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync } from "node:fs";
import { open, readdir, readFile, rm, stat } from "node:fs/promises";
import path from "node:path";
import { isRecord } from "../../../api/machinery/exact.js";
import { hasFiles } from "../../../client/disks/disk-folders.js";
import { lacksFiles } from "../../../client/disks/used-volumes.js";
import { assertDiskRoom } from "../../../host/files/disk-headroom.js";
import { parseJsonRecord } from "../../../host/files/json-record.js";
import { ignoreMissing } from "../../../host/files/missing.js";
import { removeTree } from "../../../host/files/remove-tree.js";
import { renameWithRetries } from "../../../host/files/rename.js";
import { syncFile } from "../../../host/files/replace-file.js";
import type { Checkpoint } from "../../../kubelet/restore/checkpoint.js";
import { parseServingRecord } from "../../../kubelet/restore/simulated/serving.js";
import { bareInternalError } from "../../../server/errors.js";
import { hasStorageCode, isDiskFullError, openStore, type Store } from "../../../storage/index.js";
import { launcherSettings } from "../../options/launcher-settings.js";
import type { PlaneWith, StateFolderStorage } from "../../plane/types.js";
import { syncFolder, writeFileAtomic } from "../../state/atomic-write.js";
import { flushCopy, flushCopyInBackground } from "../../state/flush.js";
import { copyPodData } from "../../state/pod-data.js";
import { assertRealImagesFit, recordRealImages } from "../../state/real-images-file.js";
import { assertFolderOwned } from "../../state/store.js";
import { readStoredKinds } from "../../state/stored-objects.js";
import { CONTAINERS_FILE, readContainersFile, writeContainersFile } from "./containers-file.js";
import { checkpointOf } from "./take.js";
import type { SnapshotContent, SnapshotRepository, SnapshotSummary } from "./types.js";

/** The name prefix of incomplete snapshot folders. A valid snapshot name cannot start with it. */
const PARTIAL_PREFIX = ".partial-";

const listFolderNames = async (folder: string): Promise<string[]> => (await readdir(folder).catch(ignoreMissing)) ?? [];

/** Reads a snapshot's summary, or returns undefined if the entry `name` in the folder is not a snapshot. */
async function readSummary(folder: string, name: string): Promise<SnapshotSummary | undefined> {
  const file = path.join(folder, name, "snapshot.json");
  const text = await readFile(file, "utf8").catch(({ code }: NodeJS.ErrnoException) =>
    code === "ENOENT" || code === "ENOTDIR" ? undefined : "",
  );
  if (text === undefined && !existsSync(path.join(folder, name, "store.db"))) return undefined;
  const { revision, created = "" } = parseJsonRecord<SnapshotSummary>(text ?? "") ?? {};
  if (typeof revision === "number" && Date.parse(created) >= 0) return { revision, created, name };

  const { mtime } = await stat(path.dirname(file));
  const problem = `${file} is ${text === undefined ? "missing" : "damaged or unreadable"}, so the snapshot's time is that of its folder`;
  return { revision: 0, created: mtime.toISOString(), name, problem };
}

const damagedError = (folder: string, reason: string): Error =>
  bareInternalError(`the snapshot in ${folder} is damaged: ${reason}`);

const notWholeError = (reason: string): Error =>
  bareInternalError(
    `the snapshot was not restored, and nothing has changed: ${reason}. To restore its objects and volumes without the state of its containers, add --without-containers to the command, or send withoutContainers=true to the control API`,
  );

/** Throws, with the reason, if anything that the snapshot had of its containers is lost or does not fit. */
async function readWholeCheckpoint(
  folder: string,
  { problem }: SnapshotSummary,
  { served = [], containers }: Record<string, unknown>,
  programMemory: number,
): Promise<Checkpoint> {
  const serving = parseServingRecord(served);
  // A snapshot of 1.10 or earlier, or of a cluster without pods, has neither the file nor its stamp.
  const hasContainers = containers !== undefined || existsSync(path.join(folder, CONTAINERS_FILE));
  if (problem || !serving || (hasContainers && !isRecord(containers)))
    throw new Error("its snapshot.json is damaged or missing");
  const saved = isRecord(containers) ? await readContainersFile(folder, containers, programMemory) : undefined;
  return { served: serving, containers: saved };
}

async function listFilledFolders(parent: string): Promise<string[]> {
  return (await listFolderNames(parent)).filter((name) => hasFiles(path.join(parent, name)));
}

const isEmptied = (folder: string, name: string): boolean => lacksFiles(path.join(folder, `volumes/${name}`));

/**
 * Restoring an incomplete copy of a snapshot would empty the cluster's volumes. `volumes` lists those with any entry, and
 * `filled` those with a file at any depth. `pods` lists the folders with pods' own volumes. An earlier release's record
 * may lack each list.
 */
function assertVolumesExist(folder: string, { volumes, filled, pods }: Record<string, unknown>): void {
  const missing =
    (Array.isArray(volumes) && volumes.find((name) => !hasFiles(path.join(folder, `volumes/${name}`)))) ||
    (Array.isArray(filled) && filled.find((name) => isEmptied(folder, name)));
  if (missing) throw damagedError(folder, `its volumes/${missing} is missing, empty or unreadable`);
  const pod = Array.isArray(pods) && pods.find((name) => !hasFiles(path.join(folder, `pods/${name}`)));
  if (pod) throw damagedError(folder, `its pods/${pod} is missing, empty or unreadable`);
}

function openSnapshotStore(folder: string): Store {
  try {
    return openStore({ file: path.join(folder, "store.db") });
  } catch (error) {
    // The store's own advice is for a cluster's folder.
    throw hasStorageCode(error, "corrupt") ? damagedError(folder, "its store.db cannot be read") : error;
  }
}

async function openSnapshot(folder: string, revision: number, checkpoint: Checkpoint): Promise<SnapshotContent> {
  const diskStore = openSnapshotStore(folder);
  try {
    // A missing or truncated file opens as an empty store, and restoring that would delete every object.
    if (diskStore.count("") === 0) throw damagedError(folder, "its store.db is missing or empty");
    const store = diskStore.fork();
    return { revision, store, folder, kinds: readStoredKinds(store), checkpoint, release: () => store.close() };
  } finally {
    await diskStore.close();
  }
}

/** Removes the incomplete snapshots that a killed process has left. */
async function removePartialFolders(folder: string): Promise<void> {
  const partialNames = (await listFolderNames(folder)).filter((name) => name.startsWith(PARTIAL_PREFIX));
  await Promise.all(partialNames.map((name) => removeTree(path.join(folder, name))));
}

/**
 * Removes a snapshot that cannot be renamed, because it is in a lower layer of overlayfs or the disk is full. The store
 * goes first and the summary last, so after a crash the snapshot cannot be restored, but can be removed again.
 */
async function removeInPlace(folder: string): Promise<void> {
  const names = (await readdir(folder)).filter((name) => name !== "snapshot.json");
  for (const name of ["store.db", ...names]) await removeTree(path.join(folder, name));
  await rm(folder, { recursive: true });
}

async function flushToDisk(file: string): Promise<void> {
  // Windows flushes only files that are open for writing.
  const handle = await open(file, "r+");
  await syncFile(handle).finally(() => handle.close());
}

/**
 * Stores snapshots in the state folder. Each is a folder with `store.db`, the pods' files, the kubelet's checkpoint and
 * `snapshot.json`. A folder is written and deleted under a temporary name, so an incomplete snapshot is never visible.
 */
export function createDiskSnapshots(
  { config, components }: PlaneWith<"config" | "components">,
  storage: StateFolderStorage,
): SnapshotRepository {
  const { store } = storage;
  const folder = path.join(storage.folder, "snapshots");
  assertFolderOwned(store);
  const snapshotFolder = ({ name }: Pick<SnapshotSummary, "name">): string => path.join(folder, name);
  const createPartialFolder = (): string => {
    assertFolderOwned(store);
    mkdirSync(folder, { recursive: true });
    return mkdtempSync(path.join(folder, PARTIAL_PREFIX));
  };
  const cleanup = removePartialFolders(folder).catch((error) =>
    config.log.warn({ error: String(error) }, "failed to remove a snapshot's leftover files"),
  );

  return {
    async list() {
      await cleanup;
      assertFolderOwned(store);
      const names = (await listFolderNames(folder)).filter((name) => !name.startsWith("."));
      const found = await Promise.all(names.map((name) => readSummary(folder, name)));
      return found.flatMap((summary) => summary ?? []);
    },
    createScratch: createPartialFolder,
    async put(summary, copyVolumes) {
      const partialFolder = createPartialFolder();
      try {
        // Copy the store and the files synchronously, so that they are consistent.
        store.copyTo(path.join(partialFolder, "store.db"));
        assertDiskRoom(partialFolder, 1);
        copyPodData(storage.folder, partialFolder, copyVolumes);
        const { served, containers: saved } = checkpointOf(components);
        recordRealImages(partialFolder, config.options.realImages);
        if (store.fsync && copyVolumes) await flushCopyInBackground(storage.folder, partialFolder);
        else if (store.fsync) flushCopy(storage.folder, partialFolder);

        const { revision, created } = summary;
        const volumes = await listFilledFolders(path.join(partialFolder, "volumes"));
        const pods = await listFilledFolders(path.join(partialFolder, "pods"));
        const filled = volumes.filter((name) => !isEmptied(partialFolder, name));
        const { programMemory } = config.options;
        const containers = saved?.pods.size
          ? await writeContainersFile(partialFolder, saved, programMemory)
          : undefined;
        await writeFileAtomic(
          path.join(partialFolder, "snapshot.json"),
          `${JSON.stringify({ revision, created, volumes, filled, pods, served, containers })}\n`,
        );
        await flushToDisk(path.join(partialFolder, "store.db"));

        renameWithRetries(partialFolder, snapshotFolder(summary));
        await syncFolder(folder);
      } catch (error) {
        await removeTree(partialFolder);
        throw error;
      }
    },
    async prepare(summary, { withoutContainers }) {
      const source = snapshotFolder(summary);
      try {
        assertRealImagesFit("snapshot", source, config.options.realImages);
      } catch (error) {
        throw bareInternalError((error as Error).message);
      }
      const record = parseJsonRecord(await readFile(path.join(source, "snapshot.json"), "utf8").catch(() => "")) ?? {};
      assertVolumesExist(source, record);
      // A lab keeps its containers' files with the volumes.
      const checkpoint =
        withoutContainers || launcherSettings(config.options).savesExecChanges
          ? { served: parseServingRecord(record.served) ?? [], containers: undefined }
          : await readWholeCheckpoint(source, summary, record, config.options.programMemory).catch((error: Error) => {
              throw notWholeError(error.message);
            });
      return () => openSnapshot(source, summary.revision, checkpoint);
    },
    async remove(summary) {
      assertFolderOwned(store);
      // Create no folder here, because removing a snapshot must work on a full disk.
      const partialFolder = path.join(folder, PARTIAL_PREFIX + randomUUID());
      try {
        renameWithRetries(snapshotFolder(summary), partialFolder);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EXDEV" && !isDiskFullError(error)) throw error;
        await removeInPlace(snapshotFolder(summary));
      }
      await removeTree(partialFolder);
    },
  };
}
