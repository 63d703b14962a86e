/** Runs controllers on the real pipeline, so that writes pass admission, strategy and validation. */

import { createControllerContext, silentLog } from "../../../client/component/context.js";
import type { Controller } from "../../../client/component/types.js";
import { createClient, createInformers } from "../../../client/index.js";
import { type World, world } from "../../server/pipeline/world.js";

export interface Live extends World {
  /** Waits until nothing is queued or running. */
  settle(): Promise<void>;
  stop(): void;
}

/** A world in which these controllers run. */
export const live = async (...controllers: readonly Controller[]): Promise<Live> =>
  runControllers(await world(), ...controllers);

export function runControllers(made: World, ...controllers: readonly Controller[]): Live {
  const { services, clock } = made;
  const informers = createInformers(services);
  const context = createControllerContext({
    client: createClient(services),
    informers,
    release: services.kinds.release,
    clock,
    log: silentLog,
    random: () => services.random(),
  });
  const running = controllers.map((controller) => controller.start(context));
  return {
    ...made,
    settle: () => context.activity.whenIdle(),
    stop() {
      for (const controller of running) controller.stop();
      informers.stop();
    },
  };
}
