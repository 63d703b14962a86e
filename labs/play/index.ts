/**
 * Tests labs by running their solutions and checks, both for a single learner and under the restrictions of a class.
 */
import { createLimiter } from "../../client/helpers/limiter.js";
import type { Lab } from "../definition/format.js";
import { type FindSandbox, findSandboxFor } from "../engine/machine.js";
import type { LabSession } from "../engine/session.js";
import { beginStep } from "../engine/steps.js";
import { usesOnlySimulatedShell } from "../laptop/learner-home.js";
import { type ClassConditions, type LabFixture, needsRealTime, withLabFixture } from "./stage.js";
import { testAlternatives, testHalfFinished, testSolution, testUnsolved, testWrongAnswers } from "./step.js";

/** The time that a step's checks get to pass. It is ample, because the cluster's clock skips idle time. */
const CHECK_TIMEOUT_MS = 10_000;
/** The same in real time, which is enough for a CronJob that runs every minute. */
const REAL_TIME_CHECK_TIMEOUT_MS = 75_000;
/** The number of labs tested at once. With two, one can make progress while the other waits for its commands. */
const CONCURRENT_LABS = 2;

interface PlayOptions {
  /** How long a step's checks may take to pass. */
  readonly timeoutMs?: number;
  /** Whether to test only each step's main solution, and skip wrong, alternative and partial answers. */
  readonly isQuick?: boolean;
  /**
   * If set, the lab is also tested under the restrictions of `mockube class`. Otherwise it is tested only for a single
   * learner.
   */
  readonly classConditions?: ClassConditions;
  /** Whether a lab that passes in a class is not also played alone. */
  readonly isClassEnough?: boolean;
  readonly findSandbox?: FindSandbox;
  /** Called with what a lab is about to do. */
  readonly onProgress?: (lab: Lab, activity: string) => void;
  /** Called when a lab goes on after an error in its setup. */
  readonly onSetupFailure?: (lab: Lab) => void;
}

export interface LabReport {
  readonly problems: string[];
  /** Findings that do not fail the test. */
  readonly warnings: string[];
}

function describeConditions(inClass: ClassConditions | undefined): string {
  if (!inClass) return "";
  return inClass.openSandbox
    ? ", in a class"
    : ", in a class without terminals, where checks cannot read learners' files";
}

/** Tests all of a lab's steps in a new cluster, either for a single learner or under the restrictions of a class. */
async function playOnce(
  lab: Lab,
  {
    timeoutMs = needsRealTime(lab) ? REAL_TIME_CHECK_TIMEOUT_MS : CHECK_TIMEOUT_MS,
    isQuick,
    classConditions,
    onProgress,
    onSetupFailure,
  }: PlayOptions,
): Promise<LabReport> {
  const problems: string[] = [];
  const warnings: string[] = [];
  const conditions = usesOnlySimulatedShell(lab) ? "" : describeConditions(classConditions);
  const reportProgress = (step: number, activity: string): void =>
    onProgress?.(lab, `step ${step + 1} of ${lab.steps.length}, ${activity}`);

  async function playSteps(stage: LabFixture): Promise<void> {
    let session: LabSession = {
      ...stage.session,
      showsSetupOutput: true,
      onSetupProgress: (step, position) => reportProgress(step, `setup: ${position}`),
      onSetupWarning(step, message) {
        warnings.push(`${lab.name}, step ${step + 1}: ${message}`);
        onSetupFailure?.(lab);
      },
    };
    let deadEnds: string[] = [];
    for (const [i, step] of lab.steps.entries()) {
      session = await beginStep(session, i);
      reportProgress(i, "answers and checks");
      const trial = { ...stage, session, step, timeoutMs };
      const withLocation = (finding: string): string => `${lab.name}, step ${i + 1}${conditions}: ${finding}`;

      const hasChecks = step.checks.length > 0;
      problems.push(...(await testUnsolved(trial)).map(withLocation));
      const earlierDeadEnds = deadEnds;
      if (!isQuick) {
        const findings = [await testWrongAnswers(trial), await testAlternatives(trial)];
        deadEnds = findings.flatMap((found) => found.deadEnds).map(withLocation);
        problems.push(...findings.flatMap((found) => found.problems).map(withLocation));
      }
      if (hasChecks && !step.solution) {
        warnings.push(withLocation("it has no solution, so its checks were not seen to pass"));
        continue;
      }
      const halfFinishedProblems = isQuick || !hasChecks ? [] : await testHalfFinished(trial);
      const solutionProblems = await testSolution(trial);
      problems.push(...solutionProblems.map(withLocation));
      // Report failures after mistakes or partial work only if the solution works from a clean start. Otherwise they
      // would just repeat that problem.
      if (solutionProblems.length === 0) warnings.push(...earlierDeadEnds, ...halfFinishedProblems.map(withLocation));
    }
  }

  onProgress?.(lab, "starting its cluster");
  await withLabFixture(lab, classConditions, playSteps).catch(({ message }: Error) => {
    problems.push(`${lab.name}${conditions}: ${message}`);
  });
  return { problems, warnings };
}

/** Plays a lab once: with `sandbox: true`, it has the same machine and limits in a class, and Windows has no classes. */
const playInSandbox = (lab: Lab, options: PlayOptions): Promise<LabReport> =>
  findSandboxFor(lab, "en", options.findSandbox).then(
    (openSandbox) => playOnce(lab, { ...options, classConditions: { openSandbox } }),
    ({ message }: Error) => ({ problems: [message], warnings: [] }),
  );

/** Tests a lab. Problems under the restrictions of a class are reported only if the lab works for a single learner. */
export async function playLab(lab: Lab, options: PlayOptions = {}): Promise<LabReport> {
  const { classConditions, isClassEnough } = options;
  if (usesOnlySimulatedShell(lab)) return playInSandbox(lab, options);
  if (!classConditions) return playOnce(lab, options);
  const classReport = await playOnce(lab, { ...options, isQuick: true });
  if (isClassEnough && classReport.problems.length === 0) return classReport;

  const { problems, warnings } = await playOnce(lab, { ...options, classConditions: undefined });
  if (problems.length > 0) {
    const worksInClass = options.isQuick && classReport.problems.length === 0;
    return {
      problems: worksInClass ? [...problems, `${lab.name} works in a class, but not alone`] : problems,
      warnings,
    };
  }
  if (classConditions.openSandbox) return { problems: classReport.problems, warnings };
  // This machine has no sandbox, so report the problems in a class only as warnings. The lab may work on a machine that
  // has one.
  return { problems, warnings: [...warnings, ...classReport.problems] };
}

export function playAll(labs: readonly Lab[], options?: PlayOptions): readonly Promise<LabReport>[] {
  const schedule = createLimiter(CONCURRENT_LABS);
  return labs.map((lab) => schedule(() => playLab(lab, options)));
}
