/** Snapshots with names, which can be restored later. */

import path from "node:path";
import { isDNS1123Label } from "../../../api/machinery/names.js";
import { createLimiter } from "../../../client/helpers/limiter.js";
import type { CopyTree } from "../../../host/files/copy-tree.js";
import { alreadyExists, badRequest, bareInternalError, notFound } from "../../../server/errors.js";
import { isDiskFullError } from "../../../storage/index.js";
import { launcherSettings } from "../../options/launcher-settings.js";
import type { ControlPlane } from "../../plane/types.js";
import { whenCopyable } from "../../pod-files/index.js";
import { describeUnsavedData } from "../../pod-files/unsaved-data.js";
import { reportSavedSnapshotNotices } from "../notices.js";
import { createDiskSnapshots } from "./disk.js";
import { makeRoomForRestore } from "./make-room.js";
import { createMemorySnapshots } from "./memory.js";
import { assertMayChangeFiles, restore } from "./restore.js";
import type { RestoreOptions, SnapshotSummary } from "./types.js";

/** Manages named snapshots. All methods reject with an `ApiError`. */
export interface Snapshots {
  /** Lists the snapshots, oldest first. */
  list(): Promise<readonly SnapshotSummary[]>;
  save(name: string): Promise<SnapshotSummary>;
  restore(name: string, options?: RestoreOptions): Promise<SnapshotSummary>;
  remove(name: string): Promise<SnapshotSummary>;
}

const SNAPSHOTS = { group: "mockube.dev", resource: "snapshots" };

const notSaved = (reason: string): Error => bareInternalError(`the snapshot was not saved: ${reason}`);

/** Only a learner's cluster gives up its files before the restore is certain. Returns whether it has. */
async function makeRoom(plane: ControlPlane, { name }: SnapshotSummary): Promise<boolean> {
  const { kind, folder } = plane.storage;
  if (kind === "memory" || !launcherSettings(plane.config.options).sharedDisk) return false;
  return makeRoomForRestore(folder, path.join(folder, "snapshots", name), () => assertMayChangeFiles(plane));
}

/** Creates the snapshot manager. Snapshots are persistent if the cluster has a state folder. */
export function createSnapshots(plane: ControlPlane): Snapshots {
  const repository =
    plane.storage.kind === "memory" ? createMemorySnapshots(plane) : createDiskSnapshots(plane, plane.storage);
  const oneAtATime = createLimiter();
  const find = async (name: string): Promise<SnapshotSummary | undefined> =>
    (await repository.list()).find((summary) => summary.name === name);
  const getOrThrow = async (name: string): Promise<SnapshotSummary> => {
    const summary = await find(name);
    if (!summary) throw notFound(SNAPSHOTS, name);
    return summary;
  };

  return {
    list: () =>
      oneAtATime(async () =>
        [...(await repository.list())].sort((a, b) => Date.parse(a.created) - Date.parse(b.created)),
      ),
    save: (name) =>
      oneAtATime(async () => {
        const [nameError] = isDNS1123Label(name);
        if (nameError !== undefined) throw badRequest(`invalid snapshot name ${JSON.stringify(name)}: ${nameError}`);
        if (await find(name)) throw alreadyExists(SNAPSHOTS, name);
        const save = async (copyVolumes?: CopyTree): Promise<SnapshotSummary> => {
          const unsaved = describeUnsavedData(plane.components.pods?.flush());
          if (unsaved) throw notSaved(unsaved);
          const notices = reportSavedSnapshotNotices(plane);
          const summary = { name, revision: plane.storage.store.revision, created: new Date().toISOString() };
          await repository.put(summary, copyVolumes).catch((error: unknown) => {
            throw isDiskFullError(error) ? notSaved("no space left on the device") : error;
          });
          return notices.length > 0 ? { ...summary, notices } : summary;
        };
        return whenCopyable(plane, save, { createScratch: repository.createScratch });
      }),
    restore: (name, options = {}) =>
      oneAtATime(async () => {
        const summary = await getOrThrow(name);
        const open = await repository.prepare(summary, options);
        const hasEmptiedFiles = await makeRoom(plane, summary);
        const openAndRestore = async (): Promise<void> => {
          const snapshot = await open();
          await restore(plane, snapshot, options).finally(() => snapshot.release());
        };
        await openAndRestore().catch((error: Error) => {
          if (!hasEmptiedFiles) throw error;
          const { message } = error.cause instanceof Error ? error.cause : error;
          throw bareInternalError(
            `the snapshot was not restored, although files were emptied to make room: ${message}`,
          );
        });
        return summary;
      }),
    remove: (name) =>
      oneAtATime(async () => {
        const summary = await getOrThrow(name);
        await repository.remove(summary);
        return summary;
      }),
  };
}
