/** Takes the learners of a class from one lab to the next. */
import { createLimiter } from "../../client/limiter.js";
import { UserError } from "../../client/user-error.js";
import type { Lab } from "../engine/format.js";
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
  /** Starts the lab again for the learners who have an `error`. */
  retry(): Promise<void>;
  stop(): Promise<void>;
}

interface ClassroomParts {
  readonly learners: readonly Enrollment[];
  readonly firstRound: ClassRound;
  createRound(lab: Lab, number: number): ClassRound;
  /** Saves the new lab and round number to disk, so that a restart continues with them. */
  commit(lab: Lab, number: number): Promise<void>;
}

export function createClassroom({ learners, firstRound, createRound, commit }: ClassroomParts): Classroom {
  let round = firstRound;
  let isStarting = false;
  const runSerially = createLimiter();
  const forEachLearner = (work: (learner: Enrollment) => Promise<void> | undefined) => Promise.all(learners.map(work));

  /** Runs `work` with `isStarting` set. Throws if a lab is already starting. */
  function whileStarting(work: () => Promise<unknown>): Promise<void> {
    if (isStarting) throw new UserError("a lab is already starting");
    isStarting = true;
    return runSerially(async () => void (await work())).finally(() => {
      isStarting = false;
    });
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
        await forEachLearner((learner) => learner.saveResults());
        // Save the new round before deleting any work. From here on, a restart continues with the new lab.
        await commit(lab, expectedRound + 1);
        const { laptops } = round;
        round = createRound(lab, expectedRound + 1);
        await forEachLearner((learner) => learner.leave());
        await laptops?.close();
        await forEachLearner((learner) => learner.join(round));
      }),
    retry: () => whileStarting(() => forEachLearner((learner) => learner.error && learner.join(round))),
    stop: () =>
      runSerially(async () => {
        await round.laptops?.close();
        await forEachLearner((learner) => learner.stop());
      }),
  };
}
