/** Stands in for a local program that a kept cluster has been opened without. */

import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { LAUNCHER_PREFIX, type StandIn } from "../../simulation/container/index.js";

const HELD_REASON = "it ran a local program when the cluster was kept, and this start has no mapping for its image";

/**
 * It never reports a launch, so the kubelet neither probes the container nor counts it as ready. A start error would
 * instead fail a pod that cannot restart, and the restarts of any other would erase its logs.
 */
export const HELD_CONTAINER: StandIn = Object.assign<StandIn, Partial<StandIn>>(
  (_config, image) => async (process) => {
    const stopped = Promise.withResolvers<number>();
    // The work was not done, so a Job must not see a success.
    process.on(image.stopSignal, () => stopped.resolve(SIGKILL_EXIT_CODE));
    await process.stderr.write(`${LAUNCHER_PREFIX}this container is not started, because ${HELD_REASON}\n`);
    return process.until(stopped.promise);
  },
  { isMappedImage: true, isHeld: true, mayListen: () => false },
);
