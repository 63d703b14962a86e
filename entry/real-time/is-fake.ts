/**
 * Whether a test has faked a timer function. @sinonjs/fake-timers (Vitest and Jest) adds a `clock` property, spies have
 * a `mock` property, and node:test uses bound methods.
 */
export const isFakeTimer = (timer: (...args: never[]) => unknown): boolean =>
  "clock" in timer || "mock" in timer || timer.name.startsWith("bound ");
