/**
 * What envtest starts as `kube-apiserver`. It passes its flags to the `etcd` process, where mockube is loaded already, and represents the server that runs
 * there.
 */
import { request } from "node:http";
import type { Socket } from "node:net";
import path from "node:path";
import { releaseOf } from "../../api/kinds/releases/index.js";
import { print, tell } from "../../cli/print.js";
import { ArgumentError, type EnvtestFlags, listOf, readArguments, getFlagValue } from "./arguments.js";
import { PROTOCOL } from "./etcd.js";
import { klogError } from "./klog.js";
import { removeLeftovers } from "./leftovers.js";
import { isOrphan, whenOrphaned } from "./parent.js";
import { servingCertificates } from "./serving-certs.js";
import { hear, type EnvtestMessage, say, VERSION_VARIABLE } from "./wire.js";

const kubernetesVersion = (): string | undefined => process.env[VERSION_VARIABLE] || undefined;

/** Ends the process when the server has ended, with its exit code. */
export async function runApiServer(words: readonly string[]): Promise<void> {
  let given: EnvtestFlags;
  try {
    given = readArguments(words);
  } catch (error) {
    if (!(error instanceof ArgumentError)) throw error;
    return end(`Error: ${error.message}`);
  }
  if (given.has("version")) return void print(`Kubernetes ${releaseOf(kubernetesVersion()).gitVersion}`);
  const etcd = listOf(given, "etcd-servers")?.[0];
  if (!etcd) return end(klogError("--etcd-servers must be specified"));
  const certDir = getFlagValue(given, "cert-dir");
  const folders = certDir ? [path.resolve(certDir)] : [];
  try {
    stand(await connect(etcd), words, folders);
  } catch (error) {
    // etcd has noticed first that envtest was killed
    if (isOrphan()) await removeLeftovers(folders);
    end(klogError(`${etcd}: ${(error as Error).message}`));
  }
}

function end(why: string): never {
  tell(why);
  process.exit(1);
}

function connect(etcd: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    request(etcd, { headers: { connection: "upgrade", upgrade: PROTOCOL } })
      .on("upgrade", (_response, connection) => resolve(connection))
      .on("response", () => reject(new Error("this is no etcd of mockube, and the API server of mockube keeps its objects nowhere else")))
      .on("error", reject)
      .end();
  });
}

/** Represents the server until that has ended, a signal stops it, or its parent has ended. */
function stand(connection: Socket, words: readonly string[], folders: string[]): void {
  let seen = Number.POSITIVE_INFINITY;
  let ready = false;
  let code: number | undefined;
  let told = false;
  const stop = (): void => {
    if (connection.destroyed) process.exit(1);
    told = true;
    connection.end();
  };
  process.on("SIGTERM", stop).on("SIGINT", stop);
  const leave = async (): Promise<never> => {
    await removeLeftovers([...folders, ...(await servingCertificates(seen, Date.now(), folders))]);
    process.exit(code);
  };
  whenOrphaned(() => (connection.destroyed ? void leave() : stop()));
  hear(connection, (line) => {
    const said = line as EnvtestMessage;
    if ("folders" in said) folders.push(...said.folders);
    else if ("stderr" in said) tell(said.stderr);
    else if ("seen" in said) seen = said.seen;
    else if ("ready" in said) ready = true;
    else code = said.exit;
  });
  connection.on("error", () => {});
  connection.on("close", () => {
    if (isOrphan()) return void leave();
    // an API server outlives its etcd: this process stays to remove the folders if envtest is killed, too
    if (ready && !told && code === undefined) setInterval(() => {}, 60_000);
    else process.exit(code ?? 1);
  });
  say(connection, { words, cwd: process.cwd(), controllers: process.env.MOCKUBE_CONTROLLERS, kubernetesVersion: kubernetesVersion() });
}
