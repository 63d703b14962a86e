/** Wraps the routes of a learner's page, so that the language and the help used are recorded before the response. */
import type { ControlRoutes } from "../../server/http/control.js";
import { areCausesHidden } from "../engine/course.js";
import type { LabSession } from "../engine/session.js";
import { type Notebook, recordHelp } from "./notes.js";

/** The number under which revealed causes are recorded. A step's own hints count from 1. */
const REVEAL_HINT = 0;

export const withHelpRecording = (
  routes: ControlRoutes,
  notebook: Notebook,
  loadSession: () => Promise<LabSession>,
): ControlRoutes => ({
  ...routes,
  async "POST lab/hint"(query, body) {
    const hint = await routes["POST lab/hint"](query, body);
    const { step, hints } = (await loadSession()).progress;
    await notebook.change((notes) => recordHelp(notes, { step, hint: hints }));
    return hint;
  },
  async "POST lab/reveal"(query, body) {
    const session = await loadSession();
    const course = await routes["POST lab/reveal"](query, body);
    if (areCausesHidden(session))
      await notebook.change((notes) => recordHelp(notes, { step: session.progress.step, hint: REVEAL_HINT }));
    return course;
  },
  async "GET lab/solution"(query, body) {
    const { step } = (await loadSession()).progress;
    const solution = await routes["GET lab/solution"](query, body);
    await notebook.change((notes) => recordHelp(notes, { step }));
    return solution;
  },
});
