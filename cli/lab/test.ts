/** Implements `mockube lab test`. Loaded on demand, to keep other commands fast. */
import { UserError } from "../../client/user-error.js";
import { builtInLabs, findLab } from "../../labs/engine/format.js";
import { playAll } from "../../labs/play/index.js";
import type { ClassConditions } from "../../labs/play/stage.js";
import { requirePosixShell } from "../../testing/process/posix-shell.js";
import { createLocalSandboxFactory } from "../class/sandbox.js";
import { linesOf, print, warn } from "../print.js";

export interface LabTestFlags {
  readonly solutions?: boolean;
  /** False with `--no-class`. */
  readonly class: boolean;
}

async function localClassConditions(): Promise<ClassConditions> {
  const openSandbox = await createLocalSandboxFactory();
  if (typeof openSandbox !== "string") return { openSandbox };
  warn(`testing for a class without terminals: ${openSandbox}`);
  return {};
}

export async function testLabs(names: readonly string[], flags: LabTestFlags): Promise<void> {
  requirePosixShell("mockube lab test");
  const labs = names.length > 0 ? await Promise.all(names.map(findLab)) : await builtInLabs();
  const classConditions = flags.class ? await localClassConditions() : undefined;
  let failed = 0;
  for (const [i, report] of playAll(labs, { isQuick: flags.solutions, classConditions }).entries()) {
    const { problems, warnings } = await report;
    if (problems.length > 0) failed++;
    const findings = [...problems, ...warnings.map((warning) => `warning: ${warning}`)];
    print(
      `${problems.length > 0 ? "✗" : "✓"} ${labs[i].name}`,
      ...findings.flatMap(linesOf).map((line) => `    ${line}`),
    );
  }
  if (failed > 0) throw new UserError(`${failed} of ${labs.length} labs failed`);
}
