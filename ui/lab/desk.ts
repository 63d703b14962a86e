/** The actions of a lab's buttons. */
import type { Actions } from "../actions.js";
import type { PageApi } from "../api.js";
import type { TerminalScreen } from "../terminal/index.js";
import type { Words } from "../words/index.js";
import type { CheckResult, ExamSummary, LabCourse, LabState, NoCourse } from "./state.js";

interface LabView {
  readonly lab: LabState | undefined;
  readonly words: Words;
}

/** How often the page checks whether the learner has continued in another terminal. */
const LOOK_AGAIN_MS = 3000;

type LabActions = Pick<
  Actions,
  "check" | "hint" | "solution" | "next" | "task" | "reset" | "finish" | "openTerminal" | "type"
>;

export function labDesk(
  server: PageApi,
  get: () => LabView,
  set: (change: Pick<LabView, "lab">) => void,
  signal: AbortSignal,
): LabActions & { begin(): Promise<LabCourse | undefined> } {
  let screen: Promise<TerminalScreen> | undefined;
  const change = (part: Partial<LabState>): void => {
    const { lab } = get();
    if (lab) set({ lab: { ...lab, ...part } });
  };
  /** The result of an exam stays when the learner looks at its tasks again. */
  const fresh = (course: LabCourse): void => {
    const result = course.exam?.finished ? get().lab?.result : undefined;
    set({ lab: { course, isBusy: false, hints: [], ...(result ? { result } : {}) } });
  };

  /** Undefined if there is no lab. */
  async function look(): Promise<LabCourse | undefined> {
    const course = await server.ask<LabCourse | NoCourse>("/lab");
    if (course.title === undefined) return undefined;
    const { lab } = get();
    if (!lab || lab.course.begun !== course.begun) fresh(course);
    else if (JSON.stringify(course) !== JSON.stringify(lab.course)) change({ course });
    return course;
  }
  /** Ends an exam, or shows the result of a finished one again. */
  async function showResult(): Promise<void> {
    const result = await server.ask<ExamSummary>("/lab/finish", {});
    await look();
    change({ result });
  }
  /** Runs one action at a time. */
  const doing = (work: () => Promise<void>) => (): void => {
    if (get().lab?.isBusy) return;
    change({ isBusy: true, trouble: undefined });
    void work()
      .catch((error: Error) => change({ trouble: error.message }))
      .finally(() => change({ isBusy: false }));
  };

  return {
    async begin() {
      const course = await look();
      if (!course) return undefined;
      const timer = setInterval(() => {
        const { lab } = get();
        if (document.hidden || lab?.isBusy) return;
        // the lab comes first: a class may have gone on to another exam, which asking for the result would end
        look()
          .then(() => (get().lab?.course.exam?.finished && !get().lab?.result ? showResult() : undefined))
          .catch(() => {});
      }, LOOK_AGAIN_MS);
      signal.addEventListener("abort", () => clearInterval(timer));
      if (course.exam?.finished) doing(showResult)();
      return course;
    },
    check: doing(async () => change({ checked: await server.ask<CheckResult>("/lab/check", {}) })),
    hint: doing(async () => {
      const { text, isLast } = await server.ask<{ text: string; isLast: boolean }>("/lab/hint", {});
      change({ hints: [...new Set([...(get().lab?.hints ?? []), text])], hasNoMoreHints: isLast });
    }),
    solution: doing(async () =>
      change({ solution: (await server.ask<{ commands: string }>("/lab/solution")).commands }),
    ),
    next: doing(async () => fresh(await server.ask<LabCourse>("/lab/next", {}))),
    task: (number) => doing(async () => fresh(await server.ask<LabCourse>(`/lab/step?number=${number}`, {})))(),
    reset: doing(async () => fresh(await server.ask<LabCourse>("/lab/reset", {}))),
    finish() {
      if (confirm(get().words.sureToFinish)) doing(showResult)();
    },
    openTerminal(place) {
      const { terminal: label, shellEnded: ended } = get().words;
      const opened = import("../terminal/index.js").then(({ openScreen }) =>
        openScreen(place, () => server.socket("/terminal"), { label, ended }),
      );
      screen = opened;
      return () => void opened.then((one) => one.close());
    },
    type: (commands) => void screen?.then((one) => one.type(commands.trim())),
  };
}
