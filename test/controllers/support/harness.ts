/** Runs controllers on the real pipeline, so that writes pass admission, strategy and validation. */

import { createControllerContext, silentLog } from "../../../client/controller/context.js";
import type { Controller } from "../../../client/controller/types.js";
import { createClient, createInformers } from "../../../client/index.js";
import { createPipeline, type TestPipeline } from "../../server/pipeline/test-pipeline.js";

export interface ControllerHarness extends TestPipeline {
  /** Waits until nothing is queued or running. */
  settle(): Promise<void>;
  stop(): void;
}

/** A pipeline in which these controllers run. */
export const startControllers = async (...controllers: readonly Controller[]): Promise<ControllerHarness> =>
  runControllers(await createPipeline(), ...controllers);

export function runControllers(pipeline: TestPipeline, ...controllers: readonly Controller[]): ControllerHarness {
  const { services, clock } = pipeline;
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
    ...pipeline,
    settle: () => context.activity.whenIdle(),
    stop() {
      for (const controller of running) controller.stop();
      informers.stop();
    },
  };
}
