/** The actions of a lab's buttons. */
import type { Actions } from "../actions.js";
import { type PageApi, PageRequestError } from "../api.js";
import type { Texts } from "../texts/index.js";
import type { CheckResult, ExamSummary, LabCourse, LabState, NoCourse } from "./state.js";

interface LabView {
  readonly lab: LabState | undefined;
  readonly texts: Texts;
  readonly language: string;
}

/** How often the page checks whether the learner has continued in another terminal. */
const POLL_MS = 3000;

interface LabActions extends Pick<Actions, "check" | "hint" | "solution" | "next" | "goToTask" | "reset" | "finish"> {
  /**
   * Loads the lab, if one is running. `onFound` receives the lab in the server's default language, and may then choose
   * the page's language.
   */
  begin(onFound: (course: LabCourse) => void): Promise<void>;
  /** Loads the texts again after the language has changed. */
  translate(): void;
}

export function createLabActions(
  server: PageApi,
  getState: () => LabView,
  setState: (change: Pick<LabView, "lab">) => void,
  signal: AbortSignal,
): LabActions {
  /** A request counter, which prevents a stale response from overwriting a newer one. */
  let latestRequest = 0;
  const requestLab = <T>(path: string, body?: object, query: Record<string, string> = {}): Promise<T> =>
    server.request<T>(`${path}?${new URLSearchParams({ ...query, language: getState().language })}`, body);
  const updateLab = (part: Partial<LabState>): void => {
    const { lab } = getState();
    if (lab) setState({ lab: { ...lab, ...part } });
  };
  /** Shows a step. A finished exam's result stays visible while the learner reviews its tasks. */
  const showStep = (course: LabCourse): void => {
    const result = course.exam?.finished ? getState().lab?.result : undefined;
    setState({ lab: { course, isBusy: false, ...(result ? { result } : {}) } });
  };

  /** Fetches the lab and updates the panel, unless a newer request has started in the meantime. */
  async function reloadLab(): Promise<LabCourse> {
    const requestNumber = ++latestRequest;
    const course = await requestLab<LabCourse>("/lab");
    if (requestNumber !== latestRequest) return course;
    const { lab } = getState();
    // A new `begun` time means that a step was started or reset.
    if (!lab || lab.course.begun !== course.begun) showStep(course);
    else if (JSON.stringify(course) !== JSON.stringify(lab.course)) updateLab({ course });
    return course;
  }
  /** Ends an exam, or shows the result of a finished one again. */
  async function showResult(): Promise<void> {
    const result = await requestLab<ExamSummary>("/lab/finish", {});
    await reloadLab();
    updateLab({ result });
  }
  /**
   * Reloads the lab, and then the result if the exam has finished. The order matters: the class may have moved on to a
   * new exam, which a request for the result would end.
   */
  async function refresh(isResultStale = false): Promise<void> {
    const { exam } = await reloadLab();
    if (exam?.finished && (isResultStale || !getState().lab?.result)) await showResult();
  }
  /** Wraps an action so that it is ignored while another one runs, and so that its error is shown in the panel. */
  const exclusiveAction = (work: () => Promise<void>) => (): void => {
    if (getState().lab?.isBusy) return;
    latestRequest++;
    updateLab({ isBusy: true, problem: undefined });
    void work()
      .catch((error: Error) =>
        updateLab({ problem: error instanceof PageRequestError ? error.message : getState().texts.noResponse }),
      )
      .finally(() => updateLab({ isBusy: false }));
  };
  const moveToStep = async (path: string, query?: Record<string, string>): Promise<void> => {
    const course = await requestLab<LabCourse>(path, {}, query);
    latestRequest++;
    showStep(course);
  };

  return {
    async begin(onFound) {
      const course = await server.request<LabCourse | NoCourse>("/lab");
      if (course.title === undefined) return;
      onFound(course);
      const timer = setInterval(() => {
        if (!document.hidden && !getState().lab?.isBusy) refresh().catch(() => {});
      }, POLL_MS);
      signal.addEventListener("abort", () => clearInterval(timer));
      if (course.language === getState().language) showStep(course);
      else await reloadLab();
      if (course.exam?.finished) exclusiveAction(showResult)();
    },
    translate() {
      if (!getState().lab) return;
      updateLab({ problem: undefined });
      const isResultStale = true;
      refresh(isResultStale).catch(() => {});
    },
    check: exclusiveAction(async () => {
      const checked = await requestLab<CheckResult>("/lab/check", {});
      const { lab } = getState();
      if (lab) updateLab({ course: { ...lab.course, checked }, checkCount: (lab.checkCount ?? 0) + 1 });
      // A pass changes the progress, and may finish the lab.
      if (checked.missing.length === 0) await reloadLab();
    }),
    hint: exclusiveAction(async () => {
      await requestLab("/lab/hint", {});
      await reloadLab();
    }),
    solution: exclusiveAction(async () =>
      updateLab({ solution: (await requestLab<{ commands: string }>("/lab/solution")).commands }),
    ),
    next: exclusiveAction(() => moveToStep("/lab/next")),
    goToTask: (number) => exclusiveAction(() => moveToStep("/lab/step", { number: String(number) }))(),
    reset() {
      if (!getState().lab?.isBusy && confirm(getState().texts.sureToReset))
        exclusiveAction(() => moveToStep("/lab/reset"))();
    },
    finish() {
      if (confirm(getState().texts.sureToFinish)) exclusiveAction(showResult)();
    },
  };
}
