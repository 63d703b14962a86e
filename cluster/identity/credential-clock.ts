import { systemClock } from "../../client/clock/clock.js";
import { isSteady } from "../../client/clock/steady-clock.js";
import type { Clock } from "../../client/component/types.js";
import { isSkipping } from "../time/skipping/clock.js";

const MACHINE_TIME = { now: () => systemClock.now(), at: () => systemClock.now() };

/**
 * The clock by which credentials expire. With a skipping clock it is the machine's, because they would otherwise expire
 * at once. `at` converts a time from the cluster's clock.
 */
export const credentialClock = (clock: Clock): { now(): number; at(moment: number): number } =>
  isSkipping(clock) ? MACHINE_TIME : { now: () => clock.now(), at: (moment) => moment };

/** TLS peers check certificates by the machine's clock, which is behind a steady clock after it was set back. */
export const certificateTime = (clock: Clock): ReturnType<typeof credentialClock> =>
  isSteady(clock) ? MACHINE_TIME : credentialClock(clock);
