/** Tracks the progress in each lab with files in its state folder, which can be read without starting its cluster. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import { completionOf } from "../../ui/protocol/completion.js";
import type { LabStanding } from "../../ui/protocol/course.js";
import type { Lab } from "../definition/format.js";
import type { Progress, StepProgress } from "./progress.js";
import { PROGRESS_FILE, stateFolder } from "./state-folder.js";

const FILE = "done";

/** Marks a lab as finished. `desk` is the folder with the learner's files, and its parent is the lab's state folder. */
export const markDone = ({ desk }: Pick<Progress, "desk">): Promise<void> =>
  writeFile(path.join(path.dirname(desk), FILE), "");

const readProgress = (lab: Lab): StepProgress | undefined =>
  unlessThrows(() => JSON.parse(readFileSync(path.join(stateFolder(lab), PROGRESS_FILE), "utf8")) as StepProgress);

/** The mark outlasts a restart of the lab. In a folder without it, the progress decides. */
export function isLabDone(lab: Lab): boolean {
  if (existsSync(path.join(stateFolder(lab), FILE))) return true;
  const progress = lab.exam ? undefined : readProgress(lab);
  return progress ? completionOf(progress, lab.steps.length).isFinished : false;
}

/** Writes the lab's progress file. Errors are ignored, because only the list of labs reads it. */
export const copyProgress = (lab: Lab, progress: StepProgress): Promise<void> =>
  writeFileAtomic(path.join(stateFolder(lab), PROGRESS_FILE), JSON.stringify(progress)).catch(() => {});

export function readStanding(lab: Lab): Pick<LabStanding, "status" | "stepsDone" | "canResume" | "lastUsed"> {
  const canResume = existsSync(path.join(stateFolder(lab), "files"));
  const progress = readProgress(lab);
  const stepsDone = progress && !lab.exam ? completionOf(progress, lab.steps.length).stepsDone : undefined;
  const lastUsed = unlessThrows(() => statSync(path.join(stateFolder(lab), PROGRESS_FILE)).mtimeMs);
  if (isLabDone(lab)) return { status: "finished", stepsDone, canResume, lastUsed };
  if (!canResume) return { status: "notStarted", canResume };
  return { status: progress?.isExamOver ? "notPassed" : "started", stepsDone, canResume, lastUsed };
}
