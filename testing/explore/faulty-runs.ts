import { type CleanRuns, MATCH_MS, RESTED_MS } from "./clean-runs.js";
import { commonTo, differenceKey } from "./compare.js";
import type { RunOutcome } from "./outcome.js";
import type { PlannedFault } from "./plan.js";
import type { OperatorRun } from "./run.js";
import type { ExploreSession } from "./session.js";
import { UnexploredError } from "./unexplored.js";

/** How long an operator must be quiet after it has opened the same watches as in the clean runs. */
const STARTED_MS = 300;
/** What a restarted operator gets beyond the longest pause of the clean runs. */
const HEAL_MS = 8000;
/** A write can depend on a race, so a fault that did not fire is tried again. */
const MAX_ATTEMPTS = 5;
/** After this many runs in which the operator exits, that is taken to be its reaction to the fault. */
const RUNS_WITH_EXIT = 3;

export interface FaultyRun {
  readonly hasFired: boolean;
  readonly exits: number;
  readonly outcome: RunOutcome;
  readonly log: string;
  afterRestart?: RunOutcome;
}

export class FaultyRuns {
  constructor(
    private readonly session: ExploreSession,
    private readonly clean: CleanRuns,
  ) {}

  /** A finding can come from a race, so a fault that the user has chosen gets several runs to show a difference. */
  async firstRun(fault: PlannedFault): Promise<FaultyRun> {
    const first = await this.runUntilFired(fault, STARTED_MS);
    const differs = ({ outcome }: FaultyRun): boolean => this.clean.compare(outcome).length > 0;
    if (this.session.options.fault === undefined || differs(first)) return first;
    const runs = await Promise.all(
      Array.from({ length: MAX_ATTEMPTS - 1 }, () => this.runUntilFired(fault, STARTED_MS)),
    );
    return runs.find(differs) ?? first;
  }

  /** Only the first run of a fault saves time by beginning its step early. */
  async runUntilFired(fault: PlannedFault, firstRestMs = RESTED_MS): Promise<FaultyRun> {
    const { session } = this;
    let runsWithExit = 0;
    for (let attempt = 1; ; attempt++) {
      const restMs = attempt === 1 ? firstRestMs : RESTED_MS;
      const acceptsExit = runsWithExit === RUNS_WITH_EXIT - 1;
      const run = await session.withRunSlot(() => this.play(fault, restMs, acceptsExit));
      // An exit can be an accident, such as a Lease that was lost on a busy machine, and the restart can hide a bug.
      if (run.exits > 0 && ++runsWithExit < RUNS_WITH_EXIT) continue;
      if (run.hasFired) return run;
      const { trouble } = run.outcome;
      if (trouble) throw new UnexploredError(`the fault never fired, because ${trouble}`, run.log);
      if (attempt < MAX_ATTEMPTS) continue;
      const [difference] = this.clean.compare(run.outcome).map(differenceKey);
      const evidence = difference ? `, and the last run differs from the clean runs in ${difference.trim()}` : "";
      throw new UnexploredError(`the fault never fired in ${attempt} runs${evidence}`, run.log);
    }
  }

  private async play(fault: PlannedFault, restMs: number, acceptsExit: boolean): Promise<FaultyRun> {
    const { session } = this;
    const watches = commonTo(this.clean.runs.map(({ watchedAtStart }) => watchedAtStart));
    const run = await session.withProcessor(async () => {
      const started = await session.startRun(this.clean.start.cluster, { watches, fault }, this.clean.names);
      await started.waitForQuiet(restMs);
      await started.beginStep(this.clean.step);
      await started.waitForLull();
      return started;
    });
    await this.waitForMatch(run, fault, session.quietMs);
    const result: FaultyRun = { hasFired: run.hasFired, exits: run.exits, outcome: run.outcome(), log: run.log };
    const counts = run.hasFired && (run.exits === 0 || acceptsExit);
    const differs = this.clean.compare(result.outcome).length > 0;
    const keepsFork = counts && session.offerFork(run.fork, differs);
    if (counts && differs && !keepsFork && !run.trouble) {
      await run.restartOperator();
      await this.waitForMatch(run, fault, Math.min(session.quietMs, this.clean.longestPauseMs + HEAL_MS));
      result.afterRestart = run.outcome();
    }
    await session.endRun(run, { keepsFork });
    return result;
  }

  /** Waits until the run matches the clean runs, or has differed from them for `quietMs`. */
  private waitForMatch(run: OperatorRun, { lagMs }: PlannedFault, quietMs: number): Promise<void> {
    const matchMs = MATCH_MS + 2 * lagMs;
    return run.waitForQuiet(matchMs, () => {
      if (this.clean.compare(run.outcome()).length > 0) return quietMs + 2 * lagMs;
      // An operator that is known to pause can pass through the expected state, and spoil it afterwards.
      return matchMs + this.clean.longestPauseMs;
    });
  }
}
