/** Explores one step: its clean runs, a run for each fault, and the repeats that confirm a difference. */
import { setTimeout as sleep } from "node:timers/promises";
import { createLimiter } from "../../client/limiter.js";
import type { Cluster } from "../../cluster/index.js";
import {
  commonTo,
  compareRuns,
  confirmDifferences,
  differenceKey,
  findUnfinishedWork,
  isIncident,
  isSerious,
  type RunDifference,
  unionOf,
} from "./compare.js";
import { type KnownNames, learnNames, NO_NAMES } from "./names.js";
import type { RunOutcome } from "./outcome.js";
import { type CleanRun, findFault, findGaps, findIrregular, type PlannedFault, planFaults } from "./plan.js";
import { OPERATOR_EXITS, type OperatorRun } from "./run.js";
import { type ExploreSession, publicFault } from "./session.js";
import type { StepFile } from "./steps.js";
import { OPERATOR_USER } from "./trace.js";
import type { ExploredStep } from "./types.js";

/** How long a run must stay quiet once it matches the clean runs. */
const MATCH_MS = 1500;
/** How long an operator must be quiet after it has opened the same watches as in the clean runs. */
const STARTED_MS = 300;
/** Clean runs begin in different seconds, so that they disagree on whatever is derived from the time. */
const STAGGER_MS = 1100;
/** How long clean runs let the operator rest before the step, at least. An operator that debounces events can tell. */
const RESTED_MS = MATCH_MS + STAGGER_MS;
/** What a restarted operator gets beyond the longest pause of the clean runs. */
const HEAL_MS = 8000;
const SLOW_WRITE_MS = 250;
/** A write can depend on a race, so a fault that did not fire is tried again. */
const MAX_ATTEMPTS = 5;
/** After this many runs in which the operator exits, that is taken to be its reaction to the fault. */
const RUNS_WITH_EXIT = 3;

/** The reason why a step or a fault has no result. */
export class UnexploredError extends Error {
  constructor(
    reason: string,
    readonly log = "",
  ) {
    super(reason);
  }
}

interface FaultyRun {
  readonly hasFired: boolean;
  readonly exits: number;
  readonly outcome: RunOutcome;
  readonly log: string;
  afterRestart?: RunOutcome;
}

/** The state in which a step begins. */
export interface StepStart {
  readonly cluster: Cluster;
  readonly names: KnownNames;
}

type FinishedRun = Pick<OperatorRun, "fork" | "trace" | "longestPauseMs">;

export class StepExplorer {
  private names: KnownNames;
  private readonly clean: CleanRun[] = [];
  private readonly inTurn = createLimiter();
  private extraCleanRuns: Promise<unknown> | undefined;
  /** A clean run that stays up during the faults, to reveal a quiet period that was too short. */
  private witness: OperatorRun | undefined;
  private cleanLog = "";

  constructor(
    private readonly session: ExploreSession,
    private readonly start: StepStart,
    private readonly step: StepFile,
    private readonly progress: ExploredStep,
  ) {
    this.names = start.names;
  }

  /** Returns the start of the next step. A step that gets no faults needs only two runs, which reveal its generated names. */
  async runCleanly(getsFaults: boolean): Promise<StepStart> {
    this.report({ state: "clean-runs" });
    // The first copy runs alone until it has connected, in case it acts on another cluster.
    let onWatch = (): void => {};
    const watching = new Promise<void>((resolve) => {
      onWatch = resolve;
    });
    const first = this.cleanRun("base", onWatch);
    await Promise.race([first, watching]);
    const others = [this.cleanRun("plain")];
    if (getsFaults) others.push(this.cleanRun(this.session.parallel > 1 ? "witness" : "plain"));
    const runs = await Promise.all([first, ...others]);

    this.names = learnNames(
      runs.map(({ trace }) => trace.created),
      this.names,
    );
    for (const run of runs) this.addCleanRun(run);
    if (!getsFaults) this.report({ state: "done" });
    const inherited = new Map([...this.names.inherited, ...runs[0].trace.withNames(this.names).generated]);
    return { cluster: runs[0].fork, names: { ...NO_NAMES, inherited } };
  }

