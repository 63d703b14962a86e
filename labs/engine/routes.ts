/** The HTTP routes that a lab's web page calls. */

import { createLimiter, type Limiter } from "../../client/helpers/limiter.js";
import { UserError } from "../../host/user-error.js";
import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { CheckResult, ExamSummary, LabCourse, ShownSolution, StepChange } from "../../ui/protocol/lab.js";
import { type Lab, labReference, textsAt, textsInLanguage } from "../definition/format.js";
import { readImage } from "../definition/images.js";
import type { StepTexts } from "../definition/texts.js";
import { phrasesFor } from "../text/phrases.js";
import { nameButtons, withButtonNames } from "./buttons.js";
import type { CheckFailure } from "./check.js";
import { describeOtherNamespace } from "./context-namespace.js";
import {
  areCausesHidden,
  checkStep,
  finishExam,
  goToTask,
  hasLeftStep,
  hasPassedAll,
  isFaultAhead,
  nextHint,
  nextStep,
  restartStep,
  revealCauses,
  solutions,
  solveStep,
} from "./course.js";
import { describeFailures, failureMessage, scriptOutputOf } from "./evidence.js";
import { minutesLeft } from "./exam.js";
import { hasPassedLastCheck } from "./progress.js";
import { restartCommand } from "./restart-command.js";
import { currentStep, type LabSession, localizedProgress } from "./session.js";
import { findNamespaceKeys, findSubjects } from "./subjects.js";

export interface LabRouteOptions {
  /** The lab and its current progress. */
  readonly loadSession: () => Promise<LabSession>;
  /** Whether the lab's language was set with `--language`. Otherwise, a page starts in the browser's language. */
  readonly isLanguageSet?: boolean;
  /** Whether the page offers a shell on this machine. */
  readonly hasTerminal: boolean;
  readonly terminalProblem?: LabCourse["terminalProblem"];
  /** Returns how the next lab is started. Default: by the teacher. */
  readonly startedBy?: () => LabCourse["startedBy"];
  /** Whether the learner may have mockube solve a step. In a class, only the teacher may. */
  readonly canSkip?: boolean;
  readonly skippedSteps?: () => LabCourse["skippedSteps"];
  readonly findNextLab?: () => Promise<Lab | undefined>;
  readonly isKubectlMissing?: () => Promise<boolean>;
  /** Called after each check, with the messages of its failures, and the output that only a teacher may see. */
  readonly onChecked?: (missing: readonly string[], printed: string) => void;
  /** Resets the step. Defaults to `restartStep`; set it if more than the cluster must be restored. */
  readonly reset?: (session: LabSession) => Promise<LabSession>;
  /** Runs the changes of the step one after another. Set it if others than these routes make such changes. */
  readonly inTurn?: Limiter;
  readonly findFullStorage?: (language: string) => LabCourse["fullStorage"];
}

function describeStep(lab: Lab, index: number, { title, text }: StepTexts, intro: string): LabCourse["now"] {
  const step = lab.steps[index];
  return {
    title,
    text,
    subjects: [...findSubjects(step), ...(lab.dialect ? findNamespaceKeys(text, intro) : [])],
    ...(step.checks.length === 0 && { hasNoCheck: true }),
    ...(!step.solution && { hasNoSolution: true }),
  };
}

