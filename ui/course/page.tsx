/** Starts the course page, which polls the list of labs. */
import { render } from "preact";
import { type PageApi, PageRequestError } from "../api.js";
import { initialLanguage, presetLanguageOf, saveLanguage } from "../language.js";
import { Notice } from "../views/notice.js";
import type { Course, LabRun, ListedLab } from "./state.js";
import { type CourseTexts, textsFor } from "./texts.js";
import { type CourseActions, CoursePage, type CourseState } from "./view.js";

const POLL_MS = 3000;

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
  let state: CourseState = { texts: textsFor(initialLanguage()) };
  /** The language that was set with `--language`. */
  let presetLanguage: string | undefined;
  /** The last action's error message, shown until the next action. */
  let actionError: string | undefined;
  const setState = (change: Partial<CourseState>): void => {
    state = { ...state, ...change };
    document.documentElement.lang = state.texts.language;
    render(<CoursePage {...state} actions={actions} />, root);
  };

  /** Reloads the list. Returns false if the token is invalid. */
  async function refresh(): Promise<boolean> {
    try {
      if (!state.course) {
        const inDefaultLanguage = await server.request<Course>("/course");
        presetLanguage = presetLanguageOf(inDefaultLanguage);
        state = { texts: textsFor(initialLanguage(inDefaultLanguage)) };
      }
      const course = await server.request<Course>(`/course?language=${state.texts.language}`);
      if (course.language === state.texts.language) setState({ course, problem: actionError });
    } catch (error) {
      if (error instanceof PageRequestError && error.code === 401) {
        render(<Notice text={state.texts.refused} />, root);
        return false;
      }
      setState({ problem: state.texts.lost });
    }
    return true;
  }

  async function openLab({ id }: ListedLab, again: boolean): Promise<void> {
    const { language } = state.texts;
    // The lab opens in the language of this page.
    saveLanguage({ language, overrides: presetLanguage });
    actionError = undefined;
    setState({ startingId: id, problem: undefined });
    try {
      const query = new URLSearchParams({ lab: id, language, ...(again ? { again: "true" } : {}) });
      const run = await server.request<LabRun>(`/course/start?${query}`, {});
      if (run.id) location.assign(`/${location.hash}`);
    } catch (error) {
      if (error instanceof PageRequestError) actionError = state.texts.notStarted(error.message);
    }
    await refresh();
    setState({ startingId: undefined });
  }

  const actions: CourseActions = {
    open(lab, again) {
      const question = questionBefore(lab, again, state.course as Course, state.texts);
      if (!question || confirm(question)) void openLab(lab, again);
    },
    setLanguage(language) {
      saveLanguage({ language, overrides: presetLanguage });
      setState({ texts: textsFor(language) });
      void refresh();
    },
  };

  async function poll(): Promise<void> {
    while (document.hidden || (await refresh())) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  void poll();
}
