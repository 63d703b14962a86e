/** Writes a lab from a Killercoda scenario. It runs nothing, and writes only into a folder that it has created. */

import { existsSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { UserError } from "../../host/user-error.js";
import { readLab } from "../definition/format.js";
import { convertScenario } from "./convert.js";
import { readScenarioFolder, textIn } from "./folder.js";
import { relocateImages } from "./images.js";
import type { ImportPhrases } from "./phrases.js";
import { findPlaceholders } from "./placeholders.js";
import type { ImportedLab } from "./report.js";
import { reviewScenario } from "./review.js";
import { INDEX, parseScenario, type Scenario, scriptsOf, textFilesOf } from "./scenario.js";

export async function createNewFolder(folder: string, phrases: ImportPhrases): Promise<void> {
  await mkdir(path.dirname(folder), { recursive: true });
  await mkdir(folder).catch((error: NodeJS.ErrnoException) => {
    throw error.code === "EEXIST" ? new UserError(phrases.exists(folder)) : error;
  });
}

export const isScenario = (folder: string): boolean => existsSync(path.join(folder, INDEX));

/** Returns what the teacher has to replace. Throws a UserError, and then leaves no lab. */
export async function importScenario(
  source: string,
  labFolder: string,
  phrases: ImportPhrases,
  { title, description, order }: Partial<Pick<Scenario, "title" | "description" | "order">> = {},
): Promise<ImportedLab> {
  const folder = isScenario(source) ? await readScenarioFolder(source, phrases) : undefined;
  if (!folder?.files.has(INDEX)) throw new UserError(phrases.noIndex(source));
  const { files } = folder;
  const scenario = {
    ...parseScenario(files, phrases),
    ...(title && { title }),
    ...(description && { description }),
    order,
  };
  const scripts = scriptsOf(scenario, files);
  const notes = [
    ...folder.notes,
    ...scenario.notes,
    ...reviewScenario(scenario, files, phrases),
    ...findPlaceholders(scenario, files, phrases),
  ];

  async function write(name: string, content: string | Buffer, mode?: number): Promise<void> {
    const file = path.join(labFolder, name);
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, content, { mode });
  }

  await createNewFolder(labFolder, phrases);
  try {
    for (const [name, { content, mode }] of files) {
      // A shell cannot read a script that was saved on Windows.
      const isScript = scripts.has(name) || name.endsWith(".sh");
      await write(`scripts/${name}`, isScript ? textIn(files, name) : content, mode);
    }
    for (const name of textFilesOf(scenario)) await write(`scripts/${name}`, relocateImages(files, name));
    const generated = convertScenario(scenario, files, path.basename(labFolder));
    for (const [name, text] of Object.entries(generated)) await write(name, text);
    await readLab(labFolder);
  } catch (error) {
    await rm(labFolder, { recursive: true, force: true });
    throw error;
  }
  return { folder: labFolder, notes };
}
