import { rm } from "node:fs/promises";
import path from "node:path";
import { Command, Option } from "commander";
import { NODES } from "../api/kinds/resources.js";
import { UserError } from "../client/user-error.js";
import { type AuditFlags, openAuditLog } from "../cluster/audit/flags.js";
import { createDeferred } from "../cluster/deferred.js";
import { limitHeapGrowth, releaseMemoryWhenIdle } from "../cluster/gc-tuning.js";
import { urlHost } from "../cluster/identity/certificate-names.js";
import { kubeconfigDestinations } from "../cluster/identity/kubeconfig-file.js";
import type { ServiceAccountOptions } from "../cluster/identity/service-accounts.js";
import type { Cluster, ClusterOptions } from "../cluster/index.js";
import { admissionSettings } from "../cluster/options/admission-config.js";
import { createControllerFilter } from "../cluster/options/controller-names.js";
import { SHORTEST_STOP_MS } from "../cluster/options/index.js";
import { unsupportedNodeMessage } from "../cluster/options/node-version.js";
import { readTextFile } from "../cluster/options/text-file.js";
import { makeFolder, removeEmpty } from "../cluster/state/make-folder.js";
import { describeLockHolder } from "../cluster/state/process-file.js";
import { resolveRelease } from "../cluster/state/version-file.js";
import { readTokenFile } from "../server/auth/token-file.js";
import { StorageError, sqliteName } from "../storage/index.js";
import { whenOrphaned } from "../testing/envtest/parent.js";
import { quote, setVariableCommands } from "../testing/process/shell-quote.js";
import { assertPortFree, type ClusterPage, openPage } from "../ui/server/index.js";
import { addAuditFlags } from "./audit.js";
import { probePipe, untilBrokenPipe } from "./broken-pipe.js";
import { addDataFlags, type DataFlags, exportOnExit } from "./data/flags.js";
import { findMissingClasses } from "./data/storage-classes.js";
import { watchForMissingDefaultClass } from "./default-class-notice.js";
import {
  addClusterFlags,
  addDnsFlags,
  anonymousAccessWarning,
  type ClusterFlags,
  collectHosts,
  DEFAULT_STATE,
  type DnsFlags,
  dnsSettings,
  integerParser,
  parseHost,
  parseNameList,
} from "./flags.js";
import { ignoredByExistingCluster, ignoredInMemory } from "./ignored-flags.js";
import { createPrograms } from "./images.js";
import { findLauncher, type Launcher, startDetached } from "./lifecycle/detach.js";
import type { ClusterStatus, StartReport } from "./lifecycle/types.js";
import { createLog, LEVELS } from "./log.js";
import { withPools } from "./node-pools.js";
import { dim, print, printJson, printStderr, warn } from "./print.js";
import { addServiceAccountFlags, serviceAccountOptions } from "./serviceaccounts.js";
import { untilSignal } from "./signals.js";
import { type Spinner, spinner } from "./spinner.js";
import { addWebhookFlags, type WebhookFlags } from "./webhooks.js";

interface UpFlags extends ClusterFlags, DnsFlags, ServiceAccountOptions, WebhookFlags, AuditFlags, DataFlags {
  readonly state: string;
  readonly detach?: boolean;
  readonly json?: boolean;
  readonly memory?: boolean;
  readonly fsync?: boolean;
  readonly host: string;
  readonly san?: readonly string[];
  readonly port: number;
  readonly dnsPort: number;
  readonly controlPort?: number;
  readonly etcdPort?: number;
  readonly fromSnapshot?: string;
  readonly page: boolean;
  readonly pagePort?: number;
  readonly pageHost: string;
  readonly publishNodeports?: boolean;
  readonly publishIngress?: number;
  readonly publishIngressTls?: number;
  readonly kubeconfig?: string;
  readonly controllers?: readonly string[];
  readonly clientCaFile?: string;
  readonly tokenAuthFile?: string;
  readonly admissionControlConfigFile?: string;
  readonly endWithParent?: boolean;
  readonly logLevel: string;
}

