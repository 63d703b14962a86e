/** Names what a fork or a snapshot cannot keep of containers and of faults, and says what to do. */

import type { RerunReason } from "../../containers/contract/index.js";
import { DATABASES } from "../../containers/databases/index.js";
import type { PodLoss } from "../../kubelet/containers/container-access.js";
import type { LocalProcess } from "../../runtimes/local/local-process.js";
import { CARRIED_FILE_LIMITS } from "../../simulation/files/quota.js";
import type { FaultOptions } from "../faults/index.js";
import type { MachineFault } from "../faults/machines/options.js";
import { launcherSettings } from "../options/launcher-settings.js";
import type { PlaneWith } from "../plane/types.js";

const IN_COPY = "in a fork or after a restore";
const MISSING = `will be missing ${IN_COPY}`;
const FILE_LIMITS = `${CARRIED_FILE_LIMITS.paths / 1000},000 paths or ${CARRIED_FILE_LIMITS.bytes / 2 ** 20} MiB`;

const RERUN_REASONS: Readonly<Record<RerunReason, string>> = {
  files: `more than ${FILE_LIMITS} have changed outside its volumes. Put those files on a volume`,
  kernel: "it has changed a mount, a kernel setting or a network interface",
  attached: "a client has attached to its standard input",
  starting: "its postStart hook is still running. Wait until the pod is ready",
  process: "its script has a socket or a removed file open, or runs in a chroot or in a DEBUG or RETURN trap",
};

function describeLoss({ pod, container, loss }: PodLoss): string {
  const place = `container ${container} of pod ${pod}`;
  switch (loss.kind) {
    case "rerun":
      return `${place} will run its command again ${IN_COPY}, and repeat what it has done, because ${RERUN_REASONS[loss.reason]}`;
    case "command":
      return `${loss.name}, which is running in ${place}, has changed files or sent a request, and will start again ${IN_COPY}. If it ends by itself, wait for that first`;
    case "input":
      return `${loss.name}, which is running in ${place}, will start again ${IN_COPY}, without the input that it has read so far. If it ends by itself, wait for that first`;
    case "module":
      return `the module of ${place} will start again ${IN_COPY}, without what it has in memory. To keep that, have it read its state from a volume`;
    case "process":
      return `the process ${loss.name}, which a client has started in ${place}, ${MISSING}. Start it again there, or from the container's command`;
    case "kernel":
      return `the change that a client has made to ${loss.path} in ${place} ${MISSING}. Make it again there`;
    case "files":
      return `clients have changed more than ${FILE_LIMITS} outside the volumes of ${place}, so some changes, such as ${loss.path}, ${MISSING}. To keep them, write them to a volume`;
  }
}

/** A local program starts again in every copy. Only what that repeats or loses is named. */
function describeProgramLosses({
  description,
  owner,
  listeningPorts,
  stoppedServer,
  hasStartScript,
}: LocalProcess): string[] {
  const { image, pod } = description;
  const place = `container ${image?.container} of pod ${image?.namespace}/${pod}`;
  const database = DATABASES.find((facts) => facts.image === image?.database);
  const losses: string[] = [];
  if (database?.crashLoss && listeningPorts.length > 0 && !stoppedServer)
    losses.push(
      `${database.product} in ${place} is copied while it runs, so it will start as after a crash ${IN_COPY}: ${database.crashLoss}`,
    );
  // Unfinished work has a notice of its own.
  if (hasStartScript && !owner.config.isExpectedToExit)
    losses.push(
      `${place} will run its start script again ${IN_COPY}. Move a step that must run only once to an init container or a Job`,
    );
  return losses;
}

export function describeContainerLosses({ config, components }: PlaneWith<"config" | "components">): string[] {
  if (launcherSettings(config.options).omitsInterruptedWork) return [];
  const simulated = components.pods?.kubelet.containerAccess.listLosses().map(describeLoss) ?? [];
  const local = components.pods?.mappedImages.listCopiedProcesses().flatMap(describeProgramLosses) ?? [];
  return [...new Set([...simulated, ...local])];
}

/** The state of a node is in the API, and a kill is over at once. A restore leaves the API server and its faults alone. */
function isLost(options: FaultOptions | MachineFault, copy: "fork" | "restore"): boolean {
  if (options.partition !== undefined || options.freeze !== undefined) return true;
  return copy === "fork" && (options.node ?? options.powerOff ?? options.kill) === undefined;
}

export function describeLostFaults({ config, api }: PlaneWith<"config" | "api">, copy: "fork" | "restore"): string[] {
  const faults = api.faults.listInForce();
  if (faults.length === 0 || launcherSettings(config.options).omitsInterruptedWork) return [];
  const consequence =
    copy === "fork"
      ? "a fork will not have it. Add it again in the fork"
      : "a restore will end it. Add it again after the restore";
  return faults
    .filter(({ options }) => isLost(options, copy))
    .map(({ options }) => `the fault ${JSON.stringify(options)} is in force, but ${consequence}`);
}
