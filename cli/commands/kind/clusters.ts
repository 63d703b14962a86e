/** The operations of mockube's `kind` command. Its clusters are named clusters that run in the background. */
import { existsSync } from "node:fs";
import path from "node:path";
import type { Node } from "../../../api/kinds/schema/api/core.v1.js";
import { renderKubeconfig, writeKubeconfig } from "../../../client/kubeconfig/index.js";
import { kubectlFiles } from "../../../client/kubeconfig/locations.js";
import { type ClusterApi, connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { readConfigFile } from "../../../cluster/options/config-file/read.js";
import type { FlagValues } from "../../../cluster/options/flags/types.js";
import { readNodePools } from "../../../cluster/options/node-pools.js";
import { readAdminConnection } from "../../../cluster/state/admin-connection.js";
import { rememberKubeconfigs } from "../../../cluster/state/kubeconfig-list.js";
import { hasCluster } from "../../../cluster/state/up-options.js";
import {
  CLUSTER_NAME_PATTERN,
  hasKindMarker,
  namedClusterFolder,
  namedClustersFolder,
} from "../../../host/named-clusters.js";
import { prefixError, UserError } from "../../../host/user-error.js";
import { startDetached } from "../../background/detach.js";
import { acquireStartLock } from "../../background/start-lock.js";
import { warn } from "../../output/print.js";
import { findInFolder } from "../../selection/find.js";
import { assertFreeForKind, type KindUpConfig } from "../../selection/kind-marker.js";
import { listFolder, unregisterCluster } from "../../selection/registry.js";
import { stopCluster } from "../lifecycle/down.js";
import type { KindCreateRequest } from "./plan.js";
import { IGNORE_VARIABLE } from "./translate/report.js";

export function isKindCluster(name: string): boolean {
  const state = namedClusterFolder(name);
  return CLUSTER_NAME_PATTERN.test(name) && hasKindMarker(state) && hasCluster(state);
}

export const listKindClusters = (): string[] =>
  listFolder(namedClustersFolder())
    .map((folder) => path.basename(folder))
    .filter(isKindCluster)
    .sort();

/** The files that kubectl would read with this value of `--kubeconfig`. */
function kubeconfigsFor(flag: string | undefined): string[] {
  return (flag ? [flag] : kubectlFiles()).map((file) => path.resolve(file));
}

/** As in kubectl, new entries go to the first file that exists, or else to the last. */
function kubeconfigToWrite(flag: string | undefined): string {
  const files = kubeconfigsFor(flag);
  return files.find((file) => existsSync(file)) ?? files[files.length - 1];
}

async function readSettings(): Promise<FlagValues> {
  const file = process.env.MOCKUBE_KIND_CONFIG;
  if (!file) return {};
  return readConfigFile(path.resolve(file)).catch((error: Error) => {
    throw prefixError("MOCKUBE_KIND_CONFIG", error);
  });
}

export async function createKindCluster(
  request: Pick<KindCreateRequest, "name" | "image" | "kindConfig">,
  kubeconfigFlag: string | undefined,
): Promise<void> {
  const settings = await readSettings();
  const { nodePools = [] } = settings;
  const extraPools = typeof nodePools === "string" ? await readNodePools(nodePools) : nodePools;
  const ignoresUnsupported = !["", "0", "false"].includes(process.env[IGNORE_VARIABLE] ?? "");
  // The plan needs the API's kinds, which would slow down the other commands.
  const { planKindCluster } = await import("./plan.js");
  const plan = await planKindCluster({ ...request, settings, extraPools, ignoresUnsupported });
  const { flags, kindSettings, ignoredKeys } = plan;
  warn(...plan.warnings);
  if (ignoredKeys.length > 0) warn(`kind ignores these keys of MOCKUBE_KIND_CONFIG: ${ignoredKeys.join(", ")}`);

  const config: KindUpConfig = { ...flags, kindSettings, kubeconfig: kubeconfigToWrite(kubeconfigFlag) };
  const args = ["up", "--detach", "--for-kind", "--name", request.name];
  const state = namedClusterFolder(request.name);
  // Check before the log is created. The background process checks again, under the start lock.
  assertFreeForKind(state);
  const result = await startDetached(state, config, () => {}, args);
  // The cause has already been printed.
  if (typeof result === "number") throw new UserError(`failed to create cluster "${request.name}"`, result);
}

/** Returns whether there was a cluster to delete. As in kind, a missing one is no error. */
export async function deleteKindCluster(name: string, kubeconfigFlag: string | undefined): Promise<boolean> {
  const state = namedClusterFolder(name);
  const releaseStartLock = await acquireStartLock(state);
  try {
    if (!isKindCluster(name)) {
      if (hasCluster(state)) warn(`the cluster "${name}" is kept, because kind did not create it`);
      return false;
    }
    const cluster = await findInFolder(state);
    if (cluster.status.status !== "stopped") await stopCluster(cluster, { force: true, delete: true });
    const { deleteCluster } = await import("../../../cluster/state/delete.js");
    await deleteCluster(state, kubeconfigsFor(kubeconfigFlag));
    unregisterCluster({ state });
    return true;
  } finally {
    releaseStartLock();
  }
}

/** Returns the state folder. Throws if the cluster is missing, or has stopped, as after a reboot. */
async function requireRunning(name: string): Promise<string> {
  if (!isKindCluster(name)) throw new UserError(`no nodes found for cluster "${name}"`);
  const state = namedClusterFolder(name);
  const { status } = await findInFolder(state);
  if (status.status === "stopped")
    throw new UserError(
      `the cluster "${name}" has stopped: resume it with \`mockube up --detach --name ${name}\`, or delete it`,
    );
  return state;
}

export const connectToKindCluster = async (name: string): Promise<ClusterApi> =>
  connect([path.join(await requireRunning(name), "kubeconfig")]);

export async function listKindNodes(name: string): Promise<string[]> {
  const api = await connectToKindCluster(name);
  const { items } = (await requireSuccess(api.request("GET", "/api/v1/nodes"))) as { items: readonly Node[] };
  return items.map(({ metadata }) => metadata.name ?? "");
}

export async function renderKindKubeconfig(name: string): Promise<string> {
  const state = await requireRunning(name);
  return renderKubeconfig(await readAdminConnection(state), { state });
}

/** Adds the cluster to a kubeconfig, and returns its context, which is now the current one. */
export async function exportKindKubeconfig(name: string, kubeconfigFlag: string | undefined): Promise<string> {
  const state = await requireRunning(name);
  const file = kubeconfigToWrite(kubeconfigFlag);
  await rememberKubeconfigs(state, [file]);
  const { context } = await writeKubeconfig(file, await readAdminConnection(state), state);
  return context;
}
