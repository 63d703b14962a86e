/** Implements `mockube lab test`. Loaded on demand, to keep other commands fast. */
import { UserError } from "../../client/user-error.js";
import { BUILT_IN, readEntry } from "../../labs/engine/catalog.js";
import { isBuiltIn } from "../../labs/engine/format.js";
import { imagesOf, readImage } from "../../labs/engine/images.js";
import type { FindSandbox } from "../../labs/engine/machine.js";
import { playAll } from "../../labs/play/index.js";
import { listHostCommands, reviewLab } from "../../labs/play/review.js";
import type { ClassConditions } from "../../labs/play/stage.js";
import { requirePosixShell } from "../../testing/process/posix-shell.js";
import { createLocalSandboxFactory } from "../class/sandbox.js";
import { linesOf, print, warn } from "../print.js";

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

export async function testLabs(names: readonly string[], flags: LabTestFlags): Promise<void> {
  requirePosixShell("mockube lab test");
  const entries = await Promise.all((names.length > 0 ? names : [BUILT_IN]).map(readEntry));
  const unreadable = entries.flatMap(({ problems }) => problems);
  const labs = entries.flatMap((entry) => entry.labs);
  if (labs.length === 0) throw new UserError(unreadable.flat());
  warn(...unreadable.flat());
  let sandbox: ReturnType<FindSandbox> | undefined;
  const findSandbox = () => (sandbox ??= createLocalSandboxFactory());
  const classConditions = flags.class ? await localClassConditions(findSandbox) : undefined;
  // Playing the whole course twice takes minutes, and test/labs/play.system.test.ts plays it alone.
  const isClassEnough = flags.solutions && flags.class && names.length === 0;
  if (isClassEnough)
    warn(`playing the built-in labs only as in a class: add the argument ${BUILT_IN} to play them alone too`);
  const options = { isQuick: flags.solutions, classConditions, isClassEnough, findSandbox };
  let failed = unreadable.length;
  for (const [i, report] of playAll(labs, options).entries()) {
    const { problems, warnings } = await report;
    for (const name of imagesOf(labs[i])) await readImage(labs[i], name).catch(({ message }) => warnings.push(message));
    warnings.push(...reviewLab(labs[i]));
    const hostCommands = isBuiltIn(labs[i]) ? [] : await listHostCommands(labs[i]);
    if (problems.length > 0) failed++;
    const findings = [...problems, ...warnings.map((warning) => `warning: ${warning}`), ...hostCommands];
    print(
      `${problems.length > 0 ? "✗" : "✓"} ${labs[i].name}`,
      ...findings.flatMap(linesOf).map((line) => `    ${line}`),
    );
  }
  if (failed > 0) throw new UserError(`${failed} of ${labs.length + unreadable.length} labs failed`);
}
