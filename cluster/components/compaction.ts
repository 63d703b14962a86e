import { isManual } from "../../client/clock/clock.js";
import { startCompaction } from "../../storage/index.js";
import { isSkipping } from "../time/skipping/clock.js";
import type { ControlPlane } from "../types.js";

/**
 * Compacts the store until the cluster stops. A real cluster's revision keeps advancing, so continue tokens expire even
 * if no client writes. At the real pace, the nodes renew their Leases before each compaction to the same effect. Clocks
 * that jump are left out, because a jump over days would cost thousands of writes.
 */
export function startClusterCompaction({ store, clock, config, controllerContext, shutdown }: ControlPlane): void {
  const isRealTime = config.options.pace === "real" && !isManual(clock) && !isSkipping(clock);
  const compaction = startCompaction(store, {
    clock,
    advanceRevision: isRealTime ? () => controllerContext.heartbeats.renewLeases() : undefined,
    onError: (error) => config.log.error({ error: String(error) }, "compaction failed"),
  });
  shutdown.add(() => compaction.stop());
}
