import { type Lab, LESSONS, labFoldersIn, readLab, sortLabs } from "../../labs/definition/format.js";

/** Loads the built-in labs in course order. Throws if one is broken. */
export const builtInLabs = async (): Promise<readonly Lab[]> =>
  sortLabs(await Promise.all((await labFoldersIn(LESSONS)).map(readLab)));
