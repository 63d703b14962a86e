/**
 * Explores an operator's faults, as docs/explore.md describes. `step.ts` decides which runs to make, with `clean-runs.ts`
 * and `faulty-runs.ts`. `run.ts` makes one, `trace.ts` records it, `outcome.ts` summarizes it, and `compare.ts` compares
 * it with the clean runs.
 *
 * Nothing passes by default: a step that has not reached the state "done" is reported as unexplored.
 */

import { type OptionRule, validateCallOptions } from "../../cluster/arguments/rules.js";
import type { Cluster } from "../../cluster/index.js";
import type { InternalForkOptions } from "../../cluster/options/fork.js";
import { LAUNCHER_SETTINGS } from "../../cluster/options/launcher-settings.js";
import { UserError } from "../../host/user-error.js";
import { refuseOwnKubeconfig } from "../guard/wrapped-command.js";
import { requirePosixShell } from "../process/posix-shell.js";
import type { StepStart } from "./clean-runs.js";
import { NO_NAMES } from "./names.js";
import { NotConnectedError, UNREADY_MS } from "./run.js";
import { ExploreSession } from "./session.js";
import { StepExplorer } from "./step.js";
import { checkStep, readSteps, type StepFile } from "./steps.js";
import type { ExploredStep, ExploreOptions, ExploreReport } from "./types.js";
import { UnexploredError } from "./unexplored.js";

const TEXT: OptionRule = { expected: "a string", isValid: (value) => typeof value === "string" && value !== "" };
const CALLBACK: OptionRule = { expected: "a function", isValid: (value) => typeof value === "function" };
const POSITIVE: OptionRule = {
  expected: "a whole number from 1 to 2147483647",
  isValid: (value) => Number.isInteger(value) && Number(value) > 0 && Number(value) < 2 ** 31,
};
const RULES: Readonly<Record<keyof ExploreOptions, OptionRule>> = {
  steps: TEXT,
  command: {
    expected: "a list of a program and its arguments",
    isValid: (value) => Array.isArray(value) && TEXT.isValid(value[0]),
  },
  step: { expected: "a number or a file name", isValid: (value) => Number.isInteger(value) || TEXT.isValid(value) },
  fault: TEXT,
  keep: { expected: "true or false", isValid: (value) => typeof value === "boolean" },
  quietMs: POSITIVE,
  timeoutMs: POSITIVE,
  ignore: {
    expected: "a list of kinds and fields",
    isValid: (value) => Array.isArray(value) && value.every((item) => TEXT.isValid(item)),
  },
  parallel: POSITIVE,
  signal: { expected: "an AbortSignal", isValid: (value) => value instanceof AbortSignal },
  onProgress: CALLBACK,
  onFinding: CALLBACK,
};

/** The options of the fork from which all runs descend. */
export const ROOT_FORK: InternalForkOptions = { [LAUNCHER_SETTINGS]: { defaultUnreadyMs: UNREADY_MS } };

const NOT_CONNECTED =
  "the operator has not opened a watch in its fork. If it ignores KUBECONFIG and HOME, another cluster may have been changed";

function checkOptions(cluster: Cluster, options: ExploreOptions): void {
  requirePosixShell("explore");
  if (!cluster?.interceptWrites) throw new TypeError("explore: the first argument must be a cluster from startCluster");
  validateCallOptions("explore", options, RULES);
  if (!options?.steps || !options.command) throw new TypeError("explore: steps and command are required");
  if (cluster.time) throw new UserError("explore needs the real clock, because the operator runs in real time");
  if (options.fault && options.step === undefined) throw new UserError("to choose a fault, choose its step too");
  if (options.keep && !options.fault) throw new UserError("to keep a cluster, choose a fault");
  // In the operator's scripts, `~` is a folder of its own.
  refuseOwnKubeconfig(options.command.map(String), process.platform === "win32" ? undefined : "/dev/null");
}

/** A step's faults run while the next step makes its clean runs, which mostly wait. */
async function exploreSteps(
  session: ExploreSession,
  start: StepStart,
  [step, ...laterSteps]: readonly StepFile[],
  [progress, ...laterProgress]: readonly ExploredStep[],
): Promise<void> {
  if (!step) return;
  const explorer = new StepExplorer(session, start, step, progress);
  const getsFaults = session.options.step === undefined || laterSteps.length === 0;
  let result: StepStart;
  try {
    result = await explorer.runCleanly(getsFaults);
  } catch (error) {
    if (!(error instanceof UnexploredError)) throw error;
    session.addUnexplored(step.name, error.message, error.log);
    progress.state = "done";
    session.options.onProgress?.(progress);
    return;
  }
  await Promise.all([getsFaults && explorer.injectFaults(), exploreSteps(session, result, laterSteps, laterProgress)]);
}

function createReport(session: ExploreSession, steps: readonly ExploredStep[], cause: string): ExploreReport {
  for (const { name, state } of steps) if (state !== "done") session.addUnexplored(name, cause);
  if (session.connection === "awaited" && !session.unexplored.some(({ reason }) => reason === NOT_CONNECTED))
    session.addUnexplored(steps[0].name, NOT_CONNECTED);
  for (const [fault, { step, subject }] of session.suspects)
    session.addUnexplored(step, `a difference is still unconfirmed: ${subject}`, "", fault);
  const inOrder = <T extends { step: string }>(items: readonly T[]): T[] =>
    steps.flatMap(({ name }) => items.filter(({ step }) => step === name));
  const outcomes = inOrder([...session.findings.values()]);
  const findings = outcomes.filter(({ note }) => !note);
  const coverage = session.unexplored.length > 0 ? "incomplete" : "passed";
  return {
    result: findings.length > 0 ? "findings" : coverage,
    quietMs: session.quietMs,
    steps,
    findings,
    notes: outcomes.filter(({ note }) => note),
    unexplored: inOrder(session.unexplored),
    kubeconfigFile: session.kept?.fork.kubeconfigFile,
  };
}

export async function exploreOperator(cluster: Cluster, options: ExploreOptions): Promise<ExploreReport> {
  checkOptions(cluster, options);
  const files = readSteps(options.steps, options.step?.toString());
  for (const file of files) await checkStep(file);
  const steps = files.map(
    ({ name }): ExploredStep => ({ name, state: "waiting", faults: [], explored: 0, irregular: [] }),
  );
  // Stopping this fork stops all the others.
  const root = await cluster.fork(ROOT_FORK);
  const end = new AbortController();
  const session = new ExploreSession(options, end.signal);
  const interrupt = (): void => end.abort("the exploration was interrupted");
  const timer = options.timeoutMs && setTimeout(() => end.abort("the time limit was reached"), options.timeoutMs);
  options.signal?.addEventListener("abort", interrupt);
  if (options.signal?.aborted) interrupt();
  try {
    await exploreSteps(session, { cluster: root, names: NO_NAMES }, files, steps);
  } catch (error) {
    if (error instanceof NotConnectedError) {
      session.addUnexplored((steps.find(({ state }) => state !== "done") ?? steps[0]).name, NOT_CONNECTED, error.log);
      end.abort("the exploration has stopped, because the operator opens no watch");
    } else if (!end.signal.aborted) throw error;
  } finally {
    // Only the first reason counts. Without an earlier one, nothing else can have left a step unfinished.
    end.abort("an earlier step has no clean result");
    clearTimeout(timer);
    options.signal?.removeEventListener("abort", interrupt);
    await session.endAllRuns();
    if (!session.kept) await root.stop();
  }
  return createReport(session, steps, end.signal.reason);
}
