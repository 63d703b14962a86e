/** What a container's operations cost, and how many steps the cluster waits for. `work.ts` counts them. */
import { BUDGETS, inSteps } from "../../../api/machinery/budgets.js";

/** What operations cost, apart from the steps that they count themselves. */
export const STEP_COSTS = {
  turn: 800,
  process: 20_000,
  connection: 300_000,
  packet: 120_000,
  hostOperation: 40_000,
  logLine: 100,
};
export const BRIEF_STEPS = inSteps(BUDGETS.brief);
export const SPINNING_STEPS = inSteps(BUDGETS.spinning);
export const ENDLESS_STEPS = inSteps(BUDGETS.endless);

/** After how many steps a container's work counts as long, and as endless. */
export interface WorkBudget {
  readonly long: number;
  readonly endless: number;
  /** The part of the throttle's burst that is already used. */
  readonly usedMs?: number;
}

export const USUAL_BUDGET: WorkBudget = { long: BRIEF_STEPS, endless: ENDLESS_STEPS };
/** Every call waits while a resumed server loads its data, so that the call is answered as before the copy. */
export const RESUME_BUDGET: WorkBudget = { long: ENDLESS_STEPS, endless: ENDLESS_STEPS };
