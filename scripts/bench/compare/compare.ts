import { median } from "../load.js";
import { startServer } from "../server.js";
import type { Figure } from "../types.js";
import {
  type ClusterStarter,
  measureIdle,
  measureRollout,
  measureStartup,
  medianFigures,
  startKwokCluster,
} from "./control-plane.js";
import { buildGoLoad, type GoFigure, type GoFigures } from "./go-load.js";
import { type ComparedServer, startUpstream } from "./upstream.js";

export const COMPARISONS = ["startup", "idle", "rollout", "requests"] as const;
export type BenchComparison = (typeof COMPARISONS)[number];

/** One figure of mockube compared with the real control plane. */
export interface UpstreamRatio {
  readonly name: string;
  readonly unit: Figure["unit"];
  readonly mockube: number;
  readonly upstream: number;
  /** How many times better mockube is. For rates, higher is better; for durations and sizes, lower. */
  readonly times: number;
  /** The lowest and the highest ratio of a single round. Omitted if there was only one round. */
  readonly range?: readonly [lowest: number, highest: number];
  /** The servers' processor time for one request, in milliseconds. */
  readonly cpuMs?: readonly [mockube: number, upstream: number];
  /** The client's processor time for one request. The client is the limit if it comes close to the request's share of the time. */
  readonly clientCpuMs?: readonly [mockube: number, upstream: number];
  /** The connections that the client opened. */
  readonly connections?: readonly [mockube: number, upstream: number];
}

export interface CompareOptions {
  /** The path of the built cli/main.js. */
  readonly cli: string;
  /** The folder with the programs of the real control plane. */
  readonly upstream: string;
  /** The folder of the Go sources. */
  readonly sources: string;
  readonly scale: number;
  readonly workers: number;
  /** How many starts of each are timed. */
  readonly runs: number;
  /** The sizes of the rollouts, in pods. */
  readonly pods?: readonly number[];
  /** Default: all. */
  readonly compare?: BenchComparison;
  onProgress?(step: string): void;
}

const ROLLOUT_PODS = 6000;
const WARMUP_PODS = 8000;
/** The suites of scripts/bench/go. The number of rounds is odd, so that there is a median. */
const SUITES = [
  { suite: "verbs", pods: 500, rounds: 9 },
  { suite: "controllers", pods: 500, rounds: 5 },
  { suite: "lists", pods: 5000, rounds: 3 },
  { suite: "definitions", pods: 0, rounds: 3 },
] as const;
/** The figures of scripts/bench/go, and their names in the table. */
const NAMES: readonly (readonly [key: string, name: string])[] = [
  ["connect", "connect the workers"],
  ["create", "create pods"],
  ["get", "get pods"],
  ["list", "list all pods"],
  ["patch", "patch pods"],
  ["apply", "apply config maps"],
  ["delete", "delete pods"],
  ["openWatches", "open 50 watches"],
  ["watch", "watch deliveries"],
  ["informers", "start 30 informers"],
  ["writers", "creates by 200 writers"],
  ["firstList", "first long list"],
  ["firstMetadataList", "first long list of metadata"],
  ["metadataList", "long list of metadata"],
  ["discovery", "aggregated discovery"],
  ["definitions", "install ten large CRDs"],
  ["openapi", "OpenAPI index after them"],
];

/** Measures mockube and the real control plane in turns, because the load of the machine changes over time. */
export async function compareWithUpstream(options: CompareOptions): Promise<UpstreamRatio[]> {
  const isSelected = (name: BenchComparison): boolean => (options.compare ?? name) === name;
  const mockube: ClusterStarter = (nodes) => startMockube(options.cli, nodes);
  const upstream: ClusterStarter = (nodes) => startKwokCluster(options.upstream, nodes);
  const inTurns = async (name: string, runs: number, measure: (start: ClusterStarter) => Promise<Figure[]>) => {
    const results: [Figure[][], Figure[][]] = [[], []];
    for (let run = 1; run <= runs; run++) {
      options.onProgress?.(`${name}, run ${run} of ${runs}`);
      results[0].push(await measure(mockube));
      results[1].push(await measure(upstream));
    }
    const rounds = results[0].map((figures, i) => costRatiosOf(figures, results[1][i]));
    return withRanges(costRatiosOf(medianFigures(results[0]), medianFigures(results[1])), rounds);
  };

  const ratios: UpstreamRatio[] = [];
  if (isSelected("startup")) ratios.push(...(await inTurns("startup", options.runs, measureStartup)));
  if (isSelected("idle")) ratios.push(...(await inTurns("idle", 1, measureIdle)));
  for (const pods of isSelected("rollout") ? (options.pods ?? [Math.ceil(ROLLOUT_PODS * options.scale)]) : [])
    ratios.push(...(await inTurns(`rollout of ${pods} pods`, 1, (start) => measureRollout(start, pods))));
  if (isSelected("requests")) ratios.push(...(await compareRequests(options)));
  return ratios;
}

