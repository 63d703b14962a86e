/** Implements `mockube lab test`. Loaded on demand, to keep other commands fast. */
import { UserError } from "../../../host/user-error.js";
import { BUILT_IN, readEntry } from "../../../labs/definition/catalog.js";
import { isBuiltIn, type Lab } from "../../../labs/definition/format.js";
import { imagesOf, readImage } from "../../../labs/definition/images.js";
import type { FindSandbox } from "../../../labs/engine/machine.js";
import { type LabReport, playAll } from "../../../labs/play/index.js";
import { listHostCommands, reviewLab } from "../../../labs/play/review.js";
import type { ClassConditions } from "../../../labs/play/stage.js";
import { linesOf, print, warn } from "../../output/print.js";
import { createLocalSandboxFactory } from "./sandbox.js";
import { createTestProgress } from "./test-progress.js";

export interface LabTestFlags {
  readonly solutions?: boolean;
  /** False with `--no-class`. */
  readonly class: boolean;
}

async function localClassConditions(findSandbox: FindSandbox): Promise<ClassConditions> {
  const openSandbox = await findSandbox();
  if (typeof openSandbox !== "string") return { openSandbox };
  warn(`testing for a class without terminals: ${openSandbox}`);
  return {};
}

const OUTCOMES = [
  "passed",
  "passed with warnings",
  "started, but had no solution to test",
  "started, but had no check",
  "had an error in the setup",
  "failed",
] as const;
type LabOutcome = (typeof OUTCOMES)[number];
const MARKS: Partial<Record<LabOutcome, string>> = { "had an error in the setup": "!", failed: "✗" };

function outcomeOf({ steps }: Lab, { problems, warnings }: LabReport, hasSetupError: boolean): LabOutcome {
  if (problems.length > 0) return "failed";
  if (hasSetupError) return "had an error in the setup";
  const checkedSteps = steps.filter(({ checks }) => checks.length > 0);
  if (checkedSteps.length === 0) return "started, but had no check";
  if (checkedSteps.some(({ solution }) => !solution)) return "started, but had no solution to test";
  return warnings.length > 0 ? "passed with warnings" : "passed";
}

function formatSummary(labs: readonly Lab[], outcomes: readonly LabOutcome[], unreadableCount: number): string[] {
  const lines = OUTCOMES.flatMap((outcome) => {
    const names = labs.filter((_, i) => outcomes[i] === outcome).map(({ name }) => name);
    return names.length > 0 ? `${names.length} ${outcome}: ${names.join(", ")}` : [];
  });
  return unreadableCount > 0 ? [...lines, `${unreadableCount} could not be read`] : lines;
}

export async function testLabs(names: readonly string[], flags: LabTestFlags): Promise<void> {
  const entries = await Promise.all((names.length > 0 ? names : [BUILT_IN]).map(readEntry));
  const unreadable = entries.flatMap(({ problems }) => problems);
  const labs = entries.flatMap((entry) => entry.labs);
  if (labs.length === 0) throw new UserError(unreadable.flat());
  warn(...unreadable.flat());
  let sandbox: ReturnType<FindSandbox> | undefined;
  const findSandbox = () => (sandbox ??= createLocalSandboxFactory());
  const testsClass = flags.class && !labs[0].lacksHostShell;
  const classConditions = testsClass ? await localClassConditions(findSandbox) : undefined;
  // Playing the whole course twice takes minutes, and test/labs/play.system.test.ts plays it alone.
  const isClassEnough = flags.solutions && testsClass && names.length === 0;
  if (isClassEnough)
    warn(`playing the built-in labs only as in a class: add the argument ${BUILT_IN} to play them alone too`);
  const progress = createTestProgress(labs);
  const failedSetups = new Set<Lab>();
  const reports = playAll(labs, {
    isQuick: flags.solutions,
    classConditions,
    isClassEnough,
    findSandbox,
    onProgress: progress.update,
    onSetupFailure: (lab) => failedSetups.add(lab),
  });

  async function printReport(lab: Lab, index: number): Promise<LabOutcome> {
    const { problems, warnings } = await reports[index].finally(() => progress.finish(lab));
    for (const name of imagesOf(lab)) await readImage(lab, name).catch(({ message }) => warnings.push(message));
    warnings.push(...reviewLab(lab));
    const hostCommands = isBuiltIn(lab) ? [] : await listHostCommands(lab);
    const findings = [...problems, ...warnings.map((warning) => `warning: ${warning}`), ...hostCommands];
    const outcome = outcomeOf(lab, { problems, warnings }, failedSetups.has(lab));
    print(`${MARKS[outcome] ?? "✓"} ${lab.name}`, ...findings.flatMap(linesOf).map((line) => `    ${line}`));
    return outcome;
  }

  const outcomes = await Promise.all(labs.map(printReport));
  print("", ...formatSummary(labs, outcomes, unreadable.length));
  const failed = unreadable.length + outcomes.filter((outcome) => outcome === "failed").length;
  if (failed > 0) throw new UserError(`${failed} of ${labs.length + unreadable.length} labs failed`);
}
