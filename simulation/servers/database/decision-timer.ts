import type { Process } from "../../kernel/program.js";

/** A timer for a server's next time-based decision, such as an election timeout. */
export class DecisionTimer {
  private pendingTimer: { readonly at: number; readonly stop: () => void } | undefined;

  constructor(
    private readonly process: Process,
    private readonly decide: () => void,
  ) {}

  /** Reschedules the timer for the clock time `at`, in milliseconds. Infinity cancels it. */
  schedule(at: number): void {
    if (this.pendingTimer?.at === at) return;
    this.pendingTimer?.stop();
    if (!Number.isFinite(at)) {
      this.pendingTimer = undefined;
      return;
    }

    const delayMs = Math.max(0, at - this.process.now());
    const stop = this.process.after(delayMs, () => {
      this.pendingTimer = undefined;
      this.decide();
    });
    this.pendingTimer = { at, stop };
  }
}
