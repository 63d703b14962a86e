/** The learner's actions in a lab, shared by the CLI and the web page. */

import type { ClusterApi } from "../../client/remote/cluster-api.js";
import { UserError } from "../../host/user-error.js";
import { completionOf } from "../../ui/protocol/completion.js";
import type { ExamSummary } from "../../ui/protocol/lab.js";
import { runHostScript } from "../commands/run.js";
import { readCatalog } from "../definition/catalog.js";
import { findByReference, type Lab, textsAt } from "../definition/format.js";
import { foldsIn } from "../definition/markup.js";
import { onlyInBrowserError, requiredSandbox, usesOnlySimulatedShell } from "../laptop/learner-home.js";
import { phrasesFor } from "../text/phrases.js";
import type { CheckFailure } from "./check.js";
import { restoreDefaultNamespace } from "./context-namespace.js";
import { isLabDone, markDone } from "./done.js";
import { computeExamResult } from "./exam.js";
import {
  hasPassedLastCheck,
  loadProgress,
  type Progress,
  restoreStep,
  saveProgress,
  saveProgressFields,
} from "./progress.js";
import { currentStep, type LabSession, localizedProgress } from "./session.js";
import { forgetSetup } from "./setup-snapshot.js";
import { prepareFileCommands, prependCommands } from "./step-files.js";
import { beginStep, prepareStep, QUIET_MS, scoreExam, waitForStep } from "./steps.js";

/** How long a check waits for the cluster to do what the learner asked for. */
const CHECK_TIMEOUT_MS = 5000;

/** Loads the session of the lab that is running in a cluster. `env` must point kubectl at that cluster. */
export async function loadSession(api: ClusterApi, env: NodeJS.ProcessEnv): Promise<LabSession> {
  const progress = await loadProgress(api);
  const lab = await findByReference(progress.lab);
  if (usesOnlySimulatedShell(lab)) throw onlyInBrowserError(lab, progress);
  return { api, progress, lab, commandEnvironment: { folder: progress.desk, env } };
}

export const isExamRunning = ({ lab, progress }: LabSession): boolean =>
  lab.exam !== undefined && progress.finished === 0;

/** Throws while an exam is in progress, because exams offer no help. */
function assertNotInExam(session: LabSession): void {
  if (isExamRunning(session)) throw new UserError(phrasesFor(localizedProgress(session)).inExam);
}

/** Whether every step of a lab has been passed. Always false for an exam. */
export const hasPassedAll = ({ lab, progress }: Pick<LabSession, "lab" | "progress">): boolean =>
  !lab.exam && completionOf(progress, lab.steps.length).isFinished;

/** Counts the steps that are done once `step` has passed. The pages after an imported scenario's last check count too. */
function countPassedSteps({ dialect, steps }: Lab, step: number): number {
  const isLastCheck = step === steps.findLastIndex(({ checks }) => checks.length > 0);
  return dialect && isLastCheck ? steps.length : step + 1;
}

/** Records that the current step has passed. If no step is left, also marks the lab as finished. */
export async function recordPass({ api, lab, progress }: LabSession): Promise<void> {
  const passedSteps = countPassedSteps(lab, progress.step);
  const isAlreadyRecorded = passedSteps <= progress.passedSteps;
  const isPastLastStep = passedSteps > lab.steps.length;
  if (lab.exam || isAlreadyRecorded || isPastLastStep) return;
  await saveProgressFields(api, { passedSteps: String(passedSteps) });
  if (passedSteps === lab.steps.length) await markDone(progress);
}

/** Checks the current step, and returns the checks that fail. If none does, the step counts as done. */
export async function checkStep(session: LabSession): Promise<readonly CheckFailure[]> {
  assertNotInExam(session);
  if (!currentStep(session)) throw new UserError(phrasesFor(localizedProgress(session)).allDone);
  const failures = await waitForStep(session, CHECK_TIMEOUT_MS, QUIET_MS);
  const hasPassed = failures.length === 0;
  if (hasPassed) await recordPass(session);
  if (hasPassed !== hasPassedLastCheck(session.progress))
    await saveProgressFields(session.api, { passedAttempt: hasPassed ? String(session.progress.begun) : "" });
  return failures;
}

