/** Snapshots with names, which can be restored later. */
import { isDNS1123Label } from "../../apimachinery/names.js";
import { alreadyExists, badRequest, notFound } from "../../server/errors.js";
import type { ControlPlane } from "../controlplane.js";
import type { SnapshotContent } from "../fork/snapshot.js";
import { createTurns } from "../../client/turns.js";
import { createDiskSnapshots } from "./disk.js";
import { createMemorySnapshots } from "./memory.js";
import { restore } from "./restore.js";

/** The description of a snapshot. */
export interface SnapshotSummary {
  readonly name: string;
  readonly revision: number;
  /** RFC 3339, by the machine's clock. */
  readonly created: string;
}

/** The place where snapshots are kept. Calls run one after the other. */
export interface Shelf {
  list(): Promise<readonly SnapshotSummary[]>;
  /** Saves a snapshot completely or not at all. */
  put(told: SnapshotSummary): Promise<void>;
  /** Opens a snapshot for `restore`. Ending it does not delete the snapshot. */
  open(told: SnapshotSummary): Promise<SnapshotContent>;
  remove(told: SnapshotSummary): Promise<void>;
}

/** Errors: ApiErrors. */
export interface Snapshots {
  /** In the order in which they were made. */
  list(): Promise<readonly SnapshotSummary[]>;
  save(name: string): Promise<SnapshotSummary>;
  restore(name: string): Promise<SnapshotSummary>;
  remove(name: string): Promise<SnapshotSummary>;
}

const SNAPSHOTS = { group: "mockube.dev", resource: "snapshots" };

/** The snapshots of a cluster with a state folder stay after it has stopped. */
export function snapshotsOf(plane: ControlPlane): Snapshots {
  const shelf = plane.snapshots === undefined ? createMemorySnapshots(plane) : createDiskSnapshots(plane, plane.snapshots);
  const inTurn = createTurns();
  const find = async (name: string): Promise<SnapshotSummary | undefined> => (await shelf.list()).find((one) => one.name === name);
  const found = async (name: string): Promise<SnapshotSummary> => {
    const told = await find(name);
    if (!told) throw notFound(SNAPSHOTS, name);
    return told;
  };
  return {
    list: () => inTurn(async () => [...(await shelf.list())].sort((a, b) => Date.parse(a.created) - Date.parse(b.created))),
    save: (name) =>
      inTurn(async () => {
        const [fault] = isDNS1123Label(name);
        if (fault !== undefined) throw badRequest(`a snapshot cannot be called ${JSON.stringify(name)}: ${fault}`);
        if (await find(name)) throw alreadyExists(SNAPSHOTS, name);
        while (plane.swapping) await plane.swapping;
        const told = { name, revision: plane.store.revision, created: new Date().toISOString() };
        await shelf.put(told);
        return told;
      }),
    restore: (name) =>
      inTurn(async () => {
        const told = await found(name);
        const kept = await shelf.open(told);
        try {
          await restore(plane, kept);
        } finally {
          await kept.end();
        }
        return told;
      }),
    remove: (name) =>
      inTurn(async () => {
        const told = await found(name);
        await shelf.remove(told);
        return told;
      }),
  };
}
