/** Implements `mockube up --if-not-running`. */
import path from "node:path";
import { useContext } from "../../../client/kubeconfig/contexts.js";
import { writeKubeconfig } from "../../../client/kubeconfig/index.js";
import { readAdminConnection } from "../../../cluster/state/admin-connection.js";
import { isFolderInUse } from "../../../cluster/state/folder-lock.js";
import { rememberKubeconfigs } from "../../../cluster/state/kubeconfig-list.js";
import { UserError } from "../../../host/user-error.js";
import { LIFECYCLE_TIMEOUT_MS, waitUntil } from "../../background/wait.js";
import type { UpFlags, UpPlan } from "../../flags/up-plan.js";
import { warn } from "../../output/print.js";
import { type FoundCluster, findInFolder, findInMemory } from "../../selection/find.js";
import type { StartReport } from "../../selection/status.js";
import { describeStatus } from "../lifecycle/status.js";
import { describeDifferences } from "./difference-warnings.js";
import { ignoredEnvironment } from "./ignored-flags.js";

/** Returns the report of a running cluster, first waiting for a start or stop to finish. */
export async function reportIfRunning(plan: UpPlan): Promise<StartReport | undefined> {
  const { flags } = plan;
  const cluster = flags.memory ? await reuseInMemory(flags) : await reuseInFolder(flags);
  if (!cluster) return undefined;
  warn(...ignoredEnvironment(plan), ...(await describeDifferences(plan, cluster)));
  const { status } = cluster;
  return { status, summary: describeStatus(status), wasRunning: true };
}

async function reuseInMemory({ kubeconfig }: UpFlags): Promise<FoundCluster | undefined> {
  if (!kubeconfig)
    throw new UserError("--if-not-running with --memory requires --kubeconfig FILE, to find the cluster");
  const [cluster] = await findInMemory(kubeconfig);
  if (cluster) await useContext(kubeconfig, cluster.context);
  return cluster;
}

async function reuseInFolder(flags: UpFlags): Promise<FoundCluster | undefined> {
  const state = path.resolve(flags.state);
  let cluster = await findInFolder(state);
  // Whether the cluster is neither starting nor stopping.
  const isSettled = (): boolean => {
    const { status } = cluster;
    if (status.status === "running") return true;
    if (status.status !== "stopped" && status.status !== "absent") return false;
    // A process holds the lock before it has written its status, and after it has removed it.
    return !isFolderInUse(state);
  };
  await waitUntil(async () => {
    if (!isSettled()) cluster = await findInFolder(state);
    return isSettled();
  }, LIFECYCLE_TIMEOUT_MS);
  if (cluster.status.status !== "running") return undefined;
  if (!flags.kubeconfig) return cluster;

  // Update the kubeconfig as a fresh start would, so that subsequent tests do not run against a different cluster.
  const kubeconfig = path.resolve(flags.kubeconfig);
  await rememberKubeconfigs(state, [kubeconfig]);
  const { context } = await writeKubeconfig(kubeconfig, await readAdminConnection(state), state);
  return { ...cluster, status: { ...cluster.status, kubeconfig, context } };
}
