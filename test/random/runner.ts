import { perform } from "./actions.js";
import type { Sequence } from "./generate.js";
import { checkInvariants } from "./invariants.js";
import { Simulation } from "./simulation.js";
import { Violation } from "./violation.js";

export interface Failure {
  /** The index of the step that failed. */
  readonly step: number;
  readonly violation: Violation;
}

async function runStep(simulation: Simulation, step: string): Promise<void> {
  for (const action of step.split("; ")) await perform(simulation, action);
  for (const { cluster } of simulation.instances) await cluster.settle();
  for (const instance of simulation.instances) await checkInvariants(instance);
  if (simulation.errors.length > 0) throw new Violation("the cluster logs no error", simulation.errors[0]);
}

/**
 * Controllers that keep each other busy would never let a step end. This is real time, far more than a step needs on a
 * busy machine.
 */
const STEP_TIMEOUT_MS = 120_000;

function withTimeout(step: Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => reject(new Violation("the cluster comes to rest", "it never becomes idle")),
      STEP_TIMEOUT_MS,
    );
    step.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** Runs a sequence on a new cluster, up to its first failure. */
export async function run({ settings, steps }: Sequence): Promise<Failure | undefined> {
  const simulation = new Simulation(settings);
  try {
    await simulation.start();
    for (const [step, actions] of steps.entries()) {
      try {
        await withTimeout(runStep(simulation, actions));
      } catch (error) {
        return {
          step,
          violation:
            error instanceof Violation ? error : new Violation("requests succeed", String((error as Error).stack)),
        };
      }
    }
    return undefined;
  } finally {
    await simulation.stop();
  }
}
