/** The routes of the board, the page on which the teacher sees every learner's progress and starts the next lab. */

import { UserError } from "../../client/user-error.js";
import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { Board, ResultsFile } from "../../ui/class/state.js";
import { textsFor } from "../../ui/class/texts.js";
import { teacherVisitToken } from "../../ui/class/tokens.js";
import { builtInLabs, findByReference, type Lab, labReference, textsInLanguage } from "../engine/format.js";
import type { Classroom } from "./classroom.js";
import type { Enrollment } from "./enrollment.js";
import { resultsCsv } from "./results.js";

interface BoardParts {
  /** The token for the board. */
  readonly token: string;
  readonly classroom: Classroom;
  readonly learners: readonly Enrollment[];
  /** All learners, including those whose cluster never started, because they may have earlier results. */
  readonly allLearners: readonly Enrollment[];
  /** The join codes, in the same order as `learners`. */
  readonly codes: readonly string[];
  /** Returns the URL of the join page. */
  url(): string;
}

export function boardRoutes({ token, classroom, learners, allLearners, codes, url }: BoardParts): ControlRoutes {
  const { lab: initialLab, language } = classroom.round.lesson;
  let offeredLabs: Promise<readonly Lab[]> | undefined;

  /** Lists the built-in labs in course order, preceded by the teacher's custom lab if the class started with one. */
  function listOfferedLabs(): Promise<readonly Lab[]> {
    offeredLabs ??= builtInLabs().then((builtIn) =>
      builtIn.some(({ folder }) => folder === initialLab.folder) ? builtIn : [initialLab, ...builtIn],
    );
    return offeredLabs;
  }

  async function buildBoard(): Promise<Board> {
    const choices = (await listOfferedLabs()).map((lab) => ({
      id: labReference(lab),
      title: textsInLanguage(lab, language).title,
    }));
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
      language,
      url: url(),
      learners: learners.map((learner, i) => ({
        ...learner.boardRow(),
        code: codes[i],
        page: `/#${teacherVisitToken(token, learner.id)}`,
      })),
    };
  }

  return {
    "GET board": buildBoard,
    "GET board/results": (): ResultsFile => ({
      csv: resultsCsv(
        allLearners.map(({ name, records }) => ({ name, records: records() })),
        textsFor(language),
      ),
    }),
    async "POST board/reset"(query) {
      const learner = learners.find(({ id }) => id === query.get("learner"));
      if (!learner) throw new UserError("there is no such learner");
      await learner.reset();
      return {};
    },
    async "POST board/start"(query) {
      const requestedLab = requiredParameter(query, "lab");
      const round = requiredParameter(query, "round");
      // Accept only the offered labs, because a lab runs commands on this machine.
      if (!(await listOfferedLabs()).some((lab) => labReference(lab) === requestedLab))
        throw new UserError("there is no such lab");
      await classroom.startLab(await findByReference(requestedLab), Number(round));
      return buildBoard();
    },
    async "POST board/retry"() {
      await classroom.retry();
      return buildBoard();
    },
  };
}
