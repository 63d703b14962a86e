/** MOCKUBE_REPLAY, which gives a cluster with a manual clock the seed and the start time of a failed test. */
import { UserError } from "../../host/user-error.js";

export interface ReplayPoint {
  readonly seed: number;
  /** In milliseconds since the epoch. */
  readonly startTime: number;
}

/** How a new cluster with a manual clock has started. Its forks share this, because they follow from it. */
export interface Replay extends ReplayPoint {
  /** Whether the caller has created the clock, so that the variable cannot set it. */
  readonly hasOwnClock: boolean;
  /** How much later than the original run this one has started. It is 0 unless the variable has set the clock. */
  readonly delayMs: number;
}

const formatPoint = ({ seed, startTime }: ReplayPoint): string => `${seed >>> 0}@${new Date(startTime).toJSON()}`;

/** Returns undefined if the variable is unset or empty, and throws if it is malformed. */
export function readReplayVariable(env: NodeJS.ProcessEnv): ReplayPoint | undefined {
  const value = env.MOCKUBE_REPLAY?.trim();
  if (!value) return undefined;
  const [, seed, time, fraction = ".000"] = /^(\d+)@(\d{4}-[\d-]+T[\d:]+)(\.\d{3})?Z$/.exec(value) ?? [];
  const point = { seed: Number(seed), startTime: Date.parse(`${time}${fraction}Z`) };
  // Formatting it again reveals a seed that is too large, and a day such as February 30.
  if (point.startTime >= 0 && formatPoint(point) === `${seed}@${time}${fraction}Z`) return point;
  throw new UserError(
    `MOCKUBE_REPLAY must be a seed below 2^32 and a time in UTC, such as 7@2026-01-02T03:04:05.678Z, but is ${JSON.stringify(value)}. Copy it from the report of a failed test, or unset it`,
  );
}

/** The last line of a failed test's report. */
export const describeReplay = (replay: Replay): string =>
  replay.hasOwnClock
    ? `To replay this test, start its clock with manualClock(${replay.startTime}), and set MOCKUBE_REPLAY=${formatPoint(replay)}`
    : `To replay this test with the same seed and start time, set MOCKUBE_REPLAY=${formatPoint(replay)}`;
