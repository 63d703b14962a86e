import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, open, readFile, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { BenchApi } from "../api.js";
import { type Latency, latencyOf, median } from "../load.js";
import { headlessService, inNamespace, statefulSet } from "../objects.js";
import { freePort, startServer } from "../server.js";
import { assertExecutable, startCoreDns } from "./coredns-process.js";

/** The result of one run of dnsperf. */
export interface DnsperfRun {
  readonly perSecond: number;
  readonly sent: number;
  /** Questions without an answer in time. */
  readonly lost: number;
  /** The latency of the answers, if each was printed (`-v`). */
  readonly latency?: Latency;
}

/** The results for one server. */
export interface DnsperfReport {
  /** Answers a second; the median of the rounds. */
  readonly perSecond: number;
  /** The sum of all rounds. */
  readonly lost: number;
  /** The latency at full load: dnsperf always has 100 open questions. */
  readonly full: Latency;
  /** The latency at a rate that both servers can handle. */
  readonly steady: Latency;
}

/** The results of both servers for one Corefile and one kind of questions. */
export interface DnsLoadComparison {
  readonly name: string;
  readonly mockube: DnsperfReport;
  readonly coredns: DnsperfReport;
  /** The steady rate in questions a second: half of what the slower server answers. */
  readonly steadyRate: number;
}

export interface LoadOptions {
  readonly coredns: string;
  readonly dnsperf: string;
  /** The path of the built cli/main.js. */
  readonly cli: string;
  /** A factor for the number of pods and the length of a run. */
  readonly scale: number;
  onProgress?(what: string): void;
}

/** Lines for other plugins next to `kubernetes`: none, and those that clusters usually have. */
const COREFILES: readonly (readonly [name: string, plugins: string])[] = [
  ["kubernetes alone", ""],
  ["errors, loadbalance, cache 30", "errors\nloadbalance\ncache 30"],
];
const PODS = 1000;
const SECONDS = 5;
const ROUNDS = 3;

/**
 * Reads the output of dnsperf: its statistics, and with `-v` a line for each answer, whose last field is the latency in
 * seconds.
 */
export function readDnsperf(text: string): DnsperfRun {
  const figure = (name: string): number => {
    const found = new RegExp(`^\\s*${name}:\\s+([\\d.]+)`, "m").exec(text)?.[1];
    if (found === undefined) throw new Error(`dnsperf says nothing of ${JSON.stringify(name)}: ${text.slice(-400)}`);
    return Number(found);
  };
  const times = [...text.matchAll(/^> [A-Z]+ .* ([\d.]+)$/gm)].map((match) => Number(match[1]) * 1000);
  return {
    perSecond: figure("Queries per second"),
    sent: figure("Queries sent"),
    lost: figure("Queries lost"),
    ...(times.length ? { latency: latencyOf(times) } : {}),
  };
}

const reversed = (address: string): string => `${address.split(".").reverse().join(".")}.in-addr.arpa`;

/** The questions of each kind, in dnsperf's format. */
function questionsOf(
  namespace: string,
  pods: readonly { readonly name: string; readonly address: string }[],
): Readonly<Record<string, readonly string[]>> {
  const search = `${namespace}.svc.cluster.local`;
  const nameOf = (name: string): string => `${name}.nginx.${search}`;
  return {
    "A of pods": pods.map(({ name }) => `${nameOf(name)} A`),
    // what a resolver with a search list asks, and names for addresses and ports
    mixed: pods.flatMap(({ name, address }) => [
      `${nameOf(name)} A`,
      `${nameOf(name)} AAAA`,
      `${name}.nginx.${search}.${search} A`,
      `${name}.nginx.${search}.svc.cluster.local AAAA`,
      `${reversed(address)} PTR`,
      "kubernetes.default.svc.cluster.local A",
      `_web._tcp.${nameOf(name)} SRV`,
    ]),
  };
}

/**
 * Returns the output of a program through a file, because reading it during the run would take processor time from the
 * servers.
 */
async function outputOf(program: string, flags: readonly string[], file: string): Promise<string> {
  const output = await open(file, "w");
  try {
    const child = spawn(program, flags, { stdio: ["ignore", output.fd, output.fd] });
    await once(child, "exit");
    return await readFile(file, "utf8");
  } finally {
    await output.close();
  }
}

interface DnsperfTarget {
  readonly port: number;
}