/** Reveals the next hint, or repeats the last one. A terminal cannot unfold text, so there the folds are hints too. */
export async function nextHint(
  session: LabSession,
  { withFolds = false } = {},
): Promise<{ readonly text: string; readonly isLast: boolean }> {
  assertNotInExam(session);
  const { api, lab, progress } = session;
  const texts = textsAt(lab, localizedProgress(session));
  const hints = texts ? [...texts.hints, ...(withFolds ? foldsIn(texts.text) : [])] : [];
  const index = Math.min(progress.hints, hints.length - 1);
  const text = hints[index];
  if (text === undefined) throw new UserError(phrasesFor(localizedProgress(session)).noHint);
  await saveProgress(api, { ...progress, hints: index + 1 });
  return { text, isLast: index === hints.length - 1 };
}

/** Whether the page hides the causes of faults. */
export function areCausesHidden(session: LabSession): boolean {
  if (session.lab.exam) return isExamRunning(session);
  const { causes } = session.progress;
  if (causes) return causes === "hidden";
  return currentStep(session)?.troubleshoot === true && !hasPassedAll(session);
}

/** Shows causes on the page for the rest of the step. */
export async function revealCauses(session: LabSession): Promise<LabSession> {
  assertNotInExam(session);
  if (!areCausesHidden(session)) return session;
  await saveProgressFields(session.api, { causes: "shown" });
  return { ...session, progress: { ...session.progress, causes: "shown" } };
}

/** Whether the next step's setup commands create a fault that the learner has to find. */
export const isFaultAhead = ({ lab, progress }: LabSession): boolean =>
  lab.steps[progress.step + 1]?.troubleshoot === true;

interface Solution {
  readonly title: string;
  readonly commands: string;
  /** Explains the first commands, if they deal with files that the learner has changed. */
  readonly note?: string;
}

/** Returns the current step's solution. After an exam, returns the solutions of all tasks. */
export async function solutions(session: LabSession): Promise<readonly Solution[]> {
  assertNotInExam(session);
  const { lab, progress } = session;
  const steps = lab.steps.map(({ solution }, step) => ({
    title: textsAt(lab, { ...localizedProgress(session), step })?.title ?? "",
    commands: solution.trim(),
  }));
  if (lab.exam) return steps;
  if (!currentStep(session)) throw new UserError(phrasesFor(localizedProgress(session)).allDone);
  if (!steps[progress.step].commands) throw new UserError(phrasesFor(localizedProgress(session)).noSolution);
  const { title, commands } = steps[progress.step];
  const fileCommands = await prepareFileCommands(session);
  const note = fileCommands ? phrasesFor(localizedProgress(session)).keepsYourFiles : undefined;
  return [{ title, commands: prependCommands(fileCommands, commands), note }];
}

/**
 * Runs the solution of a step that the learner skips, because later steps build on it. In the result,
 * `executedCommands` holds the commands, and is omitted if the step was already solved.
 */
export async function solveStep(
  session: LabSession,
  reset = restartStep,
): Promise<{ readonly solved: LabSession; readonly executedCommands?: string }> {
  const step = currentStep(session);
  if (!step?.solution) return { solved: session };
  // With a timeout of 0, the checks run only once.
  const failures = await waitForStep(session, 0);
  if (failures.length === 0 && step.checks.length > 0) return { solved: session };

  const restarted = await reset(session);
  const commands = prependCommands(await prepareFileCommands(restarted), step.solution);
  const { exitCode, stderr } = await (requiredSandbox(restarted)?.runAsLearner(commands) ??
    runHostScript(commands, restarted.commandEnvironment));
  if (exitCode !== 0) throw new UserError(phrasesFor(restarted.progress).cannotSolve(stderr.trim()));
  await waitForStep(restarted, CHECK_TIMEOUT_MS);
  return { solved: restarted, executedCommands: commands.trim() };
}

