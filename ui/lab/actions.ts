/** The actions of a lab's buttons. */

import { confirmInDialog } from "../components/dialog.js";
import type { ClusterHistory } from "../history/history.js";
import type {
  CheckResult,
  ExamSummary,
  LabCourse,
  LabPanelState,
  LabState,
  NoCourse,
  ShownSolution,
  StepChange,
} from "../protocol/lab.js";
import { type PageApi, PageRequestError } from "../requests/api.js";
import { throttle } from "../requests/throttle.js";
import type { Actions } from "../state/actions.js";
import type { Texts } from "../texts/index.js";

interface LabView extends LabPanelState {
  readonly history: ClusterHistory;
  readonly texts: Texts;
  readonly language: string;
}

/** How often the page checks whether the learner has continued in another terminal. */
const POLL_MS = 3000;
/** The same while the cluster changes, if the next step hides causes. The changes may be its setup. */
const FAST_POLL_MS = 200;

interface LabActions
  extends Pick<
    Actions,
    | "checkStep"
    | "showHint"
    | "revealCause"
    | "showSolution"
    | "nextStep"
    | "skipStep"
    | "goToTask"
    | "resetStep"
    | "finishExam"
    | "startLab"
  > {
  /**
   * Loads the lab, if one is running. `onFound` receives the lab in the server's default language, and may then choose
   * the page's language.
   */
  loadLab(onFound: (course: LabCourse) => void): Promise<void>;
  /** Loads the texts again after the language has changed. */
  reloadTexts(): void;
}

/** Sends a lab's requests, and keeps the state of the lab panel up to date. */
class LabPanelUpdater {
  /** A request counter, which prevents a stale response from overwriting a newer one. */
  private latestRequest = 0;

  constructor(
    private readonly server: PageApi,
    private readonly getState: () => LabView,
    private readonly setState: (change: Partial<LabPanelState>) => void,
  ) {}

  /** Sends a request in the page's language. It is a POST if it has a body, even an empty one. */
  request<T>(path: string, body?: object, query: Record<string, string> = {}): Promise<T> {
    const parameters = new URLSearchParams({ ...query, language: this.getState().language });
    return this.server.request<T>(`${path}?${parameters}`, body);
  }

  update(part: Partial<LabState>): void {
    const { lab } = this.getState();
    if (lab) this.setState({ lab: { ...lab, ...part } });
  }

  /** Shows a step. A finished exam's result stays visible while the learner reviews its tasks. */
  showStep(course: LabCourse): void {
    const result = course.exam?.finished ? this.getState().lab?.result : undefined;
    this.setState({ lab: { course, isBusy: false, ...(result ? { result } : {}) }, isLabPending: false });
  }

  /** Fetches the lab and updates the panel, unless a newer request has started in the meantime. */
  async reload(): Promise<LabCourse> {
    const requestNumber = ++this.latestRequest;
    const course = await this.request<LabCourse>("/lab");
    if (requestNumber !== this.latestRequest) return course;

    const { lab } = this.getState();
    // A new `begun` time means that a step was started or reset.
    if (!lab || lab.course.begun !== course.begun) this.showStep(course);
    else if (JSON.stringify(course) !== JSON.stringify(lab.course)) this.update({ course });
    return course;
  }

  /** Ends an exam, or shows the result of a finished one again. */
  async showResult(): Promise<void> {
    const result = await this.request<ExamSummary>("/lab/finish", {});
    await this.reload();
    this.update({ result });
  }

  /**
   * Reloads the lab, and then the result if the exam has finished. The order matters: the class may have moved on to a
   * new exam, which a request for the result would end.
   */
  async refresh({ isResultStale = false } = {}): Promise<void> {
    const wereWithheld = this.getState().lab?.course.exam?.areSolutionsWithheld;
    const { exam } = await this.reload();
    // What each task was missing is released with the solutions.
    const isOutdated = isResultStale || exam?.areSolutionsWithheld !== wereWithheld;
    if (exam?.finished && (isOutdated || !this.getState().lab?.result)) await this.showResult();
  }

  async moveToStep(path: string, query?: Record<string, string>): Promise<void> {
    this.setState({ isLabPending: true });
    const { executedCommands, ...course } = await this.request<StepChange>(path, {}, query).finally(() =>
      this.setState({ isLabPending: false }),
    );
    this.latestRequest++;
    this.showStep(course);
    if (executedCommands) this.update({ executedCommands });
  }

