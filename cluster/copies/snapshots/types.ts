import type { Kind } from "../../../api/kinds/kind.js";
import type { CopyTree } from "../../../host/files/copy-tree.js";
import type { Checkpoint } from "../../../kubelet/restore/checkpoint.js";
import type { Store } from "../../../storage/index.js";

/**
 * A saved cluster state, returned by `cluster.snapshot`. It uses almost no memory, and is valid until the cluster
 * stops.
 */
export interface Snapshot {
  /** The cluster's resource version when the snapshot was taken. */
  readonly revision: number;
}

/** The options of `cluster.restore`. */
export interface RestoreOptions {
  /**
   * Restores only the objects and volumes. The containers then start as after a restart of mockube, without the files and
   * settings that they had. Default: false.
   */
  readonly withoutContainers?: boolean;
}

export interface SnapshotContent extends Snapshot {
  readonly store: Store;
  /** The folder with a copy of the pods' files. */
  readonly folder: string;
  readonly kinds: readonly Kind[];
  readonly checkpoint: Checkpoint;
  /** Releases the store and the folder. */
  release(): Promise<void>;
}

export interface SnapshotSummary {
  readonly name: string;
  readonly revision: number;
  /** The creation time by the system clock, in RFC 3339 format. */
  readonly created: string;
  /** Set if the file with this summary is damaged or missing. Only a restore `withoutContainers` does not need it. */
  readonly problem?: string;
  /** Only in the response to a save: the pods whose first start the snapshot has cut. */
  readonly notices?: readonly string[];
}

/** Storage for snapshots. Callers must serialize their calls. */
export interface SnapshotRepository {
  list(): Promise<readonly SnapshotSummary[]>;
  /** Saves a snapshot completely or not at all. */
  put(summary: SnapshotSummary, copyVolumes?: CopyTree): Promise<void>;
  /** Creates the folder for a precopy, if the snapshots are not in the temporary folder. */
  readonly createScratch?: () => string;
  /**
   * Checks that a snapshot can be restored whole, which needs no room on the disk. Returns the function that opens it for
   * `restore`. Releasing the result does not delete the snapshot.
   */
  prepare(summary: SnapshotSummary, options: RestoreOptions): Promise<() => Promise<SnapshotContent>>;
  remove(summary: SnapshotSummary): Promise<void>;
}
