import { Command } from "commander";
import { resolveRelease } from "../../../cluster/state/version-file.js";
import { clusterNameOf } from "../../../host/named-clusters.js";
import { print, printJson, printStderr, warn } from "../../output/print.js";
import { formatTable } from "../../output/table.js";
import { findInFolder, findInMemory } from "../../selection/find.js";
import { findKnownClusters } from "../../selection/known-clusters.js";
import type { ClusterStatus } from "../../selection/status.js";

export function listCommand(): Command {
  return new Command("list")
    .description("list the clusters of `mockube up` and their status")
    .option("--json", "print the list as JSON")
    .action(async ({ json }: { readonly json?: boolean }) => {
      const clusters = await findAllClusters();
      if (json) printJson(JSON.stringify(clusters));
      else if (clusters.length === 0) printStderr("there are no clusters");
      else print(...formatClusterTable(clusters));
    });
}

export async function findAllClusters(): Promise<ClusterStatus[]> {
  const known = findKnownClusters();
  const inMemory = known.inMemory.map(async ({ kubeconfig, pid }) => {
    const clusters = await findInMemory(kubeconfig, (owner) => owner === pid);
    return clusters.map(({ status }) => status);
  });
  return (await Promise.all([...known.folders.map(inspectFolder), ...inMemory])).flat();
}

/** Reads a cluster's status. Errors become warnings, so that a damaged cluster does not abort the listing. */
async function inspectFolder(state: string): Promise<ClusterStatus> {
  let status: ClusterStatus = { status: "unresponsive", name: clusterNameOf(state), state };
  try {
    ({ status } = await findInFolder(state));
    return { ...status, kubernetesVersion: resolveRelease(state).version };
  } catch (error) {
    warn((error as Error).message);
    return status;
  }
}

function formatClusterTable(clusters: readonly ClusterStatus[]): string[] {
  const rows = [
    ["NAME", "STATUS", "VERSION", "API", "STATE"],
    ...clusters.map(({ name = "-", status, kubernetesVersion = "-", url = "-", state, kubeconfig }) => [
      name,
      status,
      kubernetesVersion,
      url,
      state ?? `in memory (${kubeconfig})`,
    ]),
  ];
  return formatTable(rows);
}
