/** The routes of the board, the page on which the teacher sees every learner's progress and starts the next lab. */

import { UserError } from "../../host/user-error.js";
import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { Board, ResultsFile } from "../../ui/protocol/class.js";
import { teacherVisitToken } from "../../ui/protocol/class-tokens.js";
import { textsFor } from "../../ui/texts/class.js";
import { findListedLab } from "../course/routes.js";
import { labReference, textsInLanguage } from "../definition/format.js";
import { requestedStep } from "../engine/routes.js";
import type { ClassCourse } from "./allowed-labs.js";
import type { Classroom } from "./classroom.js";
import type { Enrollment } from "./enrollment.js";
import { recordsOf } from "./notes.js";
import { detailedResultsCsv, resultsCsv } from "./results.js";

const MAX_ADDED_MINUTES = 24 * 60;

interface BoardParts {
  /** The token for the board. */
  readonly token: string;
  readonly classroom: Classroom;
  readonly course: ClassCourse;
  readonly learners: readonly Enrollment[];
  /** All learners, including those whose cluster never started, because they may have earlier results. */
  readonly allLearners: readonly Enrollment[];
  /** The join codes, in the same order as `learners`. */
  readonly codes: readonly string[];
  /** Returns the URL of the join page. */
  url(): string;
}

export function boardRoutes({
  token,
  classroom,
  course,
  learners,
  allLearners,
  codes,
  url,
}: BoardParts): ControlRoutes {
  const { language } = classroom.round.lesson;
  const choices = course.labs.map((lab) => ({ id: labReference(lab), title: textsInLanguage(lab, language).title }));

  function buildBoard(): Board {
    const { lab } = classroom.round.lesson;
    return {
      title: textsInLanguage(lab, language).title,
      steps: lab.steps.length,
      minutes: lab.minutes,
      isExam: lab.exam !== undefined,
      lab: labReference(lab),
      round: classroom.round.number,
      labs: choices,
      isStarting: classroom.isStarting,
      isSelfPaced: course.isSelfPaced,
      isExamWithheld: course.isExamWithheld,
      areSolutionsWithheld: course.areSolutionsWithheld,
      language,
      url: url(),
      learners: learners.map((learner, i) => ({
        ...learner.boardRow(classroom.round),
        run: learner.run().id,
        code: codes[i],
        page: `/#${teacherVisitToken(token, learner.id)}`,
      })),
    };
  }

  function findLearner(query: URLSearchParams): Enrollment {
    const learner = learners.find(({ id }) => id === query.get("learner"));
    if (!learner) throw new UserError("there is no such learner");
    if (query.has("run") && query.get("run") !== learner.run().id) throw new UserError(textsFor(language).hasLeftStep);
    return learner;
  }

  return {
    "GET board": buildBoard,
    async "GET board/results"(query): Promise<ResultsFile> {
      await Promise.all(learners.map((learner) => learner.waitForScore()));
      const results = allLearners.map(({ name, listed, notes }) => ({ name, listed, records: recordsOf(notes()) }));
      const format = query.get("detailed") === "true" ? detailedResultsCsv : resultsCsv;
      return { csv: format(results, textsFor(language)) };
    },
    async "POST board/reset"(query) {
      await findLearner(query).reset(requestedStep(query));
      return {};
    },
    async "POST board/skip"(query) {
      await findLearner(query).skip(Number(requiredParameter(query, "step")));
      return buildBoard();
    },
    async "POST board/time"(query) {
      const minutes = Number(requiredParameter(query, "minutes"));
      if (!Number.isInteger(minutes) || minutes < 1 || minutes > MAX_ADDED_MINUTES)
        throw new UserError(`minutes must be a whole number from 1 to ${MAX_ADDED_MINUTES}`);
      await findLearner(query).addTime(minutes);
      return buildBoard();
    },
    async "POST board/retake"(query) {
      const learner = findLearner(query);
      if (!learner.lab?.exam) throw new UserError("this learner is not taking an exam");
      await classroom.moveLearner(learner, learner.lab, true);
      return buildBoard();
    },
    async "POST board/end"(query) {
      await classroom.endExams(Number(requiredParameter(query, "round")));
      return buildBoard();
    },
    async "POST board/withhold"(query) {
      await classroom.setWithholding({
        ...(query.has("exam") && { isExamWithheld: query.get("exam") === "true" }),
        ...(query.has("solutions") && { areSolutionsWithheld: query.get("solutions") === "true" }),
      });
      return buildBoard();
    },
    async "POST board/start"(query) {
      await classroom.startLab(findListedLab(course.labs, query), Number(requiredParameter(query, "round")));
      return buildBoard();
    },
    async "POST board/pace"(query) {
      await classroom.setSelfPaced(requiredParameter(query, "own") === "true");
      return buildBoard();
    },
    async "POST board/retry"() {
      await classroom.retry();
      return buildBoard();
    },
  };
}
