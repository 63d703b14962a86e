/** Takes the place of a local program that cannot run, and does nothing. */

import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { inEnglish } from "../../client/explanations/phrase.js";
import { type ExternalProgram, type ImageHold, LAUNCHER_PREFIX } from "../../containers/contract/index.js";
import { explainHold } from "../../kubelet/pod/hold.js";

/**
 * It never reports a launch, so the kubelet neither probes the container nor counts it as ready. A start error would
 * instead fail a pod that cannot restart, and the restarts of any other would erase its logs.
 */
export function holdContainer(hold: ImageHold): ExternalProgram {
  const externalProgram: ExternalProgram = (_config, image) => async (process) => {
    const stopped = Promise.withResolvers<number>();
    // The work was not done, so a Job must not see a success.
    process.on(image.stopSignal, () => stopped.resolve(SIGKILL_EXIT_CODE));
    const reason = inEnglish(explainHold(hold));
    await process.stderr.write(`${LAUNCHER_PREFIX}this container is not started, because ${reason}\n`);
    return process.until(stopped.promise);
  };
  return Object.assign(externalProgram, { isMappedImage: true, hold, mayListen: () => false });
}
