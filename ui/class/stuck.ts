import type { Board, LearnerRow } from "../protocol/class.js";
import { completionOf } from "../protocol/completion.js";

const MAX_FAILED_CHECKS = 3;
const STEP_TIME_FACTOR = 2;
const MINUTE_MS = 60_000;

export const isFinished = (learner: LearnerRow, board: Pick<Board, "steps">): boolean =>
  completionOf(learner, (learner.ownLab ?? board).steps).isFinished || learner.exam !== undefined;

/**
 * Whether a learner has failed three checks, or made no progress for twice the average step time. Always false for
 * learners who have not joined or have finished.
 */
export function isStuck(learner: LearnerRow, board: Pick<Board, "steps" | "minutes">): boolean {
  const { steps, minutes } = learner.ownLab ?? board;
  const { missing, vain: failedChecks, quietMs, hasOpenedPage } = learner;
  const hasPassedStep = missing?.length === 0;
  if (!hasOpenedPage || isFinished(learner, { steps }) || hasPassedStep) return false;
  const averageStepMs = (minutes * MINUTE_MS) / steps;
  return failedChecks >= MAX_FAILED_CHECKS || quietMs > STEP_TIME_FACTOR * averageStepMs;
}