  async injectFaults(): Promise<void> {
    const { session, step, clean, progress } = this;
    const faults = this.chooseFaults();
    this.report({ state: "faults", faults: faults.map(publicFault), irregular: findIrregular(clean) });
    await Promise.all(
      faults.map(async (fault) => {
        try {
          await this.exploreFault(fault);
          this.report({ explored: progress.explored + 1 });
        } catch (error) {
          if (!(error instanceof UnexploredError)) throw error;
          session.addUnexplored(step.name, error.message, error.log, fault);
        }
        session.suspects.delete(fault);
      }),
    );
    for (const gap of findGaps(clean)) session.addUnexplored(step.name, gap, this.cleanLog);
    await this.dismissWitness();
    // A command that a later clean run has skipped was not compared either.
    const skipped = findIrregular(clean).filter((action) => clean[0].outcome.commands.has(action));
    this.report({ state: "done", irregular: unionOf([progress.irregular, skipped]) });
  }

  private chooseFaults(): PlannedFault[] {
    const { fault: chosen } = this.session.options;
    if (chosen === undefined) return planFaults(this.clean);
    const fault = findFault(this.clean, chosen);
    if (!fault) this.session.addUnexplored(this.step.name, `no clean run has a write or watch for the fault ${chosen}`);
    return fault ? [fault] : [];
  }

  private report(change: Partial<ExploredStep>): void {
    Object.assign(this.progress, change);
    this.session.options.onProgress?.(this.progress);
  }

  private compare(outcome: RunOutcome): RunDifference[] {
    return compareRuns(
      this.clean.map((run) => run.outcome),
      outcome,
    );
  }

  private get longestPauseMs(): number {
    return Math.max(...this.clean.map((run) => run.longestPauseMs));
  }

  private addCleanRun(run: FinishedRun): void {
    const trace = run.trace.withNames(this.names);
    this.clean.push({ ...trace, outcome: trace.outcome(), longestPauseMs: run.longestPauseMs });
  }

