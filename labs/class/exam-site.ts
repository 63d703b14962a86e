/** The page of an exam in a class: what starts its clock, and what it refuses or withholds. */
import type { WebSocket } from "ws";
import { UserError } from "../../host/user-error.js";
import type { ControlRoutes } from "../../server/http/control.js";
import type { ExamSummary, LabCourse } from "../../ui/protocol/lab.js";
import type { PageSite } from "../../ui/server/site.js";
import { type Lab, textsInLanguage } from "../definition/format.js";
import { imagesOf } from "../definition/images.js";
import { requestedLanguage } from "../engine/routes.js";
import { phrasesFor } from "../text/phrases.js";
import type { ClassCourse } from "./allowed-labs.js";
import type { Notebook } from "./notes.js";
import type { Proctor } from "./proctor.js";
import { withholdsHelp } from "./withheld-causes.js";

/** The routes whose responses show how a task is solved. */
const HELP_ROUTES = new Set(["GET lab/solution", "POST lab/hint", "POST lab/check"]);
/** The routes that change the learner's cluster or files. A reset refuses by itself. */
const WORK_ROUTES = new Set(["POST lab/next", "POST lab/step", "POST lab/file"]);

/** Holds back the input of a learner's terminals. Their programs keep running, because checks may depend on them. */
export function createTerminalGate() {
  const sockets = new Set<WebSocket>();
  let isClosed = false;
  return {
    setClosed(closed: boolean): void {
      isClosed = closed;
      for (const socket of sockets) socket[closed ? "pause" : "resume"]();
    },
    /** Returns whether a new terminal may open. */
    admit(socket: WebSocket): boolean {
      if (!isClosed) sockets.add(socket.on("close", () => sockets.delete(socket)));
      return !isClosed;
    },
  };
}

/** Returns the lab without the texts that show how its tasks are solved. */
function withoutHelp(lab: Lab): Lab {
  const texts = [...lab.texts].map(([language, all]) => {
    const steps = all.steps.map(({ title, text }) => ({ title, text, hints: [], failureMessages: new Map() }));
    return [language, { ...all, steps }] as const;
  });
  return { ...lab, texts: new Map(texts) };
}

interface ExamSiteParts {
  readonly proctor: Proctor;
  readonly notebook: Notebook;
  readonly course: ClassCourse;
  readonly gate: ReturnType<typeof createTerminalGate>;
  readonly language: string;
  /** The teacher's visit does not start the clock, and nothing is withheld from the teacher. */
  readonly isTeacher: boolean;
}

export function withProctor(site: PageSite, { proctor, notebook, course, gate, ...visit }: ExamSiteParts): PageSite {
  const withholdsSolutions = (): boolean => !visit.isTeacher && withholdsHelp(course);
  const open = (): Promise<void> | undefined => (visit.isTeacher ? undefined : proctor.open());

  function describeExam({ hints, checked, ...lab }: LabCourse & Required<Pick<LabCourse, "exam">>): LabCourse {
    const { minutesLeft, state } = proctor.clock();
    const areSolutionsWithheld = withholdsSolutions();
    // The number of opened hints comes from the cluster, where the learner can raise it.
    const help = lab.exam.finished && !areSolutionsWithheld ? { hints, checked } : {};
    return {
      ...lab,
      ...help,
      ...(areSolutionsWithheld && { causes: "hidden" }),
      exam: { ...lab.exam, minutesLeft, isScoring: state === "scoring", areSolutionsWithheld },
    };
  }

  const routes: ControlRoutes = {
    ...site.routes,
    async "GET lab/image"(query, body) {
      const { lab, progress } = await proctor.loadSession();
      const isTaskImage = imagesOf(withoutHelp(lab)).includes(query.get("name") ?? "");
      if (!isTaskImage && (!progress.score || withholdsSolutions())) throw new UserError("no task shows this image");
      return site.routes["GET lab/image"](query, body);
    },
    async "POST lab/finish"(query, body): Promise<ExamSummary> {
      await proctor.end();
      const result = (await site.routes["POST lab/finish"](query, body)) as ExamSummary;
      const steps = withholdsSolutions() ? result.steps.map((task) => ({ ...task, missing: [] })) : result.steps;
      // The recorded points are those of the CSV, even if the lab has been edited since.
      return { ...result, steps, ...notebook.current.exam };
    },
  };
  const proctored =
    (name: string): ControlRoutes[string] =>
    async (query, body) => {
      await open();
      const phrases = phrasesFor({ language: requestedLanguage(query) ?? visit.language });
      if (proctor.clock().state === "scoring" && WORK_ROUTES.has(name)) throw new UserError(phrases.isScoring);
      const response = await routes[name](query, body);
      // Decide this afterwards, because the exam may have ended in between. Until then, these routes refuse by themselves.
      if (HELP_ROUTES.has(name) && withholdsSolutions()) throw new UserError(phrases.solutionsWithheld);
      return "exam" in response ? describeExam(response as Parameters<typeof describeExam>[0]) : response;
    };

  const { terminals } = site;
  return {
    ...site,
    routes: Object.fromEntries(Object.keys(routes).map((name) => [name, proctored(name)])),
    terminals:
      terminals &&
      ((socket) => {
        void open();
        if (gate.admit(socket)) return terminals(socket);
        socket.send(`${phrasesFor(visit).isScoring}\r\n`);
        socket.close();
      }),
  };
}

/** Describes an exam that is withheld, with nothing but its title and its time. */
export const describeWithheldExam = (lab: Lab, language: string): LabCourse => ({
  title: textsInLanguage(lab, language).title,
  intro: "",
  step: 0,
  steps: lab.steps.length,
  begun: 0,
  exam: { minutesLeft: Math.ceil(lab.minutes), finished: false, tasks: [], isWithheld: true },
  terminal: false,
  language,
  languages: [...lab.texts.keys()],
});
