/** Lets a teacher open hints and reveal causes on a learner's page without changing the learner's progress. */
import type { ControlRoutes } from "../../server/http/control.js";
import type { LabCourse } from "../../ui/protocol/lab.js";
import { textsAt } from "../definition/format.js";
import { withButtonNames } from "../engine/buttons.js";
import { isExamRunning } from "../engine/course.js";
import { requestedLanguage } from "../engine/routes.js";
import { type LabSession, localizedProgress } from "../engine/session.js";

export function withTeacherHints(routes: ControlRoutes, session: () => Promise<LabSession>): ControlRoutes {
  // How many hints the teacher has opened, and for which step. The step is identified by its start time, so that the
  // count no longer applies once the step changes or is reset.
  let openedByTeacher = { stepStartedAt: 0, count: 0 };
  /** The start time of the step in which the teacher has revealed causes. */
  let revealedIn: number | undefined;

  /** Returns the step's hints, and how many of them the learner or the teacher has opened. */
  async function hintsFor(query: URLSearchParams) {
    const current = { ...(await session()), language: requestedLanguage(query) };
    const { lab, progress } = current;
    const teacherCount = openedByTeacher.stepStartedAt === progress.begun ? openedByTeacher.count : 0;
    return {
      stepHints: isExamRunning(current) ? [] : (textsAt(withButtonNames(lab), localizedProgress(current))?.hints ?? []),
      openedCount: Math.max(progress.hints, teacherCount),
      stepStartedAt: progress.begun,
    };
  }

  async function describeCourse(query: URLSearchParams, body: Buffer): Promise<LabCourse> {
    const learnerCourse = (await routes["GET lab"](query, body)) as LabCourse;
    const course = revealedIn === learnerCourse.begun ? { ...learnerCourse, causes: undefined } : learnerCourse;
    const { stepHints, openedCount } = await hintsFor(query);
    const hints = stepHints.slice(0, openedCount);
    return hints.length > 0 ? { ...course, hints, hasNoMoreHints: hints.length === stepHints.length } : course;
  }

  return {
    ...routes,
    "GET lab": describeCourse,
    async "POST lab/reveal"(query, body) {
      const current = await session();
      // Delegate to the normal route, which refuses.
      if (isExamRunning(current)) return routes["POST lab/reveal"](query, body);
      revealedIn = current.progress.begun;
      return describeCourse(query, body);
    },
    async "POST lab/hint"(query, body) {
      const { stepHints, openedCount, stepStartedAt } = await hintsFor(query);
      // Delegate to the normal route, which explains why there is no hint.
      if (stepHints.length === 0) return routes["POST lab/hint"](query, body);
      openedByTeacher = { stepStartedAt, count: Math.min(openedCount + 1, stepHints.length) };
      return { text: stepHints[openedByTeacher.count - 1], isLast: openedByTeacher.count === stepHints.length };
    },
  };
}
