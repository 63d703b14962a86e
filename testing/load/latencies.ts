const LOG_BUCKET_RATIO = Math.log(1.02);

/** A latency histogram with buckets 2% apart, so that memory use does not grow with the length of a run. */
export class Latencies {
  /** The number of samples in each bucket. Bucket n holds the latencies near 1.02^n milliseconds. */
  private readonly counts = new Map<number, number>();
  count = 0;

  add(ms: number): void {
    const bucket = Math.round(Math.log(Math.max(ms, 0.01)) / LOG_BUCKET_RATIO);
    this.counts.set(bucket, (this.counts.get(bucket) ?? 0) + 1);
    this.count++;
  }

  /** Returns the quantile in milliseconds, or undefined without samples. */
  quantile(share: number): number | undefined {
    let remaining = Math.ceil(share * this.count);
    for (const [bucket, count] of [...this.counts].sort(([a], [b]) => a - b)) {
      remaining -= count;
      if (remaining <= 0) return Number(Math.exp(bucket * LOG_BUCKET_RATIO).toPrecision(3));
    }
    return undefined;
  }
}
