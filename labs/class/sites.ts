/**
 * Maps tokens to pages. The teacher's token opens the board and every learner's page, while a learner's token opens
 * only that learner's page. The join page needs no token, and exchanges a code for one.
 */
import { requiredParameter } from "../../server/http/control.js";
import type { JoinResponse } from "../../ui/protocol/class.js";
import { teacherVisitToken } from "../../ui/protocol/class-tokens.js";
import { createSiteLookup } from "../../ui/server/server.js";
import type { PageSite, SiteFinder } from "../../ui/server/site.js";
import { type CourseHost, withCourse } from "../course/routes.js";
import { type ClassCourse, standingInClass } from "./allowed-labs.js";
import type { Classroom } from "./classroom.js";
import { createCodeLimiter } from "./code-limiter.js";
import { normalizeCode } from "./codes.js";
import type { Enrollment } from "./enrollment.js";

interface ClassSites {
  /** The teacher's token, which opens the board that shows all learners' progress. */
  readonly token: string;
  readonly board: PageSite;
  readonly classroom: Classroom;
  readonly course: ClassCourse;
  readonly learners: readonly { readonly learner: Enrollment; readonly token: string }[];
  /** Maps each join code to the learner's page token. */
  readonly codes: ReadonlyMap<string, string>;
}

export function createSiteFinder({ token, board, classroom, course, learners, codes }: ClassSites): SiteFinder {
  const { language, isLanguageSet } = classroom.round.lesson;
  const courseOf = (learner: Enrollment, isTeacher = false): CourseHost => ({
    labs: course.labs,
    keepsWork: false,
    language,
    isLanguageSet,
    standingOf: (lab) => standingInClass(learner.notes(), lab, course, isTeacher),
    run: learner.run,
    async start(lab, { again }) {
      const isRunning = learner.notes().lab?.name === lab.name && learner.run().id !== undefined;
      if (again || !isRunning) await classroom.moveLearner(learner, lab, isTeacher);
    },
  });
  const limiter = createCodeLimiter();
  const findSiteByToken = createSiteLookup([
    [token, () => board],
    ...learners.flatMap(({ learner, token: learnerToken }) => [
      // The argument of `site` tells whether the visitor is the teacher.
      [learnerToken, () => withCourse(learner.site(false), courseOf(learner))] as const,
      [teacherVisitToken(token, learner.id), () => withCourse(learner.site(true), courseOf(learner, true))] as const,
    ]),
  ]);

  // The `door` routes serve the join page. Wrong codes are rate-limited by client address.
  const joinSiteFor = (address: string): PageSite => ({
    routes: {
      "GET door": () => ({}),
      "POST door": (query): JoinResponse => {
        const waitMs = limiter.requiredWaitMs(address);
        if (waitMs > 0) return { waitMs };
        const learnerToken = codes.get(normalizeCode(requiredParameter(query, "code")));
        if (learnerToken !== undefined) return { token: learnerToken };
        limiter.recordFailure(address);
        return {};
      },
    },
  });
  return (presentedToken, address) => (presentedToken === "" ? joinSiteFor(address) : findSiteByToken(presentedToken));
}
