/** Tells the teacher of a failed setup once for each step, however many learners meet it. */
import { type Lab, labReference } from "../../../labs/definition/format.js";
import { quoteForHostShell } from "../../../testing/process/shell-quote.js";
import { linesOf, warn } from "../../output/print.js";

const REMINDER_MS = 30_000;

interface SetupWarnings {
  add(lab: Lab, step: number, message: string): void;
  /** While the class starts, says where the setup of an imported lab is, because it may hang for minutes. */
  trackProgress(lab: Lab, position: string): void;
  /** Until this is called, warnings are held back, because the learners' links would push them off the screen. */
  startPrinting(): void;
}

export function createSetupWarnings(): SetupWarnings {
  const reportedSteps = new Set<string>();
  const pendingLines: string[] = [];
  let isPrinting = false;
  let reminder: NodeJS.Timeout | undefined;
  let progress = "";
  return {
    add(lab, step, message) {
      const key = `${step} ${lab.folder}`;
      if (reportedSteps.has(key)) return;
      reportedSteps.add(key);
      pendingLines.push(
        `the setup of ${lab.name}, step ${step + 1}, had an error, so learners may be unable to solve the step:`,
        ...linesOf(message).map((line) => `  ${line}`),
        `  To repeat it, run \`mockube lab test ${quoteForHostShell(labReference(lab))}\``,
      );
      if (isPrinting) warn(...pendingLines.splice(0));
    },
    trackProgress(lab, position) {
      if (isPrinting || !lab.dialect) return;
      progress = `still starting: the setup of ${lab.name} has reached ${position}`;
      reminder ??= setInterval(() => warn(progress), REMINDER_MS).unref();
    },
    startPrinting() {
      clearInterval(reminder);
      isPrinting = true;
      warn(...pendingLines.splice(0));
    },
  };
}
