/** The past of the cluster's objects, as far as the store's log and a small copy of its compacted part reach. */
import type { Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";

export interface PastWrite {
  readonly name: string;
  readonly revision: number;
}

/** The states around a write. An object that does not exist is undefined. */
export interface WrittenStates {
  readonly before: () => ApiObject | undefined;
  readonly after: () => ApiObject | undefined;
}

/** Compaction may run in any turn of the event loop, so a reader must not wait between these calls. */
export interface ObjectHistory {
  /** Every write after this revision is known, with its time. */
  readonly floor: number;
  /** Lists the writes to the objects of a kind in one namespace, in order. It reads no objects. */
  listWrites(kind: Kind, namespace: string): readonly PastWrite[];
  read(kind: Kind, revision: number): WrittenStates;
  /** The time of a write on the cluster's clock, in milliseconds. */
  timeOf(revision: number): number;
  /** The last revision that was written before this time, or `floor`. */
  revisionBefore(time: number): number;
  /** Keeps the latest of the writes up to this revision, which compaction is about to discard. */
  retain(revision: number): void;
  /** Begins anew. The writes that restore a snapshot are nobody's changes. */
  forget(): void;
}