export function upCommand(): Command {
  const port = (flags: string, description: string): Option =>
    new Option(flags, description).argParser(integerParser(65535));
  const command = new Command("up")
    .description("start a cluster, and run it until Ctrl-C or `mockube down`")
    .optionsGroup("Process:")
    .option(
      "-d, --detach",
      "run in the background, and return when the cluster is ready; the log is in the state folder",
    )
    .option("--json", "print the cluster's addresses and files as JSON")
    .addOption(
      new Option(
        "--end-with-parent",
        "stop when the parent process exits or is killed; useful when tests start mockube",
      ).conflicts("detach"),
    )
    .optionsGroup("State and data:")
    .option("--state <dir>", "state folder, where the cluster is stored", DEFAULT_STATE)
    .option("--memory", "keep the cluster in memory and discard it on exit")
    .option("--fsync", "flush every write to disk: slower, but no write is lost in a power failure");
  addDataFlags(command).option(
    "--from-snapshot <file>",
    "create the cluster from a file written by `etcdctl snapshot save`",
  );
  addClusterFlags(command, "brisk")
    .addOption(
      new Option(
        "--controllers <names>",
        "comma-separated controllers to run, named as in kube-controller-manager; none runs only the API server (default: all)",
      )
        .argParser(parseNameList)
        .helpGroup("Cluster:"),
    )
    .optionsGroup("API server:")
    .addOption(
      new Option("--host <address>", "address or host name to listen on; 0.0.0.0 listens on all interfaces")
        .argParser(parseHost)
        .default("127.0.0.1"),
    )
    .addOption(port("--port <port>", "port of the API server; 0 picks a free port").default(6443))
    .addOption(
      new Option(
        "--san <name>",
        "extra host name or address for the server certificate, for clients on other machines; can be repeated",
      ).argParser(collectHosts),
    )
    .option(
      "--kubeconfig <file>",
      "add the cluster to this kubeconfig, keeping its other entries (default: a file in the state folder)",
    )
    .addOption(port("--control-port <port>", "serve the control API over gRPC on this port; 0 picks a free port"))
    .addOption(port("--etcd-port <port>", "serve the etcd API on this port, for etcdctl; 0 picks a free port"))
    .optionsGroup("DNS:")
    .addOption(port("--dns-port <port>", "port of the DNS server (UDP and TCP); 0 picks a free port").default(10053));
  addDnsFlags(command)
    .optionsGroup("Services and Ingresses:")
    .option("--publish-nodeports", "open the node ports of Services on 127.0.0.1")
    .addOption(port("--publish-ingress <port>", "serve Ingresses on this port of 127.0.0.1; 0 picks a free port"))
    .addOption(
      port("--publish-ingress-tls <port>", "also serve Ingresses over HTTPS on this port, with their TLS Secrets"),
    )
    .optionsGroup("Web UI:")
    .addOption(port("--page-port <port>", "port of the web UI (default: 6480, or a free port)"))
    .addOption(
      new Option("--page-host <address>", "address to serve the web UI on, without TLS")
        .argParser(parseHost)
        .default("127.0.0.1"),
    )
    .option("--no-page", "do not serve the web UI")
    .optionsGroup("Authentication:")
    .option("--client-ca-file <file>", "also accept client certificates signed by the CAs in this PEM file")
    .option(
      "--token-auth-file <file>",
      'file of static tokens; each line is TOKEN,NAME,UID or TOKEN,NAME,UID,"GROUP,GROUP"',
    );
  addServiceAccountFlags(command)
    .optionsGroup("Admission:")
    .option(
      "--admission-control-config-file <file>",
      "AdmissionConfiguration with Pod Security defaults and exemptions",
    );
  addWebhookFlags(command);
  return addAuditFlags(command)
    .optionsGroup("Other options:")
    .addOption(new Option("--log-level <level>", "log to stderr as JSON lines").choices(LEVELS).default("silent"))
    .helpOption(true)
    .addHelpText(
      "after",
      `
Examples:
  $ mockube up
  $ mockube up --detach
  $ mockube up --memory --port 0 --dns-port 0 --kubeconfig ./kubeconfig
  $ mockube up --environment kind --nodes 1 --pace real
`,
    )
    .action((flags: UpFlags, self: Command) => {
      const launcher = findLauncher();
      return flags.detach && !launcher ? upDetached(flags) : up(flags, self, launcher).catch(launcher?.fail);
    });
}

