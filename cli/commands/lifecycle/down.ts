import path from "node:path";
import { Command, Option } from "commander";
import { homeKubeconfig, kubeconfigFiles, kubectlFiles } from "../../../client/kubeconfig/locations.js";
import { isFolderInUse } from "../../../cluster/state/folder-lock.js";
import { readProcessFile } from "../../../cluster/state/process-file.js";
import { isSameFolder } from "../../../host/local-machine.js";
import { UserError } from "../../../host/user-error.js";
import { describeProcess, hasRecordedIdentity, isStillRunning } from "../../background/process-identity.js";
import { LIFECYCLE_TIMEOUT_MS, waitUntil } from "../../background/wait.js";
import { formatStateFlag } from "../../flags/common.js";
import { confirm, isInteractive } from "../../output/confirm.js";
import { print, printStderr, warn, warnInLines } from "../../output/print.js";
import type { DownOptions } from "../../selection/ambiguity.js";
import { controlRequest } from "../../selection/control-request.js";
import {
  type FoundCluster,
  findCluster,
  findClusterAtServer,
  findInMemory,
  findSurroundingCluster,
} from "../../selection/find.js";
import { addLifecycleFlags, hasSelection, type LifecycleFlags } from "../../selection/flags.js";
import { describeKnownClusters } from "../../selection/known-clusters.js";
import { holdsOnlyRegistry, unregisterCluster } from "../../selection/registry.js";

type DownFlags = LifecycleFlags & DownOptions;

export function downCommand(): Command {
  return addLifecycleFlags(new Command("down").description("stop a cluster, and optionally delete it"))
    .addOption(
      new Option(
        "--delete",
        "also delete the cluster's objects, volumes and snapshots, and remove it from kubeconfigs",
      ).conflicts("kubeconfig"),
    )
    .option(
      "--force",
      "stop even if the data of a pod cannot be saved, give real containers and local programs only two seconds, and kill a cluster that does not respond",
    )
    .option("-y, --yes", "delete without asking for confirmation")
    .addHelpText(
      "after",
      `
Without a flag that selects a cluster, it stops the one in the default state
folder. It refuses to do so while kubectl uses another mockube.

Examples:
  $ mockube down
  $ mockube down --name e2e
  $ mockube down --state ./cluster --delete --yes
`,
    )
    .action(down);
}

/** Throws unless the user agrees to delete the cluster. */
async function confirmDeletion(state: string): Promise<void> {
  const note = await describeOtherContext(state);
  if (!isInteractive()) {
    const message = `cannot ask for confirmation without a terminal: add --yes to delete the cluster in ${state}`;
    throw new UserError(note ? `${message}. ${note}` : message);
  }
  const question = `Delete the cluster in ${state}, with its volumes and snapshots?`;
  await confirm(note ? `${note}. ${question}` : question, "nothing was deleted");
}

async function down(flags: DownFlags, command: Command): Promise<void> {
  const state = path.resolve(flags.state);
  const surrounding = await findSurroundingCluster(command, flags);
  if (surrounding)
    throw new UserError(
      `kubectl uses ${surrounding.name}, which stops when ${surrounding.end}. If you mean the cluster in ${state}, add ${formatStateFlag(state)}`,
    );
  if (!hasSelection(command, flags)) await (await import("../../selection/ambiguity.js")).refuseToGuess(state, flags);
  let cluster = await findCluster(command, flags);
  if (flags.delete && !flags.yes && cluster.status.status !== "absent") {
    await confirmDeletion(state);
    // The cluster's status may have changed while the user was answering.
    cluster = await findCluster(command, flags);
  }

  // Let a cluster that is still starting finish before stopping it.
  await waitUntil(async () => {
    if (cluster.status.status === "starting") cluster = await findCluster(command, flags);
    return cluster.status.status !== "starting";
  }, LIFECYCLE_TIMEOUT_MS);

  if (cluster.status.status === "absent") {
    print(`there is no cluster in ${state}`);
    return printStderr(...describeKnownClusters());
  }
  if (flags.kubeconfig !== undefined) return stopByKubeconfig(flags.kubeconfig, cluster, flags);
  if (cluster.status.status !== "stopped") await stop(cluster, flags);
  else if (!flags.delete) print("mockube is not running");
  if (flags.delete) await deleteAndReport(state);
}

/**
 * Returns a note if kubectl's current context points to a different cluster, because the user may have meant to delete
 * that one. Otherwise returns "".
 */
async function describeOtherContext(state: string): Promise<string> {
  const { findCurrentContext } = await import("../../../client/kubeconfig/contexts.js");
  const { name, folder } = findCurrentContext(kubectlFiles()) ?? {};
  if (!name || (folder !== undefined && isSameFolder(folder, state))) return "";
  return `kubectl's current context, ${name}, points to another cluster${folder ? ` (${folder})` : ""}`;
}

/**
 * Stops a detached in-memory cluster, which can be found only through its kubeconfig. If several clusters share the
 * file, each call stops one.
 */
