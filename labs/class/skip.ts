/** Lets the teacher move a learner past a step, which then does not count as passed. */
import { UserError } from "../../host/user-error.js";
import { textsFor } from "../../ui/texts/class.js";
import { runHostScript } from "../commands/run.js";
import { nextStep } from "../engine/course.js";
import { currentStep, type LabSession } from "../engine/session.js";
import { prepareFileCommands, prependCommands } from "../engine/step-files.js";
import { QUIET_MS, waitForStep } from "../engine/steps.js";
import { type Notebook, recordSkip } from "./notes.js";

/** How long the cluster gets to act on a solution. */
const SETTLE_MS = 30_000;

interface SkipParts {
  readonly notebook: Notebook;
  loadSession(): Promise<LabSession>;
  reset(session: LabSession): Promise<LabSession>;
}

/** Runs the step's solution, because later steps build on it. Returns its error if it fails. */
async function applySolution(session: LabSession, { reset }: SkipParts): Promise<string | undefined> {
  const solution = currentStep(session)?.solution;
  if (!solution) return undefined;
  const restarted = await reset(session);
  const { home, commandEnvironment } = session;
  const commands = prependCommands(await prepareFileCommands(restarted), solution);
  const { exitCode, stderr } = await (home?.runAsLearner(commands) ?? runHostScript(commands, commandEnvironment));
  if (exitCode !== 0) return stderr.trim().split("\n").at(-1) || `exit code ${exitCode}`;
  await waitForStep(restarted, SETTLE_MS, QUIET_MS);
  return undefined;
}

/** Takes the index of the step to skip, so that a second click does not skip the next one. */
export async function skipStep(step: number, parts: SkipParts): Promise<void> {
  const { notebook, loadSession } = parts;
  const session = await loadSession();
  const texts = textsFor(session.progress.language);
  if (session.lab.exam) throw new UserError("an exam's tasks can be taken in any order, so none is skipped");
  if (session.progress.step !== step || !currentStep(session)) throw new UserError(texts.hasLeftStep);

  // Save this first. Once the solution has run, the step's check would pass, also after a crash.
  await notebook.save((notes) => recordSkip(notes, step));
  const failure = await applySolution(session, parts);
  // A broken step must not hold the learner back, who may also have gone on with `mockube lab next` in the meantime.
  const latest = await loadSession();
  if (latest.progress.step === step) await nextStep(latest);
  if (failure) throw new UserError(texts.skippedUnsolved(failure));
}
