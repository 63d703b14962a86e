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

/**
 * The number of requests in a stage is its average rate times its duration. An endless stage has infinitely many,
 * unless its rate is 0.
 */
function countRequests(startRate: number, { seconds, target }: LoadRamp): number {
  if (seconds === Number.POSITIVE_INFINITY) return startRate > 0 ? Number.POSITIVE_INFINITY : 0;
  return ((startRate + target) / 2) * seconds;
}

/**
 * Solves `index = startRate * t + acceleration * t² / 2` for t, the seconds from a stage's start to its request number
 * `index`.
 */
function secondsUntilRequest(index: number, startRate: number, acceleration: number): number {
  if (acceleration === 0) return index / startRate;
  const rateAtRequest = Math.sqrt(Math.max(0, startRate * startRate + 2 * acceleration * index));
  // `|| 1` avoids 0 / 0 for the first request of a ramp that starts at rate 0.
  return (2 * index) / (startRate + rateAtRequest || 1);
}

/** Yields each request's send time in milliseconds. The last stage's rate continues indefinitely, unless it is 0. */
export function* requestTimes({ rate, burst, stages }: LoadRate): Generator<number, void> {
  const endlessStage: LoadRamp = { seconds: Number.POSITIVE_INFINITY, target: stages.at(-1)?.target ?? rate };
  let startRate = rate;
  let stageStart = 0;
  let requestsBeforeStage = 0;
  let sent = 0;
  for (const stage of [...stages, endlessStage]) {
    const acceleration = (stage.target - startRate) / stage.seconds;
    const requestsInStage = countRequests(startRate, stage);
    while (sent - requestsBeforeStage < requestsInStage) {
      const secondsIntoStage = secondsUntilRequest(sent - requestsBeforeStage, startRate, acceleration);
      for (let i = 0; i < burst; i++) yield (stageStart + secondsIntoStage) * 1000;
      sent += burst;
    }

    requestsBeforeStage += requestsInStage;
    stageStart += stage.seconds;
    startRate = stage.target;
  }
}