async function stopByKubeconfig(file: string, current: FoundCluster, { force }: DownFlags): Promise<void> {
  const { readContexts, useContext } = await import("../../../client/kubeconfig/contexts.js");
  const config = readContexts(file);
  const currentPid = config.contexts.find(({ name }) => name === config.current)?.owner?.pid;
  const otherClusters = currentPid === undefined ? [] : await findInMemory(file, (pid) => pid !== currentPid);
  const otherDetachedClusters = otherClusters.filter(({ status }) => status.log !== undefined);

  const target = current.status.status === "stopped" ? otherDetachedClusters.shift() : current;
  if (!target) return print("mockube is not running");
  // A cluster that does not respond cannot report its process.
  await stop({ ...target, status: { pid: currentPid, ...target.status } }, { force });

  // Make the next running cluster current, so that repeating the command stops it.
  const [next] = otherDetachedClusters;
  if (!next) return;
  await useContext(file, next.context);
  print(`switched to context ${next.context}, whose cluster is still running: repeat this command to stop it`);
}

async function stop(cluster: FoundCluster, flags: Pick<DownFlags, "force" | "delete">): Promise<void> {
  const outcome = await stopCluster(cluster, flags);
  if (outcome === "killed") print(`killed process ${cluster.status.pid}, which did not respond`);
  print("mockube has stopped");
}

export async function stopCluster(
  { status: { status, pid, state, url, error }, access, process: description }: FoundCluster,
  flags: Pick<DownFlags, "force" | "delete">,
): Promise<"stopped" | "killed"> {
  const location = state === undefined ? `at ${url}` : `in ${state}`;
  const name = pid ? `the cluster ${location} (process ${pid})` : `the cluster ${location}`;
  if (!access && status === "running") throw new UserError(`${name} belongs to a lab or a program: stop that instead`);
  if (!access) return killUnresponsive(name, { pid, state, error }, flags);

  const graceful = !flags.force && !flags.delete;
  if (graceful) await announceWait(access);
  const route = graceful ? "stop" : `stop?force=true&delete=${flags.delete === true}`;
  const { code, body } = await controlRequest(access, "POST", route);
  if (code !== 200) throw new UserError(`${name} is still running: ${body.message ?? `it responded with ${code}`}`);

  const hasStopped = async (): Promise<boolean> => {
    if (isStillRunning(pid, description)) return false;
    if (state === undefined)
      return (await findClusterAtServer(access).catch(() => undefined))?.status.status === "stopped";
    return hasReleasedFolder(pid, state);
  };
  warnInLines(body.assumptions);
  for (const notice of body.discards ?? []) warn(notice);
  if (body.notice) warn(body.notice);
  if (body.warning && !flags.delete) warn(body.warning);
  if (!(await waitUntil(hasStopped, LIFECYCLE_TIMEOUT_MS)))
    throw new UserError(`${name} has not stopped after ${LIFECYCLE_TIMEOUT_MS / 1000} s`);
  if (body.hasLostData && graceful) process.exitCode = 1;
  return "stopped";
}

/** Names the pods that get time to save. */
async function announceWait(access: NonNullable<FoundCluster["access"]>): Promise<void> {
  const { code, body } = await controlRequest(access, "GET", "stop");
  if (code === 200 && body.message) warn(body.message);
}

/** A different PID also counts: a supervisor has already restarted the cluster in a new process. */
function hasReleasedFolder(pid: number | undefined, state: string): boolean {
  const holderPid = readProcessFile(state)?.pid;
  return (holderPid !== undefined && holderPid !== pid) || !isFolderInUse(state);
}

async function killUnresponsive(
  name: string,
  { pid, state, error }: Partial<FoundCluster["status"]>,
  { force }: Pick<DownFlags, "force">,
): Promise<"killed"> {
  const problem = `${name} does not respond${error ? ` (${error})` : ""}`;
  if (!pid || state === undefined || !hasRecordedIdentity(pid, state)) {
    const reason = force ? ", and its process cannot be verified as this cluster's `mockube up`" : "";
    throw new UserError(`${problem}${reason}: end its process yourself`);
  }
  if (!force) throw new UserError(`${problem}: add --force to kill its process`);

  const description = describeProcess(pid);
  try {
    // A blocked event loop never runs the handler of SIGTERM.
    process.kill(pid, "SIGKILL");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "ESRCH") throw new UserError(`cannot kill process ${pid} (${code}): end it yourself`);
  }
  const hasStopped = async (): Promise<boolean> => !isStillRunning(pid, description) && hasReleasedFolder(pid, state);
  if (!(await waitUntil(hasStopped, LIFECYCLE_TIMEOUT_MS)))
    throw new UserError(`process ${pid} was killed, but ${state} is still in use`);
  return "killed";
}

async function deleteAndReport(state: string): Promise<void> {
  const { deleteCluster } = await import("../../../cluster/state/delete.js");
  // Also clean the default kubeconfigs, because a state folder may have no record of the kubeconfigs that name it.
  const defaultKubeconfigs = [...kubeconfigFiles(process.env.KUBECONFIG), homeKubeconfig()];
  const { kubeconfigs, keptEntries } = await deleteCluster(
    state,
    defaultKubeconfigs.map((file) => path.resolve(file)),
  );
  unregisterCluster({ state });
  const others = keptEntries.filter((name) => !holdsOnlyRegistry(path.join(state, name)));
  print(
    ...kubeconfigs.map(({ file, contexts }) => `removed ${contexts.join(", ")} from ${file}`),
    `deleted the cluster in ${state}`,
    ...(others.length > 0 ? [`kept other files there: ${others.join(", ")}`] : []),
  );
}