async function upDetached(flags: UpFlags): Promise<void> {
  const started = performance.now();
  if (flags.memory && !flags.kubeconfig)
    throw new UserError("--detach with --memory requires --kubeconfig FILE, for `mockube down --kubeconfig FILE`");
  const progress = await spinner(flags.json);
  const result = await startDetached(flags.memory ? undefined : path.resolve(flags.state), progress.fail);
  if (typeof result === "number") process.exitCode = result;
  else printReport(result, flags, progress, started);
}

function printReport({ status, summary }: StartReport, { json }: UpFlags, progress: Spinner, started: number): void {
  const seconds = ((performance.now() - started) / 1000).toFixed(2);
  if (json) printJson(JSON.stringify(status));
  else {
    progress.done(`mockube is ready (Kubernetes ${status.kubernetesVersion}, ${seconds} s)`);
    print(...summary);
  }
}

async function up(parsedFlags: UpFlags, command: Command, launcher: Launcher | undefined): Promise<void> {
  const started = performance.now();
  // listen early, so that Ctrl-C during startup also stops the cluster cleanly
  const signalled = untilSignal();
  const parent = process.ppid;
  const orphaned = new Promise<false>(
    (resolve) => parsedFlags.endWithParent && whenOrphaned(() => resolve(false), parent),
  );
  const brokenPipe = untilBrokenPipe();
  const unsupportedNode = unsupportedNodeMessage(process.versions.node);
  if (unsupportedNode) printStderr(`Warning: ${unsupportedNode}`);
  const flags = await withPools(parsedFlags);
  if (flags.memory) warn(...ignoredInMemory(command));
  const requiredFolders = [
    !flags.memory && flags.state,
    flags.exportOnExit,
    flags.kubeconfig && path.dirname(path.resolve(flags.kubeconfig)),
  ];
  const createdFolders: string[] = [];
  for (const folder of requiredFolders) if (folder) createdFolders.unshift(...(await makeFolder(path.resolve(folder))));
  const audit = await openAuditLog(flags, warn);
  const progress = await spinner(flags.json);
  // loaded here, so that --help does not wait for it
  const { startCluster } = await import("../cluster/index.js");
  const notices: string[] = [];
  let cluster: Cluster;
  let page: ClusterPage | undefined;
  const ready = createDeferred();
  const stopRequest = createDeferred();
  let stateLoss: Error | undefined;
  let status: ClusterStatus;
  let exported: Promise<void> | undefined;
  const exportOnce = (): Promise<void> => (exported ??= exportOnExit(cluster, flags));
  const lifecycle: ClusterOptions["lifecycle"] = {
    status: () => ready.promise.then(() => status),
    async stop() {
      await ready.promise;
      // Export before responding, so that `mockube down` can report a failure while the objects still exist.
      await exportOnce().catch((error: unknown) => {
        exported = undefined;
        throw error;
      });
      setImmediate(stopRequest.fulfill);
    },
  };
  const controllers = flags.controllers?.[0] === "none" ? false : flags.controllers;
  const pageAddress = { host: flags.pageHost, port: flags.pagePort };
  try {
    if (flags.page) await assertPortFree(pageAddress);
    limitHeapGrowth();
    cluster = await startCluster({
      state: flags.memory ? undefined : flags.state,
      fsync: flags.fsync,
      controllers,
      host: flags.host,
      san: flags.san,
      port: flags.port,
      dnsPort: flags.dnsPort,
      control: flags.controlPort === undefined ? undefined : { port: flags.controlPort },
      etcd: flags.etcdPort === undefined ? undefined : { port: flags.etcdPort },
      fromSnapshot: flags.fromSnapshot,
      publishNodePorts: flags.publishNodeports && warn,
      publishIngress: ingressOptions(flags),
      dns: { ...dnsSettings(flags), print: (level, line) => printStderr(`[${level.toUpperCase()}] ${line}`) },
      kubernetesVersion: flags.kubernetesVersion,
      featureGates: flags.featureGates,
      environment: flags.environment,
      nodes: flags.nodes,
      nodePools: flags.pools,
      pace: flags.pace,
      images: flags.images,
      strict: flags.strict,
      containers: flags.containers,
      placeholderSecrets: flags.placeholderSecrets,
      programs: createPrograms(flags),
      authorization: flags.authorization,
      anonymousAuth: flags.anonymousAuth,
      clock: flags.clock,
      services: flags.service,
      webhooks: flags.webhooks,
      shortestStopMs: SHORTEST_STOP_MS,
      from: flags.from,
      kubeconfig: flags.kubeconfig,
      clientCaFile: flags.clientCaFile,
      tokens: flags.tokenAuthFile
        ? readTokenFile(await readTextFile(flags.tokenAuthFile), flags.tokenAuthFile)
        : undefined,
      admission: await admissionSettings(flags.admissionControlConfigFile, warn),
      ...serviceAccountOptions(flags),
      audit: audit.settings,
      requests: false,
      page: () => page?.url,
      lifecycle,
      log: await createLog(flags.logLevel),
      onProgress: progress.step,
      onNotice: (notice) => notices.push(notice),
      onStateLost(error) {
        stateLoss = error;
        stopRequest.fulfill();
      },
    });
  } catch (error) {
    progress.fail();
    warn(...notices);
    await removeEmpty(createdFolders);
    if (error instanceof StorageError && error.code === "locked")
      throw new UserError(
        `${flags.state} is in use by ${describeLockHolder(flags.state)}: stop that one with \`${downCommandLine(flags)}\`, or give this one its own folder and ports: mockube up --state DIR --port 0 --dns-port 0`,
      );
    throw error;
  }
  if (flags.page)
    page = await openPage(cluster, pageAddress).catch(async (error: unknown) => {
      await cluster.stop();
      throw error;
    });
  status = buildStatus(cluster, flags, page, launcher?.log);
  ready.fulfill();
  const report = { status, summary: await summary(cluster, flags, status) };
  if (!launcher) printReport(report, flags, progress, started);
  warn(...notices, ...anonymousAccessWarning(flags));
  warn(...(await ignoredByExistingCluster(command, cluster, flags)));
  if (flags.from !== undefined) warn(...(await findMissingClasses(cluster)));
  if (createControllerFilter(controllers ?? true)("persistentvolume"))
    watchForMissingDefaultClass(cluster.informers, "up", warn);
  launcher?.report(report);
  releaseMemoryWhenIdle();
  probePipe();
  const requested = Promise.race([signalled, stopRequest.promise, ...(launcher ? [launcher.abandoned] : [])]);
  if (await Promise.race([requested.then(() => true), brokenPipe, orphaned])) printStderr("", "Stopping");
  try {
    if (stateLoss) throw stateLoss;
    await exportOnce();
  } finally {
    page?.close();
    await cluster.stop();
    await audit.close();
  }
  // the log of a cluster in memory is a temporary file
  if (launcher && flags.memory) await rm(launcher.log, { force: true });
}

