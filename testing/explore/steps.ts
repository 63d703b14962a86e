/** Reads the folder of steps. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { readManifestsAtPath } from "../../cluster/manifests/read.js";
import { describeCrlfScript } from "../../host/files/crlf.js";
import { UserError } from "../../host/user-error.js";

export interface StepFile {
  readonly name: string;
  readonly file: string;
  /** Absent for a manifest. */
  readonly command?: readonly string[];
}

const MANIFEST = /\.(ya?ml|json)$/;

function readStep(folder: string, name: string): StepFile {
  const file = path.resolve(folder, name);
  const stats = statSync(file);
  if (MANIFEST.test(name) || stats.isDirectory()) return { name, file };
  if (stats.mode & 0o100) return { name, file, command: [file] };
  if (name.endsWith(".sh")) return { name, file, command: ["sh", "-e", file] };
  throw new UserError(`the step ${name} must be a manifest, a .sh file or an executable`);
}

/** Refuses a broken file now, because the steps before it can take many minutes. */
export async function checkStep({ name, file, command }: StepFile): Promise<void> {
  if (!command && (await readManifestsAtPath(file)).length === 0)
    throw new UserError(`the step ${name} has no objects`);
  if (!command || !name.endsWith(".sh")) return;
  const [firstLine] = readFileSync(file, "utf8").split(/(?<=\n)/, 1);
  const problem = describeCrlfScript(`the step ${name}`, firstLine);
  if (problem) throw new UserError(problem);
}

/** Returns the steps in order, up to the one that `last` names. */
export function readSteps(folder: string, last?: string): StepFile[] {
  const names = readdirSync(folder).sort(new Intl.Collator("en", { numeric: true }).compare);
  const stray = names.find((name) => /^[^\d.]/.test(name) && (MANIFEST.test(name) || name.endsWith(".sh")));
  if (stray)
    throw new UserError(`${path.join(folder, stray)} would not be explored: number it, or move it to a subfolder`);
  const steps = names.filter((name) => /^\d/.test(name)).map((name) => readStep(folder, name));
  if (steps.length === 0) throw new UserError(`${folder} has no numbered steps, such as 1-create.yaml`);
  if (last === undefined) return steps;
  const chosen = steps.filter(
    ({ name }) => name === last || String(Number.parseInt(name, 10)) === last.replace(/^0+\B/, ""),
  );
  if (chosen.length !== 1)
    throw new UserError(`the step "${last}" must name one of: ${steps.map(({ name }) => name).join(", ")}`);
  return steps.slice(0, steps.indexOf(chosen[0]) + 1);
}
