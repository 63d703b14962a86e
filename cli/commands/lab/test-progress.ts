/** Shows what `mockube lab test` is doing, on standard error. */
import type { Lab } from "../../../labs/definition/format.js";
import { dim, printStderr } from "../../output/print.js";

const REMINDER_MS = 15_000;

interface TestProgress {
  update(lab: Lab, activity: string): void;
  finish(lab: Lab): void;
}

/** Prints a line when a lab starts, and its latest activity at intervals. */
export function createTestProgress(labs: readonly Lab[]): TestProgress {
  const activities = new Map<Lab, string>();
  const timers = new Map<Lab, NodeJS.Timeout>();

  function start(lab: Lab): void {
    const startedAt = performance.now();
    printStderr(dim(`… ${lab.name} (${labs.indexOf(lab) + 1} of ${labs.length})`));
    const remind = (): void => {
      const seconds = Math.round((performance.now() - startedAt) / 1000);
      printStderr(dim(`… ${lab.name} (${seconds} s): ${activities.get(lab)}`));
    };
    timers.set(lab, setInterval(remind, REMINDER_MS).unref());
  }

  return {
    update(lab, activity) {
      if (!activities.has(lab)) start(lab);
      activities.set(lab, activity);
    },
    finish: (lab) => clearInterval(timers.get(lab)),
  };
}
