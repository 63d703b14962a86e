import { systemClock } from "../../client/clock/clock.js";
import { isSteady } from "../../client/clock/steady-clock.js";
import type { Clock } from "../../client/component/types.js";
import { isSkipping } from "../time/skipping/clock.js";

const MACHINE_TIME = { now: () => systemClock.now(), fromClusterTime: () => systemClock.now() };

/**
 * Returns the clock for credential expiry. If the cluster's clock skips idle time, credentials would expire almost at
 * once, so real time is used instead. `fromClusterTime` converts a cluster time to the returned clock.
 */
export const credentialClock = (clock: Clock): { now(): number; fromClusterTime(moment: number): number } =>
  isSkipping(clock) ? MACHINE_TIME : { now: () => clock.now(), fromClusterTime: (moment) => moment };

/**
 * Returns the clock for certificate validity. TLS peers check validity on the system clock. A steady clock runs ahead
 * after the system clock is set back, so it is replaced by the system clock here.
 */
export const certificateTime = (clock: Clock): ReturnType<typeof credentialClock> =>
  isSteady(clock) ? MACHINE_TIME : credentialClock(clock);
