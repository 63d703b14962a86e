/** Writes the labs for a folder of scenarios, and accounts for each scenario in it. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";
import { describeError, UserError } from "../../host/user-error.js";
import { createNewFolder, importScenario } from "./index.js";
import type { ImportPhrases } from "./phrases.js";
import { formatLeftOut, type ImportedLab, type ImportedLabs, summarizeLeftOut } from "./report.js";
import { findScenarios } from "./structure.js";

/** Names each lab after its scenario's folder, or after its whole path if two folders share a name. */
function nameLabs(folders: readonly string[]): string[] {
  // Some file systems ignore case.
  const baseNames = folders.map((folder) => path.basename(folder).toLowerCase());
  const taken = new Set<string>();
  return folders.map((folder, i) => {
    const isShared = baseNames.indexOf(baseNames[i]) !== baseNames.lastIndexOf(baseNames[i]);
    // A course does not list hidden folders.
    let name = (isShared ? folder.replaceAll(path.sep, "-") : path.basename(folder)).replace(/^\./, "_");
    while (taken.has(name.toLowerCase())) name += `-${i + 1}`;
    taken.add(name.toLowerCase());
    return name;
  });
}

/** A broken scenario does not stop the others. If none is left, throws a UserError and leaves no folder. */
export async function importCourse(source: string, target: string, phrases: ImportPhrases): Promise<ImportedLabs> {
  if (!existsSync(source)) throw new UserError(phrases.noIndex(source));
  const { scenarios, leftOut } = await findScenarios(source, phrases);
  if (scenarios.length === 0) throw new UserError([phrases.noIndex(source), ...leftOut.map(formatLeftOut)]);

  await createNewFolder(target, phrases);
  const names = nameLabs(scenarios.map(({ folder }) => folder));
  const labs: ImportedLab[] = [];
  for (const [i, { folder, ...titles }] of scenarios.entries()) {
    const from = path.join(source, folder);
    try {
      labs.push(await importScenario(from, path.join(target, names[i]), phrases, { ...titles, order: i + 1 }));
    } catch (error) {
      leftOut.push({ folder: from, reason: describeError(error) });
    }
  }
  if (labs.length === 0) {
    await rm(target, { recursive: true, force: true });
    throw new UserError(leftOut.map(formatLeftOut));
  }
  return { labs, leftOut };
}

/** Imports a folder that has an index.json. That file may be a stray one, so the scenarios below it are reported. */
export async function importOneScenario(source: string, target: string, phrases: ImportPhrases): Promise<ImportedLabs> {
  const { leftOut } = await findScenarios(source, phrases);
  const lab = await importScenario(source, target, phrases).catch((error: unknown) => {
    throw error instanceof UserError ? new UserError([...error.lines, ...summarizeLeftOut(leftOut, phrases)]) : error;
  });
  return { labs: [lab], leftOut };
}
