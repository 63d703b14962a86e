import { Command } from "commander";
import { describeHeldPort } from "../../../cluster/network/held-ports.js";
import { describeMapping } from "../../../runtimes/local/mapping.js";
import { dim, print, printJson, printStderr } from "../../output/print.js";
import { findCluster, findSurroundingCluster } from "../../selection/find.js";
import { addLifecycleFlags, type LifecycleFlags } from "../../selection/flags.js";
import { describeKnownClusters } from "../../selection/known-clusters.js";
import type { ClusterStatus } from "../../selection/status.js";

/** The exit code for a stopped cluster, as in `systemctl status` and `pg_ctl status`. */
const NOT_RUNNING = 3;

const HEADLINES: Readonly<Record<ClusterStatus["status"], string>> = {
  running: "mockube is running",
  starting: "mockube is starting",
  unresponsive: "mockube does not respond",
  stopped: "mockube is stopped",
  absent: "there is no cluster",
};

export function statusCommand(): Command {
  return addLifecycleFlags(new Command("status").description("show whether a cluster is running, and where"))
    .option("--json", "print the status as JSON")
    .addHelpText("after", `\nThe exit code is 0 if the cluster is running, and ${NOT_RUNNING} if it is not.\n`)
    .action(async (flags: LifecycleFlags & { readonly json?: boolean }, self: Command) => {
      const surrounding = await findSurroundingCluster(self, flags);
      const status = surrounding ? await surrounding.findStatus() : (await findCluster(self, flags)).status;
      if (flags.json) printJson(JSON.stringify(status));
      else print(...describeStatus(status));
      if (status.status === "absent" && !flags.json) printStderr(...describeKnownClusters());
      if (status.status !== "running") process.exitCode = NOT_RUNNING;
    });
}

export function describeStatus(cluster: ClusterStatus): string[] {
  const { status, kubernetesVersion, pid, url, page, dns, state, kubeconfig, log, error } = cluster;
  const details = [kubernetesVersion && `Kubernetes ${kubernetesVersion}`, pid && `process ${pid}`].filter(Boolean);
  const rows = {
    API: url,
    "web UI": page,
    DNS: dns,
    ingress: cluster.ingressPort && `http://localhost:${cluster.ingressPort}`,
    "ingress TLS": cluster.ingressTlsPort && `https://localhost:${cluster.ingressTlsPort}`,
    state: state ?? (pid && "in memory"),
    kubeconfig,
    log,
    error,
    "real images": cluster.realImages?.join(", "),
    throttled: cluster.throttled && `${cluster.throttled.join(", ")} (computing without a pause)`,
  };
  return [
    `${HEADLINES[status]}${details.length > 0 ? ` (${details.join(", ")})` : ""}`,
    ...Object.entries(rows).flatMap(([name, value]) => (value ? [`  ${dim(name.padEnd(12))}${value}`] : [])),
    ...(cluster.servicePorts ?? []).map((port) => `  ${dim("port".padEnd(12))}${describeHeldPort(port)}`),
    ...(cluster.mappings ?? []).map(
      (mapping) => `  ${dim("image".padEnd(12))}${mapping.image} ${describeMapping(mapping)}`,
    ),
  ];
}
