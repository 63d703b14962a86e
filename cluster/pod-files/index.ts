/**
 * The one way in which a cluster copies volumes: for forks, snapshots, restores, VolumeSnapshots and clones. A copy is
 * completed in one turn of the event loop, in which no simulated program can write, and while real processes are paused.
 * Volumes that only simulated programs have used need neither a pause nor a tool, and Node copies them at once.
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import path from "node:path";
import { hasFiles } from "../../client/disks/disk-folders.js";
import { copyAtOnce, type VolumeCopier } from "../../controllers/volume/provisioner/snapshot-folders.js";
import type { CopyTree } from "../../host/files/copy-tree.js";
import { removeTemporaryFolder, reserveTempPath } from "../../host/temporary/index.js";
import { isInFolder, pauseTogether } from "../../runtimes/common/copy-pauses.js";
import { ApiError, bareInternalError } from "../../server/errors.js";
import { clusterStoppedError } from "../lifecycle/lifecycle.js";
import { launcherSettings } from "../options/launcher-settings.js";
import { notify } from "../options/notify.js";
import type { ControlPlane, PlaneWith } from "../plane/types.js";
import { flushCopy, flushCopyInBackground } from "../state/flush.js";
import { hasLocalProgramsMark } from "../state/local-programs-mark.js";
import { VOLUME_FOLDERS } from "../state/pod-data.js";
import { awaitFirstStarts, createWaitTerms, describeCutStarts, listFirstStarts } from "../waiting/first-starts.js";
import { Copier } from "./copier.js";
import { adviseOnMissingVolumes } from "./missing-volumes.js";

/** Whether the volumes in a state folder or snapshot may hold what only real processes can create. */
const hasRealFiles = ({ config, components: { pods } }: PlaneWith<"config" | "components">, folder: string): boolean =>
  config.realImages !== undefined || pods?.launchers.hasUsedVolumes === true || hasLocalProgramsMark(folder);

const listVolumeFolders = (folder: string): string[] =>
  VOLUME_FOLDERS.map((part) => path.join(folder, part)).filter(hasFiles);

const toApiError = (error: Error): Promise<never> =>
  Promise.reject(error instanceof ApiError ? error : bareInternalError(error.message));

export function notifyOnce({ config, components: { pods } }: PlaneWith<"config" | "components">, notice: string): void {
  if (!pods?.reportedCopyNotices.has(notice)) notify(config.options, notice);
  pods?.reportedCopyNotices.add(notice);
}

/** Real containers cannot be held still for long, and would see their databases go. */
async function hibernate(plane: PlaneWith<"config" | "storage" | "components">): Promise<void> {
  const { pods } = plane.components;
  if (!pods?.launchers.needsHibernation || pods.realRuntime) return;
  const { launchers, probePauses, copyLock } = pods;
  const { store } = plane.storage;
  const writes = store.watch({ prefix: "", afterRevision: store.revision, onEvents: launchers.wake });
  probePauses.isHibernating = true;
  await launchers.hibernate({
    copyLock,
    notify: (notice) => notifyOnce(plane, notice),
    onEnd() {
      writes.stop();
      probePauses.isHibernating = false;
    },
  });
}

/** Pauses the processes that use a volume, or else any volume. Returns the function that continues them. */
async function pauseWriters(
  plane: PlaneWith<"config" | "storage" | "components">,
  volume: string | undefined,
  stopsServers = false,
): Promise<() => void> {
  if (!plane.components.pods) return () => {};
  const { probePauses, launchers, realRuntime } = plane.components.pods;
  const probes = probePauses.begin();
  await probes;
  if (stopsServers) await hibernate(plane);
  return pauseTogether([
    launchers.pause(volume ?? plane.storage.folder, volume === undefined, (notice) => notifyOnce(plane, notice)),
    realRuntime?.pause(volume),
    probes,
  ]);
}

interface CopyTerms {
  /** Returns a new folder on the file system of the copy. */
  readonly createScratch?: () => string;
  /** Set for the base cluster of tests, which then hibernates (`runtimes/local/hibernation.ts`). */
  readonly stopsServers?: boolean | undefined;
}

