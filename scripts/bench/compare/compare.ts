import { median } from "../load.js";
import { MEMORY_RELEASE_MS, pause, rssOf, startServer } from "../server.js";
import { buildGoLoad, type GoFigures, type GoLoad } from "./go-load.js";
import { type ComparedServer, startUpstream } from "./upstream.js";

/** One figure of mockube compared with kube-apiserver and etcd. */
export interface UpstreamRatio {
  readonly name: string;
  readonly unit: "/s" | "ms" | "MB";
  readonly mockube: number;
  readonly upstream: number;
  /** How many times better mockube is. For rates, higher is better; for durations and sizes, lower. */
  readonly times: number;
  /** The servers' processor time for one request, in milliseconds. */
  readonly cpuMs?: readonly [mockube: number, upstream: number];
  /** The limit of the client itself, measured with canned responses. */
  readonly client?: number;
}

export interface CompareOptions {
  /** The path of the built cli/main.js. */
  readonly cli: string;
  /** The folder with etcd and kube-apiserver. */
  readonly upstream: string;
  /** The folder of the Go sources. */
  readonly sources: string;
  readonly scale: number;
  readonly workers: number;
  /** How many starts of each are timed. */
  readonly runs: number;
  onProgress?(step: string): void;
}

const PODS = 4000;
/** Odd, so that there is a median. */
const ROUNDS = 9;
/** The figures of scripts/bench/go, and their names in the table. */
const NAMES: readonly (readonly [key: string, name: string])[] = [
  ["create", "create pods"],
  ["get", "get pods"],
  ["read", "list all pods, as bytes"],
  ["list", "list all pods, decoded"],
  ["patch", "patch pods"],
  ["apply", "apply config maps"],
  ["delete", "delete pods"],
  ["watch", "watch deliveries"],
];

/** Measures mockube and kube-apiserver with etcd, in one run, with the same client. */
export async function compareWithUpstream(options: CompareOptions): Promise<UpstreamRatio[]> {
  const { scale, workers } = options;
  const progress = (step: string): void => options.onProgress?.(step);
  progress("building the Go client");
  const load = await buildGoLoad(options.sources);
  try {
    const pods = Math.max(16, Math.round(PODS * scale));
    const size = (count: number): string[] => [
      "--pods",
      String(count),
      "--workers",
      String(workers),
      "--writes",
      String(Math.max(10, Math.round(count / 2))),
    ];
    const flags = size(pods);
    const both = [() => startMockube(options.cli), () => startUpstream(options.upstream)] as const;
    const starts: number[][] = [];
    const sizes: number[] = [];
    for (const [i, start] of both.entries()) {
      const name = i === 0 ? "mockube" : "kube-apiserver and etcd";
      progress(`starting ${name}`);
      starts.push(await timedStarts(start, options.runs));
      progress(`memory of ${name} with ${pods} pods`);
      sizes.push(await measureMemory(start, load, flags));
    }
    const out = ratiosOf(
      ...(await measureInterleaved(both, load, size(pods * 2), size(Math.max(16, Math.round(pods / 8))), progress)),
    );
    const [fast, slow] = starts.map(median) as [number, number];
    out.push({
      name: "start to the first 200 on /readyz",
      unit: "ms",
      mockube: fast,
      upstream: slow,
      times: slow / fast,
    });
    const [small, large] = sizes.map((bytes) => bytes / 1e6) as [number, number];
    out.push({ name: `memory with ${pods} pods`, unit: "MB", mockube: small, upstream: large, times: large / small });
    return out;
  } finally {
    await load.remove();
  }
}

/** The Go client's figures for both servers, in the order of the table. Figures that one of them lacks are left out. */
export function ratiosOf(mockube: GoFigures, upstream: GoFigures, client: GoFigures): UpstreamRatio[] {
  const out: UpstreamRatio[] = [];
  for (const [key, name] of NAMES) {
    const [a, b] = [mockube[key], upstream[key]];
    if (!a || !b) continue;
    const cpuMs = a.cpuMs === undefined || b.cpuMs === undefined ? undefined : ([a.cpuMs, b.cpuMs] as const);
    if (a.perSecond && b.perSecond)
      out.push({
        name,
        unit: "/s",
        mockube: a.perSecond,
        upstream: b.perSecond,
        times: a.perSecond / b.perSecond,
        cpuMs,
        client: client[key]?.perSecond,
      });
    else if (a.ms && b.ms)
      out.push({ name, unit: "ms", mockube: a.ms, upstream: b.ms, times: b.ms / a.ms, cpuMs, client: client[key]?.ms });
  }
  return out;
}

async function startMockube(cli: string): Promise<ComparedServer> {
  const server = await startServer(cli);
  return { kubeconfig: server.kubeconfig, pids: [server.pid], startMs: server.startMs, stop: server.stop };
}

async function timedStarts(start: () => Promise<ComparedServer>, runs: number): Promise<number[]> {
  const times: number[] = [];
  for (let i = 0; i < runs; i++) {
    const server = await start();
    times.push(server.startMs);
    await server.stop();
  }
  return times;
}

async function measureMemory(
  start: () => Promise<ComparedServer>,
  load: GoLoad,
  flags: readonly string[],
): Promise<number> {
  const server = await start();
  try {
    await load.run("--kubeconfig", server.kubeconfig, "--keep", ...flags);
    await pause(MEMORY_RELEASE_MS);
    let sum = 0;
    for (const pid of server.pids) sum += (await rssOf(pid)) ?? 0;
    return sum;
  } finally {
    await server.stop();
  }
}

/**
 * Measures mockube and upstream, then the client alone. Both servers are measured in every round, because the load of
 * the machine changes over time.
 */
async function measureInterleaved(
  starts: readonly (() => Promise<ComparedServer>)[],
  load: GoLoad,
  warmupFlags: readonly string[],
  roundFlags: readonly string[],
  progress: (step: string) => void,
): Promise<[GoFigures, GoFigures, GoFigures]> {
  const servers: ComparedServer[] = [];
  const results: [GoFigures[], GoFigures[]] = [[], []];
  const run = ({ kubeconfig, pids }: ComparedServer, flags: readonly string[]): Promise<GoFigures> =>
    load.run("--kubeconfig", kubeconfig, "--pids", pids.join(","), ...flags);
  try {
    for (const start of starts) servers.push(await start());
    progress("a first round, which is not counted");
    for (const server of servers) await run(server, warmupFlags);
    for (let round = 1; round <= ROUNDS; round++) {
      progress(`round ${round} of ${ROUNDS}`);
      for (const [i, server] of servers.entries()) results[i].push(await run(server, roundFlags));
    }
    progress("the client's own ceiling");
    return [mediansOf(results[0]), mediansOf(results[1]), await load.ceiling(servers[0].kubeconfig, roundFlags)];
  } finally {
    for (const server of servers) await server.stop();
  }
}

/** The median of each figure. */
export function mediansOf(rounds: readonly GoFigures[]): GoFigures {
  const of = (key: string, part: "perSecond" | "ms" | "cpuMs"): number | undefined => {
    const values = rounds.flatMap((round) => round[key]?.[part] ?? []);
    return values.length > 0 ? median(values) : undefined;
  };
  return Object.fromEntries(
    Object.keys(rounds[0] ?? {}).map((key) => [
      key,
      { perSecond: of(key, "perSecond"), ms: of(key, "ms"), cpuMs: of(key, "cpuMs") },
    ]),
  );
}
