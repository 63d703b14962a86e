/** Pure functions that compute the send time of each request. */

/** A linear ramp to `target` requests per second, as in k6. */
export interface LoadRamp {
  readonly seconds: number;
  readonly target: number;
}

export interface LoadRate {
  /** Requests per second at the beginning. */
  readonly rate: number;
  /** The number of requests sent together. It does not change the average rate. */
  readonly burst: number;
  readonly stages: readonly LoadRamp[];
}

/** Yields each request's send time in milliseconds. The last stage's rate continues indefinitely, unless it is 0. */
export function* requestTimes({ rate, burst, stages }: LoadRate): Generator<number, void> {
  let startRate = rate;
  let stageStart = 0;
  // the number of requests that are due before this stage
  let requestsBeforeStage = 0;
  let sent = 0;
  for (const { seconds, target } of [
    ...stages,
    { seconds: Number.POSITIVE_INFINITY, target: stages.at(-1)?.target ?? rate },
  ]) {
    const acceleration = (target - startRate) / seconds;
    // The number of requests in a stage is its average rate times its duration. The final stage never ends, so it has
    // infinitely many, unless its rate is 0.
    let requestsInStage = ((startRate + target) / 2) * seconds;
    if (seconds === Number.POSITIVE_INFINITY) requestsInStage = startRate > 0 ? Number.POSITIVE_INFINITY : 0;
    for (; sent - requestsBeforeStage < requestsInStage; sent += burst) {
      const indexInStage = sent - requestsBeforeStage;
      // Solve `indexInStage = startRate * t + acceleration * t² / 2` for the time t.
      // `|| 1` avoids 0 / 0 for the first request of a ramp that starts at rate 0.
      const secondsIntoStage =
        acceleration === 0
          ? indexInStage / startRate
          : (2 * indexInStage) /
            (startRate + Math.sqrt(Math.max(0, startRate * startRate + 2 * acceleration * indexInStage)) || 1);
      for (let i = 0; i < burst; i++) yield (stageStart + secondsIntoStage) * 1000;
    }
    requestsBeforeStage += requestsInStage;
    stageStart += seconds;
    startRate = target;
  }
}