/** Measures both servers alternately, so that other load on the machine affects both. */
async function compareLoad(
  name: string,
  file: string,
  { mockube, coredns }: { mockube: DnsperfTarget; coredns: DnsperfTarget },
  options: LoadOptions,
): Promise<DnsLoadComparison> {
  const seconds = Math.max(1, Math.round(SECONDS * Math.min(1, options.scale)));
  const perf = async ({ port }: DnsperfTarget, extraFlags: readonly string[]): Promise<DnsperfRun> => {
    const flags = ["-s", "127.0.0.1", "-p", String(port), "-d", file, "-l", String(seconds), "-t", "2", ...extraFlags];
    return readDnsperf(await outputOf(options.dnsperf, flags, path.join(path.dirname(file), "heard")));
  };
  const rounds: DnsperfRun[][] = [];
  for (let i = 0; i < ROUNDS; i++) rounds.push([await perf(mockube, []), await perf(coredns, [])]);
  const rates = [0, 1].map((serverIndex) => median(rounds.map((round) => round[serverIndex].perSecond)));
  const steadyRate = Math.floor(Math.min(...rates) / 2);
  const buildReport = async (server: DnsperfTarget, serverIndex: 0 | 1): Promise<DnsperfReport> => {
    const [full, steady] = [await perf(server, ["-v"]), await perf(server, ["-v", "-Q", String(steadyRate)])];
    const all = [...rounds.map((round) => round[serverIndex]), full, steady];
    const none = { p50: Number.NaN, p99: Number.NaN };
    return {
      perSecond: rates[serverIndex],
      lost: all.reduce((sum, { lost }) => sum + lost, 0),
      full: full.latency ?? none,
      steady: steady.latency ?? none,
    };
  };
  return { name, mockube: await buildReport(mockube, 0), coredns: await buildReport(coredns, 1), steadyRate };
}

/** Compares with one Corefile: a mockube with this many pods, and a CoreDNS that reads them from its API. */
async function compareOne(
  [name, plugins]: readonly [string, string],
  options: LoadOptions,
  folder: string,
): Promise<DnsLoadComparison[]> {
  const corefile = path.join(folder, "Corefile");
  const inside = "kubernetes cluster.local in-addr.arpa ip6.arpa {\npods insecure\n}";
  await writeFile(corefile, `. {\n${inside}\n${plugins}\n}\n`);
  const port = await freePort();
  const server = await startServer(options.cli, 3, ["--dns-port", String(port), "--corefile", corefile]);
  const api = new BenchApi(server.access);
  try {
    return await inNamespace(api, "names", async (namespace) => {
      const replicas = Math.max(1, Math.round(PODS * options.scale));
      const sets = `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
      await api.requestOk("POST", `/api/v1/namespaces/${namespace}/services`, headlessService);
      const { metadata } = await api.json("GET", sets);
      const ready = api.until(sets, "web", metadata.resourceVersion, (set) => set.status?.readyReplicas === replicas);
      await Promise.all([
        ready,
        api.requestOk("POST", sets, statefulSet({ replicas, policy: "Parallel", claims: false })),
      ]);
      const { items } = await api.json("GET", `/api/v1/namespaces/${namespace}/pods`);
      const pods = items.map((pod: { metadata: { name: string }; status: { podIP: string } }) => ({
        name: pod.metadata.name,
        address: pod.status.podIP,
      }));
      const last = `web-${replicas - 1}.nginx.${namespace}.svc.cluster.local`;
      const start = {
        program: options.coredns,
        folder,
        kubeconfig: server.kubeconfig,
        options: "pods insecure",
        plugins,
        last,
      };
      const coredns = await startCoreDns(start);
      try {
        const all: DnsLoadComparison[] = [];
        for (const [kind, questions] of Object.entries(questionsOf(namespace, pods))) {
          options.onProgress?.(`${name}: ${kind}`);
          const file = path.join(folder, "questions");
          await writeFile(file, `${questions.join("\n")}\n`);
          all.push(await compareLoad(`${name}: ${kind}`, file, { mockube: { port }, coredns }, options));
        }
        return all;
      } finally {
        await coredns.stop();
      }
    });
  } finally {
    api.close();
    await server.stop();
  }
}

/**
 * Sends the same questions to mockube's DNS and to a CoreDNS that reads the same names from mockube's API, in one run.
 */
export async function compareUnderLoad(options: LoadOptions): Promise<DnsLoadComparison[]> {
  for (const program of [options.coredns, options.dnsperf]) await assertExecutable(program);
  const folder = await mkdtemp(path.join(os.tmpdir(), "dnsperf-bench-"));
  try {
    const all: DnsLoadComparison[] = [];
    for (const corefile of COREFILES) all.push(...(await compareOne(corefile, options, folder)));
    return all;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
