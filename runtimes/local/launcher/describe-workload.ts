/** Describes the process of `mockube run WORKLOAD`. It is the user's own command, unless the manifest gives it code. */

import path from "node:path";
import { withoutGuardVariables } from "../../../client/kubeconfig/guards.js";
import { UserError } from "../../../host/user-error.js";
import type { LocalDescription, LocalStart } from "./description.js";
import { suppliesCode } from "./interpreters.js";
import {
  type ImageFolders,
  type MachineView,
  reachUsersCommand,
  viewForManifestCommand,
  viewForUsersCommand,
} from "./machine-view.js";
import { namesProgram } from "./named-program.js";
import { argumentsOf } from "./plan.js";
import { describePodContext, isInVolume, rewriteVolumePaths } from "./pod-context.js";

/** A workload's process gets no folder of the image, and works in `cwd`. */
const NO_IMAGE_FOLDERS: ImageFolders = {
  workingDir: "/",
  hasWorkingDir: false,
  isDataFolder: false,
  isRootReadOnly: false,
};

function chooseView(start: LocalStart, args: readonly string[]): MachineView {
  const sources = {
    isInVolume: (file: string) => path.posix.isAbsolute(file) && isInVolume(start, file),
    // The standard input is the user's terminal.
    hasStdin: false,
  };
  const isManifestCommand = suppliesCode(start.argv, args, sources) || namesProgram(start, NO_IMAGE_FOLDERS, args);
  if (isManifestCommand && start.settings.network === undefined)
    throw new UserError(
      "the container's arguments are a command or script, which would reach this machine's servers at localhost. To run it, choose --network pod or --network host, and add --cwd-access write if it must change your files. To run only your own command, pass --no-args",
    );
  return isManifestCommand && start.settings.cwdAccess !== "write"
    ? viewForManifestCommand(start, NO_IMAGE_FOLDERS, start.argv[0])
    : viewForUsersCommand(start, { wantsOwnTmp: false });
}

export function describeWorkload(start: LocalStart): LocalDescription {
  const { container, settings } = start;
  const args = settings.args === false ? [] : argumentsOf(container);
  const view = chooseView(start, args);
  const pod = describePodContext(
    start,
    settings.namespace ?? "",
    view.paths.reachInVariables(withoutGuardVariables(process.env)),
  );
  return {
    argv: [...reachUsersCommand(start, view), ...args.map((word) => rewriteVolumePaths(start, word))],
    env: pod.env,
    workingDir: view.workingDir,
    stdin: "inherit",
    files: [...view.files, ...pod.files],
    mounts: [...view.mounts, ...pod.mounts],
    machineAccess: view.machineAccess,
    isolatesProcesses: false,
    keptFolders: view.keptFolders,
    notice: view.notice,
  };
}
