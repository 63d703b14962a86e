/** The first start of a simulated database. Its limits count steps and sleep, so a slow machine cuts no script. */
import { BUDGETS, inSteps } from "../../../api/machinery/budgets.js";
import type { ActivityTracker, Clock } from "../../../client/component/types.js";
import type { InitScripts } from "../../../containers/contract/index.js";
import type { FirstStartSign, FirstStartWatch, WaitTerms } from "../../pod/first-start.js";
import type { ContainerProgram } from "../../pod/program.js";

/** Both limits are for one run, so endless scripts delay only one copy. */
const MAX_STEPS = inSteps(BUDGETS.firstStart);
const MAX_SLEEP_MS = 60_000;
const SLEEP_POLL_MS = 250;

export class SimulatedFirstStart implements FirstStartWatch {
  readonly isFirstRun = true;
  private sleptMs = 0;
  /** Concurrent copies share a sleep, so that it counts once. */
  private sleeping: Promise<void> | undefined;

  constructor(
    private readonly program: Pick<ContainerProgram, "hasExited" | "isFrozen" | "whenExited">,
    private readonly scripts: InitScripts,
    private readonly cluster: { readonly clock: Clock; readonly activity: Pick<ActivityTracker, "whenBlocked"> },
  ) {}

  findSign(): FirstStartSign | undefined {
    return !this.program.hasExited && this.scripts.areRunning() ? "initScripts" : undefined;
  }

  async waitBriefly({ maxSleepMs }: WaitTerms): Promise<boolean> {
    const { program, scripts } = this;
    const steps = scripts.countSteps();
    if (program.isFrozen || steps >= MAX_STEPS) return false;
    await scripts.awaitWork();
    if (scripts.countSteps() > steps) return true;

    const sleepLeftMs = Math.min(maxSleepMs, MAX_SLEEP_MS) - this.sleptMs;
    if (sleepLeftMs > 0 && scripts.mayWakeWithin(sleepLeftMs)) {
      this.sleeping ??= this.sleep();
      await this.sleeping;
      return true;
    }
    // Another pod or the API server may be about to answer a script.
    await this.cluster.activity.whenBlocked("caller");
    return scripts.countSteps() > steps;
  }

  private async sleep(): Promise<void> {
    const { clock } = this.cluster;
    let timer: unknown;
    const slept = new Promise<void>((resolve) => (timer = clock.setTimeout(resolve, SLEEP_POLL_MS)));
    await Promise.race([slept, this.program.whenExited()]);
    clock.clearTimeout(timer);
    this.sleptMs += SLEEP_POLL_MS;
    this.sleeping = undefined;
  }
}
