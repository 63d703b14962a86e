/** Implements `mockube up --if-not-running`. */
import path from "node:path";
import { useContext } from "../../client/kubeconfig/contexts.js";
import { writeKubeconfig } from "../../client/kubeconfig/index.js";
import { UserError } from "../../client/user-error.js";
import { readAdminConnection } from "../../cluster/state/admin-connection.js";
import { rememberKubeconfigs } from "../../cluster/state/kubeconfig-list.js";
import { resolveRelease } from "../../cluster/state/version-file.js";
import { findInFolder, findInMemory } from "../lifecycle/find.js";
import { isFolderInUse } from "../lifecycle/ownership.js";
import { describeStatus } from "../lifecycle/status.js";
import type { ClusterStatus, StartReport } from "../lifecycle/types.js";
import { LIFECYCLE_TIMEOUT_MS, waitUntil } from "../lifecycle/wait.js";
import { warn } from "../print.js";
import { formatFlags, type UpFlags, type UpPlan } from "./plan.js";
import { downCommandLine } from "./summary.js";

/**
 * Returns the report of a running cluster, first waiting for a start or stop to finish. `wasLocked` means that another
 * process has locked the state folder, even if it has not written its status yet.
 */
export async function reportIfRunning(
  { flags, changedFlags }: UpPlan,
  wasLocked = false,
): Promise<StartReport | undefined> {
  const status = flags.memory ? await reuseInMemory(flags) : await reuseInFolder(flags, wasLocked);
  if (!status) return undefined;

  // Warn about the requested options that the running cluster does not have.
  const { kubernetesVersion, featureGates } = flags;
  const hasOtherVersion = kubernetesVersion !== undefined && kubernetesVersion !== status.kubernetesVersion;
  const hasOtherGates =
    !flags.memory && !hasOtherVersion && resolveRelease(flags.state, { featureGates }) !== resolveRelease(flags.state);
  const unapplied = formatFlags({
    ...changedFlags,
    ...(hasOtherVersion && { kubernetesVersion }),
    ...(hasOtherGates && { featureGates }),
  });
  if (unapplied)
    warn(
      `the running cluster was started without ${unapplied}: to change that, run \`${downCommandLine(flags)}\` first`,
    );
  return { status, summary: describeStatus(status), wasRunning: true };
}

async function reuseInMemory({ kubeconfig }: UpFlags): Promise<ClusterStatus | undefined> {
  if (!kubeconfig)
    throw new UserError("--if-not-running with --memory requires --kubeconfig FILE, to find the cluster");
  const [cluster] = await findInMemory(kubeconfig);
  if (cluster) await useContext(kubeconfig, cluster.context);
  return cluster?.status;
}

async function reuseInFolder(flags: UpFlags, wasLocked: boolean): Promise<ClusterStatus | undefined> {
  const state = path.resolve(flags.state);
  let { status } = await findInFolder(state);
  // Whether the cluster is neither starting nor stopping.
  const isSettled = (): boolean => {
    if (status.status === "running") return true;
    if (status.status !== "stopped" && status.status !== "absent") return false;
    const isStillLocked = wasLocked && isFolderInUse(state);
    return !isStillLocked;
  };
  await waitUntil(async () => {
    if (!isSettled()) ({ status } = await findInFolder(state));
    return isSettled();
  }, LIFECYCLE_TIMEOUT_MS);
  if (status.status !== "running") return undefined;
  if (!flags.kubeconfig) return status;

  // Update the kubeconfig as a fresh start would, so that subsequent tests do not run against a different cluster.
  const kubeconfig = path.resolve(flags.kubeconfig);
  await rememberKubeconfigs(state, [kubeconfig]);
  const { context } = await writeKubeconfig(kubeconfig, await readAdminConnection(state), state);
  return { ...status, kubeconfig, context };
}
