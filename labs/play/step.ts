/** The tests of one step. Each returns the problems that it finds. */
import { UserError } from "../../host/user-error.js";
import { parseScript } from "../../simulation/shell/syntax/index.js";
import { type ScriptResult, shellOf } from "../commands/run.js";
import type { StepDefinition } from "../definition/format.js";
import { allChecksPass, type CheckFailure } from "../engine/check.js";
import { compareOutput, firstError, lastOutputLines } from "../engine/evidence.js";
import { prepareStep, waitForStep } from "../engine/steps.js";
import { usesOnlySimulatedShell } from "../laptop/learner-home.js";
import { phrasesFor } from "../text/phrases.js";
import { type LabFixture, needsRealTime } from "./stage.js";

/**
 * The maximum time for which checks are polled after a wrong answer. A single check is not enough, because the answer
 * might be wrongly accepted only once its pods have started. Polling ends early if the cluster settles.
 */
const WRONG_ANSWER_TIMEOUT_MS = 2000;
/** The cluster counts as settled after this time without changes. */
const QUIET_MS = 300;
/** Both times are this much longer if the clock does not skip, so that pods can start. */
const REAL_TIME_SLOWDOWN = 7;

/** A test environment whose session is at the start of `step`. */
export interface StepTrial extends LabFixture {
  readonly step: StepDefinition;
  /** How long checks may take to pass. */
  readonly timeoutMs: number;
}

/** Runs a solution with `set +e`, to continue after errors such as "already exists", as an interactive terminal does. */
const pasteSolution = ({ runAsLearner }: StepTrial, { solution }: StepDefinition): Promise<ScriptResult> =>
  runAsLearner(`#!/bin/${shellOf(solution)}\nset +e\n${solution}`);

/** Whether the step's checks pass before the cluster settles. */
async function isAccepted({ session }: StepTrial, minTimeoutMs = 0): Promise<boolean> {
  const slowdown = needsRealTime(session.lab) ? REAL_TIME_SLOWDOWN : 1;
  const timeoutMs = Math.max(minTimeoutMs, slowdown * WRONG_ANSWER_TIMEOUT_MS);
  return (await waitForStep(session, timeoutMs, slowdown * QUIET_MS)).length === 0;
}

/** Why a learner cannot go on. Restarting the next step does not help, because that restores the cause too. */
interface DeadEnd {
  readonly cause: string;
  /** Set if the next step cannot even begin. */
  readonly setupError?: UserError;
}

/** The tasks of an exam do not build on each other. */
const followingStep = ({ session: { lab, progress } }: StepTrial): StepDefinition | undefined =>
  lab.exam ? undefined : lab.steps.at(progress.step + 1);

/** Goes on from a step that has passed, with the next step's setup and solution. Nothing is cleaned up before. */
async function findDeadEnd(trial: StepTrial): Promise<DeadEnd | undefined> {
  const { session, timeoutMs } = trial;
  const next = followingStep(trial);
  if (!next) return undefined;

  // `beginStep` would replace the snapshot that undoes this attempt.
  const nextSession = {
    ...session,
    onSetupWarning: undefined,
    onSetupProgress: undefined,
    progress: { ...session.progress, step: session.progress.step + 1 },
  };
  try {
    await prepareStep(nextSession, nextSession.progress.step);
  } catch (error) {
    if (error instanceof UserError) return { cause: "its setup fails", setupError: error };
    throw error;
  }
  if (!next.solution) return undefined;
  await pasteSolution(trial, next);
  const [failure] = await waitForStep(nextSession, timeoutMs);
  return failure && { cause: `the check "${failure.check.name}" fails` };
}

const describeDeadEnd = ({ cause }: DeadEnd, commands: string): string =>
  `the next step cannot be solved (${cause}) if the learner has first run: ${commands.trim()}`;

/** Solves the step after a wrong answer, and goes on. */
async function findDeadEndAfterMistake(trial: StepTrial): Promise<DeadEnd | undefined> {
  if (!trial.step.solution || !followingStep(trial)?.solution) return undefined;
  await pasteSolution(trial, trial.step);
  // A learner who is held in this step can restart it.
  return (await isAccepted(trial, trial.timeoutMs)) ? findDeadEnd(trial) : undefined;
}

interface AnswerFindings {
  readonly problems: string[];
  /** They count only if the next step's solution works after this step's own. */
  readonly deadEnds: string[];
}

/** Tests that the checks reject the step's wrong answers (`wrong`), and that a learner can go on after each. */
export async function testWrongAnswers(trial: StepTrial): Promise<AnswerFindings> {
  const problems: string[] = [];
  const deadEnds: string[] = [];
  for (const commands of trial.step.wrong ?? []) {
    await trial.tryAndUndo(async () => {
      await trial.runAsLearner(commands);
      if (await isAccepted(trial)) problems.push(`its checks accept a wrong answer: ${commands.trim()}`);
      const deadEnd = await findDeadEndAfterMistake(trial);
      if (deadEnd) deadEnds.push(describeDeadEnd(deadEnd, commands));
    });
  }
  return { problems, deadEnds };
}

