/** When requests are sent. Pure. */

/** As k6 has it: the rate moves to `target` requests per second, evenly, in this time. */
export interface LoadRamp {
  readonly seconds: number;
  readonly target: number;
}

export interface LoadRate {
  /** Requests per second at the beginning. */
  readonly rate: number;
  /** So many requests are sent at once; the rate stays the same. */
  readonly burst: number;
  readonly stages: readonly LoadRamp[];
}

/**
 * The moment of each request, in milliseconds from the beginning. Behind the last stage, the rate stays; it ends where
 * that is 0.
 */
export function* momentsOf({ rate, burst, stages }: LoadRate): Generator<number, void> {
  let from = rate;
  let began = 0;
  // the number of requests that are due before this stage
  let before = 0;
  let sent = 0;
  for (const { seconds, target } of [
    ...stages,
    { seconds: Number.POSITIVE_INFINITY, target: stages.at(-1)?.target ?? rate },
  ]) {
    const growth = (target - from) / seconds;
    const within = seconds === Number.POSITIVE_INFINITY ? (from > 0 ? seconds : 0) : ((from + target) / 2) * seconds;
    for (; sent - before < within; sent += burst) {
      const due = sent - before;
      // the rate is a line, so the number of requests is a parabola
      const at =
        growth === 0 ? due / from : (2 * due) / (from + Math.sqrt(Math.max(0, from * from + 2 * growth * due)) || 1);
      for (let i = 0; i < burst; i++) yield (began + at) * 1000;
    }
    before += within;
    began += seconds;
    from = target;
  }
}
