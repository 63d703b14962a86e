/** Puts together the labs of a course or class from the teacher's list: built-in labs, labs and folders of labs. */
import { existsSync } from "node:fs";
import path from "node:path";
import { MultilineError } from "../../api/kinds/text.js";
import { describeError, UserError } from "../../host/user-error.js";
import {
  findByReference,
  findLab,
  isBuiltIn,
  type Lab,
  LESSONS,
  labFolderOf,
  labFoldersIn,
  readLab,
  sortLabs,
} from "./format.js";

/** The entry of a list that stands for all built-in labs. */
export const BUILT_IN = "built-in";

export interface Catalog {
  /** The labs in course order. Their names are unique. */
  readonly labs: readonly Lab[];
  /** Why labs or entries of the list were left out. Each problem is a list of lines. */
  readonly problems: readonly (readonly string[])[];
}

/** Returns the folder of an entry that is one lab. A path that exists is never taken for a built-in lab's name. */
function labFolderOfEntry(entry: string): string | undefined {
  const isOwnPath = (entry.includes("/") || entry.includes(path.sep)) && existsSync(entry);
  return labFolderOf(isOwnPath ? path.resolve(entry) : entry);
}

/** Returns an entry in a form that does not depend on the working directory. */
export function absoluteEntry(entry: string): string {
  const folder = labFolderOfEntry(entry) ?? path.resolve(entry);
  return entry === BUILT_IN || isBuiltIn({ folder }) ? path.basename(entry) : folder;
}

/** Reads the labs that one entry stands for. A broken lab does not hide the others. */
export async function readEntry(entry: string): Promise<Catalog> {
  const problems: (readonly string[])[] = [];
  const leaveOut = (error: unknown): never[] => {
    problems.push(error instanceof MultilineError ? error.lines : [describeError(error)]);
    return [];
  };
  const isFolderOfLabs = entry === BUILT_IN || (!labFolderOfEntry(entry) && existsSync(entry));
  if (!isFolderOfLabs) return { labs: await findLab(entry).then((lab) => [lab], leaveOut), problems };

  const folders = await labFoldersIn(entry === BUILT_IN ? LESSONS : path.resolve(entry)).catch(leaveOut);
  if (folders.length + problems.length === 0)
    problems.push([`${entry} is not a lab, and has no labs: each lab is a folder with a lab.yaml`]);
  const labs: Lab[] = [];
  for (const folder of folders) labs.push(...(await readLab(folder).then((lab) => [lab], leaveOut)));
  return { labs: sortLabs(labs), problems };
}

/**
 * Reads a list. A lab that is listed twice keeps its first position, and a teacher's lab replaces the built-in one of
 * the same name. Throws if no lab is left.
 */
export async function readCatalog(entries: readonly string[] = [BUILT_IN]): Promise<Catalog> {
  const byName = new Map<string, Lab>();
  const problems: (readonly string[])[] = [];
  for (const entry of new Set(entries)) {
    const read = await readEntry(entry);
    problems.push(...read.problems);
    for (const lab of read.labs) {
      const earlier = byName.get(lab.name);
      if (!earlier || isBuiltIn(earlier)) byName.set(lab.name, lab);
      else if (!isBuiltIn(lab) && earlier.folder !== lab.folder)
        problems.push([`${lab.folder} is left out, because ${earlier.folder} has the same name: rename one of them`]);
    }
  }
  if (byName.size === 0) throw new UserError(problems.flat());
  return { labs: [...byName.values()], problems };
}

/** Finds the lab that a class has saved. If its folder has moved, takes the listed lab of the same name. */
export const findSavedLab = (reference: string, listed: readonly Lab[]): Promise<Lab> =>
  findByReference(reference).catch((error: unknown) => {
    const moved = listed.find((lab) => !isBuiltIn(lab) && lab.name === path.basename(reference));
    return moved ?? Promise.reject(error);
  });
