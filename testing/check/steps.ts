/** Words the steps of a rehearsal. Pure. */
import type { Step } from "./record.js";

const NAMES = {
  install: "installed",
  upgrade: "upgraded",
  uninstall: "removed it",
  restart: "restarted the pods",
  test: "ran the Helm tests",
};

export const describeStep = (step: Step): string =>
  step.type === "self-upgrade" ? `upgraded it to itself as ${step.version}` : NAMES[step.type];
