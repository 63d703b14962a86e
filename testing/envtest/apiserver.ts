/**
 * The `kube-apiserver` launcher for envtest. It only forwards its flags to the `etcd` launcher. That process
 * has already loaded mockube, so the API server runs there.
 */
import { request } from "node:http";
import type { Socket } from "node:net";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { getRelease } from "../../api/kinds/releases/index.js";
import { ArgumentError, type EnvtestFlags, getFlagList, getFlagValue, readArguments } from "./arguments.js";
import { UPGRADE_PROTOCOL } from "./etcd.js";
import { klogError, klogLine } from "./klog.js";
import { removeLeftovers } from "./leftovers.js";
import { type EnvtestMessage, LATENCY_VARIABLE, readMessages, sendMessage, VERSION_VARIABLE } from "./messages.js";
import { isOrphan, whenOrphaned } from "./parent.js";
import { findServingCertFolders } from "./serving-certs.js";

/** How long kube-apiserver waits for etcd. Source: apiserver storagebackend/factory/etcd3.go dialTimeout */
const DIAL_TIMEOUT_MS = 20_000;
const DIAL_INTERVAL_MS = 20;

const kubernetesVersion = (): string | undefined => process.env[VERSION_VARIABLE] || undefined;

interface Output {
  readonly print: (line: string) => void;
  readonly printError: (line: string) => void;
}

/** Runs until the API server has stopped, then exits the process with the server's exit code. */
export async function runApiServer(args: readonly string[], { print, printError }: Output): Promise<void> {
  const fail = (message: string): never => {
    printError(message);
    process.exit(1);
  };
  let flags: EnvtestFlags;
  try {
    flags = readArguments(args, kubernetesVersion());
  } catch (error) {
    if (!(error instanceof ArgumentError)) throw error;
    return fail(`Error: ${error.message}`);
  }

  if (flags.has("version")) return void print(`Kubernetes ${getRelease(kubernetesVersion()).gitVersion}`);
  const etcdUrl = getFlagList(flags, "etcd-servers")?.[0];
  if (!etcdUrl) return fail(klogError("--etcd-servers must be specified"));

  const certDir = getFlagValue(flags, "cert-dir");
  const folders = certDir ? [path.resolve(certDir)] : [];
  try {
    supervise(await waitForEtcd(etcdUrl, printError), args, folders, printError);
  } catch (error) {
    // The connection can fail because envtest was killed and the etcd launcher has exited. In that case, this process
    // must remove envtest's temporary folders.
    if (isOrphan()) await removeLeftovers(folders);
    fail(klogError(`${etcdUrl}: ${(error as Error).message}`));
  }
}

/** fabric8's kube-api-test starts both programs at once, so etcd may not listen yet. */
async function waitForEtcd(etcdUrl: string, printError: Output["printError"]): Promise<Socket> {
  const deadline = performance.now() + DIAL_TIMEOUT_MS;
  for (let attempt = 0; ; attempt++) {
    try {
      return await connect(etcdUrl);
    } catch (error) {
      const isRefused = (error as NodeJS.ErrnoException).code === "ECONNREFUSED";
      if (!isRefused || isOrphan() || performance.now() > deadline) throw error;
    }
    if (attempt === 0) printError(klogLine("W", "mockube", `waiting for etcd at ${etcdUrl}`));
    await sleep(DIAL_INTERVAL_MS);
  }
}

function connect(etcdUrl: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    request(etcdUrl, { headers: { connection: "upgrade", upgrade: UPGRADE_PROTOCOL } })
      .on("upgrade", (_response, connection) => resolve(connection))
      .on("response", () =>
        reject(new Error("this is not mockube's etcd, and mockube's API server works with no other")),
      )
      .on("error", reject)
      .end();
  });
}

/**
 * Asks the etcd launcher to start the API server, and relays the server's log output and exit code. Stops the server on
 * a signal, or when the parent process dies. In the latter case, it also removes envtest's temporary `folders`.
 */
function supervise(
  connection: Socket,
  args: readonly string[],
  folders: string[],
  printError: Output["printError"],
): void {
  // When envtest read the `default` namespace, or infinity if it has not yet. serving-certs.ts uses this time to
  // identify envtest's folder of webhook certificates.
  let namespaceReadAt = Number.POSITIVE_INFINITY;
  let isReady = false;
  let exitCode: number | undefined;
  let isStopping = false;

  const stop = (): void => {
    if (connection.destroyed) process.exit(1);
    isStopping = true;
    connection.end();
  };
  process.on("SIGTERM", stop).on("SIGINT", stop).on("SIGHUP", stop);

  const cleanUpAndExit = async (): Promise<never> => {
    const certFolders = await findServingCertFolders(namespaceReadAt, Date.now(), folders);
    await removeLeftovers([...folders, ...certFolders]);
    process.exit(exitCode);
  };
  whenOrphaned(() => {
    // Stopping closes the connection, and the "close" handler then cleans up.
    if (connection.destroyed) void cleanUpAndExit();
    else stop();
  });

  readMessages(connection, (line) => {
    const message = line as EnvtestMessage;
    if ("folders" in message) folders.push(...message.folders);
    else if ("stderr" in message) printError(message.stderr);
    else if ("seen" in message) namespaceReadAt = message.seen;
    else if ("ready" in message) isReady = true;
    else exitCode = message.exit;
  });
  connection.on("error", () => {});
  connection.on("close", () => {
    if (isOrphan()) return void cleanUpAndExit();
    const isUnexpected = isReady && !isStopping && exitCode === undefined;
    if (!isUnexpected) process.exit(exitCode ?? 1);
    // The etcd launcher has gone away. A real API server would keep running, so an idle timer keeps this process alive.
    // It can then still remove the temporary folders if envtest is killed later.
    setInterval(() => {}, 60_000);
  });

  sendMessage(connection, {
    words: args,
    cwd: process.cwd(),
    controllers: process.env.MOCKUBE_CONTROLLERS,
    kubernetesVersion: kubernetesVersion(),
    latencyMs: Number(process.env[LATENCY_VARIABLE] ?? 0),
  });
}
