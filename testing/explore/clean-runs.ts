/** The runs of one step without a fault, with which every other run is compared. */
import { setTimeout as sleep } from "node:timers/promises";
import { createLimiter } from "../../client/helpers/limiter.js";
import type { Cluster } from "../../cluster/index.js";
import { compareRuns, differenceKey, findUnfinishedWork, type RunDifference } from "./compare.js";
import { type KnownNames, learnNames, NO_NAMES } from "./names.js";
import type { RunOutcome } from "./outcome.js";
import type { CleanRun } from "./plan.js";
import { OPERATOR_EXITS, type OperatorRun } from "./run.js";
import type { ExploreSession } from "./session.js";
import type { StepFile } from "./steps.js";
import { OPERATOR_USER } from "./trace.js";
import { UnexploredError } from "./unexplored.js";

/** How long a run must stay quiet once it matches the clean runs. */
export const MATCH_MS = 1500;
/** Clean runs begin in different seconds, so that they disagree on whatever is derived from the time. */
const STAGGER_MS = 1100;
/** How long clean runs let the operator rest before the step, at least. An operator that debounces events can tell. */
export const RESTED_MS = MATCH_MS + STAGGER_MS;
const SLOW_WRITE_MS = 250;

/** The state in which a step begins. */
export interface StepStart {
  readonly cluster: Cluster;
  readonly names: KnownNames;
}

type FinishedRun = Pick<OperatorRun, "fork" | "trace" | "longestPauseMs">;

/**
 * - `base`: its fork is kept, as the start of the next step.
 * - `witness`: it stays up during the faults, to reveal a quiet period that was too short.
 * - `slow`: its writes are delayed, to show what a mere delay causes.
 * - `plain`: it is only compared.
 */
type CleanRole = "base" | "witness" | "slow" | "plain";

export class CleanRuns {
  readonly runs: CleanRun[] = [];
  /** The generated names of the earlier steps, and after `playFirst` also of this step. */
  names: KnownNames;
  /** The operator's log in the latest run. */
  log = "";
  private readonly inTurn = createLimiter();
  private extraRuns: Promise<unknown> | undefined;
  private witness: OperatorRun | undefined;

  constructor(
    private readonly session: ExploreSession,
    readonly start: StepStart,
    readonly step: StepFile,
  ) {
    this.names = start.names;
  }

  /** Returns the start of the next step. A step that gets no faults needs only two runs, which reveal its generated names. */
  async playFirst(getsFaults: boolean): Promise<StepStart> {
    // The first copy runs alone until it has connected, in case it acts on another cluster.
    const { promise: watching, resolve: onWatch } = Promise.withResolvers<void>();
    const first = this.play("base", onWatch);
    await Promise.race([first, watching]);
    const others = [this.play("plain")];
    if (getsFaults) others.push(this.play(this.session.parallel > 1 ? "witness" : "plain"));
    const runs = await Promise.all([first, ...others]);

    this.names = learnNames(
      runs.map(({ trace }) => trace.created),
      this.names,
    );
    for (const run of runs) this.add(run);
    const inherited = new Map([...this.names.inherited, ...runs[0].trace.withNames(this.names).generated]);
    return { cluster: runs[0].fork, names: { ...NO_NAMES, inherited } };
  }

  /** Adds two runs, once. A fault also delays the operator, and what a mere delay causes is not a finding. */
  playExtra(): Promise<unknown> {
    this.extraRuns ??= Promise.all([this.play("plain"), this.play("slow")].map(async (run) => this.add(await run)));
    return this.extraRuns;
  }

  compare(outcome: RunOutcome): RunDifference[] {
    return compareRuns(
      this.runs.map((run) => run.outcome),
      outcome,
    );
  }

  get longestPauseMs(): number {
    return Math.max(...this.runs.map((run) => run.longestPauseMs));
  }

  private add(run: FinishedRun): void {
    const trace = run.trace.withNames(this.names);
    this.runs.push({ ...trace, outcome: trace.outcome(), longestPauseMs: run.longestPauseMs });
  }

  private play(role: CleanRole, onWatch?: () => void): Promise<FinishedRun> {
    const { session } = this;
    return session.withRunSlot(async () => {
      const run = await session.startRun(this.start.cluster, { watches: [] }, this.names);
      const { trace, fork } = run;
      await run.waitForWatch();
      if (trace.watched.size > 0) {
        session.connection = "seen";
        onWatch?.();
      }
      await run.waitForQuiet(MATCH_MS);
      await this.inTurn(() => sleep(STAGGER_MS));
      const delayMs = role === "slow" ? SLOW_WRITE_MS : 0;
      if (delayMs) fork.fault({ user: OPERATOR_USER, verb: ["create", "update", "patch", "delete"], delayMs });
      await run.beginStep(this.step);
      await run.waitForQuiet(session.quietMs + 4 * delayMs);

      const problem = findUnfinishedWork(run.outcome());
      if (problem) {
        await session.endRun(run);
        throw new UnexploredError(`in a clean run, ${problem}${this.explainExit(problem, run)}`, run.log);
      }
      // The trace is copied, because a witness goes on.
      const finished = { fork, trace: trace.withNames(this.names), longestPauseMs: run.longestPauseMs };
      this.log = run.log;
      if (role === "witness") this.witness = run;
      else await session.endRun(run, { keepsFork: role === "base" });
      return finished;
    });
  }

  private explainExit(problem: string, { log, trace }: OperatorRun): string {
    if (!problem.startsWith(OPERATOR_EXITS)) return "";
    const isParallel = this.session.parallel > 1 && this.session.connection === "seen";
    if (isParallel && /address (already )?in use|EADDRINUSE/i.test(log))
      return ", because its port is in use. Several copies run at once: turn its fixed ports off, or set --parallel 1";
    return [
      trace.hasStepBegun ? "" : " before the step. If it needs a CRD or another object, add that to --from",
      isParallel ? ". If it cannot run twice at once, or the machine is overloaded, lower --parallel" : "",
    ].join("");
  }

  /** Ends the witness, and reports whatever it did after the quiet period. */
  async dismissWitness(): Promise<void> {
    const { witness, session } = this;
    if (!witness) return;
    witness.readRequests();
    const outcome = witness.trace.withNames(this.names).outcome();
    const [late] = [
      ...this.compare(outcome).map(differenceKey),
      ...[...outcome.commands].filter((command) => !this.runs.some((run) => run.outcome.commands.has(command))),
    ];
    if (late)
      session.addUnexplored(
        this.step.name,
        `the quiet period is too short, because a clean run went on after it: ${late.trim()}`,
        witness.log,
      );
    await session.endRun(witness);
  }
}
