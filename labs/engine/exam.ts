/** Computes an exam's remaining time and its result. */
import type { ExamSummary } from "../../ui/lab/state.js";
import { type Lab, textsInLanguage } from "./format.js";
import type { Progress } from "./progress.js";

export interface ExamResult extends ExamSummary {
  /** The minutes that the learner took. */
  readonly took: number;
  /** The time limit. */
  readonly minutes: number;
}

const MINUTE_MS = 60_000;

/** Returns the minutes that are left in an exam. */
export const minutesLeft = ({ minutes }: Lab, { started }: Progress): number =>
  Math.max(0, minutes - Math.floor((Date.now() - started) / MINUTE_MS));

/** Returns the result of a finished exam, in the learner's language. */
export function computeExamResult(lab: Lab, { language, started, finished, score = [] }: Progress): ExamResult {
  const texts = textsInLanguage(lab, language).steps;
  const steps = lab.steps.map(({ points: taskPoints = 1, checks, lesson }, i) => {
    // The indexes of the task's failed checks, or undefined if the task was never started.
    const failed = score[i];
    const isSolved = failed?.length === 0;
    const failedCheckNames = (failed ?? []).flatMap((checkIndex) => checks[checkIndex]?.name ?? []);
    return {
      title: texts[i]?.title ?? "",
      points: isSolved ? taskPoints : 0,
      of: taskPoints,
      missing: failedCheckNames.map((name) => texts[i]?.failureMessages.get(name) ?? name),
      ...(failed ? {} : { isNotBegun: true as const }),
      ...(!isSolved && lesson ? { lesson } : {}),
    };
  });

  const points = steps.reduce((sum, step) => sum + step.points, 0);
  const maxPoints = steps.reduce((sum, step) => sum + step.of, 0);
  const took = Math.ceil((finished - started) / MINUTE_MS);
  const { minutes } = lab;
  const passPercentage = lab.exam?.pass ?? 0;
  const hasEnoughPoints = points * 100 >= maxPoints * passPercentage;
  return {
    passed: hasEnoughPoints && took <= minutes,
    points,
    all: maxPoints,
    took,
    minutes,
    pass: passPercentage,
    steps,
  };
}
