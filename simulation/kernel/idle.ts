import type { ContainerConnections } from "./connections.js";
import { serverWorkOf } from "./network/virtual-network.js";
import type { ContainerWork } from "./scheduling/work.js";
import { BRIEF_STEPS, STEP_COSTS } from "./scheduling/work-budget.js";

/** Waits for a container's own work, and then for its servers: one that has yielded may not have replied yet. */
export async function waitUntilIdle(
  ownWork: ContainerWork,
  connections: ContainerConnections,
  patience: "brief" | undefined,
  outcome: Promise<unknown> | undefined,
): Promise<void> {
  const findBusy = () => [ownWork, ...connections.list().map(serverWorkOf)].find((work) => work?.isBusy);
  let stepsLeft = outcome ? BRIEF_STEPS : ownWork.briefSteps;
  const giveUp = (): void => {
    stepsLeft = 0;
  };
  outcome?.then(giveUp, giveUp);
  for (let work: ContainerWork | undefined = ownWork; work && stepsLeft > 0; work = findBusy()) {
    const { totalSteps } = work;
    const isLimited = patience === "brief" || work !== ownWork;
    await work.whenIdle(isLimited ? stepsLeft : undefined, outcome);
    stepsLeft -= STEP_COSTS.turn + work.totalSteps - totalSteps;
  }
}
