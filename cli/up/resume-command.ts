/** Builds the command that starts a stopped cluster as it last ran. */
import { findCurrentContext } from "../../client/kubeconfig/contexts.js";
import { readUpOptions } from "../../cluster/state/up-options.js";
import { advisedCommand } from "../advised-command.js";
import { formatPastableFlags } from "./separate-cluster.js";

/** A named cluster resumes with its saved options. Any other cluster needs its flags again. */
function resumeCommand(state: string): string {
  const { lastStart = {}, saved } = readUpOptions(state) ?? {};
  return advisedCommand("up", { state }, saved ? "" : formatPastableFlags(lastStart));
}

/** Completes the error about a refused connection. Returns "" unless `mockube up` has saved that cluster. */
export function adviseResuming(kubeconfigs: readonly string[]): string {
  const state = findCurrentContext(kubeconfigs)?.folder;
  return state && readUpOptions(state)
    ? `. If you have stopped it, start it again with \`${resumeCommand(state)}\``
    : "";
}
