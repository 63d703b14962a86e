/** Builds the command that starts a stopped cluster as it last ran. */

import { isDeepStrictEqual } from "node:util";
import { findCurrentContext } from "../../client/kubeconfig/contexts.js";
import { filterFlags } from "../../cluster/options/flags/values.js";
import { isFolderInUse } from "../../cluster/state/folder-lock.js";
import { readUpOptions } from "../../cluster/state/up-options.js";
import { clusterNameOf } from "../../host/named-clusters.js";
import { FREE_PORTS, savedFlagsOf } from "../flags/up-plan.js";
import { advisedCommand } from "./advised-command.js";
import { describeOmitted, formatPastableFlags, withoutSharedResources } from "./separate-cluster.js";

/** Repeats the flags of the last start that the cluster has not saved. */
export function describeResumeCommand(state: string, { needsFreePorts = false } = {}): string {
  const record = readUpOptions(state) ?? { lastStart: {} };
  const saved = savedFlagsOf(record, clusterNameOf(state) !== undefined);
  const flags = filterFlags(record.lastStart, (key) => !isDeepStrictEqual(record.lastStart[key], saved[key]));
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
