import { startCompaction } from "../../storage/index.js";
import type { PlaneWith } from "../plane/types.js";

/** Compacts the store until the cluster stops. */
export function startClusterCompaction(
  plane: PlaneWith<"config" | "storage" | "time" | "evidence" | "lifecycle">,
): void {
  const onError = (error: unknown): void => plane.config.log.error({ error: String(error) }, "compaction failed");
  const beforeCompaction = (revision: number): void => plane.evidence.checkContext.objectHistory.retain(revision);
  const compaction = startCompaction(plane.storage.store, { clock: plane.time.clock, beforeCompaction, onError });
  plane.lifecycle.shutdown.add(compaction.stop);
}
