/** Takes snapshots of a cluster. `cluster/copies/snapshots/restore.ts` restores them. */

import type { CopyTree } from "../../../host/files/copy-tree.js";
import { removeTemporaryFolder } from "../../../host/temporary/index.js";
import type { Checkpoint } from "../../../kubelet/restore/checkpoint.js";
import type { ClusterComponents, ControlPlane, PlaneWith } from "../../plane/types.js";
import { whenCopyable } from "../../pod-files/index.js";
import { savePodDataForCopy } from "../../pod-files/unsaved-data.js";
import { copyPodDataToTemp } from "../../state/pod-data.js";
import { reportSnapshotNotices } from "../notices.js";
import type { Snapshot, SnapshotContent } from "./types.js";

export const checkpointOf = ({ pods }: ClusterComponents): Checkpoint =>
  pods?.kubelet.checkpoint() ?? { served: [], containers: undefined };

/** Takes a snapshot synchronously. Save the data of pods first. Call `release` to release it. */
export function takeSnapshot(
  {
    storage: { store: origin, folder: from },
    config,
    api: { server },
    components,
  }: PlaneWith<"config" | "storage" | "api" | "components">,
  copyVolumes?: CopyTree,
): SnapshotContent {
  const folder = copyPodDataToTemp(from, copyVolumes, config.realImages?.reservePath());
  const store = origin.fork();
  const release = async (): Promise<void> => {
    await store.close();
    await removeTemporaryFolder(folder);
  };
  const checkpoint = checkpointOf(components);
  return { revision: store.revision, store, folder, kinds: server.services.kinds.stored, checkpoint, release };
}

export const snapshotCluster = (plane: ControlPlane): Promise<Snapshot> =>
  whenCopyable(plane, (copyVolumes) => {
    savePodDataForCopy(plane);
    reportSnapshotNotices(plane);
    const snapshot = takeSnapshot(plane, copyVolumes);
    plane.lifecycle.shutdown.add(snapshot.release);
    return snapshot;
  });
