/** The build puts this module in place of `node:timers/promises`, whose functions tests can fake. */
import type { TimerOptions } from "node:timers";
import { scheduler } from "node:timers/promises";

// Use the scheduler's prototype methods, which no test runner fakes. In Bun, the methods are on the scheduler itself.
const inherited = Object.getPrototypeOf(scheduler);
const { wait, yield: nextTurn }: typeof scheduler = "wait" in inherited ? inherited : scheduler;

export const setTimeout = <T = void>(ms = 0, value?: T, options?: TimerOptions): Promise<T> =>
  wait.call(scheduler, ms, options).then(() => value as T);

export const setImmediate = <T = void>(value?: T): Promise<T> => nextTurn.call(scheduler).then(() => value as T);
