/**
 * The limit in real time for users' modules and for external programs. They can await anything, and do not count
 * their steps.
 * Their container is therefore charged for the time in which a process is not waiting in a call of its `Process`.
 */
import type { ContainerWork } from "../kernel/scheduling/work.js";

/** At this rate, a status waits for 200 ms, and the cluster for two seconds. */
const STEPS_PER_MS = 200_000;
const CHARGE_INTERVAL_MS = 100;

export class RealTimeMeter {
  private busyCount = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly work: ContainerWork) {}

  setBusy(isBusy: boolean): void {
    this.busyCount += isBusy ? 1 : -1;
    if (!isBusy) this.work.end();
    else {
      this.work.begin();
      // The timer outlasts short waits, because programs wait and resume very often.
      this.timer ??= setInterval(() => this.charge(), CHARGE_INTERVAL_MS).unref();
    }
  }

  private charge(): void {
    if (this.busyCount > 0) this.work.charge(CHARGE_INTERVAL_MS * STEPS_PER_MS);
    else {
      clearInterval(this.timer);
      this.timer = undefined;
    }
  }
}
