/** Decides which labs a learner in a class may start, when the teacher lets learners go on at their own pace. */

import type { Withholding } from "../../ui/protocol/class.js";
import { completionOf } from "../../ui/protocol/completion.js";
import type { LabStanding } from "../../ui/protocol/course.js";
import type { Lab } from "../definition/format.js";
import { hasNotBegun, isRecordOf, type LabRecord, type LearnerNotes, recordsOf, statusOf } from "./notes.js";

export interface ClassRules extends Withholding {
  readonly isSelfPaced: boolean;
}

/** The labs that a class offers, and whether learners may start them. The teacher can change that at any time. */
export interface ClassCourse extends ClassRules {
  readonly labs: readonly Lab[];
  /** The reference of the lab that the class had when it was stopped. */
  readonly previousLab?: string;
}

/** Returns why the learner cannot start a lab from its first step, or undefined if nothing prevents it. */
export function refusalToStart(
  notes: LearnerNotes,
  lab: Lab,
  rules: ClassRules,
  isTeacher = false,
): string | undefined {
  if (isTeacher && lab.exam && notes.lab?.name === lab.name)
    return hasNotBegun(notes) ? "this learner has not begun the exam" : undefined;
  if (!rules.isSelfPaced) return "your teacher starts the labs of this class";
  if (notes.lab?.isExam && !notes.exam) return "finish the exam first";
  if (lab.exam && rules.isExamWithheld) return "your teacher has not released the exam yet";
  if (lab.exam && !isTeacher && attemptsAt(notes, lab).length > 0) return "only your teacher can restart an exam";
  return undefined;
}

/** Returns the records of a lab, without the rounds that the learner missed. */
const attemptsAt = (notes: LearnerNotes, lab: Lab): readonly LabRecord[] =>
  recordsOf(notes).filter((record) => isRecordOf(record.lab, lab) && statusOf(record) !== "notStarted");

function bestStatus(attempts: readonly LabRecord[]): LabStanding["status"] {
  const ended = attempts.filter((record) => statusOf(record) === "finished");
  if (ended.length > 0) return ended.some(({ exam }) => exam?.passed ?? true) ? "finished" : "notPassed";
  return attempts.length > 0 ? "started" : "notStarted";
}

export function standingInClass(notes: LearnerNotes, lab: Lab, rules: ClassRules, isTeacher = false): LabStanding {
  const attempts = attemptsAt(notes, lab);
  const last = attempts.at(-1);
  const isCurrent = notes.lab?.name === lab.name;
  return {
    status: isCurrent && lab.exam && !notes.exam && !notes.isWithheld ? "started" : bestStatus(attempts),
    stepsDone: last && !lab.exam ? completionOf(last, lab.steps.length).stepsDone : undefined,
    isCurrent,
    // A learner has one cluster, which the next lab empties.
    canResume: isCurrent,
    canStart: refusalToStart(notes, lab, rules, isTeacher) === undefined,
  };
}

/** Finds the first later lab that the learner has not finished and may start. */
export function nextLabInClass(notes: LearnerNotes, { labs, isExamWithheld }: ClassCourse): Lab | undefined {
  const current = labs.findIndex(({ name }) => name === notes.lab?.name);
  return labs.slice(current + 1).find((lab) => {
    const { status, canStart } = standingInClass(notes, lab, { isSelfPaced: true, isExamWithheld });
    return canStart && status !== "finished";
  });
}
