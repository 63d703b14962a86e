/**
 * The learners that a class has ever had. The roster lists them, and each learner's folder also says whose it is. So a
 * folder stays with its student if the roster is deleted, or if a start ends before it has saved the roster.
 */
import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import { parseJsonRecord } from "../../host/files/json-record.js";
import { describeLearner, type KnownLearner, type LearnerName } from "./names.js";
import type { Roster } from "./roster.js";

export const OWNER_FILE = "learner.json";

export const learnerFolder = (classFolder: string, id: string): string => path.join(classFolder, "learners", id);

export const listLearnerIds = (classFolder: string): Promise<string[]> =>
  readdir(path.join(classFolder, "learners")).catch(() => []);

const readOwnerFile = (folder: string): Promise<string> =>
  readFile(path.join(folder, OWNER_FILE), "utf8").catch(() => "");

/** Errors are ignored, because the roster has the same facts, and a class must resume on a full disk. */
export async function recordOwner(classFolder: string, { id, name, listed, isNameExact }: KnownLearner): Promise<void> {
  const folder = learnerFolder(classFolder, id);
  const text = JSON.stringify({ name, listed, isNameExact });
  if (text !== (await readOwnerFile(folder)))
    await writeFileAtomic(path.join(folder, OWNER_FILE), text).catch(() => {});
}

/** Returns the learners of earlier runs, the most recent last. */
export async function readKnownLearners(classFolder: string, roster: Roster | undefined): Promise<KnownLearner[]> {
  const inRoster = roster?.ports ?? [];
  const ids = await listLearnerIds(classFolder);
  const others: KnownLearner[] = [];
  for (const id of ids.filter((id) => !inRoster.some((learner) => learner.id === id))) {
    const { name, listed, isNameExact } =
      parseJsonRecord<KnownLearner>(await readOwnerFile(learnerFolder(classFolder, id))) ?? {};
    if (name ?? listed) others.push({ id, name, listed, isNameExact });
  }
  return [...others, ...inRoster];
}

/** Returns the known learners who still have a folder, but are not among `learners`. */
export const findLeftOut = (
  classFolder: string,
  known: readonly KnownLearner[],
  learners: readonly LearnerName[],
): KnownLearner[] =>
  known.filter(
    ({ id }) => !learners.some((learner) => learner.id === id) && existsSync(learnerFolder(classFolder, id)),
  );

export function describeLeftOut(leftOut: readonly KnownLearner[]): string[] {
  if (leftOut.length === 0) return [];
  const count = leftOut.length === 1 ? "a learner" : `${leftOut.length} learners`;
  return [
    `the list leaves out ${count} with saved work: ${leftOut.map(describeLearner).join("; ")}`,
    "their links are closed and their results are not exported. To get both back, restart with a list that has them as shown here",
    `their folders are named: ${leftOut.map(({ id }) => id).join("; ")}`,
  ];
}
