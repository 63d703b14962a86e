/** Lets a teacher open hints on a learner's page without changing the learner's progress. */
import type { ControlRoutes } from "../../server/http/control.js";
import type { LabCourse } from "../../ui/lab/state.js";
import { textsAt } from "../engine/format.js";
import { requestedLanguage } from "../engine/routes.js";
import { type LabSession, localized } from "../engine/steps.js";

export function withTeacherHints(routes: ControlRoutes, session: () => Promise<LabSession>): ControlRoutes {
  // The number of hints that the teacher has opened. `begun` is the step's start time, so the count stops applying when
  // the step changes or is reset.
  let openedByTeacher = { begun: 0, count: 0 };
  /** Returns the step's hints, and how many of them the learner or the teacher has opened. */
  async function hintsFor(query: URLSearchParams) {
    const current = { ...(await session()), language: requestedLanguage(query) };
    const { lab, progress } = current;
    const isLocked = lab.exam !== undefined && progress.finished === 0;
    return {
      all: isLocked ? [] : (textsAt(lab, localized(current))?.hints ?? []),
      count: Math.max(progress.hints, openedByTeacher.begun === progress.begun ? openedByTeacher.count : 0),
      begun: progress.begun,
    };
  }
  return {
    ...routes,
    async "GET lab"(query, body): Promise<LabCourse> {
      const course = (await routes["GET lab"](query, body)) as LabCourse;
      const { all: stepHints, count } = await hintsFor(query);
      const hints = stepHints.slice(0, count);
      return hints.length > 0 ? { ...course, hints, hasNoMoreHints: hints.length === stepHints.length } : course;
    },
    async "POST lab/hint"(query, body) {
      const { all: stepHints, count, begun } = await hintsFor(query);
      // Delegate to the normal route, which explains why there is no hint.
      if (stepHints.length === 0) return routes["POST lab/hint"](query, body);
      openedByTeacher = { begun, count: Math.min(count + 1, stepHints.length) };
      return { text: stepHints[openedByTeacher.count - 1], isLast: openedByTeacher.count === stepHints.length };
    },
  };
}
