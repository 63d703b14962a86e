/**
 * Implements `mockube up`. With --detach, the command starts itself again as a background process. In that process
 * `launcher` is set: it is the channel to the foreground command, which prints the report and exits.
 */

import { rm } from "node:fs/promises";
import path from "node:path";
import type { Command } from "commander";
import { openAuditLog } from "../../../cluster/audit/flags.js";
import { describeAllAssumptions } from "../../../cluster/evidence/assumption-report.js";
import { limitHeapGrowth, releaseMemoryWhenIdle } from "../../../cluster/gc-tuning.js";
import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { createControllerFilter } from "../../../cluster/options/controller-names.js";
import { toClusterOptions } from "../../../cluster/options/flags/cluster-options.js";
import type { FlagValues } from "../../../cluster/options/flags/types.js";
import { shortestStopFor } from "../../../cluster/options/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../../cluster/options/launcher-settings.js";
import { folderInUseError, isFolderInUse } from "../../../cluster/state/folder-lock.js";
import { makeFolder, removeEmptyFolders } from "../../../cluster/state/make-folder.js";
import { describeLockHolder } from "../../../cluster/state/process-file.js";
import { SimulatedOwnersError } from "../../../cluster/state/real-images-file.js";
import { type StartSettings, writeUpOptions } from "../../../cluster/state/up-options.js";
import { describeError, UserError } from "../../../host/user-error.js";
import { SLOW_PODMAN_NOTICE } from "../../../runtimes/oci/slow-podman.js";
import { StorageError } from "../../../storage/index.js";
import { assertPortFree, type ClusterPage, serveClusterPage } from "../../../ui/server/index.js";
import { separateClusterCommand } from "../../advice/separate-cluster.js";
import { findLauncher, type Launcher, startDetached } from "../../background/detach.js";
import { recordIdentity } from "../../background/process-identity.js";
import { acquireStartLock } from "../../background/start-lock.js";
import { anonymousAccessWarning } from "../../flags/cluster-flags.js";
import { formatFlags, planUp, type UpFlags, type UpPlan } from "../../flags/up-plan.js";
import { createLog } from "../../output/log.js";
import { print, printJson, printStderr, warn, warnInLines } from "../../output/print.js";
import { createSpinner, type Spinner } from "../../output/spinner.js";
import { probePipe } from "../../process/broken-pipe.js";
import { needsUserNamespace, rerunInUserNamespace } from "../../process/real-images.js";
import { RELAYED_SIGTERM } from "../../process/signals.js";
import {
  assertFreeForKind,
  markForKind,
  removeStaleKindMarker,
  withKindSettings,
} from "../../selection/kind-marker.js";
import { pruneRegistry, registerCluster, unregisterCluster } from "../../selection/registry.js";
import type { ClusterStatus, StartReport } from "../../selection/status.js";
import { findMissingClasses } from "../data/storage-classes.js";
import { watchForMissingDefaultClass } from "./default-class-notice.js";
import { ignoredByExistingCluster, ignoredEnvironment, ignoredInMemory, missingMappings } from "./ignored-flags.js";
import { readUpInputs, readUpRequest } from "./request.js";
import { readRequestedSettings, withCreationSettings } from "./settings.js";
import { UpShutdown } from "./shutdown.js";
import { buildStatus, downCommandLine, formatSummary } from "./summary.js";

export function runUp(command: Command): Promise<void> {
  const launcher = findLauncher();
  return up(command, launcher).catch(launcher?.fail);
}

