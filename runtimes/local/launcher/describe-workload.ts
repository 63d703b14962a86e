/** Describes the process of `mockube run WORKLOAD`, which is always the user's own command. */
import type { LocalDescription, LocalStart } from "./description.js";
import { reachUsersCommand, viewForUsersCommand } from "./machine-view.js";
import { argumentsOf } from "./plan.js";
import { describePodContext, rewriteVolumePaths } from "./pod-context.js";

export function describeWorkload(start: LocalStart): LocalDescription {
  const { container, settings } = start;
  const view = viewForUsersCommand(start, { wantsOwnTmp: false });
  const pod = describePodContext(start, settings.namespace ?? "", view.paths.reachInVariables(process.env));
  const args = settings.args === false ? [] : argumentsOf(container);
  return {
    argv: [...reachUsersCommand(start, view), ...args.map((word) => rewriteVolumePaths(start, word))],
    env: pod.env,
    workingDir: view.workingDir,
    stdin: "inherit",
    files: [...view.files, ...pod.files],
    mounts: [...view.mounts, ...pod.mounts],
    machineAccess: view.machineAccess,
    isolatesProcesses: false,
    needsFreePorts: false,
    keptFolders: view.keptFolders,
    notice: view.notice,
  };
}
