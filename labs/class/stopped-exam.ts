/** Scores an exam whose cluster is not running, before its work is deleted. */
import { existsSync } from "node:fs";
import path from "node:path";
import { describeError, UserError } from "../../host/user-error.js";
import { findSavedLab } from "../definition/catalog.js";
import type { Lab } from "../definition/format.js";
import { type LearnerSeat, startLearner } from "./learner.js";
import { hasNotBegun, isRecordOf, type LabRecord } from "./notes.js";

async function findExam(recorded: LabRecord["lab"], { notebook, course }: LearnerSeat): Promise<Lab> {
  // A record without an identity has only the exam's name.
  const references = [recorded.identity?.reference, notebook.current.chosenLab, course.previousLab];
  const reference = references.find((candidate) => candidate && path.basename(candidate) === recorded.name);
  const listed = reference ? undefined : course.labs.find(({ name }) => name === recorded.name);
  const lab = listed ?? (await findSavedLab(reference ?? recorded.name, course.labs).catch(() => undefined));
  if (!lab) throw new UserError(`${reference ?? recorded.name} is missing or is not a valid lab`);
  if (!lab.exam || !isRecordOf(recorded, lab)) throw new UserError(`${lab.folder} is no longer that exam`);
  return lab;
}

/** Does nothing unless the learner's notes have an exam without a result. Throws if a begun one cannot be scored. */
export async function scoreStoppedExam(seat: LearnerSeat): Promise<void> {
  const { notebook, folder, lesson, course } = seat;
  const { lab, exam, isWithheld, round } = notebook.current;
  const store = path.join(folder, "store.db");
  if (!lab?.isExam || exam || isWithheld || !existsSync(store)) return;
  try {
    // The learner can reach neither this port nor a page, so the exam's clock stands still.
    const learner = await startLearner({
      ...seat,
      round,
      port: 0,
      link: () => undefined,
      lesson: { ...lesson, lab: await findExam(lab, seat) },
      course: { ...course, isExamWithheld: false },
    });
    await learner.finishExam().finally(learner.stop);
  } catch (error) {
    if (hasNotBegun(notebook.current)) return;
    throw new UserError(
      `the exam ${lab.name} could not be scored, so its work was kept. Fix the cause, or delete ${store} to go on without a score. Then resume the class without --again. The cause: ${describeError(error)}`,
    );
  }
}
