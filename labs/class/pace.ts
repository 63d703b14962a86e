/** Decides which labs a learner in a class may start, when the teacher lets learners go on at their own pace. Pure. */
import type { LabStanding } from "../../ui/course/state.js";
import { completionOf } from "../../ui/lab/completion.js";
import type { Lab } from "../engine/format.js";
import { type LabRecord, type LearnerNotes, recordsOf, statusOf } from "./notes.js";

/** Returns why the learner cannot start a lab from its first step, or undefined if nothing prevents it. */
export function refusalToStart(notes: LearnerNotes, lab: Lab, isSelfPaced: boolean): string | undefined {
  if (!isSelfPaced) return "your teacher starts the labs of this class";
  if (notes.lab?.isExam && !notes.exam) return "finish the exam first";
  if (lab.exam && attemptsAt(notes, lab).length > 0) return "only your teacher can restart an exam";
  return undefined;
}

/** Returns the records of a lab, without the rounds that the learner missed. */
const attemptsAt = (notes: LearnerNotes, { name }: Lab): readonly LabRecord[] =>
  recordsOf(notes).filter((record) => record.lab.name === name && statusOf(record) !== "notStarted");

function bestStatus(attempts: readonly LabRecord[]): LabStanding["status"] {
  const ended = attempts.filter((record) => statusOf(record) === "finished");
  if (ended.length > 0) return ended.some(({ exam }) => exam?.passed ?? true) ? "finished" : "notPassed";
  return attempts.length > 0 ? "started" : "notStarted";
}

export function standingInClass(notes: LearnerNotes, lab: Lab, isSelfPaced: boolean): LabStanding {
  const attempts = attemptsAt(notes, lab);
  const last = attempts.at(-1);
  const isCurrent = notes.lab?.name === lab.name;
  return {
    status: isCurrent && lab.exam && !notes.exam ? "started" : bestStatus(attempts),
    stepsDone: last && !lab.exam ? completionOf(last, lab.steps.length).stepsDone : undefined,
    isCurrent,
    // A learner has one cluster, which the next lab empties.
    canResume: isCurrent,
    canStart: refusalToStart(notes, lab, isSelfPaced) === undefined,
  };
}

/** Finds the first later lab that the learner has not finished and may start. */
export function nextLabInClass(notes: LearnerNotes, labs: readonly Lab[]): Lab | undefined {
  const current = labs.findIndex(({ name }) => name === notes.lab?.name);
  return labs.slice(current + 1).find((lab) => {
    const { status, canStart } = standingInClass(notes, lab, true);
    return canStart && status !== "finished";
  });
}
