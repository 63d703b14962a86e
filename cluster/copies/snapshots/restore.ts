import { storageKey } from "../../../api/kinds/kind.js";
import type { CopyTree } from "../../../host/files/copy-tree.js";
import { bareInternalError } from "../../../server/errors.js";
import { startComponents } from "../../assembly/start-components.js";
import { describeDataLoss, stopPods } from "../../assembly/stop-components.js";
import { isEndpointsKind } from "../../built-in-objects/bootstrap.js";
import { clusterStoppedError } from "../../lifecycle/lifecycle.js";
import { launcherSettings } from "../../options/launcher-settings.js";
import { notify } from "../../options/notify.js";
import type { ControlPlane } from "../../plane/types.js";
import { whenRestorable } from "../../pod-files/index.js";
import { describeMissingVolumes } from "../../pod-files/missing-volumes.js";
import {
  removeStaging,
  reserveScratch,
  rollBackFiles,
  type StagedFiles,
  stageFiles,
  stageFilesInSlices,
} from "../../state/staging.js";
import { assertFolderOwned } from "../../state/store.js";
import { diffObjects } from "../../state/stored-objects.js";
import { checkpointOf } from "./take.js";
import type { RestoreOptions, Snapshot, SnapshotContent } from "./types.js";

/**
 * Restores a snapshot's objects and files. On failure, nothing is changed. Revisions keep increasing, as with `etcdutl
 * snapshot restore --bump-revision`. Watchers receive the changes as usual, so clients need not list again. Controllers
 * and kubelets are restarted.
 */
export async function restore(plane: ControlPlane, snapshot: Snapshot, options: RestoreOptions = {}): Promise<void> {
  await plane.copies.restoreLock(async () => {
    const whole = snapshot as SnapshotContent;
    if (!whole?.store) throw new TypeError("restore expects a snapshot taken from the same cluster");
    const checkpoint = options.withoutContainers ? { ...whole.checkpoint, containers: undefined } : whole.checkpoint;
    const content = { ...whole, checkpoint };
    await whenRestorable(
      plane,
      content.folder,
      (copyVolumes) => restoreNow(plane, content, copyVolumes),
      () => reserveScratch(plane.storage),
    );
  });
  const { startupGate, callOrder } = plane.time;
  if (!startupGate.hidesPods) return;
  await startupGate.waitForServers();
  await callOrder.catchUp();
}

/** After a stop, another cluster may own the state folder. */
export function assertMayChangeFiles({ lifecycle, storage }: ControlPlane): void {
  if (lifecycle.isStopping) throw clusterStoppedError();
  assertFolderOwned(storage.store);
}

async function restoreNow(plane: ControlPlane, snapshot: SnapshotContent, copyVolumes?: CopyTree): Promise<void> {
  const { config, lifecycle } = plane;
  const { folder, store } = plane.storage;
  const { activity } = plane.time;
  if (lifecycle.isStopping) throw clusterStoppedError();
  if (plane.lifecycle.haltError) throw plane.lifecycle.haltError;

  const { running } = plane.components;
  const missingVolumes = describeMissingVolumes(plane);
  try {
    const stagedFiles =
      launcherSettings(config.options).sharedDisk && !copyVolumes
        ? await stageFilesInSlices(plane.storage, snapshot, () => assertMayChangeFiles(plane))
        : stageFiles(plane.storage, snapshot, copyVolumes);
    await replaceState(plane, snapshot, stagedFiles);
  } catch (error) {
    if (plane.lifecycle.haltError) throw plane.lifecycle.haltError;
    // The kubelets may have been restarted, which loses what programs could not save.
    const stopped = await running?.stopping?.catch(() => undefined);
    const loss = stopped && describeDataLoss(stopped)?.message;
    const failure = bareInternalError(
      `the snapshot was not restored, and ${loss ?? "nothing has changed"}: ${(error as Error).message}`,
    );
    throw Object.assign(failure, { cause: error });
  } finally {
    // Keep the staging folder if the cluster is halted, because it may hold the only copy of some files. Also keep it
    // after a stop, because another process may own the state folder by now.
    if (!plane.lifecycle.haltError && !lifecycle.isStopping)
      await removeStaging(folder, store, activity).catch((error) =>
        config.log.warn({ error: String(error) }, "the staging folder of a restore was not removed"),
      );
  }
  // A restore is how a user replaces a lost disk, so it is not refused.
  if (missingVolumes)
    notify(
      config.options,
      `a snapshot was restored although ${missingVolumes}. If you mount their disk later, restore it again`,
    );
  await activity.whenIdle();
}

/** Stops the controllers and the kubelets, replaces files and objects, and starts them again. */
async function replaceState(plane: ControlPlane, snapshot: SnapshotContent, files: StagedFiles): Promise<void> {
  const { lifecycle } = plane;
  const { store } = plane.storage;
  const { server } = plane.api;
  const done = Promise.withResolvers<void>();
  plane.copies.pendingRestore = done.promise;
  const kubelet = plane.components.pods?.kubelet;
  // If the restore fails, the pods that run now are resumed.
  kubelet?.restore(checkpointOf(plane.components));
  try {
    await stopPods(plane);
    plane.time.startupGate.closeUntil(done.promise);
    await plane.components.pods?.launchers.ensureNoWriters();
    plane.components.controllerContext.journal.clearNotes();
    plane.evidence.checkContext.refusedUpdates.clear();
    if (lifecycle.isStopping) throw clusterStoppedError();

    files.swap();
    // Commit all objects together with an empty marker. The marker records that the swapped files must not be rolled
    // back.
    await store.write(files.commitKey, (_current, draft) => {
      const kinds = server.services.kinds.stored;
      const changes = diffObjects({ store: draft, kinds }, snapshot);
      // The API server may have had another port when the snapshot was taken.
      for (const kind of kinds.filter(isEndpointsKind)) changes.delete(storageKey(kind, "default", "kubernetes"));
      for (const [key, decision] of changes) draft.alsoWrite(key, () => decision);
      return { action: "put", encode: () => ({ bytes: "" }) };
    });
    plane.evidence.checkContext.objectHistory.forget();
    kubelet?.restore(snapshot.checkpoint);
  } finally {
    plane.copies.pendingRestore = undefined;
    done.resolve();
    resume(plane);
  }
}

/**
 * Rolls the files back unless the restore was committed, and restarts the controllers and kubelets. If that fails,
 * halts the cluster.
 */
function resume(plane: ControlPlane): void {
  try {
    rollBackFiles(plane.storage.folder, plane.storage.store);
    plane.components.pods?.forgetDisks();
    if (!plane.lifecycle.isStopping) startComponents(plane);
  } catch (error) {
    plane.lifecycle.haltError = bareInternalError(
      `the controllers are stopped after a failed restore, until the cluster is restarted: ${(error as Error).message}`,
    );
    throw plane.lifecycle.haltError;
  }
}