interface CopySteps<T> {
  /** Returns a new folder on the file system of the copy. */
  createScratch(): string;
  /** Pauses the writers, and returns the function that continues them. */
  pause?(): Promise<() => void>;
  listFolders(): string[];
  /** What `copy` must wait for after the precopy. */
  whenReady?(): Promise<void>;
  /** Only its synchronous part may copy files, and runs in the pause. */
  copy(copyTree: CopyTree): T | Promise<T>;
}

/** Resolves once the files are copied, so that locks are released before `copy` ends. A stop of the cluster aborts it. */
async function copyRealFiles<T>(
  plane: PlaneWith<"config" | "components" | "lifecycle">,
  steps: CopySteps<T>,
): Promise<{ readonly result: Promise<T> }> {
  const { lifecycle, config } = plane;
  if (lifecycle.isStopping) throw clusterStoppedError(lifecycle.stopCause);
  const scratch = steps.createScratch();
  const stopped = new AbortController();
  const ended = Promise.withResolvers<void>();
  const stop = (): Promise<void> => {
    stopped.abort(clusterStoppedError(lifecycle.stopCause));
    return ended.promise;
  };
  lifecycle.dependents.add(stop);
  let resume: (() => void) | undefined;
  try {
    const copier = await Copier.create({ scratch, log: config.log, notify: (notice) => notifyOnce(plane, notice) });
    resume = await steps.pause?.();
    await copier.precopy(steps.listFolders(), stopped.signal).catch(toApiError);
    if (steps.whenReady && !stopped.signal.aborted)
      await Promise.race([steps.whenReady(), once(stopped.signal, "abort")]);
    stopped.signal.throwIfAborted();
    const result = Promise.resolve(steps.copy(copier.copy));
    // The caller gets a failure after the cleanup.
    result.catch(() => {});
    return { result };
  } finally {
    resume?.();
    await removeTemporaryFolder(scratch).catch((error) =>
      config.log.warn({ error: String(error) }, "failed to remove the leftover files of a copy"),
    );
    lifecycle.dependents.delete(stop);
    ended.resolve();
  }
}

/**
 * Copies one volume, or else all of them, while the real processes that use it are paused. Copies take turns, so their
 * pauses never overlap, and none copies another's scratch folder.
 */
function copyPaused<T>(
  plane: PlaneWith<"config" | "storage" | "components" | "lifecycle">,
  volume: string | undefined,
  steps: Pick<CopySteps<T>, "createScratch" | "whenReady" | "copy"> & Pick<CopyTerms, "stopsServers">,
): Promise<{ readonly result: Promise<T> }> {
  const copy = () =>
    copyRealFiles(plane, {
      ...steps,
      pause: () => pauseWriters(plane, volume, steps.stopsServers).catch(toApiError),
      listFolders: () => (volume ? [volume] : listVolumeFolders(plane.storage.folder)),
    });
  return plane.components.pods ? plane.components.pods.copyLock(copy) : copy();
}

/**
 * Calls `copy` for a fork or snapshot, which must copy the files synchronously. It gets the function for that, unless
 * Node's own is enough. Then it is called at once, or after the restore, the first starts and the commands that are in progress.
 */
