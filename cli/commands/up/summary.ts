/** Builds the status and the summary that `mockube up` prints when a cluster is ready. */

import path from "node:path";
import { NODES, STORAGE_CLASSES } from "../../../api/kinds/resources.js";
import { isDefaultClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import { urlHost } from "../../../cluster/identity/certificate-names.js";
import { kubeconfigDestinations } from "../../../cluster/identity/kubeconfig-file.js";
import type { Cluster } from "../../../cluster/index.js";
import { describeHeldPort, heldPortsOf } from "../../../cluster/network/held-ports.js";
import { resolveRelease } from "../../../cluster/state/version-file.js";
import type { StorageClass } from "../../../controllers/volume/api.js";
import { START_CLUSTER_WITH_STORAGE } from "../../../controllers/volume/default-class.js";
import { summarizeMapping } from "../../../runtimes/local/mapping.js";
import { sqliteDriverName } from "../../../storage/index.js";
import { quoteForHostShell, setVariableCommands } from "../../../testing/process/shell-quote.js";
import type { ClusterPage } from "../../../ui/server/index.js";
import { advisedCommand } from "../../advice/advised-command.js";
import { separateClusterCommand } from "../../advice/separate-cluster.js";
import { formatStateFlag } from "../../flags/common.js";
import { formatFlags, type UpFlags, type UpPlan } from "../../flags/up-plan.js";
import { dim } from "../../output/print.js";
import type { ClusterStatus } from "../../selection/status.js";
import { suggestDefaultClass } from "./default-class-notice.js";

const commandFor = (words: string, { memory, kubeconfig, state }: UpFlags): string =>
  advisedCommand(words, memory ? { kubeconfig } : { state });

export const downCommandLine = (flags: UpFlags): string => commandFor("down", flags);

export function buildStatus(
  cluster: Cluster,
  { flags, droppedFlags }: UpPlan,
  page: ClusterPage | undefined,
  log?: string,
): ClusterStatus {
  const state = flags.memory ? undefined : path.resolve(flags.state);
  return {
    status: "running",
    name: flags.name,
    state,
    pid: process.pid,
    kubernetesVersion: resolveRelease(state, flags).version,
    url: cluster.url,
    page: page?.url,
    dns: `${urlHost(flags.host)}:${cluster.dnsPort}`,
    grpcPort: cluster.grpcPort,
    controlPort: cluster.controlPort,
    etcdPort: cluster.etcd?.port,
    ingressPort: cluster.ingress?.port,
    ingressTlsPort: cluster.ingress?.tlsPort,
    servicePorts: heldPortsOf(cluster)?.list(),
    kubeconfig: kubeconfigDestinations({ kubeconfig: flags.kubeconfig, state }).at(0),
    context: cluster.context?.context,
    log,
    droppedOptions: formatFlags(droppedFlags) || undefined,
  };
}

/** Formats one line of the summary. A line with an empty name continues the entry above it. */
const line = (name: string, value: string): string => `  ${dim(name.padEnd(12))}${value}`;

const POD_START_TIMES: Record<UpFlags["pace"], string> = {
  instant: "at once",
  brisk: "in about a second",
  real: "with realistic delays",
};

const describePace = (pace: UpFlags["pace"]): string => `pods start ${POD_START_TIMES[pace]} (--pace ${pace})`;

export async function formatSummary(
  cluster: Cluster,
  plan: UpPlan,
  { page, log, droppedOptions }: ClusterStatus,
): Promise<readonly string[]> {
  const { flags } = plan;
  const lines = [...addressLines(cluster, flags, page), ...storageAndLogLines(flags, log)];

  const local = flags.environment === "local" ? " (--environment local)" : "";
  lines.push(line("cluster", `${await describeContents(cluster, plan)}${local}, ${describePace(flags.pace)}`));
  const resumed = formatFlags(plan.resumedFlags);
  if (resumed) lines.push(line("", `with its saved options: ${resumed}`));
  if (droppedOptions) lines.push(line("", `options of the last start that are not in effect: ${droppedOptions}`));
  lines.push(...(await defaultClassLines(cluster)));
  if (!flags.environment && cluster.isNew)
    lines.push(
      line(
        "tutorials",
        `most expect Services and Ingresses on localhost. For that, run: ${separateClusterCommand(plan, "local")}`,
      ),
    );
  return [...lines, ...kubeconfigLines(cluster, flags)];
}

/** Says if the cluster has no default StorageClass, which the claims of most tutorials and charts rely on. */
async function defaultClassLines(cluster: Cluster): Promise<string[]> {
  const { items } = await cluster.client.resource(STORAGE_CLASSES).list("");
  if (items.some(isDefaultClass)) return [];
  return [
    line("storage", "no default StorageClass, so claims that name no class are not provisioned. To get one:"),
    line("", suggestDefaultClass(cluster, items as readonly StorageClass[]) ?? START_CLUSTER_WITH_STORAGE),
  ];
}

/** Lists the addresses that the cluster listens on. */
function addressLines(cluster: Cluster, flags: UpFlags, pageUrl: string | undefined): string[] {
  const displayHost = flags.host.includes(":") ? `[${flags.host}]` : flags.host;
  const lines = [line("API", cluster.url)];
  if (pageUrl) lines.push(line("web UI", pageUrl));

  lines.push(line("DNS", `${displayHost}:${cluster.dnsPort} (UDP and TCP)`));
  if (cluster.grpcPort) {
    const protocol = flags.grpcPlaintext ? "gRPC, plain text" : "gRPC";
    lines.push(line("", `${displayHost}:${cluster.grpcPort} (${protocol})`));
  }
  for (const [mode, port] of Object.entries(cluster.dnsExtra)) {
    lines.push(line("", `${displayHost}:${port} (pods ${mode})`));
  }

  if (cluster.controlPort) lines.push(line("control", `${displayHost}:${cluster.controlPort} (gRPC)`));
  if (cluster.etcd) {
    lines.push(
      line("etcd", `https://${displayHost}:${cluster.etcd.port}`),
      line("", `for etcdctl: . ${quoteForHostShell(path.join(cluster.etcd.folder, "env"))}`),
    );
  }
  if (flags.environment === "local" && flags.publishNodeports)
    lines.push(line("services", `on 127.0.0.1; for a URL, run: ${commandFor("url service/NAME", flags)}`));
  for (const port of heldPortsOf(cluster)?.list() ?? []) lines.push(line("port", describeHeldPort(port)));
  if (cluster.ingress) lines.push(line("ingress", `http://localhost:${cluster.ingress.port}`));
  if (cluster.ingress?.tlsPort) lines.push(line("", `https://localhost:${cluster.ingress.tlsPort}`));
  for (const [listener, port] of Object.entries(flags.publishGateway ?? {})) {
    lines.push(line("gateway", `127.0.0.1:${port} (${listener})`));
  }
  if (flags.realImages?.length) lines.push(line("real images", flags.realImages.join(", ")));
  for (const { image, command, network } of (flags.run ?? []).map(summarizeMapping))
    lines.push(line("image", `${image} is mapped to ${command[0]}, on the ${network}'s network`));
  return lines;
}

/** Describes where the state and the logs are. Only a background process has a `log` file. */
function storageAndLogLines(flags: UpFlags, log: string | undefined): string[] {
  const lines = [line("state", flags.memory ? "in memory" : flags.state)];
  if (log) lines.push(line("log", log), line("process", `${process.pid}, stop it with: ${downCommandLine(flags)}`));
  if (flags.auditLogPath && flags.auditLogPath !== "-") lines.push(line("audit log", flags.auditLogPath));
  if (!flags.memory && sqliteDriverName() === "node:sqlite") {
    lines.push(line("", "using Node's built-in SQLite, because better-sqlite3 is missing or does not run here"));
  }
  return lines;
}

/** Describes the kubeconfig's location and any change of context. */
function kubeconfigLines({ context }: Cluster, flags: UpFlags): string[] {
  if (!context) return ["", "  no kubeconfig was written: specify a path with --kubeconfig FILE"];
  const file = path.resolve(flags.kubeconfig || path.join(flags.state, "kubeconfig"));
  const { context: name, previous } = context;

  const lines = [line("kubeconfig", file)];
  if (previous) lines.push(line("context", `${name} (${previous} before)`));
  else if (name !== "mockube") lines.push(line("context", name));
  lines.push("");

  // KUBECONFIG is a list, so a path that contains the list separator must be passed with a flag.
  if (file.includes(path.delimiter)) lines.push(`  kubectl --kubeconfig ${quoteForHostShell(file)}`);
  else lines.push(...setVariableCommands("KUBECONFIG", file).map((command) => `  ${command}`));

  if (previous) {
    // If the file has several mockube clusters, the suggested command needs --state.
    const needsStateFlag = (flags.name || previous.startsWith("mockube")) && !flags.memory;
    const stateFlag = needsStateFlag ? ` ${formatStateFlag(path.resolve(flags.state))}` : "";
    lines.push(
      `  mockube kubeconfig --remove${stateFlag} --kubeconfig ${quoteForHostShell(file)}   # back to ${previous}`,
    );
  }
  return lines;
}

/** Describes the cluster's nodes, and whether it is new, imported or resumed. */
async function describeContents(cluster: Cluster, { flags, isUnchanged }: UpPlan): Promise<string> {
  const isNew = cluster.isNew && flags.from === undefined;
  const count = isNew && !flags.nodePools ? flags.nodes : (await cluster.client.resource(NODES).list("")).items.length;
  const nodes = `${count} ${count === 1 ? "node" : "nodes"}`;
  if (isNew && (!flags.environment || flags.environment === "local")) return nodes;
  if (isNew)
    return `${nodes}, ${flags.environment === "none" ? "no storage classes" : `storage classes of ${flags.environment}`}`;
  if (cluster.isNew) return `from ${flags.from}, ${nodes}`;
  return `${isUnchanged ? "resumed as it was" : "resumed"}, ${nodes}`;
}
