/** Words the steps of a rehearsal. Pure. */
import type { Step } from "./record.js";

const NAMES = {
  install: "installed",
  upgrade: "upgraded",
  uninstall: "removed it",
  sync: "synced it again",
  restart: "restarted the pods",
  test: "ran the Helm tests",
};

export function describeStep(step: Step): string {
  if (step.type !== "self-upgrade") return NAMES[step.type];
  const appVersion = step.appVersion ? ` with appVersion ${step.appVersion}` : "";
  return `upgraded it to itself as ${step.version}${appVersion}`;
}
