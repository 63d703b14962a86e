/** Builds the command that starts a stopped cluster as it last ran. */
import { findCurrentContext } from "../../client/kubeconfig/contexts.js";
import { readUpOptions } from "../../cluster/state/up-options.js";
import { advisedCommand } from "../advised-command.js";
import { isFolderInUse } from "../lifecycle/ownership.js";
import { FREE_PORTS } from "./plan.js";
import { describeOmitted, formatPastableFlags, withoutSharedResources } from "./separate-cluster.js";

/** A named cluster resumes with its saved options. Any other cluster needs its flags again. */
export function describeResumeCommand(state: string, { needsFreePorts = false } = {}): string {
  const { lastStart = {}, saved } = readUpOptions(state) ?? {};
  const flags = saved ? {} : lastStart;
  const kept = needsFreePorts ? { ...withoutSharedResources(flags), ...FREE_PORTS } : flags;
  return `\`${advisedCommand("up", { state }, formatPastableFlags(kept))}\`${describeOmitted(flags, kept)}`;
}

/** Completes the error about a refused connection. Returns "" unless `mockube up` has saved that cluster, and it is stopped. */
export function adviseResuming(kubeconfigs: readonly string[]): string {
  const state = findCurrentContext(kubeconfigs)?.folder;
  return state && readUpOptions(state) && !isFolderInUse(state)
    ? `. If you have stopped it, start it again with ${describeResumeCommand(state)}`
    : "";
}
