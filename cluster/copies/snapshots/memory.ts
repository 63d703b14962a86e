import { assertRunning } from "../../lifecycle/stopped.js";
import type { PlaneWith } from "../../plane/types.js";
import { takeSnapshot } from "./take.js";
import type { SnapshotContent, SnapshotRepository, SnapshotSummary } from "./types.js";

/** Creates snapshots that live as long as their cluster, and share its data. */
export function createMemorySnapshots(
  plane: PlaneWith<"config" | "storage" | "api" | "components" | "lifecycle">,
): SnapshotRepository {
  const snapshots = new Map<SnapshotSummary, SnapshotContent>();
  plane.lifecycle.shutdown.add(async () => {
    for (const snapshot of snapshots.values()) await snapshot.release();
  });
  return {
    list: async () => [...snapshots.keys()],
    async put(summary, copyVolumes) {
      // The stop releases snapshots until none is left, so a client that kept saving would keep it from ending.
      assertRunning(plane);
      snapshots.set(summary, takeSnapshot(plane, copyVolumes));
    },
    // The caller's `release()` does nothing, so the snapshot can be restored again. Only `remove` and shutdown free it.
    prepare: async (summary) => async () => ({
      ...(snapshots.get(summary) as SnapshotContent),
      release: async () => {},
    }),
    async remove(summary) {
      const snapshot = snapshots.get(summary);
      snapshots.delete(summary);
      await snapshot?.release();
    },
  };
}
