/** Computes an exam's remaining time and its result. */
import type { ExamSummary } from "../../ui/protocol/lab.js";
import { type Lab, textsInLanguage } from "../definition/format.js";
import { phrasesFor } from "../text/phrases.js";
import { type Progress, UNCHECKED } from "./progress.js";

const MINUTE_MS = 60_000;

export const timeLimitMs = ({ minutes }: Lab): number => Math.round(minutes * MINUTE_MS);

/** Rounds up, so that no minutes are left only when no time is left. */
export const toMinutes = (ms: number): number => Math.max(0, Math.ceil(ms / MINUTE_MS));

/** Returns the minutes that are left in an exam. */
export const minutesLeft = (lab: Lab, { started }: Progress): number =>
  toMinutes(started + timeLimitMs(lab) - Date.now());

/** Returns the result of a finished exam, in the learner's language. */
export function computeExamResult(lab: Lab, { language, started, finished, score = [] }: Progress): ExamSummary {
  const { notMet, couldNotCheck } = phrasesFor({ language });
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
      missing: [
        ...failedCheckNames.map((name) => texts[i]?.failureMessages.get(name) ?? notMet),
        ...(failed?.includes(UNCHECKED) ? [couldNotCheck] : []),
      ],
      ...(failed ? {} : { isNotBegun: true as const }),
      ...(!isSolved && lesson ? { lesson } : {}),
    };
  });

  const points = steps.reduce((sum, step) => sum + step.points, 0);
  const maxPoints = steps.reduce((sum, step) => sum + step.of, 0);
  const tookMs = finished - started;
  const { minutes } = lab;
  const passPercentage = lab.exam?.pass ?? 0;
  const hasEnoughPoints = points * 100 >= maxPoints * passPercentage;
  return {
    // Stored progress can have an exam that ended after its limit, which fails it.
    passed: hasEnoughPoints && tookMs <= timeLimitMs(lab),
    points,
    all: maxPoints,
    took: toMinutes(tookMs),
    ...(tookMs === timeLimitMs(lab) ? { isTimeUp: true } : {}),
    minutes,
    pass: passPercentage,
    steps,
  };
}
