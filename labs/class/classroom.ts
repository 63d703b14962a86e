/** Takes the learners of a class from one lab to the next. */
import { createLimiter } from "../../client/helpers/limiter.js";
import { UserError } from "../../host/user-error.js";
import type { Withholding } from "../../ui/protocol/class.js";
import type { Lab } from "../definition/format.js";
import { type ClassCourse, type ClassRules, refusalToStart } from "./allowed-labs.js";
import type { ClassRound, Enrollment } from "./enrollment.js";

export interface Classroom {
  /** The current lab and its round number. Each lab that the teacher starts begins a new round. */
  readonly round: ClassRound;
  /** Whether `startLab` or `retry` is in progress. */
  readonly isStarting: boolean;
  /**
   * Starts a new lab for everyone. Fails if `expectedRound` is no longer the current round, so that a double click or
   * an outdated board page cannot discard work. Learners whose lab fails to start get an `error`.
   */
  startLab(lab: Lab, expectedRound: number): Promise<void>;
  /** Ends and scores all exams that have begun, and deletes nothing. `expectedRound` is as in `startLab`. */
  endExams(expectedRound: number): Promise<void>;
  /** Starts the lab again for the learners who have an `error`. */
  retry(): Promise<void>;
  /** Starts a lab for one learner, who has chosen it. Throws if that is not allowed. A teacher may restart an exam. */
  moveLearner(learner: Enrollment, lab: Lab, isTeacher: boolean): Promise<void>;
  /** Lets learners start labs themselves, or stops them. Everyone stays in their current lab. */
  setSelfPaced(isSelfPaced: boolean): Promise<void>;
  /** Withholds or releases exams or their solutions. */
  setWithholding(change: Withholding): Promise<void>;
  stop(): Promise<void>;
}

interface ClassroomParts {
  readonly course: ClassCourse;
  readonly learners: readonly Enrollment[];
  readonly firstRound: ClassRound;
  /** Saves the class's settings to disk, so that a restart continues with them. */
  commit(lab: Lab, number: number, rules: ClassRules): Promise<void>;
}

export function createClassroom({ course, learners, firstRound, commit }: ClassroomParts): Classroom {
  let round = firstRound;
  let isStarting = false;
  let isStopped = false;
  /** The learners who are moving to a lab of their own. Moves run side by side, and everything else waits for them. */
  const moves = new Map<Enrollment, Promise<void>>();
  const limiter = createLimiter();
  const runSerially = (work: () => Promise<void>) => limiter(() => Promise.allSettled(moves.values()).then(work));
  const forEachLearner = (work: (learner: Enrollment) => Promise<void> | undefined) => Promise.all(learners.map(work));

  /** Runs `work` with `isStarting` set. Throws if a lab is already starting. */
  function whileStarting(work: () => Promise<unknown>): Promise<void> {
    if (isStarting) throw new UserError("a lab is already starting");
    isStarting = true;
    return runSerially(async () => void (await work())).finally(() => {
      isStarting = false;
    });
  }

  async function changeRules(change: Partial<ClassRules>): Promise<void> {
    await commit(round.lesson.lab, round.number, { ...course, ...change });
    Object.assign(course, change);
  }

  return {
    get round() {
      return round;
    },
    get isStarting() {
      return isStarting;
    },
    startLab: (lab, expectedRound) =>
      whileStarting(async () => {
        if (expectedRound !== round.number) throw new UserError("another lab was started in the meantime");
        await forEachLearner((learner) => learner.saveResults({ isLeaving: true }));
        // Save the new round before deleting any work. From here on, a restart continues with the new lab.
        await commit(lab, expectedRound + 1, course);
        round = { number: expectedRound + 1, lesson: { ...round.lesson, lab } };
        await forEachLearner((learner) => learner.leave());
        await forEachLearner((learner) => learner.join(round));
      }),
    endExams: (expectedRound) =>
      runSerially(async () => {
        if (expectedRound !== round.number) throw new UserError("another lab was started in the meantime");
        await forEachLearner((learner) => learner.saveResults());
      }),
    retry: () => whileStarting(() => forEachLearner((learner) => learner.error && learner.join(round))),
    async moveLearner(learner, lab, isTeacher) {
      if (isStarting || isStopped || moves.has(learner)) throw new UserError("a lab is already starting");
      const refusal = refusalToStart(learner.notes(), lab, course, isTeacher);
      if (refusal) throw new UserError(refusal);
      const move = learner.moveTo(lab, round).finally(() => moves.delete(learner));
      moves.set(learner, move);
      await move;
    },
    setSelfPaced: (isSelfPaced) => limiter(() => changeRules({ isSelfPaced })),
    setWithholding: (change) =>
      whileStarting(async () => {
        await changeRules(change);
        await forEachLearner((learner) => learner.followWithholding(round));
      }),
    stop() {
      isStopped = true;
      return runSerially(async () => void (await forEachLearner((learner) => learner.stop())));
    },
  };
}
