/** Counts durations in steps of 2%, so that a run of days needs no more memory than one of seconds. */
const STEP = Math.log(1.02);

export class Latencies {
  private readonly counts = new Map<number, number>();
  count = 0;

  add(ms: number): void {
    const step = Math.round(Math.log(Math.max(ms, 0.01)) / STEP);
    this.counts.set(step, (this.counts.get(step) ?? 0) + 1);
    this.count++;
  }

  /** The quantile in milliseconds, or undefined without samples. */
  quantile(share: number): number | undefined {
    let remaining = Math.ceil(share * this.count);
    for (const [step, count] of [...this.counts].sort(([a], [b]) => a - b)) {
      remaining -= count;
      if (remaining <= 0) return Number(Math.exp(step * STEP).toPrecision(3));
    }
    return undefined;
  }
}
