import { systemClock } from "../../client/clock/clock.js";
import { isSteady } from "../../client/clock/steady-clock.js";
import type { Clock } from "../../client/component/types.js";
import { isSkipping } from "../time/skipping/clock.js";

const MACHINE_TIME = { now: () => systemClock.now(), fromClusterTime: () => systemClock.now() };

/**
 * Returns the clock for credential expiry. A skipping clock would expire credentials at once, so real time is used
 * instead. `fromClusterTime` converts from cluster time.
 */
export const credentialClock = (clock: Clock): { now(): number; fromClusterTime(moment: number): number } =>
  isSkipping(clock) ? MACHINE_TIME : { now: () => clock.now(), fromClusterTime: (moment) => moment };

/**
 * Returns the clock for certificate validity. A steady clock is replaced by the system clock, which TLS peers use,
 * because the two diverge when the system clock is set back.
 */
export const certificateTime = (clock: Clock): ReturnType<typeof credentialClock> =>
  isSteady(clock) ? MACHINE_TIME : credentialClock(clock);