function downCommandLine({ memory, kubeconfig = "", state }: UpFlags): string {
  if (memory) return `mockube down --kubeconfig ${quote(kubeconfig)}`;
  return state === DEFAULT_STATE ? "mockube down" : `mockube down --state ${quote(state)}`;
}

function buildStatus(cluster: Cluster, flags: UpFlags, page: ClusterPage | undefined, log?: string): ClusterStatus {
  const state = flags.memory ? undefined : path.resolve(flags.state);
  return {
    status: "running",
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
  };
}

function ingressOptions({
  publishIngress: port,
  publishIngressTls: tlsPort,
}: UpFlags): ClusterOptions["publishIngress"] {
  if (port !== undefined) return { port, tlsPort };
  if (tlsPort !== undefined) throw new UserError("--publish-ingress-tls requires --publish-ingress");
  return undefined;
}

async function summary(cluster: Cluster, flags: UpFlags, { page, log }: ClusterStatus): Promise<readonly string[]> {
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
    line("cluster", `${await describeContents(cluster, flags)}, pace ${flags.pace}`),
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
    previous?.startsWith("mockube") && !flags.memory ? ` --state ${quote(path.resolve(flags.state))}` : "";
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

/** Summarizes the cluster's contents, based on the flags, its original settings or the imported files. */
async function describeContents(cluster: Cluster, flags: UpFlags): Promise<string> {
  const formatNodeCount = (nodes: number): string => `${nodes} ${nodes === 1 ? "node" : "nodes"}`;
  if (cluster.made && flags.from === undefined)
    return `${formatNodeCount(flags.nodes)}, ${flags.environment === "none" ? "no storage classes" : `storage classes of ${flags.environment}`}`;
  const nodes = await cluster.client.resource(NODES).list("");
  return `${cluster.made ? `from ${flags.from}` : "as it was"}, ${formatNodeCount(nodes.items.length)}`;
}