/** Whether there is no next step. An exam stays at its last task, because only `finish` ends it. */
export const isAtEnd = ({ lab, progress }: LabSession): boolean =>
  progress.step >= (lab.exam ? lab.steps.length - 1 : lab.steps.length);

export const nextStep = async (session: LabSession): Promise<LabSession> => {
  const { progress } = session;
  if (isAtEnd(session)) return session;
  // The fault exists before the step has begun.
  if (isFaultAhead(session)) await saveProgressFields(session.api, { causes: "hidden" });
  const next = await beginStep(session, progress.step + 1);
  if (!currentStep(next)) await markDone(progress);
  return next;
};

/** Throws unless the lab is an exam with this task. `number` counts from 1. */
export function assertTaskExists(session: LabSession, number: number): void {
  const { exam, steps } = session.lab;
  const phrases = phrasesFor(localizedProgress(session));
  if (!exam) throw new UserError(phrases.noTasks);
  if (!steps[number - 1]) throw new UserError(phrases.tasksAre(steps.length));
}

/** Goes to any task of an exam. */
export async function goToTask(session: LabSession, number: number): Promise<LabSession> {
  assertTaskExists(session, number);
  return beginStep(session, number - 1);
}

/** Finds the next unfinished lab in course order, wrapping around. */
export async function nextUnfinishedLab({ name }: Lab, course?: readonly Lab[]): Promise<Lab | undefined> {
  const labs = course ?? (await readCatalog()).labs;
  const index = labs.findIndex((lab) => lab.name === name);
  // A lab that is not in the course has the index -1, so the search starts at the first lab.
  const laterLabs = labs.slice(index + 1);
  const earlierLabs = labs.slice(0, Math.max(index, 0));
  return [...laterLabs, ...earlierLabs].find((lab) => !isLabDone(lab));
}

/** Ends and scores an exam. If it has already ended, returns the saved result. */
export async function finishExam(session: LabSession): Promise<ExamSummary> {
  const { lab } = session;
  if (!lab.exam) throw new UserError(phrasesFor(localizedProgress(session)).noExam);
  if (session.progress.score) return computeExamResult(lab, localizedProgress(session));
  const end = { finished: session.progress.finished || Date.now(), score: await scoreExam(session) };
  // The time limit may have ended the exam in the meantime.
  const { finished, score } = await loadProgress(session.api);
  return saveExamScore(session, score ? { finished, score } : end);
}

/** Saves the end of an exam, and returns its result. */
export async function saveExamScore(
  session: LabSession,
  end: Required<Pick<Progress, "finished" | "score">>,
): Promise<ExamSummary> {
  const { api, lab } = session;
  const progress = { ...session.progress, ...end };
  const result = computeExamResult(lab, localizedProgress({ ...session, progress }));
  await saveProgress(api, progress);
  if (result.passed) await markDone(progress);
  return result;
}

/** Whether the learner is no longer at the step that a page showed when its button was pressed. */
export const hasLeftStep = ({ progress }: LabSession, shownStep: number | undefined): boolean =>
  shownStep !== undefined && shownStep !== progress.step;

/** Resets the cluster to the start of the step. For an exam task with its own namespace, other tasks are unaffected. */
export async function restartStep(session: LabSession): Promise<LabSession> {
  const { api } = session;
  await forgetSetup(api);
  if (session.lab.exam && currentStep(session)?.namespace) await prepareStep(session, session.progress.step);
  else await restoreStep(api);
  await restoreDefaultNamespace(session);

  // Keep the current values of these fields, which may have changed since the snapshot.
  const { lab, desk, language, passedSteps, finished, score } = session.progress;
  const progress = {
    ...(await loadProgress(api)),
    lab,
    desk,
    language,
    passedSteps,
    finished,
    begun: Date.now(),
    ...(score ? { score } : {}),
  };
  await saveProgress(api, progress);
  return { ...session, progress };
}
