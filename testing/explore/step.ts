import { CleanRuns, type StepStart } from "./clean-runs.js";
import { confirmDifferences, differenceKey, isIncident, isSerious, unionOf } from "./compare.js";
import { type FaultyRun, FaultyRuns } from "./faulty-runs.js";
import type { RunOutcome } from "./outcome.js";
import { findFault, findGaps, findIrregular, type PlannedFault, planFaults } from "./plan.js";
import { type ExploreSession, publicFault } from "./session.js";
import type { StepFile } from "./steps.js";
import type { ExploredStep } from "./types.js";
import { UnexploredError } from "./unexplored.js";

export class StepExplorer {
  private readonly clean: CleanRuns;
  private readonly faulty: FaultyRuns;

  constructor(
    private readonly session: ExploreSession,
    start: StepStart,
    private readonly step: StepFile,
    private readonly progress: ExploredStep,
  ) {
    this.clean = new CleanRuns(session, start, step);
    this.faulty = new FaultyRuns(session, this.clean);
  }

  /** Returns the start of the next step. */
  async runCleanly(getsFaults: boolean): Promise<StepStart> {
    this.report({ state: "clean-runs" });
    const nextStart = await this.clean.playFirst(getsFaults);
    if (!getsFaults) this.report({ state: "done" });
    return nextStart;
  }

  async injectFaults(): Promise<void> {
    const { session, step, progress } = this;
    const { runs } = this.clean;
    const faults = this.chooseFaults();
    this.report({ state: "faults", faults: faults.map(publicFault), irregular: findIrregular(runs) });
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
    for (const gap of findGaps(runs)) session.addUnexplored(step.name, gap, this.clean.log);
    await this.clean.dismissWitness();
    // A command that a later clean run has skipped was not compared either.
    const skipped = findIrregular(runs).filter((action) => runs[0].outcome.commands.has(action));
    this.report({ state: "done", irregular: unionOf([progress.irregular, skipped]) });
  }

  private chooseFaults(): PlannedFault[] {
    const { fault: chosen } = this.session.options;
    if (chosen === undefined) return planFaults(this.clean.runs);
    const fault = findFault(this.clean.runs, chosen);
    if (!fault) this.session.addUnexplored(this.step.name, `no clean run has a write or watch for the fault ${chosen}`);
    return fault ? [fault] : [];
  }

  private report(change: Partial<ExploredStep>): void {
    Object.assign(this.progress, change);
    this.session.options.onProgress?.(this.progress);
  }

  /** Runs a fault once. A difference is then checked against more clean runs, and confirmed by repeats. */
  private async exploreFault(fault: PlannedFault): Promise<void> {
    const { session, clean, faulty } = this;
    const first = await session.withFaultSlot(() => faulty.firstRun(fault));
    const differences = clean.compare(first.outcome);
    if (differences.length === 0) return;
    session.suspects.set(fault, { step: this.step.name, subject: differences[0].subject });

    const extraCleanRuns = clean.playExtra();
    if (differences.some(isIncident)) await extraCleanRuns;
    // An incident that no clean run has needs no repeat.
    if (clean.compare(first.outcome).some(isIncident)) return this.judge(fault, [first]);
    const [, ...repeats] = await Promise.all([
      extraCleanRuns,
      faulty.runUntilFired(fault),
      faulty.runUntilFired(fault),
    ]);
    this.judge(fault, [first, ...repeats]);
  }

  /** Reports the differences that all runs show. Without a serious difference in all, the finding gets a note. */
  private judge(fault: PlannedFault, runs: readonly FaultyRun[]): void {
    const all = runs.map(({ outcome }) => this.clean.compare(outcome));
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
      this.clean.compare(outcome).some((found) => keys.includes(differenceKey(found)));
    const affected = runs.filter(({ outcome }) => shows(outcome));
    const restarted = affected.flatMap(({ afterRestart }) => afterRestart ?? []);
    const restartHeals = restarted.length > 0 ? !restarted.some(shows) : undefined;
    const doubt = differences === confirmed ? "status-only" : "not-repeated";
    const note = isSerious(confirmed) ? undefined : doubt;
    this.session.addFinding(fault, { step: this.step.name, note, differences, restartHeals }, affected[0].log);
  }
}
