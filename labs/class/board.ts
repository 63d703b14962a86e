/** What the teacher sees and does. */

import { UserError } from "../../client/user-error.js";
import type { ControlRoutes } from "../../server/http/control.js";
import type { Board } from "../../ui/class/state.js";
import { visitToken } from "../../ui/class/tokens.js";
import { inLanguage } from "../engine/format.js";
import type { Learner } from "./learner.js";
import type { Lesson } from "./lesson.js";

interface BoardParts {
  /** Opens the board. */
  readonly token: string;
  readonly lesson: Lesson;
  readonly learners: readonly Learner[];
  /** In the order of the learners. */
  readonly codes: readonly string[];
  /** Where learners type their codes. */
  url(): string;
}

export const boardRoutes = ({ token, lesson: { lab, language }, learners, codes, url }: BoardParts): ControlRoutes => ({
  "GET board": (): Board => ({
    title: inLanguage(lab, language).title,
    steps: lab.steps.length,
    minutes: lab.minutes,
    language,
    url: url(),
    learners: learners.map((learner, i) => ({
      ...learner.row(),
      code: codes[i],
      page: `/#${visitToken(token, learner.id)}`,
    })),
  }),
  async "POST board/reset"(query) {
    const learner = learners.find(({ id }) => id === query.get("learner"));
    if (!learner) throw new UserError("there is no such learner");
    await learner.reset();
    return {};
  },
});