async function describeCourse(
  session: LabSession,
  {
    hasTerminal,
    terminalProblem,
    startedBy: getStartedBy,
    findNextLab,
    isLanguageSet,
    isKubectlMissing,
    skippedSteps,
    canSkip,
    findFullStorage,
  }: LabRouteOptions,
): Promise<LabCourse> {
  const { lab } = session;
  const progress = localizedProgress(session);
  const { title, intro, steps } = textsInLanguage(lab, progress.language);
  const texts = textsAt(lab, progress);
  const isFinished = hasPassedAll(session);
  const startedBy = getStartedBy?.();
  const next = startedBy && isFinished ? await findNextLab?.() : undefined;
  const hints = texts?.hints.slice(0, progress.hints) ?? [];
  const now = texts && describeStep(lab, progress.step, texts, intro);
  const earlier = steps.slice(0, lab.exam ? 0 : progress.step).map(({ title, text, why }) => ({ title, text, why }));
  const exam = lab.exam && {
    minutesLeft: minutesLeft(lab, progress),
    finished: progress.finished > 0,
    tasks: steps.map((task) => task.title),
    unopened: [...steps.keys()].filter((index) => !progress.prepared.includes(index)),
  };

  return {
    name: lab.name,
    title,
    intro,
    step: progress.step,
    passedSteps: progress.passedSteps,
    skippedSteps: skippedSteps?.(),
    canSkip,
    begun: progress.begun,
    steps: lab.steps.length,
    ...(now ? { now } : {}),
    ...(earlier.length > 0 ? { earlier } : {}),
    ...(isFinished ? { recap: steps.map((step) => ({ title: step.title, why: step.why })) } : {}),
    ...(exam ? { exam } : {}),
    ...(next ? { next: { name: labReference(next), title: textsInLanguage(next, progress.language).title } } : {}),
    ...(startedBy ? { startedBy } : {}),
    ...(startedBy === "command" ? { again: restartCommand(lab, progress) } : {}),
    terminal: hasTerminal,
    foldsLongIntro: lab.dialect !== undefined,
    runsOnlyMarkedCode: lab.dialect !== undefined,
    terminalProblem,
    setupFailure: progress.setupFailure,
    fullStorage: findFullStorage?.(progress.language),
    otherNamespace: await describeOtherNamespace(session),
    ...((await isKubectlMissing?.()) ? { isKubectlMissing: true } : {}),
    language: progress.language,
    languages: [...lab.texts.keys()],
    ...(isLanguageSet ? { isLanguageSet } : {}),
    ...(hints.length > 0 ? { hints } : {}),
    hasNoMoreHints: hints.length === texts?.hints.length,
    ...(isFaultAhead(session) ? { causes: "hiddenNext" } : {}),
    ...(areCausesHidden(session) ? { causes: "hidden" } : {}),
  };
}

async function describeCheck(session: LabSession, failures: readonly CheckFailure[]): Promise<CheckResult> {
  const texts = textsAt(session.lab, localizedProgress(session));
  const missing = await describeFailures(session, failures);
  return { missing, ...(missing.length === 0 && texts?.why ? { why: texts.why } : {}) };
}

/** A learner is not made to wait twice for commands that take this long. */
const SLOW_CHECK_MS = 2500;

/** Keeps the result of the last check, for pages that are reloaded or switch their language. */
function createLastCheck() {
  // Identifies one attempt at a step. It changes when the step is reset.
  const attemptOf = ({ lab, progress }: LabSession): string => `${progress.step} ${progress.begun} ${lab.folder}`;
  let last: { attempt: string; failures: readonly CheckFailure[]; durationMs: number } | undefined;
  const byLanguage = new Map<string, CheckResult>();
  return {
    hasPassedSlowly(session: LabSession): boolean {
      if (last?.attempt !== attemptOf(session) || last.failures.length > 0) return false;
      // Other checks are slow only while they wait for the cluster.
      const runsCommands = currentStep(session)?.checks.some(({ get }) => !get) === true;
      return runsCommands && last.durationMs >= SLOW_CHECK_MS;
    },
    record(session: LabSession, failures: readonly CheckFailure[], durationMs: number): void {
      last = { attempt: attemptOf(session), failures, durationMs };
      byLanguage.clear();
    },
    /** Returns the last check's result, or undefined if the step has not been checked since it began. */
    async resultFor(session: LabSession): Promise<CheckResult | undefined> {
      const check = last;
      // A pass is also stored, so that it survives a restart.
      if (check?.attempt !== attemptOf(session))
        return hasPassedLastCheck(session.progress) ? describeCheck(session, []) : undefined;
      const { language } = localizedProgress(session);
      const result = byLanguage.get(language) ?? (await describeCheck(session, check.failures));
      // Do not cache the result if a newer check was recorded during the wait.
      if (check === last) byLanguage.set(language, result);
      if (!areCausesHidden(session)) return result;
      return { ...result, missing: result.missing.map(({ why: _, ...message }) => message) };
    },
  };
}

/** Formats the solution commands. After an exam, each task's title precedes its commands as a comment. */
async function describeSolution(session: LabSession): Promise<ShownSolution> {
  const all = await solutions(session);
  const blocks = all.map(({ title, commands }) => (session.lab.exam ? `# ${title}\n${commands}` : commands));
  return { commands: blocks.join("\n\n"), note: all[0].note };
}

/** Returns the `language` query parameter, if it is a two-letter code. */
export const requestedLanguage = (query: URLSearchParams): string | undefined =>
  /^[a-z]{2}$/.exec(query.get("language") ?? "")?.[0];

/** Returns the `step` query parameter, which is the index of the step that the page showed. */
export const requestedStep = (query: URLSearchParams): number | undefined =>
  query.has("step") ? Number(query.get("step")) : undefined;

/** Wraps a route so that its errors name the page's buttons. */
const withButtonsInErrors =
  (route: ControlRoutes[string]): ControlRoutes[string] =>
  (query, body) =>
    Promise.resolve(route(query, body)).catch((error) => {
      const language = query.get("language") === "ko" ? "ko" : "en";
      throw error instanceof UserError ? new UserError(error.lines.map((line) => nameButtons(line, language))) : error;
    });

