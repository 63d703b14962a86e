import type { Board, LearnerRow } from "./state.js";

const MAX_FAILED_CHECKS = 3;
const STEP_TIME_FACTOR = 2;
const MINUTE_MS = 60_000;

export const isFinished = ({ step, exam }: LearnerRow, { steps }: Pick<Board, "steps">): boolean =>
  step >= steps || exam !== undefined;

/**
 * Whether a learner is stuck: after three failed checks, or without progress for twice the usual time of a step.
 * Learners who have not opened the page yet, or have finished, are not. Pure.
 */
export function isStuck(learner: LearnerRow, { steps, minutes }: Pick<Board, "steps" | "minutes">): boolean {
  const { missing, vain, quietMs, hasCome } = learner;
  if (!hasCome || isFinished(learner, { steps }) || missing?.length === 0) return false;
  return vain >= MAX_FAILED_CHECKS || quietMs > (STEP_TIME_FACTOR * minutes * MINUTE_MS) / steps;
}