  /** Refreshes the panel periodically, until the signal is aborted. */
  startPolling(signal: AbortSignal): void {
    const refresh = async (): Promise<void> => {
      if (!document.hidden && !this.getState().lab?.isBusy) await this.refresh().catch(() => {});
    };
    const refreshThrottled = throttle(refresh, FAST_POLL_MS);
    let seenChange: unknown;
    const refreshIfChanged = (): void => {
      const { lab, history } = this.getState();
      if (lab?.course.causes === "hiddenNext" && seenChange !== history.changes.at(-1)) refreshThrottled();
      seenChange = history.changes.at(-1);
    };
    for (const timer of [setInterval(refresh, POLL_MS), setInterval(refreshIfChanged, FAST_POLL_MS)])
      signal.addEventListener("abort", () => clearInterval(timer));
  }

  async checkStep(): Promise<void> {
    const checked = await this.request<CheckResult>("/lab/check", {});
    const { lab } = this.getState();
    if (lab) this.update({ course: { ...lab.course, checked }, checkCount: (lab.checkCount ?? 0) + 1 });
    // Passing the checks changes the progress, and may finish the lab.
    if (checked.missing.length === 0) await this.reload();
  }

  async askForHelp(path: string): Promise<void> {
    await this.request(path, {});
    await this.reload();
  }

  async showSolution(): Promise<void> {
    const { commands, note } = await this.request<ShownSolution>("/lab/solution");
    this.update({ solution: commands, solutionNote: note });
  }

  /** Runs an action unless another one is running. If the action fails, the panel shows the error. */
  runExclusively(action: () => Promise<void>): void {
    if (this.getState().lab?.isBusy) return;
    this.latestRequest++;
    this.update({ isBusy: true, problem: undefined });
    void action()
      .catch((error: Error) =>
        this.update({ problem: error instanceof PageRequestError ? error.message : this.getState().texts.noResponse }),
      )
      .finally(() => this.update({ isBusy: false, isResetting: false }));
  }
}

/** Asks whether a lab is running. Tries again after a failure, because causes stay hidden until that is known. */
async function findCourse(server: PageApi, signal: AbortSignal): Promise<LabCourse | NoCourse> {
  try {
    return await server.request<LabCourse | NoCourse>("/lab");
  } catch (error) {
    if (signal.aborted || (error instanceof PageRequestError && error.code < 500)) return {};
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    return findCourse(server, signal);
  }
}

export function createLabActions(
  server: PageApi,
  getState: () => LabView,
  setState: (change: Partial<LabPanelState>) => void,
  signal: AbortSignal,
): LabActions {
  const panel = new LabPanelUpdater(server, getState, setState);
  return {
    async loadLab(onFound) {
      setState({ isLabPending: true });
      const course = await findCourse(server, signal);
      if (course.title === undefined) return setState({ isLabPending: false });
      onFound(course);
      panel.startPolling(signal);

      if (course.language === getState().language) panel.showStep(course);
      else await panel.reload();
      if (course.exam?.finished) panel.runExclusively(() => panel.showResult());
    },
    reloadTexts() {
      if (!getState().lab) return;
      panel.update({ problem: undefined });
      panel.refresh({ isResultStale: true }).catch(() => {});
    },
    checkStep: () => panel.runExclusively(() => panel.checkStep()),
    showHint: () => panel.runExclusively(() => panel.askForHelp("/lab/hint")),
    revealCause: () => panel.runExclusively(() => panel.askForHelp("/lab/reveal")),
    showSolution: () => panel.runExclusively(() => panel.showSolution()),
    nextStep: () => panel.runExclusively(() => panel.moveToStep("/lab/next")),
    async skipStep() {
      const { lab, texts } = getState();
      if (!lab || lab.isBusy) return;
      const { now, step } = lab.course;
      if (await confirmInDialog(now?.hasNoSolution ? texts.sureToSkipUnsolved : texts.sureToSkip))
        panel.runExclusively(() => panel.moveToStep("/lab/skip", { step: String(step) }));
    },
    goToTask: (number) => panel.runExclusively(() => panel.moveToStep("/lab/step", { number: String(number) })),
    async resetStep() {
      const { lab, texts } = getState();
      if (!lab || lab.isBusy || !(await confirmInDialog(texts.sureToReset))) return;
      panel.runExclusively(() => {
        panel.update({ isResetting: true });
        return panel.moveToStep("/lab/reset", { step: String(lab.course.step) });
      });
    },
    startLab: (id) =>
      panel.runExclusively(async () => {
        await panel.request("/course/start", {}, { lab: id });
        location.reload();
      }),
    async finishExam() {
      const { texts, lab } = getState();
      const unopened = lab?.course.exam?.unopened?.map((index) => index + 1) ?? [];
      const warning = unopened.length > 0 ? `${texts.unopenedTasks(unopened)} ` : "";
      if (await confirmInDialog(warning + texts.sureToFinish)) panel.runExclusively(() => panel.showResult());
    },
  };
}