export async function whenCopyable<T>(
  plane: ControlPlane,
  copy: (copyTree?: CopyTree) => T | Promise<T>,
  terms: CopyTerms = {},
): Promise<T> {
  const { createScratch = () => plane.config.realImages?.reservePath() ?? reserveTempPath(), stopsServers } = terms;
  const { lifecycle } = plane;
  const isClosed = (): boolean => lifecycle.isStopping;
  while (plane.copies.pendingRestore) await plane.copies.pendingRestore;
  if (listFirstStarts(plane.components).length > 0) {
    await awaitFirstStarts(plane, createWaitTerms(plane.time, isClosed));
    while (plane.copies.pendingRestore) await plane.copies.pendingRestore;
    if (isClosed()) throw clusterStoppedError(lifecycle.stopCause);
  }
  const whenProcessesRest = (): Promise<void> | undefined =>
    plane.components.pods?.kubelet.containerAccess.whenProcessesRest();
  const rest = whenProcessesRest();
  if (rest) {
    await rest;
    // A restore that has begun meanwhile starts programs again.
    if (plane.copies.pendingRestore) return whenCopyable(plane, copy, terms);
  }
  // Restoring such a snapshot would delete the volumes, once they are back.
  const missingVolumes = adviseOnMissingVolumes(plane, "A fork or snapshot would be incomplete");
  if (missingVolumes) throw bareInternalError(missingVolumes);
  if (!hasRealFiles(plane, plane.storage.folder)) return copy();

  // A simulated database can begin its first start during the precopy. Real processes are paused, so no sleep is awaited.
  const whenReady = (): Promise<void> =>
    awaitFirstStarts(plane, createWaitTerms(plane.time, isClosed, 0)).then(whenProcessesRest);
  const { result } = await plane.copies.restoreLock(() =>
    copyPaused(plane, undefined, { createScratch, whenReady, copy, stopsServers }),
  );
  return result;
}

/**
 * Calls `copy` for a restore, once the controllers are idle. It must copy the snapshot's files synchronously. Nothing
 * writes to those, so nothing pauses.
 */
export async function whenRestorable(
  plane: PlaneWith<"config" | "time" | "components" | "lifecycle">,
  snapshotFolder: string,
  copy: (copyTree?: CopyTree) => Promise<void>,
  createScratch: () => string,
): Promise<void> {
  // A learner's Reset does not wait for the work that it discards. A loop on a full disk can stay busy for minutes.
  const { sharedDisk } = launcherSettings(plane.config.options);
  const whenReady = (): Promise<void> => (sharedDisk ? Promise.resolve() : plane.time.activity.whenIdle());
  if (!hasRealFiles(plane, snapshotFolder)) return whenReady().then(() => copy());
  const listFolders = (): string[] => listVolumeFolders(snapshotFolder);
  return (await copyRealFiles(plane, { createScratch, listFolders, whenReady, copy })).result;
}

/**
 * Copies for the volume drivers. A restore holds `restoreLock` while it waits for the controllers to be idle, so these
 * copies must not ask for that lock, and need not.
 */
export function createVolumeCopier(plane: PlaneWith<"config" | "storage" | "components" | "lifecycle">): VolumeCopier {
  const { lifecycle } = plane;
  const { folder, volumesDir, store } = plane.storage;
  // After a crash, the next start removes a folder with such a name.
  const createScratch = (): string => path.join(volumesDir, `.${randomUUID()}.gone`);
  const flush = async (copy: string): Promise<void> => {
    if (!hasRealFiles(plane, folder)) return flushCopy(folder, copy);
    // The driver renames the copy next, and after a stop another cluster may own the state folder.
    const flushing = flushCopyInBackground(folder, copy);
    const whenFlushed = (): Promise<void> => flushing.catch(() => {});
    lifecycle.dependents.add(whenFlushed);
    await flushing.finally(() => lifecycle.dependents.delete(whenFlushed));
  };
  return {
    async whenCopyable(source, copyFiles) {
      // A real storage driver does not wait for a first start either.
      const copy = (copyTree: CopyTree) => {
        const writers = listFirstStarts(plane.components).filter(
          ({ watch, folders }) => watch.isFirstRun && folders.some((volume) => isInFolder(volume, source)),
        );
        for (const notice of describeCutStarts(writers, "copied for a VolumeSnapshot or clone"))
          notifyOnce(plane, notice);
        plane.components.pods?.diskBudget?.reserveCopy(source);
        return copyFiles(copyTree);
      };
      if (!hasRealFiles(plane, folder) || !existsSync(source)) return copyAtOnce.whenCopyable(source, copy);
      return (await copyPaused(plane, source, { createScratch, copy })).result;
    },
    flush: store.fsync ? flush : undefined,
  };
}