export const withRanges = (medians: UpstreamRatio[], rounds: readonly UpstreamRatio[][]): UpstreamRatio[] =>
  medians.map((ratio) => {
    const values = rounds.flat().flatMap(({ name, times }) => (name === ratio.name ? times : []));
    return values.length > 1 ? { ...ratio, range: [Math.min(...values), Math.max(...values)] } : ratio;
  });

/** Pairs figures for which lower is better. Those that one side lacks are left out. */
export const costRatiosOf = (mockube: readonly Figure[], upstream: readonly Figure[]): UpstreamRatio[] =>
  mockube.flatMap(({ name, unit, value }) => {
    const other = upstream.find((figure) => figure.name === name)?.value;
    return value && other ? [{ name, unit, mockube: value, upstream: other, times: other / value }] : [];
  });

/** The Go client's figures for both servers, in the order of the table. Figures that one of them lacks are left out. */
export function ratiosOf(mockube: GoFigures, upstream: GoFigures): UpstreamRatio[] {
  const out: UpstreamRatio[] = [];
  for (const [key, name] of NAMES) {
    const [a, b] = [mockube[key], upstream[key]];
    if (!a || !b) continue;
    const pair = (part: keyof GoFigure): [number, number] | undefined =>
      a[part] === undefined || b[part] === undefined ? undefined : [a[part], b[part]];
    const costs = { cpuMs: pair("cpuMs"), clientCpuMs: pair("clientCpuMs"), connections: pair("connections") };
    if (a.perSecond && b.perSecond) {
      const times = a.perSecond / b.perSecond;
      out.push({ name, unit: "/s", mockube: a.perSecond, upstream: b.perSecond, times, ...costs });
    } else if (a.ms && b.ms) {
      out.push({ name, unit: "ms", mockube: a.ms, upstream: b.ms, times: b.ms / a.ms, ...costs });
    }
  }
  return out;
}

async function startMockube(cli: string, nodes?: number): Promise<ComparedServer> {
  const server = await startServer(cli, nodes);
  return { ...server, pids: [server.pid] };
}

/** Sends the Go client's requests to mockube, and to kube-apiserver with etcd. */
async function compareRequests(options: CompareOptions): Promise<UpstreamRatio[]> {
  options.onProgress?.("building the Go client");
  const load = await buildGoLoad(options.sources);
  const run = ({ kubeconfig, pids }: ComparedServer, suite: string, fullSize: number): Promise<GoFigures> => {
    const pods = Math.max(20, Math.round(fullSize * options.scale));
    const size = [`--pods=${pods}`, `--writes=${Math.round(pods / 2)}`, `--workers=${options.workers}`];
    return load.run("--kubeconfig", kubeconfig, "--pids", pids.join(","), "--suite", suite, ...size);
  };
  const servers: ComparedServer[] = [];
  const ratios: UpstreamRatio[] = [];
  try {
    servers.push(await startMockube(options.cli));
    servers.push(await startUpstream(options.upstream));
    options.onProgress?.("a first round, which is not counted");
    for (const server of servers) await run(server, "verbs", WARMUP_PODS);
    for (const { suite, pods, rounds } of SUITES) {
      const results: [GoFigures[], GoFigures[]] = [[], []];
      for (let round = 1; round <= rounds; round++) {
        options.onProgress?.(`${suite}, round ${round} of ${rounds}`);
        for (const [i, server] of servers.entries()) results[i].push(await run(server, suite, pods));
      }
      const ratiosByRound = results[0].map((figures, i) => ratiosOf(figures, results[1][i]));
      ratios.push(...withRanges(ratiosOf(mediansOf(results[0]), mediansOf(results[1])), ratiosByRound));
    }
    return ratios;
  } finally {
    for (const server of servers) await server.stop();
    await load.remove();
  }
}

const FIGURE_PARTS = ["perSecond", "ms", "cpuMs", "clientCpuMs", "connections"] as const;

/** The median of each figure. */
export function mediansOf(rounds: readonly GoFigures[]): GoFigures {
  const of = (key: string, part: keyof GoFigure): number | undefined => {
    const values = rounds.flatMap((round) => round[key]?.[part] ?? []);
    return values.length > 0 ? median(values) : undefined;
  };
  return Object.fromEntries(
    Object.keys(rounds[0] ?? {}).map((key) => [
      key,
      Object.fromEntries(FIGURE_PARTS.map((part) => [part, of(key, part)])),
    ]),
  );
}
