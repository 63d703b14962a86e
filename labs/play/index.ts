/**
 * Tests labs by running their solutions and checks, both for a single learner ("alone") and under the restrictions of a
 * class.
 */
import { createLimiter } from "../../client/limiter.js";
import { isDone } from "../engine/check.js";
import type { Lab } from "../engine/format.js";
import { beginStep } from "../engine/steps.js";
import { type ClassConditions, type LabStage, withStage } from "./stage.js";
import { testHalfFinished, testOtherAnswers, testSolution } from "./step.js";

/** The time that a step's checks get to pass. It is ample, because the cluster's clock skips idle time. */
const CHECK_TIMEOUT_MS = 10_000;
/** One lab can proceed while the other waits for its commands. */
const CONCURRENT_LABS = 2;

interface PlayOptions {
  readonly timeoutMs?: number;
  /** Plays only the solutions. */
  readonly isQuick?: boolean;
  /** The conditions of a class on this machine. Without them, the lab is only played alone. */
  readonly inClass?: ClassConditions;
}

interface LabReport {
  readonly problems: string[];
  /** Findings that do not fail the test. */
  readonly warnings: string[];
}

function describeConditions(inClass: ClassConditions | undefined): string {
  if (!inClass) return "";
  return inClass.sandbox ? ", in a class" : ", in a class without terminals, where checks cannot read learners' files";
}

/** Plays all steps in a new cluster, either alone or in a class. */
async function playOnce(lab: Lab, { timeoutMs = CHECK_TIMEOUT_MS, isQuick, inClass }: PlayOptions): Promise<LabReport> {
  const problems: string[] = [];
  const warnings: string[] = [];
  const conditions = describeConditions(inClass);
  async function playSteps(stage: LabStage): Promise<void> {
    let { session } = stage;
    for (const [i, step] of lab.steps.entries()) {
      session = await beginStep(session, i);
      const trial = { ...stage, session, step, timeoutMs };
      const withLocation = (finding: string): string => `${lab.name}, step ${i + 1}${conditions}: ${finding}`;
      if (await isDone(step, session)) problems.push(withLocation("its checks pass before anything is done"));
      if (!isQuick) problems.push(...(await testOtherAnswers(trial)).map(withLocation));
      const halfFinishedProblems = isQuick ? [] : await testHalfFinished(trial);
      const solutionProblems = await testSolution(trial);
      problems.push(...solutionProblems.map(withLocation));
      // If the solution fails even from a clean start, its failures after partial work add nothing.
      if (solutionProblems.length === 0) warnings.push(...halfFinishedProblems.map(withLocation));
    }
  }
  await withStage(lab, inClass, playSteps).catch(({ message }: Error) => {
    problems.push(`${lab.name}${conditions}: ${message}`);
  });
  return { problems, warnings };
}

/** Tests a lab. Problems in a class are reported only if the lab works alone. */
export async function playLab(lab: Lab, options: PlayOptions = {}): Promise<LabReport> {
  const { inClass, isQuick } = options;
  if (!inClass) return playOnce(lab, options);
  const classReport = await playOnce(lab, { ...options, isQuick: true });
  // A class is the stricter setting, so it is enough for a quick test.
  if (isQuick && classReport.problems.length === 0) return classReport;
  const { problems, warnings } = await playOnce(lab, { ...options, inClass: undefined });
  if (problems.length > 0) return { problems, warnings };
  if (inClass.sandbox) return { problems: classReport.problems, warnings };
  // The lab may still work on a machine that has a sandbox.
  return { problems, warnings: [...warnings, ...classReport.problems] };
}

export function playAll(labs: readonly Lab[], options?: PlayOptions): readonly Promise<LabReport>[] {
  const schedule = createLimiter(CONCURRENT_LABS);
  return labs.map((lab) => schedule(() => playLab(lab, options)));
}
