import path from "node:path";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";
import { type Lab, labReference } from "../definition/format.js";
import type { Progress } from "./progress.js";
import { stateFolder } from "./state-folder.js";

/** Keeps the learner's `--state`. Without it, `--again` would discard other work in the lab's default folder. */
export function restartCommand(lab: Lab, { desk }: Pick<Progress, "desk">): string {
  const state = path.dirname(desk);
  const stateFlag = state === stateFolder(lab) ? "" : ` --state ${quoteForHostShell(state)}`;
  return `mockube lab start ${quoteForHostShell(labReference(lab))}${stateFlag} --again`;
}