/** Creates the lab's routes. Responses use the `language` query parameter, which defaults to the lab's language. */
export function labRoutes(options: LabRouteOptions): ControlRoutes {
  const { onChecked, reset = restartStep, inTurn = createLimiter() } = options;
  const lastCheck = createLastCheck();

  async function loadSession(query: URLSearchParams): Promise<LabSession> {
    const session = await options.loadSession();
    return { ...session, lab: withButtonNames(session.lab), language: requestedLanguage(query) };
  }

  function recordCheck(session: LabSession, failures: readonly CheckFailure[], durationMs = 0): void {
    lastCheck.record(session, failures, durationMs);
    // Report failures in the lab's language, which the teacher's board uses.
    const missing = failures.map((failure) => failureMessage(session.lab, session.progress, failure));
    onChecked?.(missing, failures.flatMap(scriptOutputOf).join("\n"));
  }

  async function describeCourseWithLastCheck(session: LabSession): Promise<LabCourse> {
    const checked = await lastCheck.resultFor(session);
    return { ...(await describeCourse(session, options)), ...(checked ? { checked } : {}) };
  }

  /** Does what `mockube lab next --anyway` does. */
  async function skipStep(query: URLSearchParams): Promise<StepChange> {
    const session = await loadSession(query);
    // The learner may have gone on in a terminal since the page asked, and must not lose that step's work.
    if (Number(requiredParameter(query, "step")) !== session.progress.step) return describeCourseWithLastCheck(session);
    const { solved, executedCommands } = await solveStep(session, reset);
    return { ...(await describeCourseWithLastCheck(await nextStep(solved))), executedCommands };
  }

  const routes: ControlRoutes = {
    ...(options.canSkip && { "POST lab/skip": (query) => inTurn(() => skipStep(query)) }),
    "GET lab": async (query) => describeCourseWithLastCheck(await loadSession(query)),
    "GET lab/image": async (query) => ({
      url: await readImage((await loadSession(query)).lab, requiredParameter(query, "name")),
    }),
    async "POST lab/check"(query) {
      const session = await loadSession(query);
      const start = performance.now();
      const failures = await checkStep(session);
      recordCheck(session, failures, performance.now() - start);
      return (await lastCheck.resultFor(session)) as CheckResult;
    },
    "POST lab/hint": async (query) => nextHint(await loadSession(query)),
    "POST lab/reveal": async (query) => describeCourseWithLastCheck(await revealCauses(await loadSession(query))),
    "GET lab/solution": async (query) => describeSolution(await loadSession(query)),
    async "POST lab/next"(query) {
      const session = await loadSession(query);
      // A quick check runs again, because the next step builds on the cluster's state.
      const needsCheck = !session.lab.exam && !hasPassedAll(session) && !lastCheck.hasPassedSlowly(session);
      const failures = needsCheck ? await checkStep(session) : [];
      if (failures.length > 0) {
        recordCheck(session, failures);
        throw new UserError(phrasesFor(localizedProgress(session)).notDone);
      }
      return inTurn(async () => {
        // The check may have finished the lab. The step may also have been reset or left, and then the check is void.
        const latest = await loadSession(query);
        const isSameAttempt = latest.progress.begun === session.progress.begun;
        return describeCourseWithLastCheck(isSameAttempt ? await nextStep(latest) : latest);
      });
    },
    "POST lab/step": (query) =>
      inTurn(async () => {
        const taskNumber = Number(requiredParameter(query, "number"));
        return describeCourseWithLastCheck(await goToTask(await loadSession(query), taskNumber));
      }),
    "POST lab/reset": (query) =>
      inTurn(async () => {
        const session = await loadSession(query);
        if (hasLeftStep(session, requestedStep(query)))
          throw new UserError(phrasesFor(localizedProgress(session)).notReset);
        return describeCourseWithLastCheck(await reset(session));
      }),
    "POST lab/finish": async (query): Promise<ExamSummary> => finishExam(await loadSession(query)),
  };
  return Object.fromEntries(Object.entries(routes).map(([name, route]) => [name, withButtonsInErrors(route)]));
}

/**
 * Wraps the routes so that `record` receives the language of each `GET lab` request. The page sends that request again
 * whenever its language changes.
 */
export const withLanguageRecording = (routes: ControlRoutes, record: (language: string) => void): ControlRoutes => ({
  ...routes,
  "GET lab"(query, body) {
    const language = requestedLanguage(query);
    if (language) record(language);
    return routes["GET lab"](query, body);
  },
});
