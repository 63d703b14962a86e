import { type ChildProcess, spawn } from "node:child_process";
import { generateKeyPairSync, randomBytes } from "node:crypto";
import { access, mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { freePort, terminate, waitForReadyz } from "../server.js";

/** An API server to compare: how to reach it, and its processes. */
export interface ComparedServer {
  readonly kubeconfig: string;
  /** Its processes, whose memory and processor time are measured. */
  readonly pids: readonly number[];
  /** The `performance.now()` at which its first process was started. */
  readonly startedAt: number;
  /** The time from starting the process to the first 200 on /readyz, in milliseconds. */
  readonly startMs: number;
  stop(): Promise<void>;
}

export interface UpstreamServer extends ComparedServer {
  /** Starts another program of the folder, with the folder as its working directory. `pids` and `stop` include it. */
  launch(program: string, args: readonly string[]): void;
}

export async function requireFiles(folder: string, names: readonly string[]): Promise<void> {
  for (const name of names)
    await access(path.join(folder, name)).catch(() => {
      throw new Error(`${path.join(folder, name)} is not there: scripts/bench/README.md says how it is built`);
    });
}

const kubeconfigOf = (port: number, token: string): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "bench", cluster: { server: `https://127.0.0.1:${port}`, "insecure-skip-tls-verify": true } }],
    users: [{ name: "bench", user: { token } }],
    contexts: [{ name: "bench", context: { cluster: "bench", user: "bench" } }],
    "current-context": "bench",
  });

/**
 * Starts etcd and kube-apiserver from `folder`, on loopback, with an empty data folder and only the flags that they
 * need. The time is measured from the start of both, because the API server waits for etcd.
 */
export async function startUpstream(folder: string): Promise<UpstreamServer> {
  await requireFiles(folder, ["etcd", "kube-apiserver"]);
  const home = await mkdtemp(path.join(os.tmpdir(), "upstream-bench-"));
  const inHome = (name: string): string => path.join(home, name);
  const [port, client, peer] = [await freePort(), await freePort(), await freePort()];
  const token = randomBytes(16).toString("hex");
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  await writeFile(inHome("sa.key"), privateKey.export({ type: "pkcs1", format: "pem" }));
  await writeFile(inHome("tokens"), `${token},bench,bench,"system:masters"\n`);
  await writeFile(inHome("kubeconfig"), kubeconfigOf(port, token));
  const etcd = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`] as const;
  const children: ChildProcess[] = [];
  const pids: number[] = [];
  const launch: UpstreamServer["launch"] = (program, args) => {
    const child = spawn(path.resolve(folder, program), args, { cwd: folder, stdio: "ignore" });
    children.push(child);
    pids.push(child.pid as number);
  };
  const startedAt = performance.now();
  // biome-ignore format: a flag and its value a line
  launch("etcd", [
    "--data-dir", inHome("etcd"),
    "--listen-client-urls", etcd[0], "--advertise-client-urls", etcd[0],
    "--listen-peer-urls", etcd[1], "--initial-advertise-peer-urls", etcd[1], "--initial-cluster", `default=${etcd[1]}`,
    "--log-level", "error",
  ]);
  // biome-ignore format: a flag and its value a line
  launch("kube-apiserver", [
    "--etcd-servers", etcd[0],
    "--secure-port", String(port), "--bind-address", "127.0.0.1", "--cert-dir", inHome("certs"),
    "--service-account-key-file", inHome("sa.key"), "--service-account-signing-key-file", inHome("sa.key"), "--service-account-issuer", "https://kubernetes.default.svc",
    // By default, it needs a default route to find its address. Its Endpoints could not hold a loopback address.
    "--advertise-address", "127.0.0.1", "--endpoint-reconciler-type", "none",
    "--service-cluster-ip-range", "10.96.0.0/16",
    "--token-auth-file", inHome("tokens"), "--authorization-mode", "RBAC",
  ]);
  const stop = async (): Promise<void> => {
    for (const child of [...children].reverse()) await terminate(child);
    await rm(home, { recursive: true, force: true });
  };
  try {
    await waitForReadyz({ url: `https://127.0.0.1:${port}`, insecure: true, token }, () => {
      const exited = children.find((child) => child.exitCode !== null);
      if (exited) throw new Error(`${exited.spawnfile} ended with ${exited.exitCode} before it was ready`);
    });
    return { kubeconfig: inHome("kubeconfig"), pids, startedAt, startMs: performance.now() - startedAt, launch, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
