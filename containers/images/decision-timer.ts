import type { Process } from "../program.js";

/** A timer for a server's next time-based decision, such as an election timeout. */
export class NextDecision {
  private due: { readonly at: number; readonly stop: () => void } | undefined;

  constructor(
    private readonly process: Process,
    private readonly decide: () => void,
  ) {}

  /** Reschedules the timer for the clock time `at`, in milliseconds. Infinity cancels it. */
  schedule(at: number): void {
    if (this.due?.at === at) return;
    this.due?.stop();
    const run = (): void => {
      this.due = undefined;
      this.decide();
    };
    this.due = Number.isFinite(at)
      ? { at, stop: this.process.after(Math.max(0, at - this.process.now()), run) }
      : undefined;
  }
}
