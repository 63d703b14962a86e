/** Starts the course page, which polls the list of labs. */

import { initialLanguage, presetLanguageOf, saveLanguage } from "../browser/language.js";
import { confirmInDialog } from "../components/dialog.js";
import { PolledPage } from "../polled-page.js";
import type { Course, LabRun, ListedLab } from "../protocol/course.js";
import type { PageApi } from "../requests/api.js";
import { type CourseTexts, textsFor } from "../texts/course.js";
import { type CourseActions, CoursePage, type CourseState } from "./view.js";

/** Returns the question to ask before a lab is opened, if that deletes work or starts a clock. */
function questionBefore(lab: ListedLab, again: boolean, course: Course, texts: CourseTexts): string | undefined {
  if (lab.canResume && !again) return undefined;
  const current = course.labs.find(({ isCurrent }) => isCurrent);
  const losesWork = !course.keepsWork && current && current !== lab && current.stepsDone !== current.steps;
  const questions = [
    again && texts.sureToRestart(lab.title),
    losesWork && !current.isExam && texts.sureToLeave(current.title),
    lab.isExam && texts.sureToTakeExam(lab.minutes),
  ];
  return questions.filter(Boolean).join("\n\n") || undefined;
}

export function startCoursePage(root: HTMLElement, server: PageApi): void {
  /** The first response, which has the server's default language. */
  let defaults: Course | undefined;
  const page = new PolledPage<CourseState>(
    root,
    { texts: textsFor(initialLanguage()) },
    (state) => <CoursePage {...state} actions={actions} />,
    async (): Promise<Partial<CourseState>> => {
      if (!defaults) {
        defaults = await server.request<Course>("/course");
        page.setState({ texts: textsFor(initialLanguage(defaults)) });
      }
      const course = await server.request<Course>(`/course?language=${page.state.texts.language}`);
      // Follow the teacher, or another tab, to a lab that has just started.
      const { course: last, startingId } = page.state;
      if (last && !startingId && course.run.id && course.run.id !== last.run.id) location.assign(`/${location.hash}`);
      return course.language === page.state.texts.language ? { course } : {};
    },
  );

  const actions: CourseActions = {
    async open(lab, again) {
      const { course, texts } = page.state;
      const question = questionBefore(lab, again, course as Course, texts);
      if (question && !(await confirmInDialog(question))) return;
      // The lab opens in the language of this page.
      saveLanguage({ language: texts.language, overrides: presetLanguageOf(defaults) });
      page.setState({ startingId: lab.id, problem: undefined });
      const query = new URLSearchParams({ lab: lab.id, language: texts.language, ...(again && { again: "true" }) });
      const started = server.request<LabRun>(`/course/start?${query}`, {});
      await page.runAction(started.then(({ id }) => id && location.assign(`/${location.hash}`)));
      page.setState({ startingId: undefined });
    },
    setLanguage(language) {
      saveLanguage({ language, overrides: presetLanguageOf(defaults) });
      page.setState({ texts: textsFor(language) });
      void page.refresh();
    },
  };
  void page.poll();
}