async function up(command: Command, launcher: Launcher | undefined): Promise<void> {
  const inputs = await readUpInputs(command, launcher);
  const releaseStartLock = await acquireStartLock(
    inputs.flags.memory ? inputs.flags.kubeconfig : inputs.state,
    launcher,
  );
  const plan = planUp(readUpRequest(inputs));
  const { flags } = plan;
  if (flags.internalKubeconfig && !flags.san?.length)
    throw new UserError("--internal-kubeconfig requires --san NAME, the name by which other containers reach this one");
  if (await reuseRunning(plan, launcher)) return;
  const { forKind } = command.opts();
  if (forKind) assertFreeForKind(flags.state);
  // Refuse before a log or a folder is created. The start lock keeps other commands out until the cluster has the folder's lock.
  if (!flags.memory && isFolderInUse(flags.state))
    return reuseRunningOrThrow(folderInUseError(flags.state), plan, launcher);
  if (flags.detach && !launcher) {
    // The background process takes the lock itself, because it can outlive this one.
    releaseStartLock();
    return upDetached(flags, inputs.config);
  }
  if (needsUserNamespace(flags) && !launcher) {
    releaseStartLock();
    return rerunInUserNamespace(flags, inputs.config, RELAYED_SIGTERM);
  }

  if (forKind) markForKind(flags.state, inputs.config);
  else if (flags.name) removeStaleKindMarker(flags.state);
  try {
    await runCluster(plan, launcher, releaseStartLock);
  } catch (error) {
    if (forKind) removeStaleKindMarker(flags.state);
    await reuseRunningOrThrow(error, plan, launcher);
  }
}

/**
 * Handles a failed run. A process that does not share the start lock, such as a program that uses the library, may have started the
 * cluster first, which --if-not-running accepts.
 */
async function reuseRunningOrThrow(error: unknown, plan: UpPlan, launcher: Launcher | undefined): Promise<void> {
  const { flags } = plan;
  const isLocked = error instanceof StorageError && error.code === "locked";
  const isPortTaken = (error as NodeJS.ErrnoException).code === "EADDRINUSE";
  if ((isLocked || isPortTaken) && (await reuseRunning(plan, launcher))) return;

  if (isLocked) throw new UserError(ignoredEnvironment(plan)[0] ?? describeLocked(plan));
  if (error instanceof SimulatedOwnersError)
    throw new SimulatedOwnersError(error.subject, separateClusterCommand(plan));
  const resumed = formatFlags(plan.resumedFlags);
  if (resumed)
    warn(`${flags.name ?? "the cluster"} has saved options, which flags override and --config replaces: ${resumed}`);
  throw isPortTaken ? withPortAdvice(error as PortError, plan) : error;
}

interface PortError extends Error {
  readonly port?: number;
  readonly flag?: string;
}

/** The listeners that every cluster has. A named cluster picks free ports for them. */
const PORT_FLAGS = [
  ["port", "--port"],
  ["dnsPort", "--dns-port"],
  ["pagePort", "--page-port"],
] as const;

function withPortAdvice(error: PortError, plan: UpPlan): Error {
  const [, flag] = PORT_FLAGS.find(([key]) => plan.flags[key] === error.port) ?? [];
  if (!flag || error.flag) return error;
  const problem = describeError(Object.assign(error, { flag }));
  if (plan.flags.name) return error;
  return new UserError(`${problem}, or start a separate cluster on free ports: ${separateClusterCommand(plan)}`);
}

function describeLocked(plan: UpPlan): string {
  const { flags } = plan;
  return flags.name
    ? `the cluster ${flags.name} is already running: add --if-not-running to use it, or stop it with \`${downCommandLine(flags)}\``
    : `${flags.state} is in use by ${describeLockHolder(flags.state)}: stop that one with \`${downCommandLine(flags)}\`, or start a separate cluster: ${separateClusterCommand(plan)}`;
}

/** With --if-not-running, reports the cluster and returns true if it is already running. */
async function reuseRunning(plan: UpPlan, launcher?: Launcher): Promise<boolean> {
  if (!plan.flags.ifNotRunning) return false;
  const { reportIfRunning } = await import("./running.js");
  const report = await reportIfRunning(plan);
  if (!report) return false;
  if (launcher) launcher.reportReady(report);
  else printReport(report, plan.flags);
  return true;
}

