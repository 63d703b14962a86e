import { startCompaction } from "../../storage/index.js";
import type { ControlPlane } from "../types.js";

/** Compacts the store until the cluster stops. */
export function startClusterCompaction({ store, clock, config, shutdown }: ControlPlane): void {
  const onError = (error: unknown): void => config.log.error({ error: String(error) }, "compaction failed");
  shutdown.add(startCompaction(store, { clock, onError }).stop);
}
