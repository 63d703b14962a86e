/** A latency histogram with buckets 2% apart, so that memory use does not grow with the length of a run. */
const STEP = Math.log(1.02);

export class Latencies {
  /** The number of samples in each bucket. Bucket n holds the latencies near 1.02^n milliseconds. */
  private readonly counts = new Map<number, number>();
  count = 0;

  add(ms: number): void {
    const step = Math.round(Math.log(Math.max(ms, 0.01)) / STEP);
    this.counts.set(step, (this.counts.get(step) ?? 0) + 1);
    this.count++;
  }

  /** Returns the quantile in milliseconds, or undefined without samples. */
  quantile(share: number): number | undefined {
    let remaining = Math.ceil(share * this.count);
    for (const [step, count] of [...this.counts].sort(([a], [b]) => a - b)) {
      remaining -= count;
      if (remaining <= 0) return Number(Math.exp(step * STEP).toPrecision(3));
    }
    return undefined;
  }
}
