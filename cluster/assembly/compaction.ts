import { startCompaction } from "../../storage/index.js";
import type { PlaneWith } from "../plane/types.js";

/** Compacts the store until the cluster stops. */
export function startClusterCompaction(plane: PlaneWith<"config" | "storage" | "time" | "lifecycle">): void {
  const onError = (error: unknown): void => plane.config.log.error({ error: String(error) }, "compaction failed");
  plane.lifecycle.shutdown.add(startCompaction(plane.storage.store, { clock: plane.time.clock, onError }).stop);
}
