/**
 * Runs the API server inside the `etcd` launcher, a process that lives as long as envtest. The `kube-apiserver`
 * launcher only connects to this process and sends its arguments. It then receives log lines and an exit code (see
 * messages.ts).
 */
import { once } from "node:events";
import type { Socket } from "node:net";
import path from "node:path";
import { getRelease } from "../../api/kinds/releases/index.js";
import type { Logger } from "../../client/component/types.js";
import { type AuditLog, openAuditLog } from "../../cluster/audit/flags.js";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { createControllerFilter } from "../../cluster/options/controller-names.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../cluster/options/launcher-settings.js";
import { getFlagValue, readArguments } from "./arguments.js";
import type { Etcd } from "./etcd.js";
import { describeIgnoredSettings, selectFeatureGates } from "./ignored-settings.js";
import { klogError, klogLine } from "./klog.js";
import { removeLeftovers } from "./leftovers.js";
import { type EnvtestStart, readMessages, sendMessage } from "./messages.js";
import { toAuditFlags, toClusterOptions } from "./options.js";
import { whenOrphaned } from "./parent.js";
import { parsePortRange } from "./port-range.js";
import { findServingCertFolders, onDefaultNamespaceRead } from "./serving-certs.js";

/** The state folder inside etcd's data directory, so that objects survive a control plane restart. */
const STATE_FOLDER = "mockube";

/** Serves until a signal stops the process or its parent has ended. */
export function hostApiServers(etcd: Etcd, warn: (message: string) => void): void {
  const folders = new Set([etcd.dataDir]);
  const connections = new Set<Socket>();
  let previousRun: Promise<void> = Promise.resolve();

  // When envtest read the `default` namespace, or infinity if it has not yet. serving-certs.ts uses this time to
  // identify envtest's folder of webhook certificates.
  let namespaceReadAt = Number.POSITIVE_INFINITY;
  onDefaultNamespaceRead(() => {
    namespaceReadAt = Date.now();
    for (const connection of connections) sendMessage(connection, { seen: namespaceReadAt });
  });

  etcd.onApiServer((connection) => {
    connections.add(connection);
    connection.on("error", () => {}).on("end", () => connections.delete(connection));
    readMessages(connection, (message) => {
      if (connections.size > 1)
        return refuse(connection, "mockube supports one API server per etcd, and this etcd already has one");
      // Wait for the previous API server, which may still be stopping.
      previousRun = previousRun.then(() =>
        runApiServer(connection, message as EnvtestStart, { dataDir: etcd.dataDir, folders, warn }),
      );
    });
  });

  const shutDown = async (): Promise<void> => {
    etcd.close();
    // Each API server stops when its connection ends.
    for (const connection of connections) connection.emit("end");
    await previousRun;
  };
  const shutDownAndExit = (): void => void shutDown().then(() => process.exit(0));
  process.on("SIGTERM", shutDownAndExit).on("SIGINT", shutDownAndExit).on("SIGHUP", shutDownAndExit);

  // Runs if envtest was killed, and so could not remove its own temporary folders.
  const cleanUp = async (): Promise<void> => {
    const certFolders = await findServingCertFolders(namespaceReadAt, Date.now(), folders);
    await shutDown();
    await removeLeftovers([...folders, ...certFolders]);
    process.exit(0);
  };
  whenOrphaned(() => void cleanUp());
}

function refuse(connection: Socket, reason: string): void {
  sendMessage(connection, { stderr: klogError(reason) });
  sendMessage(connection, { exit: 1 });
  connection.end();
}

interface HostContext {
  readonly dataDir: string;
  /** The folders to remove if envtest is killed. */
  readonly folders: Set<string>;
  readonly warn: (message: string) => void;
}

/** Starts a cluster with the arguments that the `kube-apiserver` launcher has sent. Throws if they are invalid. */
async function startApiServer(
  connection: Socket,
  { words, cwd, controllers, kubernetesVersion }: EnvtestStart,
  { dataDir, folders, warn }: HostContext,
): Promise<{ readonly cluster: Cluster; readonly audit: AuditLog | undefined }> {
  const flags = readArguments(words, kubernetesVersion);
  const certDir = getFlagValue(flags, "cert-dir");
  if (certDir) folders.add(path.resolve(cwd, certDir));
  sendMessage(connection, { folders: [...folders] });

  const verbosity = Number(getFlagValue(flags, "v") ?? 0);
  const auditFlags = toAuditFlags(flags, cwd, kubernetesVersion);
  const log = createKlogLogger(verbosity, (stderr) => sendMessage(connection, { stderr }));
  const audit = auditFlags && (await openAuditLog(auditFlags, (message) => log.warn({}, message)));

  const { version } = getRelease(kubernetesVersion);
  const warnings = describeIgnoredSettings(flags, version);
  for (const warning of warnings) log.warn({}, warning);

  // By default no controller runs, as in the real envtest.
  const enabledControllers = controllers ? controllers.split(",").flatMap((name) => name.trim() || []) : false;
  const nodePorts = parsePortRange(getFlagValue(flags, "service-node-port-range") ?? "");
  const options: LauncherOptions = {
    // Pass the warnings to the server too. envtest hides our output, but its clients log Warning headers.
    [LAUNCHER_SETTINGS]: { nodePorts, warnings },
    state: path.join(dataDir, STATE_FOLDER),
    environment: "none",
    nodes: createControllerFilter(enabledControllers)("kubelet") ? 1 : 0,
    dnsPort: false,
    webhooks: "strict",
    controllers: enabledControllers,
    kubernetesVersion,
    featureGates: selectFeatureGates(flags, version),
    log,
    audit: audit?.settings,
    ...(await toClusterOptions(flags, cwd, warn, getRelease(version))),
  };
  return { cluster: await startCluster(options), audit };
}

/** Runs one API server until the connection ends. */
async function runApiServer(connection: Socket, start: EnvtestStart, context: HostContext): Promise<void> {
  const disconnected = once(connection, "end");
  let cluster: Cluster;
  let audit: AuditLog | undefined;
  try {
    ({ cluster, audit } = await startApiServer(connection, start, context));
  } catch (error) {
    return refuse(connection, (error as Error).message);
  }

  // Delay only gets and lists. Delayed writes would slow an operator down, but delayed reads do not, because it reads
  // from its cache.
  if (start.latencyMs) cluster.fault({ verb: ["get", "list"], delayMs: start.latencyMs });
  sendMessage(connection, { ready: true });

  await disconnected;
  await cluster.stop();
  await audit?.close();
  sendMessage(connection, { exit: 0 });
  connection.end();
}

/** Creates a klog-style logger. Errors are always logged, and other messages depend on `--v`. */
function createKlogLogger(verbosity: number, write: (text: string) => void): Logger {
  const createLogMethod = (severity: "I" | "W" | "E", minVerbosity: number) => (fields: object, message: string) => {
    if (verbosity < minVerbosity) return;
    const pairs = Object.entries(fields).map(([name, value]) => ` ${name}=${JSON.stringify(value)}`);
    write(klogLine(severity, "mockube", JSON.stringify(message) + pairs.join("")));
  };
  return {
    debug: createLogMethod("I", 4),
    info: createLogMethod("I", 2),
    warn: createLogMethod("W", 0),
    error: createLogMethod("E", 0),
  };
}
