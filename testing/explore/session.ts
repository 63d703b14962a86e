/** What the steps of one exploration share: limits, running processes, known Secrets, and the results. */
import { randomInt } from "node:crypto";
import os from "node:os";
import { createLimiter, type Limiter } from "../../client/helpers/limiter.js";
import type { Cluster } from "../../cluster/index.js";
import { differenceKey } from "./compare.js";
import { compileIgnored, type WrittenObject } from "./fields.js";
import { maskSecretValues } from "./masking.js";
import { NO_NAMES } from "./names.js";
import { type OperatorPlan, OperatorRun } from "./run.js";
import { RunTrace } from "./trace.js";
import type { ExploredFault, ExploreFinding, ExploreOptions, Unexplored } from "./types.js";

/** Kopf retries a failed handler after 60 seconds. */
const DEFAULT_QUIET_MS = 70_000;
const LOG_LINES = 15;
const LINES_AFTER_EVENT = 3;
const CLEAN_RUNS = 3;

export const publicFault = ({ id, type, description }: ExploredFault): ExploredFault => ({ id, type, description });

function defaultParallel(): number {
  const memory = Math.min(os.totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  return Math.min(32, Math.ceil(memory / 2 ** 29));
}

export class ExploreSession {
  readonly quietMs: number;
  readonly parallel: number;
  /** Limits the runs in progress. Most of them only wait, and need nothing but memory. */
  readonly withRunSlot: Limiter;
  /** Queues the first run of each fault, so that clean runs and repeats need not wait behind all of them. */
  readonly withFaultSlot: Limiter;
  readonly withProcessor = createLimiter(os.availableParallelism() + 1);
  readonly findings = new Map<string, ExploreFinding>();
  readonly unexplored: Unexplored[] = [];
  /** The faults whose first run differed, and whose repeats have not ended. */
  readonly suspects = new Map<ExploredFault, { readonly step: string; readonly subject: string }>();
  kept: { readonly fork: Cluster; readonly differs: boolean } | undefined;
  /** Whether the operator has been started, and whether it has then opened a watch in a fork. */
  connection: "untried" | "awaited" | "seen" = "untried";

  private readonly runs = new Set<OperatorRun>();
  private readonly secretsByRun: WrittenObject[][] = [];

  constructor(
    readonly options: ExploreOptions,
    readonly signal: AbortSignal,
  ) {
    this.quietMs = options.quietMs ?? DEFAULT_QUIET_MS;
    this.parallel = options.parallel ?? defaultParallel();
    this.withRunSlot = createLimiter(this.parallel);
    this.withFaultSlot = createLimiter(Math.max(CLEAN_RUNS, this.parallel - CLEAN_RUNS));
  }

  async startRun(
    base: Cluster,
    settings: Pick<OperatorPlan, "watches" | "fault">,
    names = NO_NAMES,
  ): Promise<OperatorRun> {
    const { signal, quietMs, options } = this;
    signal.throwIfAborted();
    // Forks would otherwise repeat each other's random values, which would then look like required ones.
    const fork = await base.fork({ seed: randomInt(2 ** 31) });
    const list = (resource: string): Promise<WrittenObject[]> => fork.list(resource, { allNamespaces: true });
    const existing = { Secret: await list("secrets"), ConfigMap: await list("configmaps"), Pod: await list("pods") };
    signal.throwIfAborted();
    const isIgnored = compileIgnored(options.ignore ?? []);
    const trace = new RunTrace({ isIgnored, names, existing, keepsInput: !settings.fault });
    this.secretsByRun.push(trace.secrets);
    if (this.connection === "untried") this.connection = "awaited";
    const run = new OperatorRun(fork, trace, { ...settings, command: options.command, quietMs, signal });
    this.runs.add(run);
    return run;
  }

  async endRun(run: OperatorRun, { keepsFork = false } = {}): Promise<void> {
    await (keepsFork ? run.stopProcesses() : run.stop());
    this.runs.delete(run);
  }

  /** Keeps the first fork that differs from the clean runs, and until then the first fork. Returns whether it is this fork. */
  offerFork(fork: Cluster, differs: boolean): boolean {
    if (!this.options.keep || this.kept?.differs || (this.kept && !differs)) return false;
    this.kept = { fork, differs };
    return true;
  }

  async endAllRuns(): Promise<void> {
    await Promise.all([...this.runs].map((run) => this.endRun(run)));
  }

  addUnexplored(step: string, reason: string, log = "", fault?: ExploredFault): void {
    this.unexplored.push({ step, fault: fault && publicFault(fault), reason: this.mask(reason), log: this.tail(log) });
  }

  /** Groups the faults of a step by their outcome. */
  addFinding(fault: ExploredFault, outcome: Omit<ExploreFinding, "faults" | "log">, log: string): void {
    const key = JSON.stringify([
      outcome.step,
      outcome.note,
      outcome.restartHeals,
      outcome.differences.map(differenceKey),
    ]);
    const finding = this.findings.get(key) ?? {
      ...outcome,
      faults: [] as ExploredFault[],
      differences: outcome.differences.map(({ subject, field, expected, actual }) => ({
        subject,
        field,
        expected: this.mask(expected),
        actual: this.mask(actual),
      })),
      log: this.tail(log),
    };
    finding.faults.push(publicFault(fault));
    this.findings.set(key, finding);
    // A bug that depends on a race looks like this on a busy machine, so it must not pass.
    if (outcome.note === "not-repeated")
      this.addUnexplored(
        outcome.step,
        "only some runs of this fault differ from the clean runs, as its note shows",
        "",
        fault,
      );
    this.options.onFinding?.(finding);
  }

  private mask(text: string): string {
    return maskSecretValues(this.secretsByRun.flat(), text);
  }

  /** A stack trace or a restart can push the cause out of the last lines, so earlier events keep their next lines. */
  private tail(log: string): string[] {
    const lines = this.mask(log).split("\n").filter(Boolean);
    const earlier = lines.slice(0, -LOG_LINES);
    const followsEvent = (i: number): boolean =>
      earlier.slice(Math.max(0, i - LINES_AFTER_EVENT), i + 1).some((line) => line.startsWith("[mockube] "));
    const excerpt = earlier.flatMap((line, i) => {
      if (followsEvent(i)) return line;
      return followsEvent(i - 1) ? "…" : [];
    });
    return [...excerpt, ...lines.slice(-LOG_LINES)];
  }
}
