import { systemClock } from "../../client/clock/clock.js";
import { isSteady } from "../../client/clock/steady-clock.js";
import type { Clock } from "../../client/component/types.js";
import type { Seeds } from "../randomness/seeds.js";
import { isSkipping } from "../time/skipping/clock.js";

interface CredentialTimeSource {
  now(): number;
  /** Converts a time on the cluster's clock to this clock. */
  fromClusterTime(moment: number): number;
}

const MACHINE_TIME: CredentialTimeSource = { now: () => systemClock.now(), fromClusterTime: () => systemClock.now() };

/**
 * Returns the clock for credential expiry. If the cluster's clock skips idle time, credentials would expire almost at
 * once, so real time is used instead.
 */
export const credentialClock = (clock: Clock): CredentialTimeSource =>
  isSkipping(clock) ? MACHINE_TIME : { now: () => clock.now(), fromClusterTime: (moment) => moment };

/**
 * Returns the clock for certificate validity, which TLS peers check against the system clock. A steady cluster clock
 * never goes backwards, and is therefore ahead after the system clock is set back. The system clock is used in its
 * place. In a replay, certificates are dated as if the run had started today, or those peers would see them as expired.
 */
export function certificateClock(clock: Clock, { replay }: Seeds): CredentialTimeSource {
  if (!replay) return isSteady(clock) ? MACHINE_TIME : credentialClock(clock);
  return { now: () => clock.now() + replay.delayMs, fromClusterTime: (moment) => moment + replay.delayMs };
}
