/** The routes with which a page lists the labs and moves between them, for one learner or for a learner in a class. */
import { UserError } from "../../host/user-error.js";
import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { Course, LabRun, LabStanding } from "../../ui/protocol/course.js";
import type { PageSite } from "../../ui/server/site.js";
import { type Lab, labReference, textsInLanguage } from "../definition/format.js";
import { requestedLanguage } from "../engine/routes.js";

export interface CourseHost extends Pick<Course, "keepsWork" | "language" | "isLanguageSet" | "problems"> {
  /** The labs in course order. */
  readonly labs: readonly Lab[];
  standingOf(lab: Lab): LabStanding | Promise<LabStanding>;
  run(): LabRun;
  readonly isKubectlMissing?: () => Promise<boolean>;
  /** Stops the running lab and starts this one. `again` discards the earlier work in it. */
  start(lab: Lab, options: { readonly again: boolean; readonly language: string }): Promise<void>;
}

/** Finds a lab among those that a page offers. No other lab may be started, because labs run commands on this machine. */
export function findListedLab(labs: readonly Lab[], query: URLSearchParams): Lab {
  const id = requiredParameter(query, "lab");
  const lab = labs.find((listed) => labReference(listed) === id);
  if (!lab) throw new UserError("there is no such lab");
  return lab;
}

/** Adds the course's routes to the site of the running lab, if there is one. */
export function withCourse(site: PageSite | undefined, host: CourseHost): PageSite {
  const languageOf = (query: URLSearchParams): string => requestedLanguage(query) ?? host.language;
  const routes: ControlRoutes = {
    ...site?.routes,
    "GET run": () => host.run(),
    async "GET course"(query): Promise<Course> {
      const language = languageOf(query);
      const listed = host.labs.map(async (lab) => ({
        id: labReference(lab),
        name: lab.name,
        title: textsInLanguage(lab, language).title,
        summary: textsInLanguage(lab, language).summary,
        level: lab.level,
        minutes: lab.minutes,
        steps: lab.steps.length,
        isExam: lab.exam !== undefined,
        ...(await host.standingOf(lab)),
      }));
      const { keepsWork, isLanguageSet, problems } = host;
      const [labs, isKubectlMissing] = await Promise.all([Promise.all(listed), host.isKubectlMissing?.()]);
      return { labs, run: host.run(), keepsWork, language, isLanguageSet, problems, isKubectlMissing };
    },
    async "POST course/start"(query) {
      await host.start(findListedLab(host.labs, query), { again: query.has("again"), language: languageOf(query) });
      return host.run();
    },
  };
  return { ...site, routes, run: host.run().id };
}
