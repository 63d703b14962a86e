/** Tracks finished labs with a marker file in each lab's state folder. */

import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import path from "node:path";
import type { Lab } from "./format.js";
import type { Progress } from "./progress.js";

const FILE = "done";

/** Returns the default state folder of a lab. */
export const stateFolder = (lab: Pick<Lab, "name">): string => path.join(homedir(), ".mockube", "labs", lab.name);

/** Marks a lab as finished. `desk` is the folder with the learner's files, and its parent is the lab's state folder. */
export const markDone = ({ desk }: Pick<Progress, "desk">): Promise<void> =>
  writeFile(path.join(path.dirname(desk), FILE), "");

export const isLabDone = (lab: Pick<Lab, "name">): boolean => existsSync(path.join(stateFolder(lab), FILE));