async function upDetached(flags: UpFlags, config: FlagValues | undefined): Promise<void> {
  if (flags.memory && !flags.kubeconfig)
    throw new UserError("--detach with --memory requires --kubeconfig FILE, for `mockube down --kubeconfig FILE`");
  const progress = await createSpinner(flags.json);
  const result = await startDetached(
    flags.memory ? undefined : path.resolve(flags.state),
    config,
    progress.fail,
    undefined,
    flags,
  );
  if (typeof result === "number") process.exitCode = result;
  else printReport(result, flags, progress);
}

function printReport({ status, summary, wasRunning }: StartReport, { json }: UpFlags, progress?: Spinner): void {
  // scripts/start.mjs sets this mark, so that its installation and build are not counted.
  const buildMs = performance.getEntriesByName("mockube-built").at(0)?.startTime ?? 0;
  const seconds = (process.uptime() - buildMs / 1000).toFixed(2);
  if (json) printJson(JSON.stringify(status));
  else {
    if (!wasRunning) progress?.done(`mockube is ready (Kubernetes ${status.kubernetesVersion}, ${seconds} s)`);
    print(...summary);
  }
}

/** Starts the cluster in this process, reports it, waits until it should stop, and shuts it down. */
async function runCluster(plan: UpPlan, launcher: Launcher | undefined, releaseStartLock: () => void): Promise<void> {
  const { flags } = plan;
  // Listen early, so that Ctrl-C during startup also stops the cluster cleanly.
  const shutdown = new UpShutdown(flags);

  // Hash the files before the cluster reads them, so that an edit in between counts as a change.
  const requested = await readRequestedSettings(plan);
  const options = withKindSettings(withLocalIngress(await toClusterOptions(flags, warn)));
  if (flags.memory) warn(...ignoredInMemory(plan));
  const createdFolders = await createRequiredFolders(flags);
  const audit = await openAuditLog(flags, warn);
  const progress = await createSpinner(flags.json);
  // Import the cluster code lazily, because `--detach` and `--if-not-running` may not need it.
  const { startCluster } = await import("../../../cluster/index.js");

  // The notices of the start follow its summary, except the one that says why it takes long.
  const notices: string[] = [];
  let onNotice = (notice: string): void => {
    if (notice !== SLOW_PODMAN_NOTICE) notices.push(notice);
    else if (launcher) launcher.announce(notice);
    else warn(notice);
  };
  let cluster: Cluster;
  let page: ClusterPage | undefined;
  const pageAddress = { host: flags.pageHost, port: flags.pagePort };
  const markCodeLoaded = limitHeapGrowth();
  try {
    if (flags.page) await assertPortFree(pageAddress);
    cluster = await startCluster({
      ...options,
      dns: { ...options.dns, print: (level, line) => printStderr(`[${level.toUpperCase()}] ${line}`) },
      shortestStopMs: shortestStopFor(options),
      audit: audit.settings,
      requests: false,
      page: () => page?.url,
      lifecycle: shutdown.lifecycle,
      log: await createLog(flags.logLevel),
      onProgress: progress.step,
      onNotice: (notice) => onNotice(notice),
      onStateLost: (error) => shutdown.markStateLost(error),
    });
  } catch (error) {
    progress.fail();
    warn(...notices);
    await removeEmptyFolders(createdFolders);
    await audit.close();
    throw error;
  }

  if (!flags.memory) recordIdentity(flags.state);
  const ignoredFlags = await ignoredByExistingCluster(plan, cluster, options.nodePools);
  const settings = cluster.isNew
    ? requested
    : withCreationSettings(requested, plan.record.settings, ignoredFlags.length === 0);
  try {
    if (!flags.memory) recordOptions(plan, settings);
    if (flags.internalKubeconfig && flags.san) {
      const { writeInternalKubeconfig } = await import("./internal-kubeconfig.js");
      await writeInternalKubeconfig(flags.internalKubeconfig, cluster.kubeconfig, flags.san[0]);
    }
    if (flags.page) page = await serveClusterPage(cluster, pageAddress);
  } catch (error) {
    progress.fail();
    await cluster.stop();
    throw error;
  }

  const status = buildStatus(cluster, plan, page, launcher?.logPath);
  if (!flags.memory || launcher) registerCluster(status);
  shutdown.markReady(cluster, { ...status, settings });
  const report = { status, summary: await formatSummary(cluster, plan, status) };
  if (!launcher) printReport(report, flags, progress);
  warn(...notices, ...anonymousAccessWarning(flags), ...ignoredFlags, ...missingMappings(plan));
  onNotice = warn;
  await warnAboutStorageClasses(plan, cluster, options);
  if (launcher && flags.memory) await warnOfOtherClusters(flags, status);
  launcher?.reportReady(report);
  // An abandoned cluster stops at once, so the next command must not find it running.
  if (!launcher?.isAbandoned()) releaseStartLock();

  markCodeLoaded();
  releaseMemoryWhenIdle();
  probePipe();
  await shutdown.untilTriggered(launcher);
  try {
    await shutdown.exportBeforeExit(cluster);
  } finally {
    page?.close();
    await shutdown.stop(cluster);
    warnInLines(describeAllAssumptions(cluster));
    await audit.close();
  }

  // Prune the registry of clusters, so that entries for temporary state folders do not accumulate.
  pruneRegistry();
  if (!launcher || !flags.memory) return;
  unregisterCluster(status);
  // The log of a cluster in memory is a temporary file.
  await rm(launcher.logPath, { force: true });
}

