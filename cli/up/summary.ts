/** Builds the status and the summary that `mockube up` prints when a cluster is ready. */

import path from "node:path";
import { NODES } from "../../api/kinds/resources.js";
import { urlHost } from "../../cluster/identity/certificate-names.js";
import { kubeconfigDestinations } from "../../cluster/identity/kubeconfig-file.js";
import type { Cluster } from "../../cluster/index.js";
import { resolveRelease } from "../../cluster/state/version-file.js";
import { sqliteName } from "../../storage/index.js";
import { quote, setVariableCommands } from "../../testing/process/shell-quote.js";
import type { ClusterPage } from "../../ui/server/index.js";
import { DEFAULT_STATE, formatStateFlag } from "../flags.js";
import type { ClusterStatus } from "../lifecycle/types.js";
import { dim } from "../print.js";
import { formatFlags, type UpFlags, type UpPlan } from "./plan.js";

export function downCommandLine({ memory, kubeconfig = "", state }: UpFlags): string {
  if (memory) return `mockube down --kubeconfig ${quote(kubeconfig)}`;
  return state === DEFAULT_STATE ? "mockube down" : `mockube down ${formatStateFlag(state)}`;
}

export function buildStatus(
  cluster: Cluster,
  { flags, dropped }: UpPlan,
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
    controlPort: cluster.controlPort,
    etcdPort: cluster.etcd?.port,
    ingressPort: cluster.ingress?.port,
    ingressTlsPort: cluster.ingress?.tlsPort,
    kubeconfig: kubeconfigDestinations({ kubeconfig: flags.kubeconfig, state }).at(0),
    context: cluster.context?.context,
    log,
    droppedOptions: formatFlags(dropped) || undefined,
  };
}

export async function formatSummary(
  cluster: Cluster,
  plan: UpPlan,
  { page, log, droppedOptions }: ClusterStatus,
): Promise<readonly string[]> {
  const { flags } = plan;
  const resumed = formatFlags(plan.resumed);
  const line = (name: string, value: string): string => `  ${dim(name.padEnd(12))}${value}`;
  const displayHost = flags.host.includes(":") ? `[${flags.host}]` : flags.host;
  const stateLocation = flags.memory ? "in memory" : flags.state;
  return [
    line("API", cluster.url),
    ...(page ? [line("page", page)] : []),
    line("DNS", `${displayHost}:${cluster.dnsPort} (UDP and TCP)`),
    ...(cluster.grpcPort
      ? [line("", `${displayHost}:${cluster.grpcPort} (gRPC${flags.grpcPlaintext ? ", plain text" : ""})`)]
      : []),
    ...Object.entries(cluster.dnsExtra).map(([mode, port]) => line("", `${displayHost}:${port} (pods ${mode})`)),
    ...(cluster.controlPort ? [line("control", `${displayHost}:${cluster.controlPort} (gRPC)`)] : []),
    ...(cluster.etcd
      ? [
          line("etcd", `https://${displayHost}:${cluster.etcd.port}`),
          line("", `for etcdctl: . ${quote(path.join(cluster.etcd.folder, "env"))}`),
        ]
      : []),
    ...(cluster.ingress ? [line("ingress", `http://localhost:${cluster.ingress.port}`)] : []),
    ...(cluster.ingress?.tlsPort ? [line("", `https://localhost:${cluster.ingress.tlsPort}`)] : []),
    line("state", stateLocation),
    ...(log ? [line("log", log), line("process", `${process.pid}, stop it with: ${downCommandLine(flags)}`)] : []),
    ...(flags.auditLogPath && flags.auditLogPath !== "-" ? [line("audit log", flags.auditLogPath)] : []),
    ...(!flags.memory && sqliteName() === "node:sqlite"
      ? [line("", "using Node's built-in SQLite, because better-sqlite3 does not run here")]
      : []),
    line("cluster", `${await describeContents(cluster, plan)}, pace ${flags.pace}`),
    ...(resumed ? [line("", `with its saved options: ${resumed}`)] : []),
    ...(droppedOptions ? [line("", `options of the last start that are not in effect: ${droppedOptions}`)] : []),
    ...kubeconfigLines(cluster, flags, line),
  ];
}

/** Describes the kubeconfig's location and any change of context. */
function kubeconfigLines(
  { context }: Cluster,
  flags: UpFlags,
  line: (name: string, value: string) => string,
): string[] {
  if (!context) return ["", "  no kubeconfig was written: specify a path with --kubeconfig FILE"];
  const file = path.resolve(flags.kubeconfig || path.join(flags.state, "kubeconfig"));
  const { context: name, previous } = context;
  // if the file has several mockube clusters, the suggested command needs --state
  const stateFlag =
    (flags.name || previous?.startsWith("mockube")) && !flags.memory
      ? ` ${formatStateFlag(path.resolve(flags.state))}`
      : "";
  return [
    line("kubeconfig", file),
    ...(previous || name !== "mockube" ? [line("context", `${name}${previous ? ` (${previous} before)` : ""}`)] : []),
    "",
    // KUBECONFIG is a list, so a path that contains its separator needs a flag
    ...(file.includes(path.delimiter)
      ? [`  kubectl --kubeconfig ${quote(file)}`]
      : setVariableCommands("KUBECONFIG", file).map((command) => `  ${command}`)),
    ...(previous
      ? [`  mockube kubeconfig --remove${stateFlag} --kubeconfig ${quote(file)}   # back to ${previous}`]
      : []),
  ];
}

/** Describes the cluster's nodes, and whether it is new, imported or resumed. */
async function describeContents(cluster: Cluster, { flags, isUnchanged }: UpPlan): Promise<string> {
  const isNew = cluster.made && flags.from === undefined;
  const count = isNew && !flags.nodePools ? flags.nodes : (await cluster.client.resource(NODES).list("")).items.length;
  const nodes = `${count} ${count === 1 ? "node" : "nodes"}`;
  if (isNew)
    return `${nodes}, ${flags.environment === "none" ? "no storage classes" : `storage classes of ${flags.environment}`}`;
  if (cluster.made) return `from ${flags.from}, ${nodes}`;
  return `${isUnchanged ? "as it was" : "resumed"}, ${nodes}`;
}