/** Tests that the checks accept the step's alternative solutions (`also`), and that a learner can go on after each. */
export async function testAlternatives(trial: StepTrial): Promise<AnswerFindings> {
  const { step, session, timeoutMs, runAsLearner, tryAndUndo } = trial;
  const problems: string[] = [];
  const deadEnds: string[] = [];
  for (const commands of step.also ?? []) {
    await tryAndUndo(async () => {
      const { exitCode, stderr } = await runAsLearner(commands);
      const [failure] = await waitForStep(session, timeoutMs);
      if (exitCode !== 0 || failure) {
        problems.push(
          `its checks reject a correct answer (${failure?.check.name ?? stderr.trim()}): ${commands.trim()}`,
        );
        return;
      }
      const deadEnd = await findDeadEnd(trial);
      if (deadEnd?.setupError)
        problems.push(
          [`the next step cannot begin after a correct answer: ${commands.trim()}`, ...deadEnd.setupError.lines].join(
            "\n  ",
          ),
        );
      else if (deadEnd) deadEnds.push(describeDeadEnd(deadEnd, commands));
    });
  }
  return { problems, deadEnds };
}

/** Returns a script's first command, its first two commands, and so on up to the whole script. */
export function prefixesOf(script: string): string[] {
  const lines = script.trimEnd().split("\n");
  const startLines = new Set(parseScript(script, true)?.map(({ first }) => first.commands[0].line));
  // Each prefix ends just before the line on which the next command starts. Line numbers are 1-based.
  const lineCounts = [...startLines].slice(1).map((line) => line - 1);
  return [...lineCounts, lines.length].map((length) => lines.slice(0, length).join("\n"));
}

/**
 * Tests that the solution still works if a learner has already done part of the step, and then pastes the whole
 * solution.
 */
export async function testHalfFinished(trial: StepTrial): Promise<string[]> {
  const { step, session, timeoutMs, runAsLearner, tryAndUndo } = trial;
  const problems: string[] = [];
  for (const commands of [...prefixesOf(step.solution), ...(step.partial ?? [])]) {
    await tryAndUndo(async () => {
      await runAsLearner(commands);
      await pasteSolution(trial, step);
      const [failure] = await waitForStep(session, timeoutMs);
      if (failure)
        problems.push(
          `the solution fails the check "${failure.check.name}" if the learner has already run: ${commands.trim()}`,
        );
    });
  }
  return problems;
}

async function describeFailure({ session }: StepTrial, failure: CheckFailure): Promise<string> {
  const { name, run, prints, host } = failure.check;
  const isSimulated = usesOnlySimulatedShell(session.lab);
  if (failure.unavailable) {
    const remedy = isSimulated ? "" : "\n  With `host: true` it runs outside the sandbox, without the learner's files";
    return `the check "${name}" could not check: ${failure.unavailable}${remedy}`;
  }
  const details = [...compareOutput(failure, phrasesFor(session.progress)), ...firstError(failure)];
  if (prints === undefined && failure.output !== undefined)
    details.push(`Exit code: ${failure.exitCode}`, ...lastOutputLines(failure));
  const home = isSimulated ? undefined : session.home;
  const unsupported = host ? home && "host: true" : run && (await home?.findUnsupported(run));
  if (unsupported) details.push(`It runs outside the sandbox, without the learner's files: ${unsupported}`);
  return [`the check "${name}" fails after the solution`, ...details].join("\n  ");
}

/** Tests that the checks fail at first. Without a solution, this is the only chance to see that they can run. */
export async function testUnsolved(trial: StepTrial): Promise<string[]> {
  const { step, session } = trial;
  if (step.checks.length > 0 && (await allChecksPass(step, session)))
    return ["its checks pass before anything is done"];
  const failures = step.solution ? [] : await waitForStep(session, 0);
  return Promise.all(
    failures.filter(({ unavailable }) => unavailable).map((failure) => describeFailure(trial, failure)),
  );
}

/**
 * Runs the step's solution and returns any problems. Its changes are not undone, so the next step can build on them.
 */
export async function testSolution(trial: StepTrial): Promise<string[]> {
  const { exitCode, stderr } = await trial.runAsLearner(trial.step.solution);
  const cause = stderr.trim() || `exit code ${exitCode}`;
  const problems = exitCode === 0 ? [] : [`the solution fails: ${cause}`];
  for (const failure of await waitForStep(trial.session, trial.timeoutMs))
    problems.push(await describeFailure(trial, failure));
  return problems;
}
