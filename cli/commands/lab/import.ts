/** Implements `mockube lab import`. Loaded on demand, to keep other commands fast. */

import { writeFile } from "node:fs/promises";
import path from "node:path";
import { escapeControlCharacters } from "../../../api/kinds/text.js";
import { importCourse, importOneScenario } from "../../../labs/import/course.js";
import { isScenario } from "../../../labs/import/index.js";
import { importPhrasesFor } from "../../../labs/import/phrases.js";
import { formatDetails, formatSummary } from "../../../labs/import/report.js";
import { quoteForHostShell } from "../../../testing/process/shell-quote.js";
import { print, warn } from "../../output/print.js";
import { createLocalSandboxFactory } from "./sandbox.js";

export async function importLab(source: string, target: string | undefined, language: string): Promise<void> {
  const phrases = importPhrasesFor(language);
  const folder = target ?? `${path.basename(path.resolve(source))}-lab`;
  const isCourse = !isScenario(source);
  const result = await (isCourse ? importCourse : importOneScenario)(source, folder, phrases);
  print(isCourse ? phrases.importedCourse(result.labs.length, folder) : phrases.imported(folder));
  print(...formatSummary(result, phrases));

  const reportFile = path.join(folder, "import-report.txt");
  const details = formatDetails(result, phrases).map((line) => `${escapeControlCharacters(line)}\n`);
  await writeFile(reportFile, details.join(""));
  // Without a slash, the name could be that of a built-in lab.
  const argument = quoteForHostShell(folder.includes("/") ? folder : `./${folder}`);
  print(phrases.details(reportFile), isCourse ? phrases.nextForCourse(argument) : phrases.next(argument));

  const sandbox = await createLocalSandboxFactory();
  if (typeof sandbox === "string") warn(phrases.noSandbox(sandbox));
}