/** In the environment `local`, Ingresses are published together with Services. */
const withLocalIngress = (options: ClusterOptions): LauncherOptions =>
  options.environment === "local" && options.publishNodePorts
    ? { ...options, [LAUNCHER_SETTINGS]: { opensLocalIngress: true } }
    : options;

/** Creates the folders that the flags refer to. Returns the new ones, so that a failed start can remove them. */
async function createRequiredFolders(flags: UpFlags): Promise<string[]> {
  const requiredFolders = [
    !flags.memory && flags.state,
    flags.exportOnExit,
    flags.kubeconfig && path.dirname(path.resolve(flags.kubeconfig)),
  ];
  const createdFolders: string[] = [];
  for (const folder of requiredFolders) {
    if (folder) createdFolders.unshift(...(await makeFolder(path.resolve(folder))));
  }
  return createdFolders;
}

/** Warns about missing storage classes, now or when a claim needs the default class. */
async function warnAboutStorageClasses(plan: UpPlan, cluster: Cluster, options: ClusterOptions): Promise<void> {
  if (plan.flags.from !== undefined) warn(...(await findMissingClasses(cluster)));
  const isControllerEnabled = createControllerFilter(options.controllers ?? true);
  if (isControllerEnabled("persistentvolume")) watchForMissingDefaultClass(cluster, "up", warn);
}

/**
 * Saves the options in the state folder. A failure is not fatal: even on a full disk the cluster must start, so that
 * the user can delete objects.
 */
function recordOptions({ flags, record }: UpPlan, settings: StartSettings): void {
  try {
    writeUpOptions(flags.state, { ...record, settings });
  } catch (error) {
    warn(`the options of ${flags.name ?? "the cluster"} were not saved: ${(error as Error).message}`);
  }
}

/** If the default context name was taken, another cluster in this kubeconfig may still be running. */
async function warnOfOtherClusters(flags: UpFlags, ownStatus: ClusterStatus): Promise<void> {
  if (ownStatus.context === "mockube") return;
  const { findInMemory } = await import("../../selection/find.js");
  const otherClusters = await findInMemory(flags.kubeconfig ?? "", (pid) => pid !== process.pid);
  for (const { context, status } of otherClusters) {
    if (status.log)
      warn(`the cluster of context ${context} is still running: repeat \`${downCommandLine(flags)}\` to stop it too`);
  }
}
