/** The time and the timers of one container's processes. */
import type { KernelOptions } from "./options.js";

export class ContainerTimers {
  private origin: "started" | "continued" = "started";
  private lastWakeUp: number | undefined;

  constructor(private readonly options: Pick<KernelOptions, "clock" | "work">) {}

  /** Whether the processes come from the origin of a fork or a snapshot. */
  get isContinued(): boolean {
    return this.origin === "continued";
  }

  /** When a process last returned from `sleep`. */
  get sleepEndedAt(): number | undefined {
    return this.lastWakeUp;
  }

  onContinue(): void {
    this.origin = "continued";
  }

  onSleepEnd(): void {
    this.lastWakeUp = this.options.clock.now();
  }

  /** Returns a function that cancels the timer. A program that has continued where it was has nothing to catch up on. */
  schedule(run: () => void, ms: number, keepsProgress = false): () => void {
    const { clock, work } = this.options;
    const wake = (): void => {
      work.wakeUpCount++;
      run();
    };
    const isFixed = keepsProgress && this.isContinued;
    const timer = isFixed && clock.setFixedTimeout ? clock.setFixedTimeout(wake, ms) : clock.setTimeout(wake, ms);
    return () => clock.clearTimeout(timer);
  }
}
