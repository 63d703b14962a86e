/** Takes snapshots of a cluster. `cluster/copies/snapshots/restore.ts` restores them. */
import type { Kind } from "../../../api/kinds/kind.js";
import type { Store } from "../../../storage/index.js";
import type { ControlPlane } from "../../control-plane.js";
import { removeFolder } from "../../state/temporary/index.js";
import { copyPodDataToTemp } from "./folder.js";

/** The state of a cluster at one moment. It lives as long as the cluster, and needs almost no memory. */
export interface Snapshot {
  readonly revision: number;
}

export interface SnapshotContent extends Snapshot {
  readonly store: Store;
  readonly folder: string;
  readonly kinds: readonly Kind[];
  end(): Promise<void>;
}

/** Takes a snapshot in this turn of the event loop. It stays until `end` is called. */
export function takeSnapshot({ store: origin, folder: from, server, pods }: ControlPlane): SnapshotContent {
  pods?.flushLogs();
  const [store, folder] = [origin.fork(), copyPodDataToTemp(from)];
  const end = async (): Promise<void> => {
    await store.close();
    await removeFolder(folder);
  };
  return { revision: store.revision, store, folder, kinds: server.services.kinds.stored, end };
}

export async function snapshotCluster(plane: ControlPlane): Promise<Snapshot> {
  while (plane.pendingRestore) await plane.pendingRestore;
  const kept = takeSnapshot(plane);
  plane.shutdown.add(kept.end);
  return kept;
}
