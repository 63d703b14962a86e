import type { BenchApi } from "./api.js";
import type { Latency } from "./load.js";
import type { BenchServer } from "./server.js";

/** One measured figure. */
export interface Figure {
  /** A description of what was measured. */
  readonly name: string;
  /**
   * `ms`: a duration, the median if there are several `runs`; `/s`: a rate; `MB`: 10^6 bytes; `%`: a share of what the
   * name says.
   */
  readonly unit: "ms" | "/s" | "MB" | "%";
  /** null if it could not be measured; `note` has the reason. */
  readonly value: number | null;
  /** The single results behind a median. */
  readonly runs?: readonly number[];
  /** The latency of single requests in milliseconds, for a rate. */
  readonly latency?: Latency;
  /**
   * The processor time of the server in milliseconds: for one request if the figure is a rate, else in total. Other
   * load on the machine hardly changes it.
   */
  readonly cpuMs?: number;
  /** The same figure for Fastify over TLS with an SQLite insert, with the same bytes and the same client. */
  readonly ceiling?: number;
  /** The same figure for the build of `--baseline`. */
  readonly baseline?: number;
  readonly note?: string;
}

/** The API server that is measured. */
export interface MeasuredServer {
  readonly api: BenchApi;
  /** The resident memory of its process in bytes; undefined if it cannot be read. */
  rss(): Promise<number | undefined>;
  /** The processor time that its process has used, in seconds; undefined if it cannot be read. */
  cpu(): Promise<number | undefined>;
}

export interface BenchSettings {
  /** The repetitions for figures that are medians (cold start, the corrected manifest). */
  readonly runs: number;
  /** A factor for all numbers of objects; with 1 they match the names of the figures. */
  readonly scale: number;
  /** The number of parallel requests. */
  readonly workers: number;
  /** The cluster sizes, in pods, that override the defaults of the `scale` measurement. */
  readonly pods?: readonly number[];
}

/** What measurements can use. */
export interface Bench extends BenchSettings {
  /** The cli/main.js of this build, followed by the baseline's if there is one. Empty for a given API server. */
  readonly builds: readonly string[];
  /**
   * Runs against the given API server, or against a new mockube with this many nodes (3), which is stopped afterwards.
   */
  withSubject<T>(run: (subject: MeasuredServer) => Promise<T>, nodes?: number): Promise<T>;
  /**
   * Starts a new mockube with an empty state folder and stops it. Resolves to the milliseconds from starting the
   * process to the first 200 on /readyz. Undefined for a given API server.
   */
  readonly coldStart: (() => Promise<number>) | undefined;
  /**
   * Starts a mockube with this many nodes, and with the state folder of an earlier one, or "keep" for a new one that
   * remains. Undefined for a given API server.
   */
  readonly start: ((nodes: number, folder: string) => Promise<BenchServer>) | undefined;
  /** Starts the ceiling; undefined if it is not measured. */
  readonly ceiling: (() => Promise<MeasuredServer & { stop(): Promise<void> }>) | undefined;
}

export interface Measurement {
  /** The name for --only. */
  readonly name: string;
  /** It takes so long that it only runs if it is named. */
  readonly isLong?: boolean;
  run(bench: Bench): Promise<Figure[]>;
}

export interface BenchReport {
  readonly target: string;
  readonly node: string;
  readonly cpus: number;
  readonly settings: BenchSettings;
  readonly figures: readonly Figure[];
}

/** A number of objects at this scale, at least one. */
export const scaled = (count: number, { scale }: BenchSettings): number => Math.max(1, Math.round(count * scale));
