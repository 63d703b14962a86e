/** Finds the scenarios of a repository, in course order. It reads nothing outside the repository's folder. */
import { existsSync } from "node:fs";
import { readdir, readFile, realpath } from "node:fs/promises";
import path from "node:path";
import { decodeText } from "../../api/kinds/text.js";
import { isRecord } from "../../api/machinery/exact.js";
import { describeError, UserError } from "../../host/user-error.js";
import { resolveWithin } from "./folder.js";
import type { ImportPhrases } from "./phrases.js";
import type { LeftOutScenario } from "./report.js";
import { INDEX, oneLine } from "./scenario.js";

const STRUCTURE = "structure.json";
const MAX_STRUCTURE_BYTES = 2 ** 20;

export interface CourseItem {
  /** Relative to the repository. */
  readonly folder: string;
  /** These replace the scenario's own. */
  readonly title?: string;
  readonly description?: string;
}

function parseStructure(text: string, parent: string, phrases: ImportPhrases): CourseItem[] {
  const structure: unknown = JSON.parse(text);
  const items = isRecord(structure) ? structure.items : undefined;
  if (!Array.isArray(items)) throw new UserError(phrases.wrongType("items"));
  return items.map((item: unknown, i) => {
    if (!isRecord(item) || typeof item.path !== "string") throw new UserError(phrases.wrongType(`items[${i}].path`));
    return { folder: path.join(parent, item.path), title: oneLine(item.title), description: oneLine(item.description) };
  });
}

/** Returns undefined if the folder has no structure.json. Throws a UserError if that file is not valid. */
async function readStructure(root: string, folder: string, phrases: ImportPhrases): Promise<CourseItem[] | undefined> {
  const name = path.join(folder, STRUCTURE);
  const found = await resolveWithin(root, name);
  if (!found?.stats.isFile()) return undefined;
  try {
    if (found.stats.size > MAX_STRUCTURE_BYTES) throw new UserError(phrases.largeStructure);
    return parseStructure(decodeText(await readFile(found.file)), folder, phrases);
  } catch (error) {
    throw new UserError(phrases.invalidStructure(name, describeError(error)));
  }
}

async function listSubfolders(root: string, folder: string): Promise<CourseItem[]> {
  const entries = await readdir(path.join(root, folder), { withFileTypes: true });
  return entries
    .flatMap((entry) => (entry.isDirectory() && !/^\.|^node_modules$/.test(entry.name) ? entry.name : []))
    .sort(new Intl.Collator("en", { numeric: true }).compare)
    .map((name) => ({ folder: path.join(folder, name) }));
}

/** Yields each scenario below `folder` that is not among the `chosen` folders. */
async function* findUnchosen(
  repository: string,
  chosen: ReadonlySet<string>,
  phrases: ImportPhrases,
  { folder, reason }: LeftOutScenario,
): AsyncGenerator<LeftOutScenario> {
  const location = path.join(repository, folder);
  const entries = await readdir(location, { withFileTypes: true }).catch(() => []);
  const hasIndex = entries.some(({ name }) => name === INDEX);
  if (hasIndex && !chosen.has(folder)) yield { folder: location, reason };
  const reasonBelow = chosen.has(folder) ? phrases.belowScenario(path.join(location, INDEX)) : reason;
  for (const { name } of entries.filter((entry) => entry.isDirectory())) {
    // An index.json among a scenario's assets is data.
    if (name === ".git" || name === "node_modules" || (hasIndex && name === "assets")) continue;
    yield* findUnchosen(repository, chosen, phrases, {
      folder: path.join(folder, name),
      reason: name.startsWith(".") ? phrases.hidden : reasonBelow,
    });
  }
}

/** A scenario that is listed twice keeps its first position. `leftOut` also has the listed paths that lead to none. */
export async function findScenarios(repository: string, phrases: ImportPhrases) {
  const root = await realpath(repository);
  const scenarios: CourseItem[] = [];
  const leftOut: LeftOutScenario[] = [];
  const visited = new Set<string>();

  /** Returns whether the item leads to a scenario, or has been seen before. */
  async function visit(item: CourseItem): Promise<boolean> {
    const found = await resolveWithin(root, item.folder);
    if (!found?.stats.isDirectory()) return false;
    if (visited.has(found.file)) return true;
    visited.add(found.file);
    const folder = path.relative(root, found.file);
    if (existsSync(path.join(found.file, INDEX))) {
      scenarios.push({ ...item, folder });
      return true;
    }

    const listed = await readStructure(root, folder, phrases);
    let hasScenario = false;
    for (const child of listed ?? (await listSubfolders(root, folder))) {
      if (await visit(child)) hasScenario = true;
      else if (listed) leftOut.push({ folder: path.join(repository, child.folder), reason: phrases.noScenario });
    }
    return hasScenario;
  }

  await visit({ folder: "." });
  const chosen = new Set(scenarios.map(({ folder }) => folder));
  for await (const scenario of findUnchosen(repository, chosen, phrases, { folder: "", reason: phrases.unlisted }))
    leftOut.push(scenario);
  return { scenarios, leftOut };
}