  private cleanRun(role: "base" | "witness" | "plain" | "slow", onWatch?: () => void): Promise<FinishedRun> {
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
      this.cleanLog = run.log;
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

  private async dismissWitness(): Promise<void> {
    const { witness, session } = this;
    if (!witness) return;
    witness.readRequests();
    const outcome = witness.trace.withNames(this.names).outcome();
    const [late] = [
      ...this.compare(outcome).map(differenceKey),
      ...[...outcome.commands].filter((command) => !this.clean.some((run) => run.outcome.commands.has(command))),
    ];
    if (late)
      session.addUnexplored(
        this.step.name,
        `the quiet period is too short, because a clean run went on after it: ${late.trim()}`,
        witness.log,
      );
    await session.endRun(witness);
  }

  private async exploreFault(fault: PlannedFault): Promise<void> {
    const runs = [await this.session.withFaultSlot(() => this.firstRun(fault))];
    const differences = this.compare(runs[0].outcome);
    if (differences.length === 0) return;
    this.session.suspects.set(fault, { step: this.step.name, subject: differences[0].subject });
    // A fault also delays the operator. What a mere delay causes, such as an extra rollout, is not a finding.
    this.extraCleanRuns ??= Promise.all(
      [this.cleanRun("plain"), this.cleanRun("slow")].map(async (run) => this.addCleanRun(await run)),
    );
    if (differences.some(isIncident)) await this.extraCleanRuns;
    if (!this.compare(runs[0].outcome).some(isIncident)) {
      const [, ...repeats] = await Promise.all([
        this.extraCleanRuns,
        this.runUntilFired(fault),
        this.runUntilFired(fault),
      ]);
      runs.push(...repeats);
    }
    this.judge(fault, runs);
  }

  /** A finding can come from a race, so a fault that the user has chosen gets several runs to show a difference. */
  private async firstRun(fault: PlannedFault): Promise<FaultyRun> {
    const first = await this.runUntilFired(fault, STARTED_MS);
    const differs = ({ outcome }: FaultyRun): boolean => this.compare(outcome).length > 0;
    if (this.session.options.fault === undefined || differs(first)) return first;
    const runs = await Promise.all(
      Array.from({ length: MAX_ATTEMPTS - 1 }, () => this.runUntilFired(fault, STARTED_MS)),
    );
    return runs.find(differs) ?? first;
  }

  private judge(fault: PlannedFault, runs: readonly FaultyRun[]): void {
    const all = runs.map(({ outcome }) => this.compare(outcome));
    const confirmed = confirmDifferences(all);
    if (!isSerious(confirmed) && all.every(isSerious))
      throw new UnexploredError(
        `each run differs from the clean runs in another way, such as in ${all[0][0].subject}`,
        runs[0].log,
      );
    const differences = isSerious(confirmed) ? confirmed : (all.find(isSerious) ?? confirmed);
    if (differences.length === 0) return;

    const keys = differences.map(differenceKey);
    const shows = (outcome: RunOutcome): boolean =>
      this.compare(outcome).some((found) => keys.includes(differenceKey(found)));
    const affected = runs.filter(({ outcome }) => shows(outcome));
    const restarted = affected.flatMap(({ afterRestart }) => afterRestart ?? []);
    const restartHeals = restarted.length > 0 ? !restarted.some(shows) : undefined;
    const doubt = differences === confirmed ? "status-only" : "not-repeated";
    const note = isSerious(confirmed) ? undefined : doubt;
    this.session.addFinding(fault, { step: this.step.name, note, differences, restartHeals }, affected[0].log);
  }

  /** Only the first run of a fault saves time by beginning its step early. */
  private async runUntilFired(fault: PlannedFault, firstRestMs = RESTED_MS): Promise<FaultyRun> {
    const { session } = this;
    let runsWithExit = 0;
    for (let attempt = 1; ; attempt++) {
      const restMs = attempt === 1 ? firstRestMs : RESTED_MS;
      const acceptsExit = runsWithExit === RUNS_WITH_EXIT - 1;
      const run = await session.withRunSlot(() => this.faultyRun(fault, restMs, acceptsExit));
      // An exit can be an accident, such as a Lease that was lost on a busy machine, and the restart can hide a bug.
      if (run.exits > 0 && ++runsWithExit < RUNS_WITH_EXIT) continue;
      if (run.hasFired) return run;
      const { trouble } = run.outcome;
      if (trouble) throw new UnexploredError(`the fault never fired, because ${trouble}`, run.log);
      if (attempt < MAX_ATTEMPTS) continue;
      const [difference] = this.compare(run.outcome).map(differenceKey);
      const evidence = difference ? `, and the last run differs from the clean runs in ${difference.trim()}` : "";
      throw new UnexploredError(`the fault never fired in ${attempt} runs${evidence}`, run.log);
    }
  }

  private async faultyRun(fault: PlannedFault, restMs: number, acceptsExit: boolean): Promise<FaultyRun> {
    const { session } = this;
    const watches = commonTo(this.clean.map(({ watchedAtStart }) => watchedAtStart));
    const run = await session.withProcessor(async () => {
      const started = await session.startRun(this.start.cluster, { watches, fault }, this.names);
      await started.waitForQuiet(restMs);
      await started.beginStep(this.step);
      await started.waitForLull();
      return started;
    });
    await this.waitForMatch(run, fault, session.quietMs);
    const result: FaultyRun = { hasFired: run.hasFired, exits: run.exits, outcome: run.outcome(), log: run.log };
    const counts = run.hasFired && (run.exits === 0 || acceptsExit);
    const differs = this.compare(result.outcome).length > 0;
    const keepsFork = counts && session.offerFork(run.fork, differs);
    if (counts && differs && !keepsFork && !run.trouble) {
      await run.restartOperator();
      await this.waitForMatch(run, fault, Math.min(session.quietMs, this.longestPauseMs + HEAL_MS));
      result.afterRestart = run.outcome();
    }
    await session.endRun(run, { keepsFork });
    return result;
  }

  /** Waits until the run matches the clean runs, or has differed from them for `quietMs`. */
  private waitForMatch(run: OperatorRun, { lagMs }: PlannedFault, quietMs: number): Promise<void> {
    const matchMs = MATCH_MS + 2 * lagMs;
    return run.waitForQuiet(matchMs, () => {
      if (this.compare(run.outcome()).length > 0) return quietMs + 2 * lagMs;
      // An operator that is known to pause can pass through the expected state, and spoil it afterwards.
      return matchMs + this.longestPauseMs;
    });
  }
}
