import type { Process } from "../program.js";

/** Calls a server when its next decision is due that needs no news from its peers. */
export class NextDecision {
  private due: { readonly at: number; readonly stop: () => void } | undefined;

  constructor(
    private readonly process: Process,
    private readonly decide: () => void,
  ) {}

  /** `at`: in milliseconds of the clock; it replaces the earlier time. Infinity: none is due. */
  plan(at: number): void {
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
