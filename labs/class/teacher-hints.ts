/** Lets a teacher open hints on a learner's page without changing the learner's progress. */
import type { ControlRoutes } from "../../server/http/control.js";
import type { LabCourse } from "../../ui/lab/state.js";
import { textsAt } from "../engine/format.js";
import { requestedLanguage } from "../engine/routes.js";
import { type LabSession, localized } from "../engine/steps.js";

export function withTeacherHints(routes: ControlRoutes, session: () => Promise<LabSession>): ControlRoutes {
  let opened = { begun: 0, count: 0 };
  /** Returns the step's hints, and how many of them the learner or the teacher has opened. */
  async function hintsFor(query: URLSearchParams) {
    const current = { ...(await session()), language: requestedLanguage(query) };
    const { lab, progress } = current;
    const isLocked = lab.exam !== undefined && progress.finished === 0;
    return {
      all: isLocked ? [] : (textsAt(lab, localized(current))?.hints ?? []),
      count: Math.max(progress.hints, opened.begun === progress.begun ? opened.count : 0),
      begun: progress.begun,
    };
  }
  return {
    ...routes,
    async "GET lab"(query, body): Promise<LabCourse> {
      const course = (await routes["GET lab"](query, body)) as LabCourse;
      const { all, count } = await hintsFor(query);
      const hints = all.slice(0, count);
      return hints.length > 0 ? { ...course, hints, hasNoMoreHints: hints.length === all.length } : course;
    },
    async "POST lab/hint"(query, body) {
      const { all, count, begun } = await hintsFor(query);
      // Delegate to the normal route, which explains why there is no hint.
      if (all.length === 0) return routes["POST lab/hint"](query, body);
      opened = { begun, count: Math.min(count + 1, all.length) };
      return { text: all[opened.count - 1], isLast: opened.count === all.length };
    },
  };
}
