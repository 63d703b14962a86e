/**
 * The real timers and clocks. The build puts these exports in place of the globals of the same names, in mockube and in
 * the packages that it bundles, so that a cluster keeps running while a test has fake timers. The test's own globals
 * are not changed.
 *
 * Jest fakes only the globals of its sandbox. Vitest and node:test also replace the functions of `node:timers`, and may
 * have done so before this module is loaded.
 */
import { performance } from "node:perf_hooks";
import timers from "node:timers";
import { runInThisContext } from "node:vm";
import { isFakeTimer } from "./is-fake.js";
import * as fallback from "./scheduler-timers.js";

const real = [timers.setTimeout, timers.setInterval, timers.setImmediate].some(isFakeTimer) ? fallback : timers;
export const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = real;

/** The globals outside of Jest's sandbox. */
const outer = runInThisContext("globalThis") as typeof globalThis;
const { nextTick } = outer.process;
/** No test fakes promises. */
export const queueMicrotask = (run: () => void): void => void Promise.resolve().then(run);

/** Finds the real `Date` through the prototype chain. A fake `Date` either extends it or shares its prototype. */
function findRealDate(prototype: object): DateConstructor {
  return Object.hasOwn(prototype, "getTime")
    ? (prototype.constructor as DateConstructor)
    : findRealDate(Object.getPrototypeOf(prototype));
}
const RealDate = findRealDate(globalThis.Date.prototype);

// A test may have replaced only `Date.now`, as with `vi.spyOn(Date, "now")`. In that case, read the time from a new
// Date.
const dateNow =
  RealDate.now.name === "now" && !isFakeTimer(RealDate.now) ? RealDate.now : () => new RealDate().getTime();
const performanceNow = performance.now.bind(performance);

export {
  dateNow as "Date.now",
  nextTick as "process.nextTick",
  performance,
  performanceNow as "performance.now",
  RealDate as Date,
};
