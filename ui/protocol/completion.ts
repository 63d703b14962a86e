/** How much of a lab is done. The learner's page, the teacher's board and the CSV file all use these figures. */
interface LabPosition {
  /** The 0-based index of the current step. */
  readonly step: number;
  /** The number of steps whose check has passed, including the current one. Stored progress may lack it. */
  readonly passedSteps?: number;
  /** The indexes of the steps that the teacher has moved the learner past. */
  readonly skippedSteps?: readonly number[];
}

interface LabCompletion {
  readonly stepsDone: number;
  /** Whether no step is left, even if some were skipped. */
  readonly isFinished: boolean;
}

/**
 * Counts the completed steps. A step is complete as soon as its check has passed. The count is not meaningful for
 * exams, which are scored when they end.
 */
export function completionOf(
  { step, passedSteps = 0, skippedSteps = [] }: LabPosition,
  stepCount: number,
): LabCompletion {
  const reached = Math.min(Math.max(step, passedSteps), stepCount);
  const stepsDone = reached - skippedSteps.filter((index) => index < reached).length;
  return { stepsDone, isFinished: reached === stepCount };
}
